/**
 * Who belonged to the cluster, and when: by the entries that were committed, whatever anybody
 * believes.
 */
import type { Command, MemberList, Replica } from "@quorate/replica";
import type { LogIndex, NodeName } from "@quorate/core";

interface Term {
  /** Entry that made the list; 0: the founding did. */
  readonly changedAt: LogIndex;
  readonly sinceMs: number;
  readonly members: MemberList;
}

/**
 * A node that was not told yet goes by the list before: from the entry to its membership process.
 */
const NEWS_MS = 5_000;

export class MemberLists {
  readonly #now: () => number;
  readonly #terms: Term[];

  constructor(founders: MemberList, now: () => number) {
    this.#now = now;
    this.#terms = [{ changedAt: 0, sinceMs: 0, members: founders }];
  }

  /**
   * Called once for each entry, before the first node applies it. Who has just joined is not
   * removed.
   */
  committed(
    index: LogIndex,
    command: Command,
    { view, requests }: Pick<Replica, "view" | "requests">,
  ): void {
    if (command.kind !== "members" || command.members === undefined) return;
    if (requests.has(command.requestId)) return; // the first outcome stands
    const isIn = view.members.some(({ node }) => node === command.node);
    if (command.change === "remove" && isIn) return;
    const sinceMs = this.#now();
    this.#terms.push({ changedAt: index, sinceMs, members: command.members });
  }

  get latest(): MemberList {
    return this.#terms.at(-1)!.members;
  }

  get voters(): readonly NodeName[] {
    return votersOf(this.latest);
  }

  /** Undefined: no entry made such a list. */
  madeAt(changedAt: LogIndex): MemberList | undefined {
    return this.#terms.find((term) => term.changedAt === changedAt)?.members;
  }

  /** By one of the lists that somebody could go by at that time or since. */
  isMajority(names: readonly NodeName[], sinceMs: number): boolean {
    const isOver = (at: number): boolean =>
      (this.#terms[at + 1]?.sinceMs ?? Infinity) < sinceMs - NEWS_MS;
    return this.#terms.some(({ members }, at) => {
      const voters = votersOf(members);
      return (
        !isOver(at) && 2 * voters.filter((name) => names.includes(name)).length > voters.length
      );
    });
  }
}

function votersOf(members: MemberList): readonly NodeName[] {
  return Object.keys(members).filter((name) => members[name]!.votes);
}
