/**
 * The set of visited states. Each state is packed into a few integers without loss, so two
 * different states are never confused, and millions of them put no load on the garbage collector.
 */
import { assert } from "@quorate/core";
import type { Bounds, Message, Node, State, Store } from "./state.ts";

/** The largest bounds whose states fit into the packed fields. */
export const BOUNDS_MAX: Omit<Bounds, "kinds"> = { entries: 15, writes: 4, fencings: 7, faults: 7 };

const WORDS = 13;
const TERM_MAX = 255;
const ROLES = { follower: 0, candidate: 1, leader: 2 };
const FENCINGS = { none: 0, commanded: 1, readOff: 2, succeeded: 3 };
const MESSAGES = { vote: 1, granted: 2, append: 3, accepted: 4, refused: 5 };

export class StateSet {
  #size = 0;
  /** The packed states, in the order in which they were added. */
  #words = new Int32Array(1024 * WORDS);
  /** A hash table with linear probing. A slot holds a state's position plus 1, or 0. */
  #slots = new Int32Array(2048);

  get size(): number {
    return this.#size;
  }

  /** Returns false if the state was already in the set. */
  add(state: State): boolean {
    if (this.#size * WORDS === this.#words.length) this.#grow();
    pack(state, this.#words, this.#size * WORDS);
    const slot = this.#slotOf(this.#size);
    if (this.#slots[slot] !== 0) return false;
    this.#size += 1;
    this.#slots[slot] = this.#size;
    return true;
  }

  /** Returns the slot of an equal state, or else the free slot for the state at `position`. */
  #slotOf(position: number): number {
    const words = this.#words;
    const slots = this.#slots;
    const start = position * WORDS;
    const mask = slots.length - 1;
    let hash = 0;
    for (let word = 0; word < WORDS; word++) {
      hash = Math.imul(hash ^ words[start + word]!, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      if (slots[slot] === 0) return slot;
      const other = (slots[slot]! - 1) * WORDS;
      let word = 0;
      while (word < WORDS && words[start + word] === words[other + word]) word++;
      if (word === WORDS) return slot;
    }
  }

  #grow(): void {
    const words = new Int32Array(2 * this.#words.length);
    words.set(this.#words);
    this.#words = words;
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let position = 0; position < this.#size; position++)
      this.#slots[this.#slotOf(position)] = position + 1;
  }
}

function pack(state: State, words: Int32Array, at: number): void {
  const { nodes, delayed, acknowledged, writes, fencings, faults } = state;
  packNode(nodes[0], words, at);
  packNode(nodes[1], words, at + 5);
  words[at + 10] = delayed === null ? -1 : delayed.log.id;
  words[at + 11] = delayed === null ? 0 : messageBits(delayed);
  words[at + 12] = acknowledged | (writes << 4) | (fencings << 8) | (faults << 12);
}

function packNode(node: Node, words: Int32Array, at: number): void {
  const { engine, store, backup } = node;
  words[at] = store.log.id;
  words[at + 1] = storeBits(store);
  words[at + 2] = backup === null ? -1 : backup.log.id;
  words[at + 3] = backup === null ? 0 : storeBits(backup);
  words[at + 4] =
    node.boot |
    (engine.barrier << 4) |
    (engine.peerStaleId << 8) |
    (ROLES[engine.role] << 12) |
    (FENCINGS[engine.fencing] << 14) |
    (Number(engine.isSettled) << 16) |
    (Number(node.isOn) << 17) |
    (Number(node.isCutPending) << 18) |
    (Number(node.hasOldResult) << 19) |
    (Number(node.hasMetPeer) << 20);
}

function storeBits(store: Store): number {
  const { term, votedFor, commit, applied, voters, staleId, wasLastLeader } = store;
  assert(term <= TERM_MAX, "the bounds do not limit the term");
  const vote = (votedFor ?? 2) | (Number(wasLastLeader) << 2);
  return term | (commit << 8) | (applied << 12) | (staleId << 16) | (voters << 20) | (vote << 22);
}

function messageBits({ kind, to, term, commit, staleId }: Message): number {
  return term | (commit << 8) | (staleId << 12) | (MESSAGES[kind] << 16) | (to << 20);
}
