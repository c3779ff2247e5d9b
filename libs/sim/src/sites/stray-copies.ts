/**
 * The end of unannounced work by hand. The administrator waits until the patrol reports each copy
 * that the cluster does not manage, and then removes it or cleans up.
 */
import { Violation } from "../checks/violation.ts";
import type { World } from "../world.ts";
import type { Copy } from "./judge/copies.ts";
import { isStrayReported } from "./judge/judge-health.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import { checksOf } from "./outage-watch.ts";
import { type Site, primitivesOf } from "./site.ts";

/** With slower probes, the patrol's budget makes a round last for many minutes. */
export const QUICK_CHECK_MS = 5;
/** A round of the patrol, and the time until a condition is recorded. */
const REPORT_MS = 80_000;
/** The patrol's pause after a quick probe. */
const PAUSE_MS = 10_000;

export class StrayCopies {
  readonly #world: World;
  readonly #judge: SiteJudge;
  /** The longest wait for a report. 0 if the administrator does not wait. */
  readonly waitMs: number;
  /** Since when a report about each copy has been due. */
  #dueSinceMs = new Map<Copy, number>();
  readonly #removed = new Set<Copy>();

  constructor(world: World, judge: SiteJudge, { kind, resources }: Site) {
    this.#world = world;
    this.#judge = judge;
    const primitives = primitivesOf(resources);
    const isQuick = primitives.every(({ checkMs }) => checkMs === QUICK_CHECK_MS);
    // With random faults, the nodes may have no background tasks
    this.waitMs = isQuick && kind !== "faults" ? REPORT_MS + PAUSE_MS * primitives.length : 0;
  }

  /** Call repeatedly once the faults have ended. Returns script lines. @throws Violation */
  remedies(): readonly string[] {
    const { nowMs } = this.#world.queue;
    const judge = this.#judge;
    const copies = judge.unknownCopies;
    const due = copies.filter((copy) => this.waitMs > 0 && judge.isPatrolled(copy));
    this.#dueSinceMs = new Map(due.map((copy) => [copy, this.#dueSinceMs.get(copy) ?? nowMs]));
    if (!judge.isQuiet) return [];
    return copies.flatMap((copy) => {
      const { resource, node } = copy;
      const sinceMs = this.#dueSinceMs.get(copy);
      if (sinceMs === undefined) return `cleanup-on ${resource} ${node}`;
      if (isStrayReported(copy, checksOf(this.#world))) return this.#remedyOf(copy);
      if (nowMs - sinceMs < this.waitMs) return [];
      throw new Violation(`health: no patrol reports the copy of ${resource} on ${node}`);
    });
  }

  /** A copy under a user cannot be removed, so the second attempt is a cleanup. */
  #remedyOf(copy: Copy): string {
    const { resource, node } = copy;
    if (this.#removed.has(copy) || this.#world.prng.below(2) === 0)
      return `cleanup-on ${resource} ${node}`;
    this.#removed.add(copy);
    return `hand-stop ${resource} ${node} now`;
  }
}
