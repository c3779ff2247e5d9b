/**
 * Name of the transient node attribute in which the DC stores the result of the last check of that
 * node's fence devices, so that every node can report the result.
 */
import type { WallMs } from "@quorate/core";

export const DEVICE_CHECK_ATTRIBUTE = "fencing-proof";

export interface DeviceCheckRecord {
  /** Time of the last successful check, rounded down to seconds. Null if no check has succeeded. */
  readonly provenAtMs: WallMs | null;
  /**
   * Time since which checks have been failing, rounded down to seconds. Null if the last check
   * succeeded.
   */
  readonly failedSinceMs: WallMs | null;
  /** The reason for the failure. */
  readonly detail: string;
  /** Set if the last check succeeded, but could not show that the login may switch. */
  readonly isStatusOnly?: true;
}

const DETAIL_MAX = 300;
const WRITTEN = /^(?:proven=(\d{1,12}))?( status-only)? ?(?:failed=(\d{1,12})(?: (.*))?)?$/s;

/**
 * Formats the attribute value: `proven=1766205000`, followed by `failed=1766208600 pdu: no answer`
 * while checks fail, or by `status-only`.
 */
export function formatDeviceCheck({
  provenAtMs,
  failedSinceMs,
  detail,
  isStatusOnly,
}: DeviceCheckRecord): string {
  const proven = provenAtMs === null ? [] : [`proven=${Math.floor(provenAtMs / 1_000)}`];
  if (failedSinceMs === null)
    return [...proven, ...(isStatusOnly ? ["status-only"] : [])].join(" ");
  const summary = detail.replaceAll(/\s+/g, " ").slice(0, DETAIL_MAX);
  return [...proven, `failed=${Math.floor(failedSinceMs / 1_000)}`, summary].join(" ").trimEnd();
}

/** Parses the attribute value. Returns null if it is missing or invalid. */
export function parseDeviceCheck(text: string | null | undefined): DeviceCheckRecord | null {
  const match = WRITTEN.exec(text ?? "");
  const [, proven, statusOnly, failed, detail = ""] = match ?? [];
  if (proven === undefined && failed === undefined) return null;
  const timeOf = (seconds: string | undefined): WallMs | null =>
    seconds === undefined ? null : Number(seconds) * 1_000;
  const record = { provenAtMs: timeOf(proven), failedSinceMs: timeOf(failed), detail };
  return statusOnly === undefined ? record : { ...record, isStatusOnly: true };
}
