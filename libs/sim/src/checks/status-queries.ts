/** Invariant 10: a DC does not flood a fence device with status queries. */
import type { SessionId } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import { Violation } from "./violation.ts";

export const QUERY_WINDOW_MS = 60_000;
const QUERIES_MAX = 12;

export class StatusQueries {
  /**
   * The send times of the power status queries of the last minute. The outer key is the DC, target
   * and device, and the inner key is the query id.
   */
  readonly #sent = new Map<string, Map<string, number>>();
  readonly #lastAtMs = new Map<string, number>();

  /** Returns when any DC last queried the power status of this node. */
  lastAtMs(node: string): number {
    return this.#lastAtMs.get(node) ?? Number.NEGATIVE_INFINITY;
  }

  asked(dc: SessionId, request: FenceRequest, nowMs: number): void {
    const { isAdvisory, target, targetBootId, devices, fenceId } = request;
    // Do not count a status query that only confirms the result of a fencing
    if (isAdvisory !== true || target === null) return;
    if (request.action === "on") return;
    // The reads that follow each reboot, and those of background tasks, have limits of their own
    const asker = ["task-", "plug/"].find((prefix) => fenceId.startsWith(prefix)) ?? "suspect";
    const purpose = fenceId.startsWith("power-on/") ? `reboot of ${targetBootId}` : asker;
    if (purpose === "suspect") this.#lastAtMs.set(target, nowMs);
    for (const { id } of devices) {
      const key = `${dc}/${target}/${id}/${purpose}`;
      const sent = this.#sent.get(key) ?? new Map<string, number>();
      this.#sent.set(key, sent);
      for (const [query, atMs] of sent) if (nowMs - atMs >= QUERY_WINDOW_MS) sent.delete(query);
      if (!sent.has(fenceId)) sent.set(fenceId, nowMs);
      if (sent.size > QUERIES_MAX)
        throw new Violation(
          `invariant 10: ${dc} asked ${id} for the status of ${target} ${sent.size} times in a minute`,
        );
    }
  }
}
