/**
 * Determines which command a device gets for a requested action, and whether a status query can
 * confirm that command.
 */
import { type ActionOptions, readActionOptions } from "../devices/device-options.ts";
import type { FenceAction, FenceDevice } from "../types.ts";

export interface DeviceCommand extends ActionOptions {
  readonly action: FenceAction;
  /**
   * True if the status must confirm the command. Otherwise the command's own answer is the result.
   */
  readonly verified: boolean;
}

/**
 * The only cluster-glue plug-in whose power state the gateway can read, by querying the BMC
 * directly.
 */
const IPMI_PLUGIN = "external/ipmi";

/**
 * True if the device's `status` action can confirm a power command. False for cluster-glue plug-ins
 * (except external/ipmi), whose `status` reports the health of the device and not the machine's
 * power.
 */
export function canConfirm({ agent }: FenceDevice): boolean {
  return !agent.startsWith("external/") || agent === IPMI_PLUGIN;
}

/**
 * These agents write a poison pill to a shared disk and report success. A node that does not read
 * the disk keeps running.
 */
const POISON_PILLS: ReadonlySet<string> = new Set(["external/sbd", "fence_sbd"]);

/** Returns the reason why the device must never be used for fencing, or null if it is usable. */
export function unusableReason({ agent }: FenceDevice): string | null {
  if (!POISON_PILLS.has(agent)) return null;
  return `${agent} needs the sbd daemon, which does not run with this cluster`;
}

/**
 * Returns the command to send for an action. A reboot is sent as a verified power-off, and a second
 * attempt restores the power, because a one-step reboot cannot be verified. A custom
 * `pcmk_reboot_action` is sent unchanged, and its result is trusted.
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

/**
 * Returns the longer of two optional timeouts. Used when both the reboot and the off timeout could
 * apply, so that the agent is not killed too early.
 */
function longest(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.max(a, b);
}

/**
 * Whether a reboot by this device still has to switch the power on again after the verified off.
 */
export function needsPowerOn(device: FenceDevice): boolean {
  return canConfirm(device) && readActionOptions(device, "reboot").name === "reboot";
}

/** Returns the power state that the action should produce, or null for a read-only action. */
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
