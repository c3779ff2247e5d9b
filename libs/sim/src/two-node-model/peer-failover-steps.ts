/**
 * The model's steps of a peer failover: the fence command, the status read, the result and the
 * shrink. The power cut itself is in machine-steps.ts. A node may suspect its peer at any time, so
 * the waits of rule 3 play no part here: race-times.ts judges them.
 */
import { BOTH, type Log, type NodeId, includes, only, peerOf } from "./log.ts";
import { withRestartedEngine } from "./machine-steps.ts";
import type { ModelMutation } from "./mutations.ts";
import {
  type Engine,
  type Model,
  type Node,
  STARTED_ENGINE,
  type State,
  committedLog,
  withNode,
} from "./state.ts";

export function peerFailoverSteps(model: Model, state: State, id: NodeId): void {
  const { mutation } = model;
  const node = state.nodes[id];
  const advance = (fencing: Engine["fencing"], text: string): void =>
    model.step(withNode(state, id, { ...node, engine: { ...node.engine, fencing } }), id, text);
  switch (node.engine.fencing) {
    case "none":
      if (state.fencings < model.bounds.fencings && mayContinueAlone(node, id, mutation))
        command(model, state, id);
      return;
    case "commanded":
      if (readsOff(state.nodes[peerOf(id)], mutation))
        advance("readOff", 'has its fence device report "off"');
      return advance(mutation === "failure-is-success" ? "succeeded" : "none", "fails to fence");
    case "readOff":
      advance("succeeded", "receives the result of the fencing");
      return advance("none", "gives up waiting for the result");
    case "succeeded":
      return shrink(model, state, id);
  }
}

/** Rules 1 and 2: the node has applied its mark, and still has it after its last entry. */
export function mayContinueAlone(
  { store, boot }: Node,
  id: NodeId,
  mutation: ModelMutation | null,
): boolean {
  if (store.voters !== BOTH) return false;
  if (store.staleId !== 0 && mutation !== "stale-store-takes-over") return false;
  const isMarkedIn = ({ voters, marks }: Log): boolean =>
    includes(voters, id) && marks[id] === (mutation === "mark-survives-reboot" ? 0 : boot);
  return (
    (isMarkedIn(store.log.upTo(store.applied)) || mutation === "unapplied-mark-counts") &&
    (isMarkedIn(store.log) || mutation === "only-applied-state-counts")
  );
}

/**
 * The node stops leading first. The shrink would commit any entry that it appended from now on, and
 * the peer could later apply that entry from a prefix of the log that lacks the shrink.
 */
function command(model: Model, state: State, id: NodeId): void {
  const node = state.nodes[id];
  const peer = peerOf(id);
  const before = model.mutation === "leads-while-fencing" ? node.engine : STARTED_ENGINE;
  const engine: Engine = { ...before, fencing: node.hasOldResult ? "readOff" : "commanded" };
  const fencing = withNode(state, id, { ...node, engine });
  const sent = withNode(fencing, peer, { ...state.nodes[peer], isCutPending: true });
  model.step({ ...sent, fencings: state.fencings + 1 }, id, "sends the command to fence its peer");
}

/** The peer may be off for another reason, with the command still in flight. */
function readsOff(peer: Node, mutation: ModelMutation | null): boolean {
  if (mutation === "storage-fencing-counts") return !peer.isCutPending;
  return !peer.isOn || mutation === "command-believed";
}

/** Rule 5: one durable write begins a new term, appends the shrink and commits the whole log. */
function shrink(model: Model, state: State, id: NodeId): void {
  const { mutation } = model;
  const node = state.nodes[id];
  const before = node.store;
  const voters = only(id);
  if (mutation === "shrink-in-two-writes") {
    const torn = withRestartedEngine({ ...node, store: { ...before, voters } }, mutation);
    model.step(withNode(state, id, torn), id, "stores only the member list, and restarts");
  }
  const term = mutation === "shrink-in-old-term" ? before.term : before.term + 1;
  const kept = mutation === "shrink-drops-uncommitted" ? committedLog(before) : before.log;
  const log = kept.append({ kind: "shrink", term, node: id, value: 0 });
  const commit = log.length;
  const store = {
    log,
    term,
    votedFor: null,
    commit,
    applied: commit,
    voters,
    staleId: 0,
    wasLastLeader: false,
  };
  model.step(withNode(state, id, { ...node, engine: STARTED_ENGINE, store }), id, "shrinks");
}
