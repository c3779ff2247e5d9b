/** Handles membership changes on the leader, one at a time. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Hello } from "../io/store-identity.ts";
import type { Command } from "@quorate/replica";
import { type MemberChangeContext, planMembers } from "./member-change-plan.ts";
import { refusalOf } from "./rejection-entry.ts";

type ChangeMembers = Extract<Command, { kind: "members" }>;

/**
 * A node that wants to join counts as present for this long after its last hello. Such a node sends
 * five hellos a second.
 */
const PRESENT_MS = 3_000;
const APPLICANTS_MAX = 64;

export class MemberChanges {
  readonly #applicants = new Map<NodeName, { readonly hello: Hello; readonly atMs: MonotonicMs }>();
  #isChanging = false;

  /** True while a membership change is awaiting commit. */
  get isChanging(): boolean {
    return this.#isChanging;
  }

  /** Records a hello from a node whose store belongs to no cluster. */
  note(hello: Hello, nowMs: MonotonicMs): void {
    const isKnown = this.#applicants.has(hello.node);
    if (!isKnown && this.#applicants.size >= APPLICANTS_MAX) return;
    this.#applicants.set(hello.node, { hello, atMs: nowMs });
  }

  /**
   * Drops the node's recorded hello. Call when the node sends a Raft message, which shows that the
   * node is already a member.
   */
  forget(node: NodeName): void {
    this.#applicants.delete(node);
  }

  applicants(nowMs: MonotonicMs): ReadonlyMap<NodeName, Hello> {
    for (const [node, { atMs }] of this.#applicants) {
      if (nowMs - atMs > PRESENT_MS) this.#applicants.delete(node);
    }
    return new Map([...this.#applicants].map(([node, { hello }]) => [node, hello]));
  }

  /** Returns the command to commit. A rejection is committed too, as the client's answer. */
  decide(
    { members: _theirs, ...asked }: ChangeMembers,
    known: Omit<MemberChangeContext, "applicants" | "isChanging">,
    nowMs: MonotonicMs,
  ): Command {
    const applicants = this.applicants(nowMs);
    const plan = planMembers(asked, { ...known, applicants, isChanging: this.#isChanging });
    if (!plan.ok) return refusalOf(asked, plan.why);
    this.#isChanging = true;
    return { ...asked, members: plan.members };
  }

  /** Call when the membership change was applied or this node lost leadership. */
  settled(): void {
    this.#isChanging = false;
  }
}
