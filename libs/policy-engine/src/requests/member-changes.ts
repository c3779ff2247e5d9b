/** Changes of the members as the leader decides on them, one at a time. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Hello } from "../io/store-identity.ts";
import type { Command } from "@quorate/replica";
import { type MemberChangeContext, planMembers } from "./member-change-plan.ts";
import { refusalOf } from "./refusal.ts";

type ChangeMembers = Extract<Command, { kind: "members" }>;

/** Whoever waits to be taken in says so five times a second. */
const PRESENT_MS = 3_000;
const APPLICANTS_MAX = 64;

export class MemberChanges {
  readonly #applicants = new Map<NodeName, { readonly hello: Hello; readonly atMs: MonotonicMs }>();
  #isChanging = false;

  /** A change is on its way into the log. */
  get isChanging(): boolean {
    return this.#isChanging;
  }

  /** A store that belongs to no cluster. */
  note(hello: Hello, nowMs: MonotonicMs): void {
    const isKnown = this.#applicants.has(hello.node);
    if (!isKnown && this.#applicants.size >= APPLICANTS_MAX) return;
    this.#applicants.set(hello.node, { hello, atMs: nowMs });
  }

  /** It speaks as a member. */
  forget(node: NodeName): void {
    this.#applicants.delete(node);
  }

  applicants(nowMs: MonotonicMs): ReadonlyMap<NodeName, Hello> {
    for (const [node, { atMs }] of this.#applicants) {
      if (nowMs - atMs > PRESENT_MS) this.#applicants.delete(node);
    }
    return new Map([...this.#applicants].map(([node, { hello }]) => [node, hello]));
  }

  /**
   * As the leader writes it. A refusal becomes an entry too: that is the answer which the client
   * waits for.
   */
  decide(
    { members: _theirs, ...asked }: ChangeMembers,
    known: Pick<MemberChangeContext, "members" | "isAnswering" | "mayStillRun" | "replica">,
    nowMs: MonotonicMs,
  ): Command {
    const applicants = this.applicants(nowMs);
    const plan = planMembers(asked, { ...known, applicants, isChanging: this.#isChanging });
    if (!plan.ok) return refusalOf(asked, plan.why);
    this.#isChanging = true;
    return { ...asked, members: plan.members };
  }

  /** It was applied, or somebody else leads. */
  settled(): void {
    this.#isChanging = false;
  }
}
