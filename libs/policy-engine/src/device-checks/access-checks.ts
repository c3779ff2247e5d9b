/**
 * A device may carry out an `off` long after it was given up, and so isolate the node's next boot.
 * No reply excludes that: the `off` that was confirmed may have been an earlier one. So the access
 * of a member is read for a while after its fencing. Source: docs/adr/0011-fencing.md.
 */
import type { BootId, WallMs } from "@quorate/core";
import { type FenceDevice, canBeChecked, describeDevice } from "@quorate/fencing-gateway";
import { type Replica, ownAlarm, transientAttribute } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import { NODE_UNFENCED, UNFENCED_DEVICES } from "../fence-state/unfencing-attributes.ts";
import type { DeviceCheckCommand } from "./check-results.ts";
import { type FenceTestStep, planFenceTest } from "./fence-test.ts";

/** How long after the end of a fencing its `off` is still expected. */
const WATCH_MS = 10 * 60_000;
/** Several commands may be late, but a wrong status must not restart resources without end. */
const UNFENCINGS_MAX = 5;

export interface AccessCheck extends FenceTestStep {
  readonly bootId: BootId | null;
  /** The check ends when it has reported a lost access this often. */
  readonly reportsMax: number;
}

/** Returns a check for each device that should now give access to a recently fenced member. */
export function accessChecks(replica: Replica, wallMs: WallMs): readonly AccessCheck[] {
  const { cib, fences, nodes } = replica;
  // A fencing must not wait for a device that allows only one login
  if (fences.some(({ outcome }) => outcome === "pending")) return [];
  const recent = fences.filter(
    ({ target, endedAtMs }) =>
      nodes.get(target)?.condition === "member" && Math.abs(wallMs - (endedAtMs ?? 0)) < WATCH_MS,
  );
  if (recent.length === 0) return [];
  return planFenceTest(replica, null).steps.flatMap((step) => {
    const { target, device } = step;
    if (describeDevice(device).effect !== "isolates" || !canBeChecked(device)) return [];
    if (!recent.some((one) => one.target === target && one.devices.includes(device.id))) return [];
    const name = unfencingAttribute(device);
    if (name !== null && transientAttribute(cib, target, name) === null) return [];
    const reportsMax = name === null ? 1 : UNFENCINGS_MAX;
    return { ...step, bootId: nodes.get(target)!.bootId, reportsMax };
  });
}

/**
 * Returns the commands that report a lost access, and withdraw the node's unfencing. The DC then
 * repeats it, under the rules that keep an `on` from undoing the node's next fencing.
 */
export function lostAccessChanges(
  replica: Replica,
  { target: node, device }: AccessCheck,
  atMs: WallMs,
): readonly DeviceCheckCommand[] {
  const own = unfencingAttribute(device);
  // The scheduler's `on` is harmless only because the node's resources stop before it
  const name = own === NODE_UNFENCED && runsUnmanaged(replica, node, atMs) ? null : own;
  const message =
    `${node} has rejoined, but ${device.id} reports its access as off, possibly through a late ` +
    `command of its last fencing. ${remedyOf(device, node, name)}`;
  const event = { ...ownAlarm("fencing.unfencing-failed", {}), severity: "error" } as const;
  const alarm = { kind: "alarm", atMs, ...event, node, resource: null, message } as const;
  return name === null ? [alarm] : [alarm, { kind: "attribute", atMs, node, name, value: null }];
}

function runsUnmanaged({ cib }: Replica, node: string, atMs: WallMs): boolean {
  return readState(cib, atMs).resources.some(
    ({ managed, runningOn }) => !managed && runningOn.includes(node),
  );
}

/** Returns null if the cluster never unfences with this device. */
function unfencingAttribute(device: FenceDevice): string | null {
  if (device.context?.providesUnfencing === true) return NODE_UNFENCED;
  return describeDevice(device).needsUnfencing ? UNFENCED_DEVICES : null;
}

function remedyOf(device: FenceDevice, node: string, name: string | null): string {
  if (name === null) return "Restore its access at the device";
  if (name === NODE_UNFENCED || describeDevice(device).unfencesOnTarget)
    return "It will be unfenced again";
  return `It will be unfenced again once it runs no resources: \`quorate node standby ${node}\``;
}
