/** Judges a fence drill by the boots that have ended. Source: docs/adr/0041-drills.md. */
import type { NodeName } from "@quorate/core";
import type { FenceDrill, FenceDrillOutcome } from "@quorate/replica";
import { secondsText } from "../liveness/format-seconds.ts";

/** The observations of one node. */
export interface OutletFacts {
  /** The devices that have reported "off". */
  readonly seenOff: readonly string[];
  /** True if a reading has failed, so that an outlet may have been off unnoticed. */
  readonly isUnread: boolean;
  /** How long all outlets have been confirmed on, or null if they are not. */
  readonly restoredForMs: number | null;
  readonly failure: string | null;
}

export interface Evidence {
  readonly drill: FenceDrill;
  /** The nodes that have fallen silent or rebooted during the drill. */
  readonly down: readonly NodeName[];
  /** True if the target's new boot is in the view, and no ordinary fencing ended the old one. */
  readonly isTargetBack: boolean;
  readonly outlets: OutletFacts;
  readonly elapsedMs: number;
  /** The silence after which a node counts as down. */
  readonly deadTimeMs: number;
  /** A node that is silent for this long may only be paused. 0 if a victim has rebooted. */
  readonly pauseToleranceMs: number;
  /** The devices with their plugs, for messages. */
  readonly plugs: string;
}

export type DrillVerdict =
  | { readonly kind: "wait" | "rebooting" }
  | {
      readonly kind: "end";
      readonly outcome: FenceDrillOutcome;
      readonly finding: string;
      /** Urgent instructions for an administrator, as sentences that follow the finding. */
      readonly urgent: string;
      /** The other nodes that went down. */
      readonly victims: readonly NodeName[];
    };

/** A node that has lost its power is suspected well within the dead time plus this time. */
const NOTICE_MS = 2_500;
/** Lets a paused node resume, a late `off` take effect, and a survivor commit its observations. */
const DOUBT_MS = 9_500;

const WAIT: DrillVerdict = { kind: "wait" };

export function judgeDrill(evidence: Evidence): DrillVerdict {
  return evidence.drill.phase === "rebooting" ? judgeReturn(evidence) : judgeSwitching(evidence);
}

function judgeSwitching(evidence: Evidence): DrillVerdict {
  const { drill, down, outlets, elapsedMs, plugs } = evidence;
  const { target, devices } = drill;
  const isOverdue = elapsedMs > drill.holdMs;
  const hasWaited = (waitMs: number): boolean =>
    isOverdue || (outlets.restoredForMs ?? 0) >= waitMs + evidence.deadTimeMs;
  const isOff = (id: string): boolean => drill.seenOff.includes(id) || outlets.seenOff.includes(id);
  const victims = down.filter((node) => node !== target);
  const isClear = victims.length === 0 && devices.every(isOff);
  const doubtMs = DOUBT_MS + (victims.length > 0 ? evidence.pauseToleranceMs : 0);
  if (!hasWaited(isClear ? NOTICE_MS : doubtMs)) return WAIT;
  const failure = outlets.failure === null ? "" : `: ${outlets.failure}`;
  const stillOff =
    outlets.restoredForMs === null
      ? `. The power may still be off${failure}. Switch on ${plugs} by hand`
      : "";
  if (victims.length > 0) {
    const names = victims.join(", ");
    // One of two nodes restores the power without quorum, and a restart erases what it has seen
    const isCleared = !devices.some(isOff) && !outlets.isUnread && drill.boots.length > 2;
    if (isCleared && stillOff === "")
      return end("failed", `${names} went down, although ${plugs} had not been switched off`);
    const how = down.includes(target) ? "as well as" : "instead of";
    const finding = `${plugs} switched off ${names} ${how} ${target}`;
    return { kind: "end", outcome: "wrong-machine", finding, urgent: stillOff, victims };
  }
  if (isClear && !down.includes(target)) return noEffect(evidence, stillOff);
  if (stillOff !== "") return end("failed", `${target} was not switched on again`, stillOff);
  if (isClear) return { kind: "rebooting" };
  const why = failure === "" ? ", because the DC changed or restarted" : failure;
  return end("failed", `${plugs} did not confirm that ${target} was off${why}`);
}

function judgeReturn(evidence: Evidence): DrillVerdict {
  const { drill, down, isTargetBack, elapsedMs, plugs } = evidence;
  const { target, holdMs, returnMs } = drill;
  if (isTargetBack) return end("passed", `${plugs} switched off ${target} and no other node`);
  if (!down.includes(target)) return noEffect(evidence, "");
  if (elapsedMs <= holdMs + returnMs) return WAIT;
  return end(
    "failed",
    `${plugs} switched ${target} off and on, but it did not rejoin within ` +
      `${secondsText(returnMs)}. Check that it boots, and starts Quorate, when its power returns`,
  );
}

function noEffect({ drill, plugs }: Evidence, urgent: string): DrillVerdict {
  return end("no-effect", `${plugs} reported "off", but ${drill.target} kept running`, urgent);
}

function end(outcome: FenceDrillOutcome, finding: string, urgent = ""): DrillVerdict {
  return { kind: "end", outcome, finding, urgent, victims: [] };
}
