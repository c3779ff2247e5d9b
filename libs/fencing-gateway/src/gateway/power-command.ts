/**
 * Determines which command a device gets for a requested action, and whether a status query can
 * confirm that command.
 */
import { describeDevice, hasCustomReboot, isExternalAgent } from "../devices/device-description.ts";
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
 * True if the device's `status` action can confirm a power command. False for cluster-glue plug-ins
 * (except external/ipmi), whose `status` reports the health of the device and not the machine's
 * power, for SBD, which cannot see the power, and for agents without `status`.
 */
export function canConfirm(device: FenceDevice): boolean {
  return describeDevice(device).confirmation === "status";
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
  const verified = canConfirm(device);
  if (action === "off") return { ...options, name: offActionName(device), action, verified };
  if (action !== "reboot") return { ...options, action, verified: verified && action === "on" };
  if (hasCustomReboot(device)) return { ...options, action, verified: false };
  if (isOneStepReboot(device)) {
    // An agent that failed may have reset the machine anyway, so a retry could reboot it twice
    const tries = isExternalAgent(device) ? 1 : options.tries;
    return { ...options, tries, action, verified: false };
  }
  const off = readActionOptions(device, "off");
  const tries = device.parameters["pcmk_reboot_retries"] === undefined ? off.tries : options.tries;
  const timeoutMs = longest(options.timeoutMs, off.timeoutMs);
  return { action: "off", name: offActionName(device), timeoutMs, tries, verified };
}

/** `pcmk_off_action=reboot` is ignored where an `off` can be verified, which a reboot cannot. */
function offActionName(device: FenceDevice): string {
  const { name } = readActionOptions(device, "off");
  return name === "reboot" && canConfirm(device) ? "off" : name;
}

function isOneStepReboot(device: FenceDevice): boolean {
  const { confirmation, isCycle } = describeDevice(device);
  return mayRestorePower(device) && (isCycle || confirmation === "exit-code");
}

/**
 * Returns the longer of two optional timeouts. Used when both the reboot and the off timeout could
 * apply, so that the agent is not killed too early.
 */
function longest(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.max(a, b);
}

/**
 * True if `on` may follow the device's `off` as part of a reboot. Never true for a device that
 * isolates: the machine is still running, and would get its access back.
 */
export function mayRestorePower(device: FenceDevice): boolean {
  const { effect } = describeDevice(device);
  return effect === "ends-boot" && readActionOptions(device, "reboot").name !== "off";
}

/**
 * Whether a reboot by this device still has to switch the power on again after the verified off.
 */
export function needsPowerOn(device: FenceDevice): boolean {
  return mayRestorePower(device) && deviceCommand("reboot", device).action === "off";
}

/**
 * Returns the device for the `on` of a reboot. A gateway sends that command once, because only the
 * DC can tell whether a retry is still wanted.
 */
export function withSingleOn(device: FenceDevice): FenceDevice {
  if (!canConfirm(device)) return device;
  return { ...device, parameters: { ...device.parameters, pcmk_on_retries: "1" } };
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
    case "metadata":
      return null;
  }
}
