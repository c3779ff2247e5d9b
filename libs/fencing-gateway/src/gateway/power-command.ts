/**
 * Determines which command a device gets for a requested action, and whether a status query can
 * confirm that command.
 */
import { type ActionOptions, readActionOptions } from "../devices/device-options.ts";
import { isSbd } from "../devices/sbd-device.ts";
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
 * power, and for SBD, which cannot see the power.
 */
export function canConfirm({ agent }: FenceDevice): boolean {
  if (isSbd({ agent })) return false;
  return !agent.startsWith("external/") || agent === IPMI_PLUGIN;
}

/** True if the device's `status` action shows whether the device could fence a node. */
export function canBeChecked(device: FenceDevice): boolean {
  return canConfirm(device) || isSbd(device);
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
