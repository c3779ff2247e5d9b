/** Which services are down, as far as a node without quorum can tell? */
import type { NodeName } from "@quorate/core";
import type { ClusterState, ResourceState, ResourceTree } from "@quorate/scheduler";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface MinorityFacts {
  readonly node: NodeName;
  readonly unreachable: readonly NodeName[];
  /** True while the reachable nodes leave their resources running. */
  readonly doPeersServe: boolean;
}

const NAMED_MAX = 5;

export function* unservedFindings(
  { tree, resources }: ClusterState,
  { node, unreachable, doPeersServe }: MinorityFacts,
): Iterable<Finding> {
  if (unreachable.length === 0) return;
  const mayServe = ({ runningOn, managed }: ResourceState): boolean =>
    runningOn.some(
      (one) => one === node || ((doPeersServe || !managed) && !unreachable.includes(one)),
    );
  const wanted = Map.groupBy(
    resources.filter((one) => one.agent.class !== "stonith" && !one.disabled && !one.orphan),
    ({ id }) => id,
  );
  const statesIn = ({ id, kind, children }: ResourceTree): readonly ResourceState[] =>
    kind === "primitive" ? (wanted.get(id) ?? []) : children.flatMap(statesIn);
  const down = tree.filter((top) => {
    const states = statesIn(top);
    const promoted = states.filter(({ role }) => role === "Promoted");
    return states.length > 0 && !(promoted.length > 0 ? promoted : states).some(mayServe);
  });
  if (down.length === 0) return;
  const more = down.length > NAMED_MAX ? ` and ${down.length - NAMED_MAX} more` : "";
  const names = down.slice(0, NAMED_MAX).map(({ id }) => id);
  yield finding("services-down", { names: names.join(", ") + more, peers: unreachable.join(", ") });
}
