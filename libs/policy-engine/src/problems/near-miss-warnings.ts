/**
 * Decides which near misses raise the event `node.near-miss`. A near miss is a heartbeat gap that
 * ended before the node was declared lost, and it raises the event if it lasted more than half of
 * `pause-tolerance`. Every node records near misses, but only the DC warns, so that one pause
 * raises one event. Pure.
 */
import { clusterValue } from "@quorate/cib";
import {
  type ClusterEvent,
  EXPECTED_PAUSE_ATTRIBUTE,
  type MonotonicMs,
  type NodeName,
  type WallMs,
} from "@quorate/core";
import type { DelayCause, NearMiss } from "@quorate/membership";
import { type Command, type Replica, ownAlarm, transientAttribute } from "@quorate/replica";

type Alarm = Omit<Extract<Command, { readonly kind: "alarm" }>, "requestId">;

const TYPE = "node.near-miss";
/**
 * A near miss must be this old before it is reported, because a DC that was paused needs a moment
 * to learn that another node has taken over.
 */
const AGE_MS_MIN = 2_000;
/** A node that becomes the DC within this time after a near miss still raises the warning. */
const AGE_MS_MAX = 60_000;
/**
 * The minimum time between two warnings about the same node, or between two warnings about the
 * network.
 */
const WARNING_INTERVAL_MS = 10 * 60_000;

export interface NearMissCheck {
  /** The near misses that this node has observed. */
  readonly misses: readonly NearMiss[];
  readonly isDc: boolean;
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export class NearMissWarnings {
  readonly #node: NodeName;
  /** When each node was last seen with an announced pause. */
  readonly #announcedAtMs = new Map<NodeName, MonotonicMs>();

  constructor(node: NodeName) {
    this.#node = node;
  }

  /**
   * Call about once a second on every node. Returns the next warning to submit, or null. The rate
   * limit is based on the replicated events in the outbox, so the limit still applies after the DC
   * changes.
   */
  next(replica: Replica, { misses, isDc, nowMs, wallMs }: NearMissCheck): Alarm | null {
    const toleranceMs = clusterValue(replica.cib, "pause-tolerance");
    if (toleranceMs === 0) return null;
    const serious = misses.filter(
      ({ durationMs, ageMs }) => durationMs > toleranceMs / 2 && ageMs <= AGE_MS_MAX,
    );
    if (serious.length === 0) return null;
    this.#noteAnnouncements(replica, nowMs);
    if (!isDc) return null;
    const recent = replica.outbox.filter(
      ({ type, atMs }) => type === TYPE && Math.abs(wallMs - atMs) < WARNING_INTERVAL_MS,
    );
    const [longest] = serious
      .filter(({ ageMs }) => ageMs >= AGE_MS_MIN)
      .filter(({ node }) => replica.nodes.get(node)?.condition === "member")
      .filter((miss) => !this.#wasAnnounced(miss, nowMs))
      .filter((miss) => !recent.some((event) => isAboutSame(event, miss)))
      .toSorted((a, b) => b.durationMs - a.durationMs);
    return longest === undefined ? null : this.#warning(longest, toleranceMs, wallMs);
  }

  /**
   * Remembers which nodes announced a pause, because the announcement may expire before the
   * resulting near miss is evaluated.
   */
  #noteAnnouncements(replica: Replica, nowMs: MonotonicMs): void {
    for (const node of replica.nodes.keys()) {
      if (transientAttribute(replica.cib, node, EXPECTED_PAUSE_ATTRIBUTE) !== null)
        this.#announcedAtMs.set(node, nowMs);
    }
  }

  /**
   * True if an announced pause explains the near miss. An announced pause of this node counts too,
   * because the peers appear silent to a paused node.
   */
  #wasAnnounced({ node, ageMs, cause }: NearMiss, nowMs: MonotonicMs): boolean {
    const involved = cause === "network" ? [node, this.#node] : [node];
    return involved.some((one) => (this.#announcedAtMs.get(one) ?? -Infinity) >= nowMs - ageMs);
  }

  #warning({ node, durationMs, cause }: NearMiss, toleranceMs: number, atMs: WallMs): Alarm {
    const what = node === this.#node ? "did not run" : "was silent";
    const message =
      `${node} ${what} for ${seconds(durationMs)} s; pause-tolerance is ${seconds(toleranceMs)} s. ` +
      explanation(cause, node, this.#node);
    const event = ownAlarm(TYPE, {
      durationMs: String(Math.round(durationMs)),
      toleranceMs: String(toleranceMs),
      cause,
      observer: this.#node,
    });
    return { kind: "alarm", severity: "warning", atMs, ...event, node, resource: null, message };
  }
}

function isAboutSame(event: ClusterEvent, { node, cause }: NearMiss): boolean {
  return event.node === node || (cause === "network" && event.data["cause"] === cause);
}

function explanation(cause: DelayCause, node: NodeName, observer: NodeName): string {
  switch (cause) {
    case "paused":
      return `Likely cause: the machine was paused. Announce snapshots and migrations with \`quorate node expect-pause ${node}\`, or raise pause-tolerance.`;
    case "cpu":
      return `Likely cause: CPU starvation. Reduce the load on ${node} or its hypervisor, or raise pause-tolerance.`;
    case "paging":
      return `Likely cause: paging. Free or add memory on ${node}, or raise pause-tolerance.`;
    case "disk":
      return `Likely cause: a slow disk. Check the disks of ${node}, or raise pause-tolerance.`;
    case "network":
      return `Likely cause: the network. Check the path between ${observer} and ${node}, add a second link, or raise pause-tolerance.`;
    case "unknown":
      return `The cause is unknown. Check the system log of ${node}, or raise pause-tolerance.`;
  }
}

function seconds(durationMs: number): number {
  return Math.round(durationMs / 100) / 10;
}
