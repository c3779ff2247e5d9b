/**
 * Parses the `pcmk_*` parameters of a fence device. Quorate itself interprets the `pcmk_*`
 * parameters and passes all others to the agent. An invalid value is treated as unset. Source:
 * Pacemaker Explained, "Special Meta-Attributes for Fencing Resources".
 */
import type { NodeName } from "@quorate/core";
import { parseFractionalTimeMs } from "@quorate/cib";
import { type HostArgument, readHostArgument } from "./host-argument.ts";
import { type Plug, parseHostList, parseHostMap } from "./host-map.ts";
import { describeDevice, isSwitch } from "./device-description.ts";
import { isSbd } from "./sbd-device.ts";
import type { FenceAction, FenceDevice } from "../types.ts";

/** How to find out whether a device can fence a node. */
export type HostCheck = "static-list" | "dynamic-list" | "status" | "none";

export interface DeviceOptions {
  readonly hostMap: ReadonlyMap<NodeName, Plug>;
  readonly hostList: readonly NodeName[];
  readonly hostCheck: HostCheck;
  /**
   * True if `pcmk_host_check` is set. Otherwise `hostCheck` is derived from the other parameters.
   */
  readonly isCheckGiven: boolean;
  readonly hostArgument: HostArgument;
  /** Maximum number of concurrent actions on this device; 0 means no limit. */
  readonly actionLimit: number;
}

export interface ActionOptions {
  /** The action name to pass to the agent. */
  readonly name: string;
  /** Null if no timeout is configured for this action. */
  readonly timeoutMs: number | null;
  /** Maximum number of tries on this device, at least 1. */
  readonly tries: number;
}

const TRIES_DEFAULT = 2;
const TRIES_MAX = 10;

export function readDeviceOptions(device: FenceDevice): DeviceOptions {
  const { parameters } = device;
  const hostMap = parseHostMap(parameters["pcmk_host_map"] ?? "");
  const hostList = parseHostList(parameters["pcmk_host_list"] ?? "");
  const given = readHostCheck(parameters["pcmk_host_check"] ?? "");
  return {
    hostMap,
    hostList,
    hostCheck: hostCheckOf(device, given, hostMap.size + hostList.length > 0),
    isCheckGiven: given !== null,
    hostArgument: readHostArgument(device),
    actionLimit: readActionLimit(parameters["pcmk_action_limit"], isSbd(device) ? 0 : 1),
  };
}

export function readActionOptions(device: FenceDevice, action: FenceAction): ActionOptions {
  const read = (what: string): string =>
    device.parameters[`pcmk_${action}_${what}`] ||
    (what === "action" ? commonAction(device, action) : "");
  const tries = /^\d+$/.test(read("retries"))
    ? Number(read("retries"))
    : defaultTries(device, action);
  return {
    name: read("action") === "" ? action : read("action"),
    timeoutMs: parseFractionalTimeMs(read("timeout")),
    tries: Math.min(Math.max(tries, 1), TRIES_MAX),
  };
}

/** An agent that waits for a crash has used up its time when it fails. */
function defaultTries(device: FenceDevice, action: FenceAction): number {
  const isWait = action === "off" || action === "reboot";
  return isWait && describeDevice(device).effect === "observes-crash" ? 1 : TRIES_DEFAULT;
}

/**
 * Supports the agent parameter `action=off`, common in how-to guides, which turns every reboot into
 * a power-off. Unlike Pacemaker, we ignore all other values of `action`, because with
 * `action=status` a mere status query would count as fencing.
 */
function commonAction({ parameters }: FenceDevice, action: FenceAction): string {
  return action === "reboot" && parameters["action"] === "off" ? "off" : "";
}

/**
 * Returns the delay before an off or reboot, which lets one node win when two try to fence each
 * other. The delay is `pcmk_delay_base` (a duration, or `node1:0;node2:10s`) plus a random part, up
 * to `pcmk_delay_max` in total. `chance` is a random number in [0, 1).
 */
export function fencingDelayMs(device: FenceDevice, target: NodeName, chance: number): number {
  const baseText = device.parameters["pcmk_delay_base"] ?? "";
  const base =
    parseFractionalTimeMs(
      baseText.includes(":") ? (parseHostMap(baseText).get(target) ?? "0") : baseText,
    ) ?? 0;
  const most = parseFractionalTimeMs(device.parameters["pcmk_delay_max"] ?? "") ?? 0;
  return base + Math.floor(chance * Math.max(0, most - base));
}

/**
 * Returns how to check whether the device can fence a node. As in Pacemaker, a device without
 * configured hosts is queried with `list`, or with `status` if `list` fails.
 */
function hostCheckOf(device: FenceDevice, given: HostCheck | null, isListed: boolean): HostCheck {
  if (given === "none") return given;
  // The target's watchdog notice says whether SBD can fence it. A device that switches nothing
  // cannot harm the wrong machine.
  if (isSbd(device) || !isSwitch(device))
    return isListed || given === "static-list" ? "static-list" : "none";
  // Without plugs, as on a BMC, the status would be the same for any node name, so use only the
  // configured hosts. device-warnings.ts warns if there are none.
  if (describeDevice(device).addressing !== "plug") return "static-list";
  return given ?? (isListed ? "static-list" : "dynamic-list");
}

const HOST_CHECKS: readonly HostCheck[] = ["static-list", "dynamic-list", "status", "none"];

function readHostCheck(text: string): HostCheck | null {
  return HOST_CHECKS.find((check) => check === text.toLowerCase()) ?? null;
}

/** SBD has no limit by default, because each node has its own mailbox. */
function readActionLimit(text: string | undefined, byDefault: number): number {
  if (text === undefined || !/^-?\d+$/.test(text)) return byDefault;
  const limit = Number(text);
  if (limit < 0) return 0;
  return Math.max(limit, 1);
}
