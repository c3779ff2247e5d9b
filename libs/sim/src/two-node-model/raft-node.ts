/** How one node of the model handles Raft's messages and proposals. It mirrors libs/raft. */
import { type Entry, type NodeId, only, peerOf } from "./log.ts";
import type { ModelMutation } from "./mutations.ts";
import { type Message, type Node, STARTED_ENGINE, type Store } from "./state.ts";

export interface Received {
  readonly node: Node;
  readonly reply: Message | null;
}

/** A node ignores its peer from the first fence command until the failure or the shrink. */
export function isListening({ isOn, engine }: Node, mutation: ModelMutation | null): boolean {
  if (!isOn) return false;
  if (engine.fencing === "none" || mutation === "listens-while-fencing") return true;
  return engine.fencing === "succeeded" && mutation === "listens-before-shrink";
}

export function receive(before: Node, message: Message, mutation: ModelMutation | null): Received {
  const { kind, term, to: id } = message;
  const met = before.hasMetPeer ? before : { ...before, hasMetPeer: true };
  const node = term > met.store.term ? inTerm(met, term) : met;
  if (term < node.store.term) {
    const isRequest = kind === "vote" || kind === "append";
    return { node, reply: isRequest ? replyTo(message, "refused", node.store) : null };
  }
  const { role } = node.engine;
  switch (kind) {
    case "vote":
      return receiveVote(node, message, mutation);
    case "granted":
      return { node: role === "candidate" ? win(node, id, message.staleId) : node, reply: null };
    case "append":
      return receiveAppend(node, message);
    case "accepted":
      return { node: role === "leader" ? receiveAccepted(node, message) : node, reply: null };
    case "refused":
      return { node, reply: null };
  }
}

/** Makes the node a follower in a newer term. */
export function inTerm(node: Node, term: number): Node {
  const engine = { ...STARTED_ENGINE, fencing: node.engine.fencing };
  return { ...node, engine, store: { ...node.store, term, votedFor: null } };
}

export function asCandidate(node: Node, id: NodeId): Node {
  const { engine, store } = inTerm(node, node.store.term + 1);
  return { ...node, engine: { ...engine, role: "candidate" }, store: { ...store, votedFor: id } };
}

/** The winner's store is current. A stale peer that voted for it counts again after one entry. */
export function win(node: Node, id: NodeId, peerStaleId: number): Node {
  const isSettled = peerStaleId !== 0;
  const barrier = isSettled ? node.store.log.length + 1 : 0;
  const engine = { ...node.engine, role: "leader" as const, peerStaleId, barrier, isSettled };
  const store = { ...node.store, staleId: 0, wasLastLeader: true };
  return propose({ ...node, engine, store }, id, EMPTY);
}

const EMPTY: Omit<Entry, "term"> = { kind: "empty", node: 0, value: 0 };

export function propose(leader: Node, id: NodeId, what: Omit<Entry, "term">): Node {
  const { store } = leader;
  const log = store.log.append({ ...what, term: store.term });
  return commitIfSole({ ...leader, store: { ...store, log } }, id);
}

export function commitIfSole(node: Node, id: NodeId): Node {
  const { engine, store } = node;
  if (engine.role !== "leader" || store.voters !== only(id)) return node;
  return { ...node, store: commitTo(store, store.log.length) };
}

/**
 * Entries are applied as they are committed, unless one is a member list. Applying that is a step
 * of its own, so that further commits and faults can come in between.
 */
function commitTo(store: Store, commit: number): Store {
  if (commit <= store.commit) return store;
  const hasNewList = store.log.upTo(commit).votersIndex > store.applied;
  return { ...store, commit, applied: hasNewList ? store.applied : commit };
}

function receiveVote(node: Node, request: Message, mutation: ModelMutation | null): Received {
  const { store } = node;
  const candidate = peerOf(request.to);
  const isFree = store.votedFor === null || (store.votedFor === candidate && request.staleId === 0);
  const skipsLog = mutation === "stale-log-gets-vote" && request.staleId !== 0;
  if (!isFree || !(skipsLog || store.log.isCoveredBy(request.log)))
    return { node, reply: replyTo(request, "refused", store) };
  const wasLastLeader = store.wasLastLeader && mutation === "voter-stays-last-leader";
  const voted = { ...node, store: { ...store, votedFor: candidate, wasLastLeader } };
  return { node: voted, reply: replyTo(request, "granted", store) };
}

function receiveAppend(node: Node, append: Message): Received {
  const before = node.store;
  const log = before.log.accept(append.log);
  // Raft stops rather than replace a committed entry. Only a mutation gets this far
  if (!log.startsWith(before.log.upTo(before.commit))) return { node, reply: null };
  const staleId = append.staleId === before.staleId ? 0 : before.staleId;
  const isSame = log === before.log && staleId === before.staleId;
  const wasLastLeader = before.wasLastLeader && log === before.log;
  const accepted = isSame ? before : { ...before, log, staleId, wasLastLeader };
  const store = commitTo(accepted, Math.min(append.commit, append.log.length));
  const { role, fencing } = node.engine;
  const engine = role === "follower" ? node.engine : { ...STARTED_ENGINE, fencing };
  const after = store === before && engine === node.engine ? node : { ...node, engine, store };
  return { node: after, reply: replyTo(append, "accepted", store) };
}

/** A stale peer counts towards no commit, and must store a new barrier entry first. */
function receiveAccepted(leader: Node, { to: id, log, staleId }: Message): Node {
  const { engine, store } = leader;
  if (staleId !== 0) {
    if (staleId === engine.peerStaleId) return leader;
    const barrier = store.log.length + 1;
    const waiting = { ...engine, peerStaleId: staleId, barrier, isSettled: false };
    return propose({ ...leader, engine: waiting }, id, EMPTY);
  }
  const commits = log.length > store.commit && log.last.term === store.term;
  if (!commits && engine.peerStaleId === 0) return leader;
  return {
    ...leader,
    engine: { ...engine, peerStaleId: 0, barrier: 0, isSettled: false },
    store: commits ? commitTo(store, log.length) : store,
  };
}

function replyTo(request: Message, kind: Message["kind"], { term, staleId }: Store): Message {
  return { kind, to: peerOf(request.to), term, log: request.log, commit: 0, staleId };
}
