/** A fault of the program: the node list in its configuration tells a node who votes. */
import type { NodeName } from "@quorate/core";
import { type Replica, createReplica } from "@quorate/replica";
import type { StoredIdentity } from "@quorate/policy-engine";

/** The identity of a store, with the members that the list names. */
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

/** The replicated state stays that of the whole cluster: the fault is only in who votes. */
export function restoreNodes(replica: Replica, names: readonly NodeName[]): void {
  const all = createReplica(names, replica.cib).nodes;
  replica.nodes.clear();
  for (const [name, record] of all) replica.nodes.set(name, record);
}
