/**
 * Passes the target's plug to a fence agent. The cluster manager fills in one parameter with the
 * node's plug, unless the configuration sets a fixed value (one device per node: `port=7
 * pcmk_host_list=node2`). As in Pacemaker, a fixed value also overrides `pcmk_host_map`. Source:
 * ClusterLabs FenceAgentAPI; Pacemaker Explained, "Special Meta-Attributes for Fencing".
 */
import type { DeviceRun } from "../gateway/device-adapter-interface.ts";
import type { Plug } from "./host-map.ts";
import type { FenceDevice } from "../types.ts";

type Parameters = FenceDevice["parameters"];

export interface HostArgument {
  /** The parameter that receives the plug. Null with `pcmk_host_argument=none`. */
  readonly name: string | null;
  /**
   * A configured plug that is switched regardless of the target. Null if the plug depends on the
   * target.
   */
  readonly fixedPlug: Plug | null;
}

/** Agents accept the plug under either name; `plug` is the newer one. */
const PLUG_NAMES: readonly string[] = ["port", "plug"];

/**
 * `pcmk_host_argument` selects another parameter for the plug; `none` means that no plug is passed.
 */
export function readHostArgument(parameters: Parameters): HostArgument {
  const names = argumentNames(parameters);
  const valueOf = (name: string): string => parameters[name] ?? "";
  const given = names.find((name) => valueOf(name) !== "") ?? names[0] ?? null;
  const fixedPlug = names.map(valueOf).find((value) => !isLeftToManager(value)) ?? null;
  return { name: isNone(parameters) ? null : given, fixedPlug };
}

/**
 * Returns the arguments for an agent: the device's parameters except `pcmk_*`, plus the action,
 * node name and plug.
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

/** Returns the names of the parameters that may hold the plug. */
function argumentNames(parameters: Parameters): readonly string[] {
  const chosen = parameters["pcmk_host_argument"] ?? "";
  return chosen === "" || chosen === "port" || isNone(parameters) ? PLUG_NAMES : [chosen];
}

function isNone(parameters: Parameters): boolean {
  return parameters["pcmk_host_argument"]?.toLowerCase() === "none";
}

/** True for an empty value or `dynamic`; both ask the cluster manager to fill in the plug. */
function isLeftToManager(value: string): boolean {
  return value === "" || value.toLowerCase() === "dynamic";
}
