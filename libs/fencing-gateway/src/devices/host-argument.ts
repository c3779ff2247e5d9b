/**
 * How a fence device learns which of its plugs is meant. One parameter says it: the manager
 * fills in the plug of the node, unless the configuration has fixed it (one device for each node:
 * `port=7 pcmk_host_list=node2`). A fixed value wins over `pcmk_host_map` too, as in Pacemaker.
 * Source: ClusterLabs FenceAgentAPI; Pacemaker Explained, "Special Meta-Attributes for Fencing".
 */
import type { DeviceRun } from "../gateway/device-run.ts";
import type { Plug } from "./host-map.ts";
import type { FenceDevice } from "../types.ts";

type Parameters = FenceDevice["parameters"];

export interface HostArgument {
  /** The parameter that the manager fills; null: it fills none. */
  readonly name: string | null;
  /** What the device switches whichever node is meant; null: the manager names the plug. */
  readonly fixedPlug: Plug | null;
}

/** Agents take the plug by both names; `plug` is the newer one. */
const PLUG_NAMES: readonly string[] = ["port", "plug"];

/** `pcmk_host_argument` names another parameter; `none` tells the manager to fill none. */
export function readHostArgument(parameters: Parameters): HostArgument {
  const names = argumentNames(parameters);
  const valueOf = (name: string): string => parameters[name] ?? "";
  const given = names.find((name) => valueOf(name) !== "") ?? names[0] ?? null;
  const fixedPlug = names.map(valueOf).find((value) => !isLeftToManager(value)) ?? null;
  return { name: isNone(parameters) ? null : given, fixedPlug };
}

/**
 * What an agent is told: its own parameters, what it is to do, and the node. The parameters of the
 * manager do not reach it.
 */
export function agentArguments(
  run: Pick<DeviceRun, "device" | "actionName" | "target" | "plug">,
): Readonly<Record<string, string>> {
  const { parameters } = run.device;
  const { name, fixedPlug } = readHostArgument(parameters);
  const names = argumentNames(parameters);
  const own = Object.entries(parameters).filter(
    ([key, value]) => !key.startsWith("pcmk_") && !(names.includes(key) && isLeftToManager(value)),
  );
  return {
    ...(run.target === null ? {} : { nodename: run.target }),
    ...Object.fromEntries(own),
    ...(run.plug === null || name === null || fixedPlug !== null ? {} : { [name]: run.plug }),
    action: run.actionName,
  };
}

/** The parameters by which the plug may be given. */
function argumentNames(parameters: Parameters): readonly string[] {
  const chosen = parameters["pcmk_host_argument"] ?? "";
  return chosen === "" || chosen === "port" || isNone(parameters) ? PLUG_NAMES : [chosen];
}

function isNone(parameters: Parameters): boolean {
  return parameters["pcmk_host_argument"]?.toLowerCase() === "none";
}

/** `port=dynamic` asks the manager to fill it in, as does an empty one. */
function isLeftToManager(value: string): boolean {
  return value === "" || value.toLowerCase() === "dynamic";
}
