/**
 * Holds back a power-off request until its gateway has answered a probe. A request queued at a
 * paused gateway could otherwise run after the target was fenced through another gateway and has
 * rejoined. Source: decision "Suspects".
 */
import type { Authority } from "@quorate/core";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";

type Order = Extract<DcEffect, { readonly kind: "fenceRequest" }>;

export type ProbeOutcome =
  | { readonly kind: "answered"; readonly order: Order }
  /** `reply` is a synthetic failure for the held request, which was never sent. */
  | { readonly kind: "unsent"; readonly reply: FenceReply };

const PROBE_TIMEOUT_MS = 4_000;

/**
 * Returns a probe: a request that touches no device. The gateway aborts its running power status
 * checks, and answers at once.
 */
export function probeRequest(fenceId: string, authority: Authority): FenceRequest {
  const nothing = { target: null, targetBootId: null, devices: [] };
  const limits = { timeoutMs: PROBE_TIMEOUT_MS, isAdvisory: true } as const;
  return { authority, fenceId, action: "monitor", ...nothing, ...limits };
}

export class GatewayProbes {
  /**
   * The held power-off requests, by the id of their probe. Every probe ends with a reply or a
   * timeout.
   */
  readonly #held = new Map<string, Order>();

  /** Holds the power-off request, and returns the probe to send instead. */
  hold(order: Order): Order {
    const request = probeRequest(`${order.request.fenceId}/probe`, order.request.authority);
    this.#held.set(request.fenceId, order);
    return { ...order, request };
  }

  /** Returns null if the reply does not belong to a probe. */
  onReply(reply: FenceReply, { nodes }: Pick<Replica, "nodes">): ProbeOutcome | null {
    const order = this.#held.get(reply.fenceId);
    if (order === undefined) return null;
    this.#held.delete(reply.fenceId);
    const { fenceId, target, targetBootId } = order.request;
    const hasRebooted = (nodes.get(target ?? "")?.bootId ?? null) !== targetBootId;
    if (reply.outcome !== "unknown" && !hasRebooted) return { kind: "answered", order };
    const detail = hasRebooted ? "no request was sent" : reply.detail;
    return { kind: "unsent", reply: { ...reply, fenceId, outcome: "failed", detail } };
  }
}
