/**
 * Until `migrate_from` has run, only the source's history shows a migration. A fencing, a reboot or
 * a stop without quorum replaces that history, although the resource may have reached the target.
 * The target's state is then unverified.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import { type NodeName, UNVERIFIED_LEVEL } from "@quorate/core";
import type { Command } from "./command.ts";
import { markLocally } from "./local-marks.ts";
import { isOrderedWithoutQuorum } from "./no-quorum-operations.ts";
import type { DecisionRecord, Replica } from "./replica.ts";
import { configuredId } from "./resource-index.ts";
import { changeNodeState, changeResourceHistory, resourceHistory } from "./status-section.ts";
import { asUnverified, mayBeActive } from "./unverified-history.ts";

const REPLACING: ReadonlySet<Command["kind"]> = new Set([
  "view",
  "joined",
  "fenceEnded",
  "fenceConfirmed",
]);

interface Target {
  readonly node: NodeName;
  readonly history: XmlElement;
  /** True if the source's history had `migrate_to`, so that the scheduler knew of the target. */
  readonly wasKnown: boolean;
}

/** Call after every command, with the CIB before it. */
export function markInterruptedMigrations(replica: Replica, command: Command, before: Cib): void {
  for (const { node, history } of interruptedMigrations(replica, command, before)) {
    const marked = asUnverified(history);
    if (replica.featureLevel < UNVERIFIED_LEVEL) markLocally(replica, node, [marked]);
    else
      replica.cib = changeNodeState(replica.cib, node, (state) =>
        changeResourceHistory(state, attribute(history, "id")!, () => marked),
      );
  }
}

/** Returns the targets of the migrations whose source the applied command has declared inactive. */
export function interruptedMigrations(
  { cib, decisions }: Replica,
  command: Command,
  before: Cib,
): readonly Target[] {
  const replaces =
    command.kind === "results"
      ? command.results.some(isOrderedWithoutQuorum)
      : REPLACING.has(command.kind);
  if (!replaces) return [];
  return [...decisions].flatMap(([resource, records]) => {
    const { from = null, to = null } = lastMigration(records)?.reason ?? {};
    if (from === null || to === null) return [];
    const historyOn = (document: Cib, node: NodeName): XmlElement | null =>
      resourceHistory(document, node, resource) ??
      resourceHistory(document, node, configuredId(resource));
    const history = historyOn(cib, to);
    const source = historyOn(before, from);
    const wasKnown =
      source?.children.some(
        (entry) =>
          attribute(entry, "operation") === "migrate_to" && attribute(entry, "rc-code") === "0",
      ) === true;
    const hasVanished = runs(source) && !runs(historyOn(cib, from));
    return hasVanished && history !== null && !runs(history)
      ? [{ node: to, history, wasKnown }]
      : [];
  });
}

export function lastMigration(records: readonly DecisionRecord[]): DecisionRecord | undefined {
  return records.findLast(({ reason }) => reason.task === "Migrate");
}

function runs(history: XmlElement | null): boolean {
  return history !== null && mayBeActive(history);
}
