/** The properties that must hold in every state of the model. */
import { NODES, type NodeId, only, peerOf } from "./log.ts";
import type { ModelMutation } from "./mutations.ts";
import { fenceApart } from "./race-times.ts";
import { type State, committedLog } from "./state.ts";

export type Invariant =
  | "at most one sole voter"
  | "no acknowledged write is lost"
  | "committed logs never diverge"
  | "no fencing in a boot without the peer"
  | "the nodes fence a race delay apart";

type Check = (state: State, mutation: ModelMutation | null) => boolean;

export const INVARIANTS: Readonly<Record<Invariant, Check>> = {
  // This holds whether or not their logs differ yet
  "at most one sole voter": (state) => !(mayActAlone(state, 0) && mayActAlone(state, 1)),

  "no acknowledged write is lost": (state) => {
    const { nodes, acknowledged } = state;
    if ((acknowledged & ~(nodes[0].store.log.writes | nodes[1].store.log.writes)) !== 0)
      return false;
    return NODES.every(
      (id) => (acknowledged & ~nodes[id].store.log.writes) === 0 || !mayExtendLog(state, id),
    );
  },

  "committed logs never diverge": (state) =>
    NODES.every((id) => {
      const { store } = state.nodes[id];
      const peers = committedLog(state.nodes[peerOf(id)].store);
      const mustHold = store.commit >= peers.length || mayExtendLog(state, id);
      return !mustHold || store.log.startsWith(peers);
    }),

  "no fencing in a boot without the peer": ({ nodes }) =>
    nodes.every(({ engine, hasMetPeer }) => engine.fencing === "none" || hasMetPeer),

  "the nodes fence a race delay apart": fenceApart,
};

/**
 * True if the node can commit an entry without any message from its peer and without a fencing:
 * either now, or after it has booted, applied its committed entries and elected itself.
 */
export function mayActAlone({ nodes }: State, id: NodeId): boolean {
  const { engine, store } = nodes[id];
  if (engine.role === "leader" && store.voters === only(id)) return true;
  const { voters } = store.applied < store.commit ? committedLog(store) : store;
  return voters === only(id) && store.staleId === 0;
}

/** True if the cluster's history may continue from this node's log without another vote. */
function mayExtendLog(state: State, id: NodeId): boolean {
  const { engine, store } = state.nodes[id];
  const leads = engine.role === "leader" && store.term >= state.nodes[peerOf(id)].store.term;
  return leads || mayActAlone(state, id);
}
