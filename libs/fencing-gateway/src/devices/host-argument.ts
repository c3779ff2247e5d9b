/**
 * Passes the target's plug to a fence agent. The cluster manager fills in one parameter with the
 * node's plug, unless the configuration sets a fixed value (one device per node: `port=7
 * pcmk_host_list=node2`). As in Pacemaker, a fixed value also overrides `pcmk_host_map`. Source:
 * ClusterLabs FenceAgentAPI; Pacemaker Explained, "Special Meta-Attributes for Fencing".
 */
import type { DeviceRun } from "../gateway/device-adapter-interface.ts";
import { AGENT_TABLE } from "../agents/agent-table.ts";
import { describeDevice } from "./device-description.ts";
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
export function readHostArgument(device: FenceDevice): HostArgument {
  const { parameters } = device;
  const names = argumentNames(parameters);
  const valueOf = (name: string): string => parameters[name] ?? "";
  const given = names.find((name) => valueOf(name) !== "") ?? names[0] ?? null;
  const { addressing, machineParameters } = describeDevice(device);
  // A listed agent obeys a configured plug, unless the chosen parameter overrides that
  const isOverridden = names.some((name) => ["plug", ...machineParameters].includes(name));
  const isObeyed = AGENT_TABLE.has(device.agent) && addressing === "plug" && !isOverridden;
  const plugNames = isObeyed ? [...names, ...PLUG_NAMES] : names;
  const selectors = [...machineParameters, ...(addressing === "node-name" ? [] : plugNames)];
  const fixedPlug = selectors.map(valueOf).find((value) => !isLeftToManager(value)) ?? null;
  return { name: isNone(parameters) ? null : given, fixedPlug };
}

/**
 * Returns the arguments for an agent: the device's own parameters, plus the action, node name and
 * plug.
 */
export function agentArguments(
  run: Pick<DeviceRun, "device" | "actionName" | "target" | "plug">,
): Readonly<Record<string, string>> {
  const { parameters } = run.device;
  const { name } = readHostArgument(run.device);
  const { isCycle, machineParameters } = describeDevice(run.device);
  const names = argumentNames(parameters);
  const own = Object.entries(parameters).filter(
    ([key, value]) => isForAgent(key) && !(names.includes(key) && isLeftToManager(value)),
  );
  // fence_virt fails if it gets a plug beside `domain`, which is its own name for the plug
  const aliases = machineParameters.filter((key) => key === "domain");
  const isFixed = own.some(([key]) => [...names, ...aliases].includes(key));
  // An agent outside the table may know only one of the two names
  const { agent } = run.device;
  const isUnknown = agent.startsWith("fence_") && !AGENT_TABLE.has(agent);
  const isChosen = ["pcmk_host_argument", ...PLUG_NAMES].some((key) => key in parameters);
  const filled = isUnknown && !isChosen ? PLUG_NAMES : [name];
  const { plug } = run;
  const plugs = plug === null || name === null || isFixed ? [] : filled.map((key) => [key, plug]);
  return {
    ...(run.target === null ? {} : { nodename: run.target }),
    ...Object.fromEntries(own),
    ...Object.fromEntries(plugs),
    ...(isCycle && run.actionName === "reboot" ? { method: "cycle" } : {}),
    action: run.actionName,
  };
}

/** False for the parameters that the cluster manager interprets itself. */
export function isForAgent(parameter: string): boolean {
  return !parameter.startsWith("pcmk_") && !parameter.startsWith("quorate_");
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
