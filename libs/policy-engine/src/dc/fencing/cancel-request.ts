/** The requests that end a gateway's attempts to fence one boot of a node. */
import type { Authority } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { FenceRecord } from "@quorate/replica";
import { probeRequest } from "./gateway-probes.ts";

export function cancelRequest(
  { fenceId, target, bootId }: Pick<FenceRecord, "fenceId" | "target" | "bootId">,
  authority: Authority,
): FenceRequest {
  const probe = probeRequest(`${fenceId}/cancel`, authority);
  return { ...probe, target, targetBootId: bootId, isCancellation: true };
}

/** For a boot that has ended by itself. */
export function withdrawalRequest(
  { fenceId, target, bootId }: Pick<FenceRecord, "fenceId" | "target" | "bootId">,
  authority: Authority,
): FenceRequest {
  const probe = probeRequest(`${fenceId}/withdraw`, authority);
  return { ...probe, target, targetBootId: bootId, isWithdrawal: true };
}
