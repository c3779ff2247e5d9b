/**
 * Beats for this node while its membership process is gone or hangs, so that a restart of it costs
 * nothing (decision D3). Begins well within the dead time, and ends when a new process has
 * something to report: then its own beats are heard. What a stand-in's beat is worth, and for how
 * long, the peers' detectors decide; one too many does no harm.
 */
import { randomBytes } from "node:crypto";
import { busSubjects } from "@quorate/core";
import { type MembershipReport, daemonDownBeat } from "@quorate/membership";
import {
  type Bus,
  type Clock,
  type LifeSigns,
  type Logger,
  type QuorateConfig,
  type RingSeal,
  every,
} from "@quorate/runtime";
import { encodeBeat } from "@quorate/wire";

export interface StandIn {
  /** The membership process reports. */
  heard(report: MembershipReport): void;
  /** It shows that it lives, and has nothing to report. */
  onSign(): void;
  /** The stream of reports opened or closed. */
  onStream(state: "open" | "closed"): void;
  close(): void;
}

export interface StandInOptions {
  readonly config: QuorateConfig;
  readonly bus: Pick<Bus, "publish">;
  readonly seal: Pick<RingSeal, "seal">;
  readonly clock: Clock;
  readonly log: Logger;
  /** Of a membership in the same process; null: its stream brings them. */
  readonly signs: LifeSigns | null;
}

const NATS_LINK = "nats";
/** Part of the dead time after which a process without a sign of life counts as hanging. */
const PATIENCE = 1 / 3;
/** Fewer in a row may be due to this process, when it was busy for a moment. */
const BEATS_WORTH_A_WORD = 5;

export function createStandIn({ config, bus, seal, clock, log, signs }: StandInOptions): StandIn {
  const { beatIntervalMs, deadTimeMs, natsLink } = config.membership;
  const subject = busSubjects(config.cluster).beat;
  const session = randomBytes(8).toString("hex");
  let sequence = 0;
  let last: MembershipReport | null = null;
  /** Its stream closed, and no process has reported since. */
  let isGone = false;
  /** The last sign of life; null: this process gives none (0.1.0), or has not begun to. */
  let signAtMs: number | null = null;
  let madeSinceSign = 0;

  const silentMs = (): number => (signAtMs === null ? 0 : clock.nowMs() - signAtMs);
  const beat = (): void => {
    if (signs?.heard("membership") === true) onSign();
    if (last === null || (!isGone && silentMs() < PATIENCE * deadTimeMs)) return;
    sequence += 1;
    madeSinceSign += 1;
    const progress = { policyEngineAgeMs: 0, executorAgeMs: null };
    const content = { clusterId: config.cluster, report: last, link: NATS_LINK };
    const made = daemonDownBeat({ ...content, session, sequence, progress });
    for (const packet of seal.seal(encodeBeat(made))) bus.publish(subject, packet);
  };
  const onSign = (): void => {
    if (!isGone && madeSinceSign >= BEATS_WORTH_A_WORD) {
      log.warn({ silentMs: Math.round(silentMs()) }, "membership did not answer for a while");
    }
    madeSinceSign = 0;
    signAtMs = clock.nowMs();
  };
  const stop = natsLink ? every(beatIntervalMs, beat) : () => {};
  return {
    heard(report) {
      last = report;
      if (signAtMs !== null) onSign();
      isGone = false;
    },
    onSign,
    onStream(state) {
      if (state === "open") return;
      isGone = true;
      signAtMs = null;
      if (natsLink) beat();
    },
    close: stop,
  };
}
