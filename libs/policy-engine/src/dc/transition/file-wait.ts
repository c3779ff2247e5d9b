/**
 * Delays the probes and starts on a node until it has tried to write the shared files, which its
 * agents may read. A file that differs or cannot be written delays nothing.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import type { Replica } from "@quorate/replica";
import type { Action } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { fileReportOf, newestVersion } from "../../shared-files/file-reports.ts";
import { sharedFiles } from "../../shared-files/stored-file.ts";

/** The longest wait for one node, whose disk may hang. */
export const FILE_WAIT_MS = 10_000;
const POLL_MS = 20;

export class FileWait {
  /** When the wait began, for each boot whose last report was outdated. */
  readonly #waits = new Map<NodeName, { bootId: string | null; sinceMs: MonotonicMs }>();
  #newest = { applied: -1, version: 0 };

  /** Returns when to ask again, or 0 if the action may be sent. */
  waitMs(action: Action, replica: Replica, nowMs: MonotonicMs): number {
    if (!isOperation(action) || action.agent?.class === "stonith") return 0;
    if (!isProbe(action) && action.task !== "start") return 0;
    if (this.#newest.applied !== replica.applied)
      this.#newest = { applied: replica.applied, version: newestVersion(sharedFiles(replica)) };
    if (this.#newest.version === 0) return 0;
    const { node } = action;
    const bootId = replica.nodes.get(node)?.bootId ?? null;
    const report = fileReportOf(replica.cib, node);
    if (report?.bootId === bootId && report.version >= this.#newest.version) {
      this.#waits.delete(node);
      return 0;
    }
    if (this.#waits.get(node)?.bootId !== bootId) this.#waits.set(node, { bootId, sinceMs: nowMs });
    return nowMs - this.#waits.get(node)!.sinceMs < FILE_WAIT_MS ? POLL_MS : 0;
  }
}
