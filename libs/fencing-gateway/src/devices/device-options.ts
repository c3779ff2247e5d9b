/**
 * The `pcmk_*` parameters of a fence device: what the manager itself obeys; everything else goes to
 * the device. A value that cannot be read counts as not given. Source: Pacemaker Explained,
 * "Special Meta-Attributes for Fencing Resources".
 */
import type { NodeName } from "@quorate/core";
import { parseDurationMs } from "./duration.ts";
import { type HostArgument, readHostArgument } from "./host-argument.ts";
import { type Plug, parseHostList, parseHostMap } from "./host-map.ts";
import { switchesOneMachine } from "./one-machine.ts";
import type { FenceAction, FenceDevice } from "../types.ts";

/** How to find out whether a device can switch a node. */
export type HostCheck = "static-list" | "dynamic-list" | "status" | "none";

export interface DeviceOptions {
  readonly hostMap: ReadonlyMap<NodeName, Plug>;
  readonly hostList: readonly NodeName[];
  readonly hostCheck: HostCheck;
  /** By `pcmk_host_check`; else it follows from the other parameters. */
  readonly isCheckGiven: boolean;
  readonly hostArgument: HostArgument;
  /** Most actions at once on this device; 0 for no limit. */
  readonly actionLimit: number;
}

export interface ActionOptions {
  /** What the agent calls the action. */
  readonly name: string;
  /** Null when the configuration leaves it to the attempt. */
  readonly timeoutMs: number | null;
  /** Times the action is tried on this device, at least 1. */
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
    hostCheck: hostCheckOf(device.agent, given, hostMap.size + hostList.length > 0),
    isCheckGiven: given !== null,
    hostArgument: readHostArgument(parameters),
    actionLimit: readActionLimit(parameters["pcmk_action_limit"]),
  };
}

export function readActionOptions(device: FenceDevice, action: FenceAction): ActionOptions {
  const read = (what: string): string =>
    device.parameters[`pcmk_${action}_${what}`] ||
    (what === "action" ? commonAction(device, action) : "");
  const tries = /^\d+$/.test(read("retries")) ? Number(read("retries")) : TRIES_DEFAULT;
  return {
    name: read("action") === "" ? action : read("action"),
    timeoutMs: parseDurationMs(read("timeout")),
    tries: Math.min(Math.max(tries, 1), TRIES_MAX),
  };
}

/**
 * `action=off` of the agent itself, as many how-tos have it: a node that would be rebooted stays
 * off. Pacemaker puts any other action in place of a reboot too: `action=status` would then count
 * as fencing.
 */
function commonAction({ parameters }: FenceDevice, action: FenceAction): string {
  return action === "reboot" && parameters["action"] === "off" ? "off" : "";
}

/**
 * How long to hold an off or reboot back, so that of two nodes that shoot at each other one is
 * first. `pcmk_delay_base` (a time, or `node1:0;node2:10s`), and up to `pcmk_delay_max` in all by
 * `chance`, in [0, 1).
 */
export function fencingDelayMs(device: FenceDevice, target: NodeName, chance: number): number {
  const baseText = device.parameters["pcmk_delay_base"] ?? "";
  const base =
    parseDurationMs(
      baseText.includes(":") ? (parseHostMap(baseText).get(target) ?? "0") : baseText,
    ) ?? 0;
  const most = parseDurationMs(device.parameters["pcmk_delay_max"] ?? "") ?? 0;
  return base + Math.floor(chance * Math.max(0, most - base));
}

/** Pacemaker asks a device without names for its list, and for the status where it has none. */
function hostCheckOf(agent: string, given: HostCheck | null, isListed: boolean): HostCheck {
  if (given === "none") return given;
  // It would claim every node: device-warnings.ts names one without hosts
  if (switchesOneMachine(agent)) return "static-list";
  return given ?? (isListed ? "static-list" : "dynamic-list");
}

const HOST_CHECKS: readonly HostCheck[] = ["static-list", "dynamic-list", "status", "none"];

function readHostCheck(text: string): HostCheck | null {
  return HOST_CHECKS.find((check) => check === text.toLowerCase()) ?? null;
}

function readActionLimit(text: string | undefined): number {
  if (text === undefined || !/^-?\d+$/.test(text)) return 1;
  const limit = Number(text);
  if (limit < 0) return 0;
  return Math.max(limit, 1);
}
