/** The model's steps in which a leader appends a client's write, a mark or a member list. */
import { BOTH, NODES, type NodeId, includes, only, peerOf } from "./log.ts";
import { commitIfSole, isListening, propose } from "./raft-node.ts";
import { type Model, type State, allowsFault, withFault, withNode } from "./state.ts";

export function proposalSteps(model: Model, state: State, id: NodeId): void {
  const leader = state.nodes[id];
  const { log, term, applied } = leader.store;
  if (leader.engine.role !== "leader" || log.length >= model.bounds.entries) return;
  if (state.writes < model.bounds.writes) {
    const written = propose(leader, id, { kind: "write", node: 0, value: state.writes });
    const next = { ...withNode(state, id, written), writes: state.writes + 1 };
    model.step(next, id, "appends a client's write");
  }
  // The leader acts as the DC once it has applied an entry of its own term
  if (log.upTo(applied).last.term !== term) return;
  for (const node of NODES) mark(model, state, id, node);
  if (log.votersIndex > applied) return; // one change of the member list at a time
  if (log.voters !== BOTH) promote(model, state, id);
  else if (allowsFault(model, state, "demotion"))
    for (const node of NODES) demote(model, withFault(state), id, node);
}

/** Rule 1: the DC marks a node only after Raft has applied a list in which that node votes. */
function mark(model: Model, state: State, id: NodeId, node: NodeId): void {
  const leader = state.nodes[id];
  const { log, commit, applied } = leader.store;
  const { isOn, boot } = state.nodes[node];
  const { voters } = log.upTo(model.mutation === "mark-before-member-list" ? commit : applied);
  const isMarked = log.marks[node] === boot || log.upTo(applied).marks[node] === boot;
  if (!isOn || isMarked || !includes(voters, node)) return;
  const marked = propose(leader, id, { kind: "mark", node, value: boot });
  model.step(withNode(state, id, marked), id, node === id ? "marks itself" : "marks its peer");
}

/** Rule 6: a node that leaves, or that must be fenced, loses its vote through an ordinary entry. */
function demote(model: Model, state: State, id: NodeId, node: NodeId): void {
  let leader = propose(state.nodes[id], id, { kind: "demote", node, value: 0 });
  if (model.mutation === "demotion-without-peer")
    leader = commitIfSole(
      { ...leader, store: { ...leader.store, voters: only(peerOf(node)) } },
      id,
    );
  const text = node === id ? "proposes to give up its vote" : "proposes to demote its peer";
  model.step(withNode(state, id, leader), id, text);
}

/** The peer must answer in this term with a current store. It may still lack any entry. */
function promote(model: Model, state: State, id: NodeId): void {
  const leader = state.nodes[id];
  const peer = state.nodes[peerOf(id)];
  if (!isListening(leader, model.mutation) || !isListening(peer, model.mutation)) return;
  if (peer.store.term !== leader.store.term || peer.store.staleId !== 0) return;
  const node = includes(leader.store.log.voters, id) ? peerOf(id) : id;
  const promoted = propose({ ...leader, hasMetPeer: true }, id, {
    kind: "promote",
    node,
    value: 0,
  });
  model.step(withNode(state, id, promoted), id, "hears its peer, and promotes the learner");
}
