/** Explains why a node cannot be fenced, although fence devices are configured. */
import { type Cib, isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { describeDevice, isSwitch } from "./device-description.ts";
import { coversNode } from "./devices-for-node.ts";
import { type PlanQuery, fencePlan, switchingLevels } from "./fence-plan.ts";
import { configuredLevels } from "./fencing-topology.ts";

export interface FencingGap {
  readonly cause: string;
  /** Has no final period. */
  readonly remedy: string;
}

export interface GapQuery extends PlanQuery {
  /** The devices that an administrator has disabled. */
  readonly disabled: readonly FenceDevice[];
  /** Set if `devices` lacks devices whose plugs a drill or a reading has found miswired. */
  readonly quarantine?: FencingGap | null;
}

/** Returns null if a device or the node's watchdog can fence it while it is running. */
export function fencingGap(query: GapQuery): FencingGap | null {
  const { cib, target } = query;
  return canFence(query) || isSelfFencing(cib.root, target) ? null : deviceGap(query);
}

/** Returns why no device can fence the node. Call only if none can. */
export function deviceGap(query: GapQuery): FencingGap {
  return query.quarantine ?? disabledGap(query) ?? banGap(query) ?? descriptionGap(query);
}

export function fencingGapText(target: NodeName, { cause, remedy }: FencingGap): string {
  return `${cause}. If ${target} is lost, its resources do not start elsewhere. ${remedy}`;
}

/** Returns the devices as they would be if no constraint banned a node from them. */
export function withoutBans(devices: readonly FenceDevice[]): readonly FenceDevice[] {
  return devices.map((device) =>
    device.context?.bannedFrom === undefined
      ? device
      : { ...device, context: { ...device.context, bannedFrom: [] } },
  );
}

function canFence(query: PlanQuery): boolean {
  return switchingLevels(fencePlan(query)).length > 0;
}

function disabledGap(query: GapQuery): FencingGap | null {
  const { target, devices, disabled } = query;
  const needed = fencePlan({ ...query, devices: [...devices, ...disabled] }).flat(2);
  const ids = disabled.filter((device) => needed.includes(device)).map(({ id }) => id);
  if (ids.length === 0 || !needed.some(isSwitch)) return null;
  return {
    cause: `${noDevice(target)}: ${ids.join(", ")} ${ids.length === 1 ? "is" : "are"} disabled`,
    remedy: `Run ${ids.map((id) => `\`quorate resource enable ${id}\``).join(", ")}`,
  };
}

function banGap(query: GapQuery): FencingGap | null {
  const plan = fencePlan({ ...query, devices: withoutBans(query.devices) });
  const ids = switchingLevels(plan)
    .flat(2)
    .filter(({ context }) => context?.bannedFrom !== undefined)
    .map(({ id }) => id);
  if (ids.length === 0) return null;
  const names = [...new Set(ids)].join(", ");
  return {
    cause: `${noDevice(query.target)}: a score of -INFINITY bans the other nodes from ${names}`,
    remedy:
      "Allow another node that reaches the device: `quorate configure show` lists the constraints",
  };
}

function descriptionGap({ cib, target, devices }: GapQuery): FencingGap {
  const ids = configuredLevels(cib.root, target)?.flat();
  const meant = devices.filter((one) => ids?.includes(one.id) !== false && coversNode(one, target));
  const refused = meant.find((device) => whyUnusable(device) !== null);
  if (refused !== undefined) {
    // Every such text is one sentence with the reason, followed by the remedy
    const [reason, ...remedy] = whyUnusable(refused)!.split(". ");
    const cause = `${noDevice(target)}: ${refused.id} is never used, because ${reason}`;
    return { cause, remedy: remedy.join(". ") };
  }
  const passive = meant.filter((device) => !isSwitch(device)).map(({ id }) => id);
  if (passive.length > 0 && passive.length === meant.length) {
    const cause = `${noDevice(target)} while it runs: ${passive.join(", ")} cannot switch anything`;
    return { cause, remedy: "Add a device that controls its power" };
  }
  return { cause: noDevice(target), remedy: listingRemedy(cib, target) };
}

function listingRemedy(cib: Cib, target: NodeName): string {
  return configuredLevels(cib.root, target) === null
    ? "Add it to pcmk_host_map or pcmk_host_list of the device that controls its power, or add " +
        "such a device with `quorate fence create`"
    : "Correct fencing-topology, or add the node to the host list of every device in one level";
}

function whyUnusable(device: FenceDevice): string | null {
  const sole = device.context?.soleTarget;
  return describeDevice(device).refusal ?? (sole?.kind === "unclear" ? sole.why : null);
}

function noDevice(target: NodeName): string {
  return `no fence device can fence ${target}`;
}
