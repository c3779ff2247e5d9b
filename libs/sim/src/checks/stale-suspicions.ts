/**
 * Invariant 10: a machine that resumes does not count a suspicion from a heartbeat that waited in
 * its buffers and whose sender had given it up by then.
 */
import type { NodeName } from "@quorate/core";
import type { Beat, MembershipReport } from "@quorate/membership";
import { Violation } from "./violation.ts";

export class StaleSuspicions {
  /** `receiver<sender`, where the last heartbeat that arrived was such a one. */
  readonly #stale = new Set<string>();

  /** `beat`: as it was sent. `hasWaited`: it comes from the buffers of a machine that was paused. */
  arrived(to: NodeName, beat: Beat, hasWaited: boolean): void {
    if (!hasWaited && this.#stale.size === 0) return;
    const isStale = hasWaited && beat.suspects.includes(to) && beat.echoes[to] !== undefined;
    if (isStale) this.#stale.add(`${to}<${beat.from}`);
    else this.#stale.delete(`${to}<${beat.from}`);
  }

  /** Called with each report that a node makes while it reads its buffers. */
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
