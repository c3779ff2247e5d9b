/**
 * Decides when an advisory check (an optional query of a node's power state) must be aborted to
 * make way for a fencing. Some devices allow only one login at a time.
 */
import type { FenceReply, FenceRequest } from "../types.ts";
import { mayRestorePower, wantedPower } from "./power-command.ts";

/** Maximum time for which a fencing waits for an aborted status query to release the device. */
export const ABORT_WAIT_MS = 500;

/** True if `request` is advisory, and would delay the power command `other`. */
export function blocksPowerCommand(request: FenceRequest, other: FenceRequest): boolean {
  if (!givesWay(request) || givesWay(other) || wantedPower(other.action) === null) return false;
  const isShared = (id: string): boolean => other.devices.some((device) => device.id === id);
  return request.target === other.target || request.devices.some(({ id }) => isShared(id));
}

/** True for an advisory check, and for the retry of a reboot's `on`. */
export function givesWay({ isAdvisory, action }: FenceRequest): boolean {
  return isAdvisory === true && wantedPower(action) !== false;
}

/** True if the request gives a machine its power back, rather than its storage. */
export function restoresPower({ action, devices }: FenceRequest): boolean {
  return action === "on" && devices.every(mayRestorePower);
}

export function isAdvisoryCheck({ isAdvisory, action }: FenceRequest): boolean {
  return isAdvisory === true && wantedPower(action) === null;
}

/**
 * True for a request that only tests whether the gateway is alive. Such a request uses no device,
 * but aborts all optional power status checks in progress.
 */
export function isProbe(request: FenceRequest): boolean {
  return isAdvisoryCheck(request) && request.devices.length === 0;
}

export function probeReply({ fenceId }: FenceRequest): FenceReply {
  const nothing = { device: null, powered: null, targets: [], elapsedMs: 0 };
  return { fenceId, outcome: "succeeded", detail: "the fencing-gateway is ready", ...nothing };
}

/**
 * The sender of an advisory request repeats it, and must learn that the device is busy. A status
 * request that names no boot tests the device itself, and a busy device is not a broken one.
 */
export function waitsForBusyDevice({ isAdvisory, action, targetBootId }: FenceRequest): boolean {
  return isAdvisory !== true || (action === "status" && targetBootId === null);
}

/** Gateways of the previous release send the same words, so they must not change. */
export const GAVE_WAY = "was aborted for a fencing";

/** True if a check was aborted, so that its reply says nothing about the device. */
export function hasGivenWay({ outcome, detail }: FenceReply): boolean {
  return outcome === "refused" && detail.endsWith(GAVE_WAY);
}
