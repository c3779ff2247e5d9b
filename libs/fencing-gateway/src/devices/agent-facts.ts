/** What is known of fence agents before any device is asked. */
import { canConfirm, deviceCommand, whyUseless } from "../gateway/power-command.ts";
import type { FenceDevice } from "../types.ts";

/** What each agent says in its meta-data that it can do: names of actions by the agent's name. */
export type AgentActions = ReadonlyMap<string, ReadonlySet<string>>;

export const NOTHING_TOLD: AgentActions = new Map();

/** Agents of the field that have no `status`. Source: the meta-data in ClusterLabs/fence-agents. */
const WITHOUT_STATUS: ReadonlySet<string> = new Set([
  "fence_heuristics_ping",
  "fence_heuristics_resource",
  "fence_kdump",
  "fence_rcd_serial",
]);

const UNCONFIRMED =
  "cannot say whether a machine has power: that its command went well is taken for proof. " +
  "A fence_* agent reads the power afterwards";

/** `told`: what the agent itself says, where it could be asked. */
export function agentProblems(device: FenceDevice, told: AgentActions): readonly string[] {
  const { agent } = device;
  const useless = whyUseless(device);
  if (useless !== null) return [`never counts as having switched a node off: ${useless}`];
  if (!canConfirm(device)) return [UNCONFIRMED];
  const { name, verified } = deviceCommand("reboot", device);
  const believed =
    `is believed without a look at the power: pcmk_reboot_action=${name} is a command of its ` +
    "own. Without it the node is switched off, which is confirmed, and on again";
  const unwatched =
    `cannot be started: ${agent} has no action "monitor", by which its node sees ` +
    "that the device answers. Use another agent";
  const unproven =
    `never counts as having switched a node off: ${agent} has no action "status" to confirm it. ` +
    "Use an agent that reads the power, and take this device out of fencing-topology";
  const hasStatus = hasAction(agent, "status", told);
  return [
    ...(verified ? [] : [believed]),
    ...(verified && !hasStatus ? [unproven] : []),
    ...(hasAction(agent, "monitor", told) ? [] : [unwatched]),
  ];
}

function hasAction(agent: string, action: "status" | "monitor", told: AgentActions): boolean {
  const actions = told.get(agent);
  if (actions !== undefined) return actions.has(action);
  return action !== "status" || !WITHOUT_STATUS.has(agent);
}
