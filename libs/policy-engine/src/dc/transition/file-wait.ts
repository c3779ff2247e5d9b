/**
 * Delays the probes, starts, reloads and arrivals on a node until it has tried to write the shared
 * files, which its agents may read, and the shared secrets that they name. A file that differs or
 * cannot be written delays nothing, and no fencing waits.
 */
import {
  type BootId,
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  type SharedKind,
  secretDocument,
  secretNameIn,
} from "@quorate/core";
import { isLaunch, isProbe } from "@quorate/executor";
import type { Replica } from "@quorate/replica";
import type { Action } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { reportedSecretVersion } from "../../node-state/secret-report.ts";
import { fileReportOf, newestVersion } from "../../shared-files/file-reports.ts";
import { sharedFiles } from "../../shared-files/stored-file.ts";

/** The longest wait for one version on one node, whose disk may hang. */
export const FILE_WAIT_MS = 10_000;
const POLL_MS = 20;

/** The version up to which a node must have tried to write its files or secrets, in one boot. */
interface Need {
  readonly bootId: BootId | null;
  readonly version: LogIndex;
}

type Versions = Readonly<Record<SharedKind, LogIndex>>;

export class FileWait {
  /** The last wait, by node and kind. */
  readonly #waits = new Map<string, Need & { readonly sinceMs: MonotonicMs }>();
  /** The versions at each action's first check, so that later changes do not prolong its wait. */
  readonly #firstNeeds = new WeakMap<Action, Versions>();
  #newest = { applied: -1, version: 0 };

  /** Returns when to ask again, or 0 if the action may be sent. */
  waitMs(action: Action, replica: Replica, nowMs: MonotonicMs): number {
    const node = readingNode(action);
    if (node === null) return 0;
    const needs = this.#needsOf(action, replica);
    if (needs.file + needs.secret === 0) return 0;
    const first = this.#firstNeeds.get(action) ?? needs;
    this.#firstNeeds.set(action, first);
    const bootId = replica.nodes.get(node)?.bootId ?? null;
    const report = fileReportOf(replica.cib, node);
    const reported: Versions = {
      file: report?.bootId === bootId ? report.version : 0,
      secret: reportedSecretVersion(replica, node),
    };
    const isAwaited = (kind: SharedKind): boolean => {
      // The newest version goes down when its item is removed
      const version = Math.min(first[kind], needs[kind]);
      if (reported[kind] >= version) return false;
      return nowMs - this.#since(`${node} ${kind}`, { bootId, version }, nowMs) < FILE_WAIT_MS;
    };
    return [isAwaited("file"), isAwaited("secret")].includes(true) ? POLL_MS : 0;
  }

  #needsOf({ agent, parameters }: Action, replica: Replica): Versions {
    if (this.#newest.applied !== replica.applied)
      this.#newest = { applied: replica.applied, version: newestVersion(sharedFiles(replica)) };
    const secrets = Object.values(parameters)
      .flatMap((value) => secretNameIn(value) ?? [])
      .map((name) => replica.documents.get(secretDocument(name))?.version ?? 0);
    return {
      file: agent?.class === "stonith" ? 0 : this.#newest.version,
      secret: Math.max(0, ...secrets),
    };
  }

  /** Returns when the wait began. Only a reboot or a later version begins a new one. */
  #since(key: string, need: Need, nowMs: MonotonicMs): MonotonicMs {
    const wait = this.#waits.get(key);
    if (wait?.bootId === need.bootId && wait.version >= need.version) return wait.sinceMs;
    this.#waits.set(key, { ...need, sinceMs: nowMs });
    return nowMs;
  }
}

/** Returns the node that needs the current files and secrets for this action, or null. */
function readingNode(action: Action): NodeName | null {
  if (!isOperation(action)) return null;
  if (action.task === "migrate_to") return action.meta["migrate_target"] ?? null;
  return isProbe(action) || isLaunch(action) ? action.node : null;
}
