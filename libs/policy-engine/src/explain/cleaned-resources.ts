/**
 * Remembers where healthy resources ran before a cleanup removed their history. Until the probe has
 * answered, the status shows them there instead of as stopped. No decision depends on this.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import {
  type Replica,
  changeNodeState,
  changeResourceHistory,
  configuredId,
  historyOf,
  lastFailureOf,
  nodeState,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";
import type { PendingOperation } from "../state-queries/pending-operations.ts";

/** Limits the wait for a probe, because probes can be turned off. */
const REMEMBERED_MS = 60_000;
/** The exit codes of a resource that runs, in either role. */
const RUNNING: ReadonlySet<string | null> = new Set(["0", "8", "190", "191"]);

interface Cleaned {
  readonly node: NodeName;
  readonly bootId: string;
  readonly resource: ResourceId;
  readonly history: XmlElement;
  readonly atMs: MonotonicMs;
}

export class CleanedResources {
  #cleaned: readonly Cleaned[] = [];

  /** Call after a cleanup was applied, with the CIB before it. */
  note(before: Cib, replica: Replica, nowMs: MonotonicMs): void {
    const removed = replica.view.members.flatMap(({ node, bootId }) => {
      const [old, now] = [nodeState(before, node), nodeState(replica.cib, node)];
      if (old === null || now === null || old === now) return [];
      const kept = new Set(historyOf(now));
      return historyOf(old)
        .filter((history) => !kept.has(history) && isRunning(history))
        .map((history): Cleaned => {
          const failure = lastFailureOf(history);
          const children = history.children.filter((entry) => entry !== failure);
          const resource = attribute(history, "id") ?? "";
          return { node, bootId, resource, history: { ...history, children }, atMs: nowMs };
        });
    });
    this.#cleaned = [...this.#unprobed({ view: replica.view, cib: before }, nowMs), ...removed];
  }

  /** Returns `cib` with the remembered history, and the probes that will replace it. */
  restore(
    cib: Cib,
    replica: Replica,
    nowMs: MonotonicMs,
  ): { readonly cib: Cib; readonly probes: readonly PendingOperation[] } {
    const unprobed = this.#unprobed(replica, nowMs).filter(({ resource }) =>
      resourceIndex(replica).topOf.has(configuredId(resource)),
    );
    return {
      cib: unprobed.reduce(
        (known, { node, resource, history }) =>
          changeNodeState(known, node, (state) =>
            changeResourceHistory(state, resource, (newer) => newer ?? history),
          ),
        cib,
      ),
      probes: unprobed.map(({ node, resource }) => ({ node, resource, task: "monitor" })),
    };
  }

  #unprobed({ cib, view }: Pick<Replica, "cib" | "view">, nowMs: MonotonicMs): Cleaned[] {
    return this.#cleaned.filter(
      ({ node, bootId, resource, atMs }) =>
        nowMs - atMs < REMEMBERED_MS &&
        view.members.some((member) => member.node === node && member.bootId === bootId) &&
        resourceHistory(cib, node, resource) === null,
    );
  }
}

function isRunning({ children }: XmlElement): boolean {
  const callId = (entry: XmlElement): number => Number(attribute(entry, "call-id"));
  const [newest] = children.toSorted((a, b) => callId(b) - callId(a));
  if (newest === undefined || !RUNNING.has(attribute(newest, "rc-code"))) return false;
  return !["stop", "migrate_to"].includes(attribute(newest, "operation") ?? "");
}
