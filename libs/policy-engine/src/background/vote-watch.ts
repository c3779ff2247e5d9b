/**
 * Finds the members that run resources but stay without a vote, such as a node that returns with
 * its old store after `quorate recover`. The vote is not given back automatically: that store may
 * hold entries of the previous cluster (ADR 0023).
 */
import type { Finding, MonotonicMs, NodeName } from "@quorate/core";
import { isAskedToLeave } from "../state-queries/leave-request.ts";
import type { TaskContext } from "./task-context.ts";

/** A node that joins or returns normally has caught up, and votes, within this time. */
const CATCH_UP_MS = 15_000;

export class VoteWatch {
  readonly #context: TaskContext;
  readonly #storeless: () => readonly NodeName[];
  #sinceMs = new Map<NodeName, MonotonicMs>();

  /** `storeless` returns the reachable nodes that have an empty store. */
  constructor(context: TaskContext, storeless: () => readonly NodeName[]) {
    this.#context = context;
    this.#storeless = storeless;
  }

  tick(): void {
    const { engine, timers } = this.#context;
    const { view, roster, cib } = engine.replica;
    const storeless = this.#storeless();
    const voteless = view.members
      .map(({ node }) => node)
      .filter((node) => roster?.members[node]?.votes === false || storeless.includes(node))
      .filter((node) => !isAskedToLeave(cib, node));
    const since = (node: NodeName): MonotonicMs => this.#sinceMs.get(node) ?? timers.nowMs();
    this.#sinceMs = new Map(voteless.map((node) => [node, since(node)]));
  }

  get findings(): readonly Finding[] {
    const nowMs = this.#context.timers.nowMs();
    const overdue = [...this.#sinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= CATCH_UP_MS);
    return overdue.map(([node]) => {
      const step = this.#storeless().includes(node)
        ? "Its store is empty: run"
        : `If \`quorate status\` on ${node} says that its store was removed, stop its ` +
          "policy-engine, move that service's directory away, start it, and run";
      const text =
        `${node} may run resources but has no vote, so it cannot take over from a lost voter. ` +
        `${step} \`quorate node replace ${node}\` on another node`;
      return { kind: "no-vote", severity: "warning", node, resource: null, text };
    });
  }
}
