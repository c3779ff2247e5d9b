/** Warnings that follow from a fence agent's capabilities, without contacting any device. */
import { canConfirm, deviceCommand } from "../gateway/power-command.ts";
import { isSbd, sbdProblems } from "./sbd-device.ts";
import { CMAPCTL, CMAPCTL_REMEDY, needsCmapctl } from "./scsi-device.ts";
import type { FenceDevice } from "../types.ts";

/** The actions that each agent lists in its meta-data, keyed by agent name. */
export type AgentActions = ReadonlyMap<string, ReadonlySet<string>>;

export const NO_DECLARED_ACTIONS: AgentActions = new Map();

/**
 * Well-known agents that have no `status` action. Source: the meta-data in
 * ClusterLabs/fence-agents.
 */
const WITHOUT_STATUS: ReadonlySet<string> = new Set([
  "fence_heuristics_ping",
  "fence_heuristics_resource",
  "fence_kdump",
  "fence_rcd_serial",
]);

const UNCONFIRMED =
  "cannot read the power state, so a successful command is trusted without verification. " +
  "Prefer a fence_* agent, which verifies the result";

/**
 * Returns the warnings for the device's agent. `declared` holds the supported actions of each agent
 * whose meta-data could be read.
 */
export function agentProblems(device: FenceDevice, declared: AgentActions): readonly string[] {
  const { agent } = device;
  if (isSbd(device)) return sbdProblems(device);
  if (needsCmapctl(device)) return [`cannot fence without ${CMAPCTL}: ${CMAPCTL_REMEDY}`];
  if (!canConfirm(device)) return [UNCONFIRMED];
  const { name, verified } = deviceCommand("reboot", device);
  const believed =
    `is trusted without verifying the power state, because pcmk_reboot_action=${name} is a custom ` +
    "action. Remove that parameter to reboot with a verified off followed by on";
  const unwatched =
    `cannot be started: ${agent} has no action "monitor", which is needed to check ` +
    "that the device responds. Use another agent";
  const unproven =
    `can never fence a node: ${agent} has no action "status" to confirm the result. ` +
    "Use an agent that reads the power state, and remove this device from fencing-topology";
  const hasStatus = hasAction(agent, "status", declared);
  return [
    ...(verified ? [] : [believed]),
    ...(verified && !hasStatus ? [unproven] : []),
    ...(hasAction(agent, "monitor", declared) ? [] : [unwatched]),
  ];
}

function hasAction(agent: string, action: "status" | "monitor", declared: AgentActions): boolean {
  const actions = declared.get(agent);
  if (actions !== undefined) return actions.has(action);
  return action !== "status" || !WITHOUT_STATUS.has(agent);
}
