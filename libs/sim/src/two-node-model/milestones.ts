/** States that a search should reach. A model without them would be safe but useless. */
import { mayActAlone } from "./invariants.ts";
import { BOTH, type Log, NODES, type NodeId, only, peerOf } from "./log.ts";
import { type State, committedLog } from "./state.ts";

export type Milestone =
  | "peer failover"
  | "peer failover with an acknowledged write not known to be committed"
  | "rejoin"
  | "second peer failover, by the other node"
  | "both nodes fenced"
  | "handover without fencing"
  | "sole voter continues after a reboot"
  | "learner leads after a restore";

/** Each function says whether the state is the milestone, with `id` as the node that acts. */
const TESTS: Readonly<Record<Milestone, (state: State, id: NodeId) => boolean>> = {
  "peer failover": (state, id) => hasShrunk(state.nodes[id].store.log, id) && leadsAlone(state, id),
  "peer failover with an acknowledged write not known to be committed": (
    { nodes, acknowledged },
    id,
  ) =>
    nodes[id].engine.fencing === "succeeded" &&
    (acknowledged & ~committedLog(nodes[id].store).writes) !== 0,
  rejoin: ({ nodes }, id) => {
    const { store, boot } = nodes[id];
    const applied = store.log.upTo(store.applied);
    return applied.voters === BOTH && applied.marks[id] === boot && hasShrunk(applied, peerOf(id));
  },
  "second peer failover, by the other node": (state, id) => {
    const { log } = state.nodes[id].store;
    return mayActAlone(state, id) && hasShrunk(log, id) && hasShrunk(log, peerOf(id));
  },
  "both nodes fenced": ({ nodes, faults }) => faults === 0 && nodes.every(({ isOn }) => !isOn),
  "handover without fencing": (state, id) =>
    id === 1 && state.fencings === 0 && leadsAlone(state, id),
  "sole voter continues after a reboot": (state, id) => {
    const { boot, hasMetPeer } = state.nodes[id];
    return boot > 0 && !hasMetPeer && leadsAlone(state, id);
  },
  "learner leads after a restore": ({ nodes }, id) => {
    const { engine, store } = nodes[id];
    const isNewLeader = engine.role === "leader" && committedLog(store).last.term < store.term;
    return isNewLeader && engine.isSettled && store.voters === only(peerOf(id));
  },
};

export const MILESTONES: readonly Milestone[] = Object.keys(TESTS) as Milestone[];

export function isMilestone(state: State, milestone: Milestone): boolean {
  return NODES.some((id) => TESTS[milestone](state, id));
}

function leadsAlone({ nodes }: State, id: NodeId): boolean {
  return nodes[id].engine.role === "leader" && nodes[id].store.voters === only(id);
}

function hasShrunk(log: Log, id: NodeId): boolean {
  if (log.votersIndex === 0) return false;
  const { kind, node } = log.upTo(log.votersIndex).last;
  return (kind === "shrink" && node === id) || hasShrunk(log.upTo(log.votersIndex - 1), id);
}
