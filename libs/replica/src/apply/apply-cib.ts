/**
 * Applies configuration changes. Each change is checked against the schema, is atomic, and has the
 * same result on every replica.
 */
import {
  type Cib,
  type CibError,
  type CibOperation,
  applyLoggedOperation,
  child,
  epochText,
  formatVersion,
  withChild,
} from "@quorate/cib";
import { CHANGE_DETAILS_LEVEL, FIXED_NODES_LEVEL, type WallMs } from "@quorate/core";
import { addedNodeErrors } from "../state/added-nodes.ts";
import type { Command } from "../state/command.ts";
import { recheckDeleted } from "../state/deleted-rechecks.ts";
import { rememberDeletion } from "../state/deletions.ts";
import { draft } from "../state/event-draft.ts";
import { rememberUntying } from "../state/former-orders.ts";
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
  if (!changed.ok) return { events: [], error: cibRefusal(changed.error) };
  const { description } = command;
  const isDescribed =
    replica.featureLevel >= CHANGE_DETAILS_LEVEL &&
    description?.base === epochText(replica.cib.version);
  const details = isDescribed ? { changes: description.changes } : {};
  return storeChangedCib(replica, changed.value, { ...command, details });
}

/** Returns the answer to an operation that cannot be applied, with one line for each issue. */
export function cibRefusal({ code, issues }: CibError): NonNullable<Applied["error"]> {
  const lines = issues.map(
    ({ place, path, message }) =>
      `${place === null ? "" : `${place.line}:${place.column} `}${path}: ${message}`,
  );
  return { code, message: lines.join("\n") };
}

interface ChangeFacts {
  readonly atMs: WallMs;
  readonly by: string;
  readonly operation: Pick<CibOperation, "kind" | "section">;
  /** Further data for the event. */
  readonly details: { readonly changes?: string };
  readonly sparesUsers?: boolean;
}

export function storeChangedCib(
  replica: Replica,
  changed: Cib,
  { atMs, by, operation: { kind, section }, details, sparesUsers = false }: ChangeFacts,
): Applied {
  const before = replica.cib;
  // The initial CIB may list a node of the previous cluster manager, which may still run resources
  if (replica.featureLevel >= FIXED_NODES_LEVEL && replica.lastChange.atMs !== 0) {
    const errors = addedNodeErrors({ before, after: changed }, (node) => replica.nodes.has(node));
    if (errors.length > 0)
      return { events: [], error: { code: "QUORATE_CIB_INVALID", message: errors.join("\n") } };
  }
  replica.cib = withConfiguredNodes(keepStatus(changed, replica.cib), [...replica.nodes.keys()]);
  recheckDeleted(replica, before);
  rememberDeletion(replica, before, sparesUsers);
  rememberUntying(replica, before, sparesUsers);
  replica.lastChange = { atMs, by };
  const version = formatVersion(changed.version);
  const message = `${by} changed ${section} (${kind}); the CIB is now ${version}`;
  const data = { version, section, by, ...details };
  return { events: [draft("cib.changed", "info", atMs, message, { data })], error: null };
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
