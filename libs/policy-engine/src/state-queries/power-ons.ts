/**
 * The power-ons of reboots that no device has confirmed yet. The ledger shows which devices may
 * have been sent an `on`, and the document `power-ons` what the DC has learnt since.
 * Source: docs/adr/0045-slow-devices.md.
 */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  canConfirm,
  mayRestorePower,
  needsPowerOn,
  statusLagMs,
} from "@quorate/fencing-gateway";
import type { FenceRecord, Replica } from "@quorate/replica";
import { planQuery } from "./fence-planning.ts";

/** Has one line for each node and device: `NODE DEVICE FENCE-ID STATE`. */
export const POWER_ONS_DOCUMENT = "power-ons";

/**
 * - `open`: the `on` may be repeated.
 * - `withdrawn`: a confirmation or another fencing has overruled it.
 * - `overdue`: the DC has given up, and reports a problem.
 * - `settled`: the device has shown "on", or the node has been back for longer than any lag.
 */
const STATES = ["open", "withdrawn", "overdue", "settled"] as const;
export type PowerOnState = (typeof STATES)[number];

export interface PowerOn {
  readonly fence: FenceRecord;
  readonly device: FenceDevice;
  readonly state: PowerOnState;
}

/** Returns the power-on of each device's last reboot of the node, unless it is settled. */
export function unsettledPowerOns(
  replica: Replica,
  node: NodeName,
  fences: readonly FenceRecord[] = replica.fences,
): readonly PowerOn[] {
  const reboots = fences.filter(({ target, action }) => target === node && action === "reboot");
  const last = new Map(reboots.flatMap((fence) => switchedBy(fence).map((id) => [id, fence])));
  return [...last].flatMap(([id, fence]) => {
    const lines = linesOf(replica);
    const state =
      STATES.find((one) => lines.includes(`${node} ${id} ${fence.fenceId} ${one}`)) ?? "open";
    if (state === "settled") return [];
    const device = planQuery(replica, node).devices.find((one) => one.id === id);
    if (device === undefined || !canConfirm(device)) return [];
    // A level of several devices is always switched off and on, never cycled
    const getsOn = switchedBy(fence).length > 1 ? mayRestorePower(device) : needsPowerOn(device);
    return getsOn ? { fence, device, state } : [];
  });
}

/** Returns the unsettled power-ons that may have started the node's current boot. */
export function powerOnsBeforeBoot(replica: Replica, node: NodeName): readonly PowerOn[] {
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  const earlier = replica.fences.filter((fence) => fence.bootId !== bootId);
  return unsettledPowerOns(replica, node, earlier);
}

/** True if nothing has happened to the node since this fencing: no intent, confirmation or join. */
export function isLatestEvent({ nodes, fences }: Replica, fence: FenceRecord): boolean {
  const record = nodes.get(fence.target);
  return (
    fence.outcome === "succeeded" &&
    fences.findLast(({ target }) => target === fence.target)?.fenceId === fence.fenceId &&
    record?.condition === "fenced" &&
    record.bootId === fence.bootId &&
    // A confirmation replaces this time
    record.sinceMs === fence.endedAtMs
  );
}

export function lagMsOf({ cib }: Replica, device: FenceDevice): number {
  return statusLagMs(device, clusterValue(cib, "stonith-timeout"));
}

/** Returns the document with this state, and without the fencings that the ledger has dropped. */
export function documentWith(replica: Replica, { fence, device, state }: PowerOn): string {
  const head = `${fence.target} ${device.id} `;
  const ids = new Set(replica.fences.map(({ fenceId }) => fenceId));
  const kept = linesOf(replica).filter(
    (line) => !line.startsWith(head) && ids.has(line.split(" ")[2] ?? ""),
  );
  return [...kept, `${head}${fence.fenceId} ${state}`].toSorted().join("\n");
}

function linesOf({ documents }: Replica): readonly string[] {
  return documents.get(POWER_ONS_DOCUMENT)?.text.split("\n") ?? [];
}

/** Without a success in the log, any device may have completed the reboot unseen. */
function switchedBy({ outcome, device, devices }: FenceRecord): readonly string[] {
  return outcome === "succeeded" && device !== null ? device.split(",") : devices;
}
