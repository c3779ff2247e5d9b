/**
 * Deliberate bug: a node takes the list of voters from its configuration file instead of from its
 * store.
 */
import type { NodeName } from "@quorate/core";
import { type Replica, createReplica } from "@quorate/replica";
import type { StoredIdentity } from "@quorate/policy-engine";

/** Returns the store identity with its member list restricted to the listed nodes. */
export function withRosterOf(
  identity: StoredIdentity,
  listed: readonly NodeName[],
): StoredIdentity {
  const { roster } = identity;
  if (roster === null) return identity;
  const known = listed.filter((name) => roster[name] !== undefined);
  const stores = known.map((name) => [name, roster[name]]);
  return { ...identity, roster: Object.fromEntries(stores) };
}

/** Restores all nodes in the replicated state, so that the deliberate bug affects only voting. */
export function restoreNodes(replica: Replica, names: readonly NodeName[]): void {
  const all = createReplica(names, replica.cib).nodes;
  replica.nodes.clear();
  for (const [name, record] of all) replica.nodes.set(name, record);
}
