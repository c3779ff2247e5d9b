/**
 * The fencer's side of SBD. A message on the disk ends only a boot that watches its mailbox, and
 * only after that boot's last lease has run out. Source: docs/adr/0030-sbd.md.
 */
import { leastWaitMs, waitAfterMessageMs } from "@quorate/cib";
import { type MonotonicMs, type Result, err } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  type SbdNotice,
  isSbd,
  sbdNoticeOf,
  withSbdTarget,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import {
  type FenceTarget,
  type LastHeartbeats,
  WatchdogCountdown,
  type WatchdogOutcome,
  recoveryGap,
} from "./watchdog-countdown.ts";

/**
 * Removes the SBD devices from a plan unless the target's boot is known to watch its mailbox. A
 * level that depends on such a device is removed as a whole.
 */
export function withoutUnwatchedSbd(
  plan: readonly FenceLevel[],
  replica: Pick<Replica, "cib" | "nodes">,
  fenceTarget: FenceTarget,
): readonly FenceLevel[] {
  if (!plan.flat(2).some(isSbd) || usableNotice(replica, fenceTarget).ok) return plan;
  return plan
    .map((level) => level.map((part) => part.filter((device) => !isSbd(device))))
    .filter((level) => level.every((part) => part.length > 0));
}

/** Returns why the plan's SBD devices cannot fence the target, or null if nothing prevents it. */
export function sbdGap(
  plan: readonly FenceLevel[],
  replica: Pick<Replica, "cib" | "nodes">,
  fenceTarget: FenceTarget,
): string | null {
  if (!plan.flat(2).some(isSbd)) return null;
  const notice = usableNotice(replica, fenceTarget);
  return notice.ok ? null : notice.error;
}

function usableNotice(
  replica: Pick<Replica, "cib" | "nodes">,
  { target: node, bootId }: FenceTarget,
): Result<SbdNotice, string> {
  const gap = recoveryGap(replica, node);
  return gap === null ? sbdNoticeOf(replica.cib.root, { node, bootId }) : err(gap);
}

/** The SBD state of one fencing. Create it when the fence intent is applied. */
export class SbdFencing {
  readonly #notice: Result<SbdNotice, string>;
  readonly #countdown: WatchdogCountdown;
  /** When the gateway's success became known, or null if no success awaits its outcome. */
  #repliedAtMs: MonotonicMs | null = null;

  constructor(replica: Replica, fenceTarget: FenceTarget) {
    const notice = usableNotice(replica, fenceTarget);
    this.#notice = notice;
    this.#countdown = new WatchdogCountdown(
      replica,
      fenceTarget,
      notice.ok
        ? { ok: true, waitMs: leastWaitMs(notice.value) }
        : { ok: false, why: notice.error },
    );
  }

  /** Returns the devices for a request. SBD devices carry the notice that the gateway checks. */
  forRequest(devices: readonly FenceDevice[]): readonly FenceDevice[] {
    return devices.map((device) => withSbdTarget(device, { notice: this.#notice }));
  }

  tick(nowMs: MonotonicMs): void {
    this.#countdown.tick(nowMs);
  }

  /**
   * Call in every step after the gateway has succeeded. Returns null while the target may still be
   * running, on a lease or on the last feeding of its watchdog.
   */
  outcome(nowMs: MonotonicMs, heartbeats: LastHeartbeats): WatchdogOutcome | null {
    this.#repliedAtMs ??= nowMs;
    const waitMs = this.#notice.ok ? waitAfterMessageMs(this.#notice.value.sbd) : 0;
    if (nowMs - this.#repliedAtMs < waitMs) return null;
    const outcome = this.#countdown.outcome(nowMs, heartbeats);
    if (outcome !== null) this.#repliedAtMs = null;
    return outcome;
  }
}

/** True unless a device other than SBD is known to have given the reply. */
export function isSbdReply(devices: readonly FenceDevice[], deviceId: string | null): boolean {
  const named = devices.find(({ id }) => id === deviceId);
  return named === undefined ? devices.some(isSbd) : isSbd(named);
}
