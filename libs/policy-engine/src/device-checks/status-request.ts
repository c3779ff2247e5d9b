/** The request with which a fence test or a device check reads one node's power status. */
import type { Authority } from "@quorate/core";
import { type FenceReply, type FenceRequest, requestTimes } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import { type DeviceCheckResult, type FenceTestStep, judgeFenceTest } from "./fence-test.ts";

/**
 * The timeout of a status request, unless `pcmk_status_timeout` overrides it. A device that needs
 * longer would also delay a failover.
 */
const TIMEOUT_MS = 30_000;
/**
 * A placeholder for the DC's authority (term and view). Gateways do not check the authority of a
 * query.
 */
export const ANY_AUTHORITY: Authority = { term: 1, view: 0 };

export function statusRequest({ target, device }: FenceTestStep, fenceId: string): FenceRequest {
  return {
    authority: ANY_AUTHORITY,
    fenceId,
    action: "status",
    target,
    targetBootId: null,
    devices: [device],
    // The check of a dead device would otherwise hold up every fencing level of its node
    isAdvisory: true,
    checksPermission: true,
    ...requestTimes([device], { action: "status", target, deviceTimeoutMs: TIMEOUT_MS }),
  };
}

/** Compares the reported power status with whether the target sends heartbeats. */
export function judgeStatusReply(
  step: FenceTestStep,
  reply: FenceReply,
  report: MembershipReport | null,
): DeviceCheckResult {
  const peer = report?.peers.find(({ node }) => node === step.target);
  return judgeFenceTest(step, reply, report?.node === step.target || peer?.state === "alive");
}
