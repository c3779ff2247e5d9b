/**
 * The power-ons of reboots that no device has confirmed yet. The ledger shows which devices may
 * have been sent an `on`, and the document `power-ons` what the DC has learnt since.
 * Source: docs/adr/0045-slow-devices.md.
 */
import { type Cib, type XmlElement, child, clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  fenceDevices,
  fencePlan,
  mayRestorePower,
  needsPowerOn,
  showsPower,
  statusLagMs,
} from "@quorate/fencing-gateway";
import type { FenceRecord, Replica } from "@quorate/replica";
import { drilledDevices } from "./drill-levels.ts";
import { attemptQuery } from "./fence-planning.ts";

/** Has one line for each node and device: `NODE DEVICE FENCE-ID STATE`. */
export const POWER_ONS_DOCUMENT = "power-ons";

/**
 * - `open`: the `on` may be repeated.
 * - `withdrawn`: a confirmation or another fencing has overruled it.
 * - `overdue`: the DC has given up, and reports a problem.
 * - `stays-off`: the same, but the node has been back for longer than any lag, so "off" is true.
 * - `settled`: the device has shown "on", or gives no status after that time.
 */
const STATES = ["open", "withdrawn", "overdue", "stays-off", "settled"] as const;
export type PowerOnState = (typeof STATES)[number];

export interface PowerOn {
  readonly fence: FenceRecord;
  readonly device: FenceDevice;
  readonly state: PowerOnState;
  /** False if the reboot sends this device no `on`. Its status may lag all the same. */
  readonly getsOn: boolean;
}

/** Returns the power-on of the node's last reboot, for each device on which it is not settled. */
export function unsettledPowerOns(
  replica: Replica,
  node: NodeName,
  fences: readonly FenceRecord[] = replica.fences,
): readonly PowerOn[] {
  const fence = fences.findLast(({ target, action }) => target === node && action === "reboot");
  if (fence === undefined) return [];
  const lines = linesOf(replica);
  const switched = switchedBy(fence);
  return [...new Set([...fence.devices, ...plannedIds(replica.cib, node)])].flatMap((id) => {
    const state =
      STATES.find((one) => lines.includes(`${node} ${id} ${fence.fenceId} ${one}`)) ?? "open";
    if (state === "settled") return [];
    const device = attemptQuery(replica, node).devices.find((one) => one.id === id);
    if (device === undefined || !showsPower(device)) return [];
    // A level of several devices is always switched off and on, never cycled
    const restores = switched.length > 1 ? mayRestorePower(device) : needsPowerOn(device);
    return { fence, device, state, getsOn: restores && switched.includes(id) };
  });
}

/** Returns the power-ons that may have started the node's current boot, and may not show yet. */
export function powerOnsBeforeBoot(replica: Replica, node: NodeName): readonly PowerOn[] {
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  const earlier = replica.fences.filter((fence) => fence.bootId !== bootId);
  return unsettledPowerOns(replica, node, earlier).filter(({ state }) => state !== "stays-off");
}

/** True if the node's last reboot may have sent the device an `on`. */
export function wasSwitchedOn({ fences }: Replica, node: NodeName, device: FenceDevice): boolean {
  const fence = fences.findLast(({ target, action }) => target === node && action === "reboot");
  return fence !== undefined && switchedBy(fence).includes(device.id) && mayRestorePower(device);
}

/**
 * True if the device has evidently restarted the node: a new boot has followed its last reboot and
 * the old one never answered again, or it has passed its last drill.
 */
export function hasRestarted(replica: Replica, node: NodeName, { id }: FenceDevice): boolean {
  const { fences, drills, nodes } = replica;
  const drill = drills.fencings.findLast((one) => one.target === node && one.devices.includes(id));
  if (drill !== undefined && drill.outcome !== "failed" && drilledDevices(replica, drill) !== null)
    return drill.outcome === "passed";
  const fence = fences.findLast(({ target, action }) => target === node && action === "reboot");
  return (
    fence?.outcome === "succeeded" &&
    fence.contradicted !== true &&
    fence.bootId !== nodes.get(node)?.bootId &&
    switchedBy(fence).includes(id)
  );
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

/** By configuration, because the DC asks after every log entry. */
const plannedIdsCache = new WeakMap<XmlElement, Map<NodeName, readonly string[]>>();

/** The ledger may name fewer devices: one of two nodes leaves out those that have just failed. */
function plannedIds(cib: Cib, target: NodeName): readonly string[] {
  const configuration = child(cib.root, "configuration") ?? cib.root;
  const byNode = plannedIdsCache.get(configuration) ?? new Map<NodeName, readonly string[]>();
  const ids =
    byNode.get(target) ??
    fencePlan({ cib, target, devices: fenceDevices(cib.root) })
      .flat(2)
      .map(({ id }) => id);
  plannedIdsCache.set(configuration, byNode.set(target, ids));
  return ids;
}

function linesOf({ documents }: Replica): readonly string[] {
  return documents.get(POWER_ONS_DOCUMENT)?.text.split("\n") ?? [];
}

/** Without a success in the log, any device may have completed the reboot unseen. */
function switchedBy({ outcome, device, devices }: FenceRecord): readonly string[] {
  return outcome === "succeeded" && device !== null ? device.split(",") : devices;
}
