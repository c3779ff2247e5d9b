/** Warns about members whose fence devices failed their check or have not been checked recently. */
import { canBeChecked, fenceDevices, fencePlan, isFencingEnabled } from "@quorate/fencing-gateway";
import { lastDeviceCheck } from "./check-schedule.ts";
import type { Replica } from "@quorate/replica";

/**
 * A device check counts as overdue only after this many intervals, since the DC may have been busy
 * or have changed.
 */
const INTERVALS_MISSED = 3;

/**
 * Returns the warnings. An `intervalMs` of 0 means that periodic checks are disabled, so no check
 * can be overdue.
 */
export function deviceCheckWarnings(
  replica: Pick<Replica, "cib" | "view">,
  { intervalMs, wallMs }: { readonly intervalMs: number; readonly wallMs: number },
): readonly string[] {
  const { cib, view } = replica;
  // A single node has no peer through which to run a check
  if (!isFencingEnabled(cib.root) || view.members.length < 2) return [];
  const devices = fenceDevices(cib.root);
  return view.members.flatMap(({ node }) => {
    const ways = fencePlan({ cib, target: node, devices }).flat(2);
    if (!ways.some((device) => canBeChecked(device))) return [];
    const check = lastDeviceCheck(replica, node);
    if (check !== null && check.failedSinceMs !== null) {
      const age = ageText(wallMs - check.failedSinceMs);
      return [
        `${node} CANNOT BE FENCED for ${age} now: ${check.detail}. If it is lost, its resources ` +
          "will not fail over. Fix the device, then run `quorate fence rehearse`",
      ];
    }
    const knownMs = check?.provenAtMs ?? view.atMs;
    if (intervalMs === 0 || wallMs - knownMs < INTERVALS_MISSED * intervalMs) return [];
    const last =
      check === null
        ? "have never been checked"
        : `were last checked ${ageText(wallMs - knownMs)} ago`;
    return [
      `The fence devices of ${node} ${last}. To check them now, run \`quorate fence rehearse\``,
    ];
  });
}

function ageText(ms: number): string {
  const minutes = Math.max(0, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
