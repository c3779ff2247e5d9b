/** The model's steps for elections, replication and the network. */
import { type NodeId, includes, only, peerOf } from "./log.ts";
import { asCandidate, commitIfSole, inTerm, isListening, receive, win } from "./raft-node.ts";
import {
  type Message,
  type Model,
  type State,
  allowsFault,
  committedLog,
  withFault,
  withNode,
} from "./state.ts";

export function raftSteps(model: Model, state: State, id: NodeId): void {
  const node = state.nodes[id];
  const { store } = node;
  if (store.applied < store.commit) {
    const applied = { ...store, applied: store.commit, voters: committedLog(store).voters };
    const next = withNode(state, id, commitIfSole({ ...node, store: applied }, id));
    model.step(next, id, "applies the member list");
  }
  if (node.engine.role === "leader") replicate(model, state, id);
  if (!hasWorkingLeader(state, 0) && !hasWorkingLeader(state, 1)) campaign(model, state, id);
  else if (allowsFault(model, state, "election")) campaign(model, withFault(state), id);
  if (state.delayed?.to === id)
    deliver(model, { ...state, delayed: null }, state.delayed, id, "gets the delayed message");
}

/** Sends any prefix of the log, so that the follower may be left with only a part. */
function replicate(model: Model, state: State, id: NodeId): void {
  const { engine, store } = state.nodes[id];
  const { term, commit } = store;
  const to = peerOf(id);
  const mayEndStale = engine.isSettled || commit >= engine.barrier;
  const shortest = Math.min(state.nodes[to].store.commit, store.log.length);
  for (let length = shortest; length <= store.log.length; length++) {
    const staleId = mayEndStale && length >= engine.barrier ? engine.peerStaleId : 0;
    const log = store.log.upTo(length);
    send(model, state, { kind: "append", to, term, log, commit, staleId }, "sends an append");
  }
}

/** An election in spite of such a leader counts as a fault. */
function hasWorkingLeader({ nodes }: State, id: NodeId): boolean {
  const { engine, store } = nodes[id];
  const peer = nodes[peerOf(id)].store;
  if (engine.role !== "leader" || store.term < peer.term) return false;
  if (store.voters === only(id)) return true;
  return includes(store.voters, id) && (peer.staleId === 0 || engine.isSettled);
}

/**
 * A sole voter elects itself, unless its store is stale (rule 7). Any other candidate needs the
 * peer's vote. A learner campaigns only if the peer's store is stale.
 */
function campaign(model: Model, state: State, id: NodeId): void {
  const { mutation } = model;
  const to = peerOf(id);
  const node = state.nodes[id];
  const peer = state.nodes[to];
  const { voters, staleId, log, applied, commit } = node.store;
  if (applied < commit && mutation !== "campaigns-before-applying") return;
  if (voters === only(id) && (staleId === 0 || mutation === "stale-sole-voter-continues"))
    return model.step(withNode(state, id, win(asCandidate(node, id), id, 0)), id, "elects itself");
  if (!includes(voters, id) && peer.store.staleId === 0) return;
  if (!isListening(node, mutation) || !isListening(peer, mutation)) return;
  const term = node.store.term + 1;
  const request: Message = { kind: "vote", to, term, log, commit: 0, staleId };
  const winsPreVote = receive(peer, request, mutation).reply?.kind === "granted";
  if (winsPreVote) {
    send(model, withNode(state, id, asCandidate(node, id)), request, "asks for a vote");
  } else if (peer.store.term > node.store.term) {
    model.step(withNode(state, id, inTerm(node, peer.store.term)), id, "loses a pre-vote");
  }
}

function send(model: Model, state: State, message: Message, text: string): void {
  const from = peerOf(message.to);
  if (mayDelay(model, state))
    model.step({ ...withFault(state), delayed: message }, from, text, "it is delayed");
  deliver(model, state, message, from, text);
}

/** The reply arrives at once, later or never. A lost vote is a delayed one that never arrives. */
function deliver(model: Model, state: State, message: Message, actor: NodeId, text: string): void {
  const { mutation } = model;
  const receiver = state.nodes[message.to];
  if (!isListening(receiver, mutation)) return;
  const { node, reply } = receive(receiver, message, mutation);
  const next = node === receiver ? state : withNode(state, message.to, node);
  if (reply === null) return model.step(next, actor, text);
  const sender = next.nodes[reply.to];
  const isHeard = isListening(sender, mutation);
  if (isHeard) {
    const answered = receive(sender, reply, mutation).node;
    model.step(answered === sender ? next : withNode(next, reply.to, answered), actor, text);
  }
  if (!isHeard || message.kind === "append") model.step(next, actor, text, "the reply is lost");
  if (mayDelay(model, next))
    model.step({ ...withFault(next), delayed: reply }, actor, text, "the reply is delayed");
}

function mayDelay(model: Model, state: State): boolean {
  return state.delayed === null && allowsFault(model, state, "delay");
}
