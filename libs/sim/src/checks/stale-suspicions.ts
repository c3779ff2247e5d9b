/**
 * Invariant 10: a machine that resumes from a pause reads the heartbeats buffered during the pause.
 * If such a heartbeat lists the paused machine as suspected, the heartbeat is stale, and the
 * machine must ignore all suspicions in it.
 */
import type { NodeName } from "@quorate/core";
import type { Beat, MembershipReport } from "@quorate/membership";
import { Violation } from "./violation.ts";

export class StaleSuspicions {
  /** The `receiver<sender` pairs whose last delivered heartbeat was stale. */
  readonly #stale = new Set<string>();

  /**
   * Records the delivery of a heartbeat. `beat` is the heartbeat as it was sent, and `hasWaited` is
   * true if the heartbeat was buffered during a pause.
   */
  arrived(to: NodeName, beat: Beat, hasWaited: boolean): void {
    if (!hasWaited && this.#stale.size === 0) return;
    const isStale = hasWaited && beat.suspects.includes(to) && beat.echoes[to] !== undefined;
    if (isStale) this.#stale.add(`${to}<${beat.from}`);
    else this.#stale.delete(`${to}<${beat.from}`);
  }

  /**
   * Checks a membership report that a node makes while it reads the messages buffered during its
   * pause.
   */
  reported({ node, peers }: MembershipReport): void {
    for (const { node: target, suspectedBy } of peers) {
      const sender = suspectedBy.find((one) => this.#stale.has(`${node}<${one}`));
      if (sender === undefined) continue;
      throw new Violation(
        `invariant 10: ${node} resumes, and counts a stale suspicion of ${target} by ${sender}`,
      );
    }
  }
}
