/**
 * The model's Raft log, together with the replicated state after its last entry. Logs are immutable
 * and interned: equal logs of one search are the same object, so `===` compares them.
 */
import type { ModelMutation } from "./mutations.ts";

export type NodeId = 0 | 1;
/** A set of nodes, with one bit for each. */
export type Voters = number;

export const NODES: readonly NodeId[] = [0, 1];
export const BOTH: Voters = 3;
const NO_MARK = -1;

export function peerOf(node: NodeId): NodeId {
  return node === 0 ? 1 : 0;
}

export function only(node: NodeId): Voters {
  return 1 << node;
}

export function includes(voters: Voters, node: NodeId): boolean {
  return (voters & only(node)) !== 0;
}

const KIND_CODES = { empty: 0, write: 1, mark: 2, demote: 3, promote: 4, shrink: 5 };

export interface Entry {
  readonly kind: "empty" | "write" | "mark" | "demote" | "promote" | "shrink";
  readonly term: number;
  /** The node that is marked, demoted or promoted, or that the shrink leaves as the sole voter. */
  readonly node: NodeId;
  /** The boot id of a mark, or the number of a client's write. Below 16. */
  readonly value: number;
}

/** Shared by all logs of one search. */
interface LogFamily {
  readonly mutation: ModelMutation | null;
  count: number;
}

export class Log {
  readonly id: number;
  readonly length: number;
  /** The last entry. In the empty log it stands for the history before the search begins. */
  readonly last: Entry;
  readonly voters: Voters;
  /** The index of the last entry that changes the voters, or 0. */
  readonly votersIndex: number;
  /** The boot id in each node's mark. */
  readonly marks: readonly [number, number];
  /** The client writes in this log, with one bit for each. */
  readonly writes: number;
  readonly #family: LogFamily;
  readonly #prefixes: readonly Log[];
  readonly #extensions = new Map<number, Log>();

  /** Returns the log of a healthy cluster: both nodes vote, and are marked in their boot 0. */
  static empty(mutation: ModelMutation | null): Log {
    return new Log({ mutation, count: 0 }, null, { kind: "empty", term: 1, node: 0, value: 0 });
  }

  private constructor(family: LogFamily, before: Log | null, last: Entry) {
    this.#family = family;
    this.#prefixes = before === null ? [this] : [...before.#prefixes, this];
    this.id = family.count++;
    this.length = this.#prefixes.length - 1;
    this.last = last;
    this.voters = votersAfter(before?.voters ?? BOTH, last);
    const changesVoters = ["demote", "promote", "shrink"].includes(last.kind);
    this.votersIndex = changesVoters ? this.length : (before?.votersIndex ?? 0);
    this.marks = before === null ? [0, 0] : marksAfter(before, last, family.mutation);
    this.writes = (before?.writes ?? 0) | (last.kind === "write" ? 1 << last.value : 0);
  }

  append(entry: Entry): Log {
    const code =
      (entry.term << 8) | (entry.value << 4) | (KIND_CODES[entry.kind] << 1) | entry.node;
    let log = this.#extensions.get(code);
    if (log === undefined) this.#extensions.set(code, (log = new Log(this.#family, this, entry)));
    return log;
  }

  /** Returns the first `length` entries. */
  upTo(length: number): Log {
    return this.#prefixes[length]!;
  }

  startsWith(prefix: Log): boolean {
    return prefix.length <= this.length && this.upTo(prefix.length) === prefix;
  }

  /** Raft's condition for a vote: `other` is at least as new as this log. */
  isCoveredBy(other: Log): boolean {
    if (other.last.term !== this.last.term) return other.last.term > this.last.term;
    return other.length >= this.length;
  }

  /** Accepts a leader's entries. Like Raft, it compares only the index and term of each entry. */
  accept(sent: Log): Log {
    let log: Log = this.upTo(this.length);
    for (let index = 1; index <= sent.length; index++) {
      const entry = sent.upTo(index).last;
      const isHeld = index <= log.length && log.upTo(index).last.term === entry.term;
      if (!isHeld) log = log.upTo(index - 1).append(entry);
    }
    return log;
  }
}

function votersAfter(voters: Voters, { kind, node }: Entry): Voters {
  if (kind === "shrink") return only(node);
  if (kind === "demote") return voters & ~only(node);
  return kind === "promote" ? voters | only(node) : voters;
}

/** Only a voter has a mark: a node loses its mark with its vote, and gets none as a learner. */
function marksAfter(before: Log, entry: Entry, mutation: ModelMutation | null): [number, number] {
  const voters = votersAfter(before.voters, entry);
  const markOf = (node: NodeId): number => {
    const isNew = entry.kind === "mark" && entry.node === node;
    const mark = isNew ? entry.value : before.marks[node];
    return includes(voters, node) || mutation === "learner-keeps-mark" ? mark : NO_MARK;
  };
  return [markOf(0), markOf(1)];
}
