/** Members of which nobody knows whether they could be fenced now. */
import { canConfirm, fenceDevices, fencePlan, isFencingEnabled } from "@quorate/fencing-gateway";
import { lastDeviceCheck } from "./check-schedule.ts";
import type { Replica } from "@quorate/replica";

/** Proofs that did not come in time: the DC may have been busy, or have changed. */
const INTERVALS_MISSED = 3;

/** `intervalMs` 0: nothing is proven by itself, and nothing missed. */
export function deviceCheckWarnings(
  replica: Pick<Replica, "cib" | "view">,
  { intervalMs, wallMs }: { readonly intervalMs: number; readonly wallMs: number },
): readonly string[] {
  const { cib, view } = replica;
  // Alone nobody can prove anything
  if (!isFencingEnabled(cib.root) || view.members.length < 2) return [];
  const devices = fenceDevices(cib.root);
  return view.members.flatMap(({ node }) => {
    const ways = fencePlan({ cib, target: node, devices }).flat(2);
    if (!ways.some((device) => canConfirm(device))) return [];
    const check = lastDeviceCheck(replica, node);
    if (check !== null && check.failedSinceMs !== null) {
      const age = ageText(wallMs - check.failedSinceMs);
      return [
        `${node} CANNOT BE FENCED for ${age} now: ${check.detail}. If it is lost, ` +
          "nothing of it is started elsewhere. `quorate fence rehearse` tries it at once",
      ];
    }
    const knownMs = check?.provenAtMs ?? view.atMs;
    if (intervalMs === 0 || wallMs - knownMs < INTERVALS_MISSED * intervalMs) return [];
    const last =
      check === null ? "was never proven" : `was last proven ${ageText(wallMs - knownMs)} ago`;
    return [`The way to fence ${node} ${last}: \`quorate fence rehearse\` proves it now`];
  });
}

function ageText(ms: number): string {
  const minutes = Math.max(0, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
