/** Describes why a condemned node is lost, for the view that removes it. */
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { LostNode } from "@quorate/replica";
import type { ViewRules } from "../../io/engine-config.ts";
import { secondsText } from "../../liveness/format-seconds.ts";
import type { Suspect } from "../../liveness/liveness.ts";
import { CRASH_LOOP_REASON } from "../../node-state/crash-loop-losses.ts";

export interface LossEvidence {
  readonly suspect: Suspect;
  readonly report: MembershipReport;
  readonly reportAgeMs: number;
  readonly rules: ViewRules;
}

export function describeLoss(evidence: LossEvidence): LostNode {
  const { suspect, report, reportAgeMs, rules } = evidence;
  const { node, symptom, hold, endedBy, kernelLog } = suspect;
  const peer = report.peers.find((one) => one.node === node);
  const lost = (reason: string): LostNode => ({ node, reason, how: "lost" });
  if (peer === undefined || (peer.bootId === null && (hold === "boot" || symptom === "absent")))
    return lost(`not seen within ${rules.initialDeadTimeMs} ms of the start (initial-dead-time)`);
  if (symptom !== "silent") return lost(describeFailedRoundTrip(suspect));
  // Membership reports a suspect's return at once, so the silence has continued since its report
  const ageMs = peer.state === "suspected" ? reportAgeMs : 0;
  const links = peer.links.map((link) => ({
    ...link,
    silentMs: link.silentMs === null ? null : link.silentMs + ageMs,
  }));
  const reason = [
    describeSilence(report, { ...peer, links }),
    ...(endedBy === null ? [] : [endedBy]),
  ];
  const times = links.flatMap(({ silentMs }) => silentMs ?? []);
  const more = times.length > 0 ? { silentMs: Math.round(Math.min(...times)) } : {};
  return { ...lost(reason.join("; ")), ...more, ...(kernelLog === undefined ? {} : { kernelLog }) };
}

function describeFailedRoundTrip(suspect: Suspect): string {
  const { symptom, silentMs, isWaitingForDisk, isInCrashLoop } = suspect;
  const durationMs = Math.round(silentMs);
  if (isWaitingForDisk)
    return `its executor has waited for its data disk for ${secondsText(silentMs)}`;
  if (symptom === "unanswered" && isInCrashLoop)
    return `${CRASH_LOOP_REASON} for ${secondsText(silentMs)}`;
  if (symptom === "unanswered") return `its executor did not answer for ${durationMs} ms`;
  return `it sent heartbeats, but was not ready for commands within ${durationMs} ms`;
}

/** Says who suspects the peer, and how long it has been silent. The DC may still reach the peer. */
function describeSilence(
  { node: self }: MembershipReport,
  { links, state, suspectedBy }: PeerReport,
): string {
  const suspecting = suspectedBy.join(", ");
  if (state !== "suspected" && state !== "pending") {
    const reachable = links.flatMap(({ link, silentMs }) =>
      silentMs === null ? [] : [{ link, silentMs }],
    );
    const last = reachable.toSorted((a, b) => a.silentMs - b.silentMs)[0];
    const own =
      last === undefined
        ? ""
        : `; ${self} received a heartbeat ${Math.round(last.silentMs)} ms ago on ${last.link}`;
    return `not heard by a majority (${suspecting})${own}`;
  }
  const silent = links.map(({ link, silentMs }) =>
    silentMs === null
      ? `${link} since ${self} started listening`
      : `${link} for ${Math.round(silentMs)} ms`,
  );
  return `silent on ${silent.join(", ")}; suspected by ${suspecting}`;
}
