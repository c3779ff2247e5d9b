/**
 * Delays the probes, starts, reloads and arrivals on a node until it has tried to write the shared
 * files, which its agents may read, and the shared secrets that they name. A file that differs or
 * cannot be written delays nothing, and no fencing waits.
 */
import { type BootId, type MonotonicMs, secretDocument, secretNameIn } from "@quorate/core";
import { isLaunch, isProbe } from "@quorate/executor";
import type { Replica } from "@quorate/replica";
import type { Action } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { reportedSecretVersion } from "../../node-state/secret-report.ts";
import { fileReportOf, newestVersion } from "../../shared-files/file-reports.ts";
import { sharedFiles } from "../../shared-files/stored-file.ts";

/** The longest wait for one node, whose disk may hang. */
export const FILE_WAIT_MS = 10_000;
const POLL_MS = 20;

export class FileWait {
  /** When the wait began, for each node and subject whose last report was outdated. */
  readonly #waits = new Map<string, { bootId: BootId | null; sinceMs: MonotonicMs }>();
  #newest = { applied: -1, version: 0 };

  /** Returns when to ask again, or 0 if the action may be sent. */
  waitMs(action: Action, replica: Replica, nowMs: MonotonicMs): number {
    if (!isOperation(action) || (!isProbe(action) && !isLaunch(action))) return 0;
    if (this.#newest.applied !== replica.applied)
      this.#newest = { applied: replica.applied, version: newestVersion(sharedFiles(replica)) };
    const { node, agent, parameters } = action;
    const bootId = replica.nodes.get(node)?.bootId ?? null;
    const waitFor = (subject: string, isWritten: boolean): number =>
      this.#boundedMs(`${node} ${subject}`, isWritten, { bootId, sinceMs: nowMs });
    const waits = [0];
    if (this.#newest.version > 0 && agent?.class !== "stonith") {
      const report = fileReportOf(replica.cib, node);
      const isWritten = report?.bootId === bootId && report.version >= this.#newest.version;
      waits.push(waitFor("files", isWritten));
    }
    for (const name of Object.values(parameters).flatMap((value) => secretNameIn(value) ?? [])) {
      const version = replica.documents.get(secretDocument(name))?.version ?? 0;
      waits.push(waitFor(secretDocument(name), reportedSecretVersion(replica, node) >= version));
    }
    return Math.max(...waits);
  }

  #boundedMs(
    key: string,
    isWritten: boolean,
    now: { bootId: BootId | null; sinceMs: MonotonicMs },
  ): number {
    if (isWritten) {
      this.#waits.delete(key);
      return 0;
    }
    if (this.#waits.get(key)?.bootId !== now.bootId) this.#waits.set(key, now);
    return now.sinceMs - this.#waits.get(key)!.sinceMs < FILE_WAIT_MS ? POLL_MS : 0;
  }
}
