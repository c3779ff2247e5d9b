/** Which command a device gets for a requested action, and whether its status can confirm it. */
import { type ActionOptions, readActionOptions } from "../devices/device-options.ts";
import type { FenceAction, FenceDevice } from "../types.ts";

export interface DeviceCommand extends ActionOptions {
  readonly action: FenceAction;
  /** The status must say so afterwards; else the command's own answer is the result. */
  readonly verified: boolean;
}

/** The gateway asks the BMC itself, as the plug-in does. */
const IPMI_PLUGIN = "external/ipmi";

/**
 * The plug-ins of cluster-glue: their `status` speaks of the device, and never of the machine. What
 * they say of a command is all that there is.
 */
export function canConfirm({ agent }: FenceDevice): boolean {
  return !agent.startsWith("external/") || agent === IPMI_PLUGIN;
}

/** They write a message on a shared disk, and call that done: whoever does not read it runs on. */
const POISON_PILLS: ReadonlySet<string> = new Set(["external/sbd", "fence_sbd"]);

/** Why a device is never asked to switch a node; null: it is. */
export function whyUseless({ agent }: FenceDevice): string | null {
  if (!POISON_PILLS.has(agent)) return null;
  return `${agent} switches nothing: only the sbd daemon obeys it, which does not run with this cluster`;
}

/**
 * A reboot is an off that is verified (the power comes back by a second attempt), because a reboot
 * in one go leaves nothing to verify. A device whose `pcmk_reboot_action` names something of its
 * own gets that, and is believed.
 */
export function deviceCommand(action: FenceAction, device: FenceDevice): DeviceCommand {
  const options = readActionOptions(device, action);
  if (!canConfirm(device)) return { ...options, action, verified: false };
  if (action !== "reboot")
    return { ...options, action, verified: action === "off" || action === "on" };
  if (!["reboot", "off"].includes(options.name)) return { ...options, action, verified: false };
  const off = readActionOptions(device, "off");
  const tries = device.parameters["pcmk_reboot_retries"] === undefined ? off.tries : options.tries;
  return {
    action: "off",
    name: off.name,
    timeoutMs: longest(options.timeoutMs, off.timeoutMs),
    tries,
    verified: true,
  };
}

/** Either may be meant for what is done here: the device must not be ended too early. */
function longest(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.max(a, b);
}

/**
 * Whether a reboot by this device still has to switch the power on again after the verified off.
 */
export function needsPowerOn(device: FenceDevice): boolean {
  return canConfirm(device) && readActionOptions(device, "reboot").name === "reboot";
}

/** What the status must say; null for an action that changes nothing. */
export function wantedPower(action: FenceAction): boolean | null {
  switch (action) {
    case "off":
    case "reboot":
      return false;
    case "on":
      return true;
    case "status":
    case "list":
    case "monitor":
      return null;
  }
}
