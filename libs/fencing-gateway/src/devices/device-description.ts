/**
 * Describes a fence device: what it does, how its success is known, and how a request selects a
 * machine. The description comes from the table of agents and the device's parameters. An agent
 * outside the table gets the safest reading of its metadata. Source: docs/adr/0011-fencing.md.
 */
import { isTrue } from "@quorate/cib";
import type { DeclaredActions } from "../agents/agent-readings.ts";
import { AGENT_TABLE } from "../agents/agent-table.ts";
import type { AgentTraits, Confirmation, FenceEffect } from "../agents/agent-traits.ts";
import { configuredTraits } from "../agents/agent-variants.ts";
import type { FenceDevice } from "../types.ts";
import { isSbd } from "./sbd-device.ts";

/** States the effect of an agent that is not in the table. */
export const EFFECT_PARAMETER = "quorate_effect";
/** States how the success of an agent that is not in the table is known. */
export const CONFIRMATION_PARAMETER = "quorate_confirmation";
/** If true, a reboot is one unverified step of the agent. */
export const CYCLE_PARAMETER = "quorate_cycle";

export const FENCE_EFFECTS: readonly FenceEffect[] = [
  "ends-boot",
  "isolates",
  "observes-crash",
  "tests-condition",
];
export const CONFIRMATIONS: readonly Confirmation[] = ["status", "exit-code"];

export interface DeviceDescription extends AgentTraits {
  /** True if a reboot is sent as one step, whose exit code is trusted. */
  readonly isCycle: boolean;
}

/** The only cluster-glue plug-in whose power state the gateway can read, by asking the BMC. */
const IPMI_PLUGIN = "external/ipmi";
const HEURISTICS_PREFIX = "fence_heuristics_";
const RESET_ONLY =
  "with these parameters, the agent can only reset a machine, which cannot be verified. " +
  `To accept that risk, set ${CYCLE_PARAMETER}=true`;

export function describeDevice(device: FenceDevice): DeviceDescription {
  const { parameters, context } = device;
  const listed = AGENT_TABLE.get(device.agent);
  const traits =
    listed === undefined ? unlistedTraits(device) : configuredTraits(listed, parameters);
  const isFabric = context?.providesUnfencing === true && traits.effect === "ends-boot";
  const effect = isFabric ? "isolates" : traits.effect;
  const wantsCycle = isTrue(parameters[CYCLE_PARAMETER] ?? null);
  const isCycle = wantsCycle && traits.hasCycle && effect === "ends-boot";
  const isResetOnly = !traits.hasOff && !hasCustomReboot(device);
  const refusal = traits.refusal ?? (isResetOnly && !isCycle ? RESET_ONLY : null);
  return { ...traits, effect, isCycle, refusal };
}

/** True if the device's description depends on the metadata of its agent. */
export function needsReading(device: FenceDevice): boolean {
  if (!isExternalAgent(device) || AGENT_TABLE.has(device.agent)) return false;
  const { effect, confirmation } = statedTraits(device);
  return effect === null || confirmation === null;
}

/** True for a `fence_*` program. Built-in drivers and `external/*` plug-ins have no metadata. */
export function isExternalAgent(device: Pick<FenceDevice, "agent">): boolean {
  return device.agent.startsWith("fence_") && !isSbd(device);
}

/** True if the device acts on the target, and so can fence a node that is still running. */
export function isSwitch(device: FenceDevice): boolean {
  return acts(describeDevice(device).effect);
}

/** True if the device's success proves that the target's boot is over. */
export function provesBootEnded(device: FenceDevice): boolean {
  const { effect } = describeDevice(device);
  return effect === "ends-boot" || effect === "observes-crash";
}

function acts(effect: FenceEffect): boolean {
  return effect === "ends-boot" || effect === "isolates";
}

function unlistedTraits(device: FenceDevice): AgentTraits {
  const reading = device.context?.reading;
  const declared = typeof reading === "object" ? reading : null;
  const stated = statedTraits(device);
  const effect = stated.effect ?? declaredEffect(device, declared);
  const hasStatus = hasAction(device, declared, "status");
  const isPlugin = device.agent.startsWith("external/") && device.agent !== IPMI_PLUGIN;
  const isUnverified = isPlugin || isSbd(device) || (stated.effect !== null && !hasStatus);
  const confirmation = isUnverified ? "exit-code" : (stated.confirmation ?? "status");
  const isUnconfirmable = confirmation === "status" && !hasStatus && !hasCustomReboot(device);
  return {
    effect,
    confirmation,
    addressing: acts(effect) ? "plug" : "node-name",
    machineParameters: acts(effect) ? [] : ["nodename"],
    mayIgnorePlug: false,
    hasOff: true,
    hasList: true,
    needsUnfencing: effect === "isolates" && declared?.isOnAutomatic === true,
    unfencesOnTarget: true,
    hasCycle: isExternalAgent(device),
    takesOnePlug: false,
    reportsMissingAsOff: null,
    falseOff: null,
    canDisableTimeouts: true,
    warning: null,
    variants: [],
    refusal: isUnconfirmable ? withoutStatusText(device.agent) : null,
  };
}

function statedTraits({ agent, parameters }: FenceDevice): {
  readonly effect: FenceEffect | null;
  readonly confirmation: Confirmation | null;
} {
  const effect = agent.startsWith(HEURISTICS_PREFIX)
    ? "tests-condition"
    : (FENCE_EFFECTS.find((one) => one === parameters[EFFECT_PARAMETER]) ?? null);
  if (effect !== null && !acts(effect)) return { effect, confirmation: "exit-code" };
  const confirmation = CONFIRMATIONS.find((one) => one === parameters[CONFIRMATION_PARAMETER]);
  return { effect, confirmation: confirmation ?? null };
}

/** Without metadata, the agent is taken for a power switch, whose status must confirm an `off`. */
function declaredEffect(device: FenceDevice, declared: DeclaredActions | null): FenceEffect {
  const isFabric = declared?.isOnAutomatic === true || !hasAction(device, declared, "reboot");
  return isFabric ? "isolates" : "ends-boot";
}

/** An action that the device renames with `pcmk_<action>_action` counts as declared. */
function hasAction(
  device: FenceDevice,
  declared: DeclaredActions | null,
  action: "status" | "reboot",
): boolean {
  if (declared === null || declared.actions.includes(action)) return true;
  if (action === "reboot") return hasCustomReboot(device);
  return !["", "status", "metadata"].includes(device.parameters["pcmk_status_action"] ?? "");
}

/** True if `pcmk_reboot_action` names an action of the agent's own, whose exit code is trusted. */
export function hasCustomReboot({ parameters }: FenceDevice): boolean {
  return !["", "reboot", "off"].includes(parameters["pcmk_reboot_action"] ?? "");
}

function withoutStatusText(agent: string): string {
  return (
    `${agent} has no action "status" to confirm the result. Use an agent that has one. If this ` +
    `agent's exit code can be trusted, set ${EFFECT_PARAMETER} to what it does: ` +
    FENCE_EFFECTS.join(", ")
  );
}
