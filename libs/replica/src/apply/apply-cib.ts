/**
 * Applies configuration changes. Each change is checked against the schema, is atomic, and has the
 * same result on every replica.
 */
import { type Cib, applyLoggedOperation, child, epochText, withChild } from "@quorate/cib";
import { CHANGE_DETAILS_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { withConfiguredNodes } from "../state/status-section.ts";

/** The request id of a new cluster's initial CIB, which its first leader proposes. */
export const INITIAL_CIB_REQUEST = "initial-cib";

export function applyCibCommand(
  replica: Replica,
  command: Extract<Command, { kind: "cib" }>,
): Applied {
  const refused = refusal(replica, command.requestId === INITIAL_CIB_REQUEST);
  if (refused !== null)
    return { events: [], error: { code: "QUORATE_CIB_STALE", message: refused } };
  if (command.operation.section === "status") {
    return {
      events: [],
      error: {
        code: "QUORATE_UNSAFE",
        message:
          "only the cluster may change the status section. Use `quorate resource cleanup`, " +
          "`quorate fence confirm` or node attributes instead",
      },
    };
  }
  const changed = applyLoggedOperation(replica.cib, command.operation);
  if (!changed.ok) {
    const issues = changed.error.issues.map(
      (issue) =>
        `${issue.place === null ? "" : `${issue.place.line}:${issue.place.column} `}${issue.path}: ${issue.message}`,
    );
    return { events: [], error: { code: changed.error.code, message: issues.join("\n") } };
  }
  const { description } = command;
  const isDescribed =
    replica.featureLevel >= CHANGE_DETAILS_LEVEL &&
    description?.base === epochText(replica.cib.version);
  const details = isDescribed ? { changes: description.changes } : {};
  replica.cib = withConfiguredNodes(keepStatus(changed.value, replica.cib), [
    ...replica.nodes.keys(),
  ]);
  replica.lastChange = { atMs: command.atMs, by: command.by };
  const { adminEpoch, epoch, numUpdates } = changed.value.version;
  const version = `${adminEpoch}.${epoch}.${numUpdates}`;
  const message = `${command.by} changed ${command.operation.section} (${command.operation.kind}); the CIB is now ${version}`;
  return {
    events: [
      draft("cib.changed", "info", command.atMs, message, {
        data: { version, section: command.operation.section, by: command.by, ...details },
      }),
    ],
    error: null,
  };
}

/**
 * Returns why the change is refused, or null. The initial CIB is accepted only once and only as the
 * first change, so that it never overwrites a client's change.
 */
function refusal(replica: Replica, initial: boolean): string | null {
  const isUninitialised = replica.lastChange.atMs === 0;
  if (initial) return isUninitialised ? null : "the initial CIB was already loaded";
  return isUninitialised ? "the cluster is still starting and has no CIB yet; try again" : null;
}

/**
 * Keeps the cluster's status section, so that a client's document cannot alter operation history.
 */
function keepStatus(changed: Cib, before: Cib): Cib {
  const status = child(before.root, "status");
  return status === null ? changed : { ...changed, root: withChild(changed.root, status) };
}
