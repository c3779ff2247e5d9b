/**
 * Until `migrate_from` has run, only the source's history shows a migration to the scheduler. If a
 * fencing, reboot, cleanup or stop replaces that history, the guest is presumed active on the
 * target that the holder ledger names, until a new probe or a stop.
 */
import type { Cib, XmlElement } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { withCleanupMarks } from "./cleaned-history.ts";
import type { Command } from "./command.ts";
import { type Holder, allHolders, holdersOf, isArrival } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { changeNodeState, changeResourceHistory, resourceHistory } from "./status-section.ts";
import { lastOperationOf, mayBeActive, presumedActive } from "./unverified-history.ts";

const REPLACING: ReadonlySet<Command["kind"]> = new Set([
  "view",
  "joined",
  "fenceEnded",
  "fenceConfirmed",
  "cleanup",
]);

/** Call after every command, with the CIB before it. */
export function presumeArrivals(replica: Replica, command: Command, before: Cib): void {
  for (const { resource, node, source } of affectedBy(replica, command).filter(isArrival)) {
    const onTarget = resourceHistory(replica.cib, node, resource);
    const onSource = resourceHistory(replica.cib, source!, resource);
    // The scheduler overlooks a target without history
    if (onTarget !== null && (mayBeActive(onTarget) || endsWithDeparture(onSource))) continue;
    const model = onTarget ?? resourceHistory(before, source!, resource);
    // The scheduler would fence a stopped node for an active resource
    if (model === null || replica.nodes.get(node)?.condition === "left") continue;
    storePresumption(replica, node, presumedActive(model, onTarget, replica.transition));
  }
}

export function storePresumption(replica: Replica, node: NodeName, presumed: XmlElement): void {
  const { nodes, featureLevel } = replica;
  nodes.set(node, withCleanupMarks(nodes.get(node)!, [presumed], featureLevel));
  replica.cib = changeNodeState(replica.cib, node, (state) =>
    changeResourceHistory(state, presumed.attributes["id"]!, () => presumed),
  );
}

function affectedBy({ ledger }: Replica, command: Command): readonly Holder[] {
  if (command.kind === "results")
    return command.results.flatMap(({ operation }) => holdersOf(ledger, operation.resource));
  return REPLACING.has(command.kind) ? allHolders(ledger) : [];
}

function endsWithDeparture(history: XmlElement | null): boolean {
  if (history === null) return false;
  const since = Number(lastOperationOf(history)?.attributes["call-id"] ?? 0);
  return history.children.some(
    ({ attributes }) =>
      attributes["operation"] === "migrate_to" && Number(attributes["call-id"]) >= since,
  );
}
