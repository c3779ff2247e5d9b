/**
 * Tracks the progress of one fencing through its plan. Fencing levels are tried in order until a
 * level succeeds. A level consists of parts (such as one per power supply), with one gateway
 * request for each part. After the last part, the status of the earlier parts is checked again,
 * because all power supplies must be off at the same time.
 */
import { type FenceAction, type FenceLevel, canConfirm } from "@quorate/fencing-gateway";

export interface PlanPosition {
  readonly level: number;
  readonly part: number;
  /** `switch` sends the action. `verify` reads the status of a part that has been switched. */
  readonly step: "switch" | "verify";
}

export function startOfLevel(level: number): PlanPosition {
  return { level, part: 0, step: "switch" };
}

/**
 * Returns the position of the next request after a successful request, or null if the level is
 * complete. Devices that cannot report their status are not verified.
 */
export function nextInLevel(
  position: PlanPosition,
  parts: FenceLevel,
  action: FenceAction,
): PlanPosition | null {
  const { level, part, step } = position;
  if (step === "switch" && part + 1 < parts.length) return { level, part: part + 1, step };
  const first = step === "verify" ? part + 1 : 0;
  const next = parts.findIndex(
    (devices, index) => index >= first && index + 1 < parts.length && devices.every(canConfirm),
  );
  return next === -1 || action === "on" ? null : { level, part: next, step: "verify" };
}
