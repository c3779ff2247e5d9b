/**
 * Checks that CIB changes are linearizable. An answered change takes effect exactly once, between
 * request and answer. The log gives the order, and a model map of names and values gives the
 * expected answers. An unanswered change may or may not take effect.
 *
 * A read may be stale, but must show a state that the cluster had, and must not be older than an
 * earlier answer from the same process.
 */
import type { LogIndex } from "@quorate/core";

export type Values = Readonly<Record<string, string>>;

/** `swap` replaces the whole document with a copy in which one value is changed. */
export type ChangeKind = "create" | "modify" | "delete" | "swap";

export interface Change {
  readonly id: string;
  readonly kind: ChangeKind;
  readonly name: string;
  readonly value: string;
  /**
   * For a `swap` (replacement of the whole CIB), the log index at which the client read the CIB.
   */
  readonly readAt: LogIndex;
  readonly askedAtMs: number;
}

/** The error code, or null on success. */
export type Refusal = string | null;

interface Answer {
  readonly refusal: Refusal;
  readonly atMs: number;
}

interface Look {
  readonly applied: LogIndex;
  readonly values: Values;
  /**
   * The id of the newest change that the policy-engine process answering this read had already
   * confirmed.
   */
  readonly confirmed: string | null;
}

export class CibHistory {
  readonly #changes = new Map<string, Change>();
  readonly #answers = new Map<string, Answer>();
  /**
   * The changes in log order. If a change is in the log twice, only the first occurrence counts.
   */
  readonly #order: { readonly id: string; readonly index: LogIndex }[] = [];
  /** The CIB reads, grouped by the policy-engine process that answered them. */
  readonly #looks = new Map<string, Look[]>();
  readonly #confirmed = new Map<string, string>();

  asked(change: Change): void {
    this.#changes.set(change.id, change);
  }

  answered(id: string, process: string, answer: Answer): void {
    this.#answers.set(id, answer);
    if (answer.refusal === null) this.#confirmed.set(process, id);
  }

  committed(id: string, index: LogIndex): void {
    if (!this.#changes.has(id) || this.#order.some((known) => known.id === id)) return;
    this.#order.push({ id, index });
  }

  /** Forgets a change that never reached a disk, and the reads that showed it. */
  unwritten(index: LogIndex): void {
    if (this.#order.at(-1)?.index === index) this.#order.pop();
    for (const [process, looks] of this.#looks)
      this.#looks.set(
        process,
        looks.filter(({ applied }) => applied < index),
      );
  }

  looked(process: string, look: Omit<Look, "confirmed">): void {
    const looks = this.#looks.get(process) ?? [];
    looks.push({ ...look, confirmed: this.#confirmed.get(process) ?? null });
    this.#looks.set(process, looks);
  }

  /**
   * Returns the first violation, or "". `outcomes` has the replicated results of changes whose
   * clients got no answer.
   */
  verdict(outcomes: ReadonlyMap<string, Refusal>): string {
    const states = new States();
    let askedAtMs = Number.NEGATIVE_INFINITY;
    for (const { id, index } of this.#order) {
      const change = this.#changes.get(id)!;
      const answer = this.#answers.get(id);
      if (answer !== undefined && answer.atMs < askedAtMs)
        return `change ${id} was answered before another was asked for, and comes after it`;
      askedAtMs = Math.max(askedAtMs, change.askedAtMs);
      const refusal = answer === undefined ? outcomes.get(id) : answer.refusal;
      const flaw = states.take(change, { index, refusal: refusal ?? null });
      if (flaw !== "") return flaw;
    }
    const lost = [...this.#answers].find(
      ([id, { refusal }]) => refusal === null && !this.#isIn(id),
    );
    if (lost !== undefined) return `change ${lost[0]} was confirmed, and is not in the log`;
    return (
      [...this.#looks.values()]
        .map((looks) => this.#flawOf(looks, states))
        .find((flaw) => flaw !== "") ?? ""
    );
  }

  #isIn(id: string): boolean {
    return this.#order.some((known) => known.id === id);
  }

  #flawOf(looks: readonly Look[], states: States): string {
    let before = 0;
    for (const { applied, values, confirmed } of looks) {
      const least = this.#order.find(({ id }) => id === confirmed)?.index ?? 0;
      if (applied < least) return `a node confirmed change ${confirmed}, and then did not show it`;
      if (applied < before) return `a node went back from entry ${before} to ${applied}`;
      const had = states.at(applied);
      if (text(values) !== text(had))
        return `after entry ${applied} a node showed ${text(values)}, and the cluster had ${text(had)}`;
      before = applied;
    }
    return "";
  }
}

/** The expected values after each change. */
class States {
  readonly #states: { readonly index: LogIndex; readonly values: Values }[] = [
    { index: 0, values: {} },
  ];

  at(applied: LogIndex): Values {
    return this.#states.findLast(({ index }) => index <= applied)!.values;
  }

  take(change: Change, { index, refusal }: { index: LogIndex; refusal: Refusal }): string {
    const { values } = this.#states.at(-1)!;
    const { id, kind, name, value, readAt } = change;
    const isThere = values[name] !== undefined;
    const want = kind === "create" ? !isThere : kind === "swap" ? refusal === null : isThere;
    if (want !== (refusal === null)) {
      const answer = refusal ?? "done";
      return `change ${id} (${kind} ${name}) was answered with "${answer}", and the cluster had ${text(values)}`;
    }
    if (refusal !== null) return "";
    const last = this.#states.at(-1)!;
    if (kind === "swap" && last.index > readAt)
      return `change ${id} replaced what was read at entry ${readAt}, and undid the change at ${last.index}`;
    const { [name]: _gone, ...rest } = values;
    this.#states.push({ index, values: kind === "delete" ? rest : { ...rest, [name]: value } });
    return "";
  }
}

function text(values: Values): string {
  const sorted = Object.entries(values).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return sorted.length === 0 ? "nothing" : sorted.map((pair) => pair.join("=")).join(" ");
}
