/** The history of the cluster's member list, derived from the committed entries. */
import type { Command, MemberList, Replica } from "@quorate/replica";
import type { LogIndex, NodeName } from "@quorate/core";
import { isSameCluster } from "./recoveries.ts";

interface Term {
  /** The index of the entry that created the list, or 0 for bootstrap. */
  readonly changedAt: LogIndex;
  readonly sinceMs: number;
  readonly members: MemberList;
}

/**
 * How long after a member list change a node may still use the previous list, because its
 * membership process has not received the new list yet.
 */
const PROPAGATION_MS = 5_000;

export class MemberLists {
  readonly #now: () => number;
  readonly #terms: Term[];

  constructor(initialNodes: MemberList, now: () => number) {
    this.#now = now;
    this.#terms = [{ changedAt: 0, sinceMs: 0, members: initialNodes }];
  }

  /**
   * Updates the member list for a committed entry. Called once per entry, before any node applies
   * the entry. A request to remove a node that is in the membership view has no effect.
   */
  committed(
    index: LogIndex,
    command: Command,
    { view, requests }: Pick<Replica, "view" | "requests">,
  ): void {
    if (command.kind !== "members" || command.members === undefined) return;
    if (requests.has(command.requestId)) return; // a repeated request
    const isIn = view.members.some(({ node }) => node === command.node);
    if (command.change === "remove" && isIn) return;
    const sinceMs = this.#now();
    this.#terms.push({ changedAt: index, sinceMs, members: command.members });
  }

  /** Adds the list with which `quorate recover` begins a new cluster. */
  recovered({ changedAt, members }: Omit<Term, "sinceMs">): void {
    this.#terms.push({ changedAt, sinceMs: this.#now(), members });
  }

  /** Forgets the list of an entry that never reached a disk (unwritten-commits.ts). */
  forget(index: LogIndex): void {
    if (this.#terms.at(-1)!.changedAt === index) this.#terms.pop();
  }

  get latest(): MemberList {
    return this.#terms.at(-1)!.members;
  }

  get voters(): readonly NodeName[] {
    return votersOf(this.latest);
  }

  /**
   * Returns the member list that the log entry at `changedAt` created, or undefined if that entry
   * created no list.
   */
  madeAt(changedAt: LogIndex): MemberList | undefined {
    return this.#terms.find((term) => term.changedAt === changedAt)?.members;
  }

  /** True if `names` are a majority of any list that may have been in use since `sinceMs`. */
  isMajority(names: readonly NodeName[], sinceMs: number): boolean {
    const isOver = (changedAt: LogIndex): boolean =>
      this.#terms.some(
        (later) =>
          later.changedAt > changedAt &&
          isSameCluster(later.changedAt, changedAt) &&
          later.sinceMs < sinceMs - PROPAGATION_MS,
      );
    return this.#terms.some(({ members, changedAt }) => {
      const voters = votersOf(members);
      return (
        !isOver(changedAt) &&
        2 * voters.filter((name) => names.includes(name)).length > voters.length
      );
    });
  }
}

function votersOf(members: MemberList): readonly NodeName[] {
  return Object.keys(members).filter((name) => members[name]!.votes);
}
