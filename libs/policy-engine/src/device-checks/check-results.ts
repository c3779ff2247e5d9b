/** The log entries that record the result of checking the fence devices of one node. */
import { type NodeName, STATUS_ONLY_LEVEL } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  type DeviceCheckRecord,
  DEVICE_CHECK_ATTRIBUTE,
  canBeChecked,
  formatDeviceCheck,
  switchingLevels,
} from "@quorate/fencing-gateway";
import { type Command, type Replica, ownAlarm } from "@quorate/replica";
import type { DeviceCheckResult } from "./fence-test.ts";

type CommandOf<K extends Command["kind"]> = Extract<Command, { readonly kind: K }>;
type WithoutId<C> = Omit<C, "requestId">;
/**
 * A command that records the result of a fence device check. The caller adds a request id to each
 * command, and submits the commands in order.
 */
export type DeviceCheckCommand = WithoutId<CommandOf<"alarm">> | WithoutId<CommandOf<"attribute">>;

export interface CheckedNode {
  readonly node: NodeName;
  readonly before: DeviceCheckRecord | null;
  readonly results: readonly DeviceCheckResult[];
}

/**
 * True if the results show that the fencing plan works. A device that cannot report the power
 * status counts as working, because a real fencing trusts such a device too.
 */
export function isPlanProven(
  plan: readonly FenceLevel[],
  results: readonly DeviceCheckResult[],
): boolean {
  const isProven = (device: FenceDevice): boolean =>
    !canBeChecked(device) || results.some((one) => one.device === device.id && one.isProven);
  return switchingLevels(plan).some((level) => level.every((part) => part.some(isProven)));
}

export function provenChanges(
  { node, before, results }: CheckedNode,
  atMs: number,
  { featureLevel }: Pick<Replica, "featureLevel">,
): readonly DeviceCheckCommand[] {
  const isStatusOnly = featureLevel >= STATUS_ONLY_LEVEL && results.some((one) => one.isStatusOnly);
  const record = { provenAtMs: atMs, failedSinceMs: null, detail: "" };
  const attribute = attributeOf(node, isStatusOnly ? { ...record, isStatusOnly } : record, atMs);
  if ((before?.failedSinceMs ?? null) === null) return [attribute];
  const message = `${node} can be fenced again: ${resultsText(results, true)}`;
  const head = {
    kind: "alarm",
    atMs,
    severity: "info",
    ...ownAlarm("fencing.proven", {}),
  } as const;
  return [{ ...head, node, resource: null, message }, attribute];
}

export function failedChanges(
  { node, before, results }: CheckedNode,
  atMs: number,
): readonly DeviceCheckCommand[] {
  const detail = resultsText(results, false);
  const message =
    `${node} cannot be fenced: ${detail}. If it is lost now, its resources will not fail over. ` +
    "Fix the device, then run `quorate fence rehearse`";
  const event = ownAlarm("fencing.unproven", {});
  const head = { kind: "alarm", atMs, severity: "error", ...event } as const;
  const result = { provenAtMs: before?.provenAtMs ?? null, failedSinceMs: atMs, detail };
  return [{ ...head, node, resource: null, message }, attributeOf(node, result, atMs)];
}

function attributeOf(node: NodeName, result: DeviceCheckRecord, atMs: number): DeviceCheckCommand {
  return {
    kind: "attribute",
    atMs,
    node,
    name: DEVICE_CHECK_ATTRIBUTE,
    value: formatDeviceCheck(result),
  };
}

function resultsText(results: readonly DeviceCheckResult[], isProven: boolean): string {
  return results
    .filter((result) => result.isProven === isProven)
    .map(({ device, gateway, detail }) => `${device} via ${gateway}: ${detail}`)
    .join("; ");
}
