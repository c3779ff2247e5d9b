/** Quorate's own metrics, beyond those of ha_cluster_exporter. Pure. */
import type { ClusterEvent, WallMs } from "@quorate/core";
import type { RecipientReport } from "@quorate/notifier";
import type { DeviceCheckRecord } from "@quorate/fencing-gateway";
import { distinct, verdictOf } from "@quorate/health";
import type { PeerReport } from "@quorate/membership";
import { configuredId } from "@quorate/replica";
import type { ClusterStatus, Readiness, ResourceStatus } from "@quorate/wire";
import { type MetricFamily, counter, gauge } from "./metric-family.ts";
import type { ResourceCounts } from "./resource-counts.ts";

export interface QuorateSource {
  /** The version of Quorate that this policy-engine runs. */
  readonly version: string;
  readonly status: ClusterStatus;
  /** This node's view of its peers. */
  readonly peers: readonly PeerReport[];
  readonly isLeader: boolean;
  readonly isIdle: boolean;
  readonly term: number;
  /** The index of the last log entry applied on this node. */
  readonly applied: number;
  readonly outbox: readonly ClusterEvent[];
  readonly resourceCounts: ResourceCounts;
  readonly recipients: readonly Pick<RecipientReport, "route" | "waiting" | "state">[];
  /** The recipient name of each dead letter (undeliverable event). */
  readonly deadLetters: readonly string[];
  /** The latest fence device check for each member. Members that were never checked are omitted. */
  readonly proofs: ReadonlyMap<string, Pick<DeviceCheckRecord, "provenAtMs" | "failedSinceMs">>;
}

export function quorateMetrics(source: QuorateSource): readonly MetricFamily[] {
  const { version, status, isLeader, isIdle, term, applied } = source;
  return [
    gauge("quorate_build_info", "Version of Quorate on this node; always 1", [[{ version }, 1]]),
    gauge("quorate_feature_level", "Feature level of the cluster", [[{}, status.featureLevel]]),
    gauge("quorate_leader", "Whether this node leads the cluster", [[{}, isLeader]]),
    gauge("quorate_idle_mode", "Whether this node is in idle mode", [[{}, isIdle]]),
    counter("quorate_elections_total", "Term of the replicated log", [[{}, term]]),
    counter("quorate_log_entries_total", "Log entries applied on this node", [[{}, applied]]),
    gauge(
      "quorate_problems",
      "Open problems of the cluster; always 1",
      status.problems.map(({ kind, severity, node, resource }) => [
        { kind, severity, node: node ?? "", resource: resource ?? "" },
        1,
      ]),
    ),
    ...healthMetrics(status),
    ...linkMetrics(source),
    ...resourceMetrics(source),
    ...replicationMetrics(status),
    ...failoverMetrics(source.outbox),
    ...fencingMetrics(source),
    ...twoNodeMetrics(status),
    ...deliveryMetrics(source),
  ];
}

/** `readiness` is null except on the DC. */
export function readinessMetrics(readiness: Readiness | null): readonly MetricFamily[] {
  return [
    gauge(
      "quorate_failover_ready",
      "Whether the cluster would survive the loss of the node; only on the DC",
      (readiness?.nodes ?? []).map(({ node, verdict }) => [{ node }, verdict === "yes"]),
    ),
  ];
}

export function healthMetrics(status: ClusterStatus): readonly MetricFamily[] {
  const { conditions } = status;
  const level = { ok: 0, warning: 1, critical: 2 }[verdictOf(conditions)];
  return [
    gauge("quorate_health", "Verdict of this node: 0 OK, 1 warning, 2 critical", [[{}, level]]),
    gauge(
      "quorate_conditions",
      "Conditions that this node lists, including accepted ones; always 1",
      distinct(conditions).map(({ kind, severity, node, resource, accepted }) => [
        {
          kind,
          severity: accepted ? "accepted" : severity,
          node: node ?? "",
          resource: resource ?? "",
        },
        1,
      ]),
    ),
  ];
}

function linkMetrics({ peers }: QuorateSource): readonly MetricFamily[] {
  const links = peers.flatMap(({ node, links: ways }) =>
    ways.map(({ link, up, lost = 0 }) => ({ labels: { peer: node, link }, up, lost })),
  );
  return [
    gauge(
      "quorate_link_up",
      "Whether heartbeats from the peer arrive on this link",
      links.map(({ labels, up }) => [labels, up]),
    ),
    counter(
      "quorate_beats_lost_total",
      "Heartbeats from the peer that were lost on this link",
      links.map(({ labels, lost }) => [labels, lost]),
    ),
  ];
}

/**
 * Emits a series for every resource, even while its count is 0, because Prometheus's `increase()`
 * ignores the first sample of a series.
 */
function resourceMetrics({ status, resourceCounts }: QuorateSource): readonly MetricFamily[] {
  const { starts, failures } = resourceCounts;
  const ids = [...new Set(status.resources.flatMap(primitivesOf))];
  return [
    counter(
      "quorate_resource_starts_total",
      "Successful starts of the resource since this policy-engine started",
      ids.map((resource) => [{ resource }, starts.get(resource) ?? 0]),
    ),
    counter(
      "quorate_resource_failures_total",
      "Failed operations of the resource since this policy-engine started",
      ids.map((resource) => [{ resource }, failures.get(resource) ?? 0]),
    ),
  ];
}

function replicationMetrics({ replicaLags = [] }: ClusterStatus): readonly MetricFamily[] {
  const samples = (wanted: string) =>
    replicaLags
      .filter(({ unit }) => unit === wanted)
      .map(({ primitive: resource, node, amount }) => [{ resource, node }, amount] as const);
  return [
    gauge(
      "quorate_replication_lag_bytes",
      "WAL that a PostgreSQL standby has not replayed; absent while it is current",
      samples("bytes"),
    ),
    gauge(
      "quorate_replication_lag_transactions",
      "Transactions that a MariaDB replica has not applied; absent while it is current",
      samples("transactions"),
    ),
  ];
}

function primitivesOf({ id, kind, children }: ResourceStatus): readonly string[] {
  return kind === "primitive" ? [configuredId(id)] : children.flatMap(primitivesOf);
}

const PHASES = { silence: "silentMs", fencing: "fencingMs", start: "startMs" } as const;

/**
 * Returns metrics about the last failover of each group, for as long as the failover's event is
 * retained.
 */
function failoverMetrics(outbox: readonly ClusterEvent[]): readonly MetricFamily[] {
  const failovers = outbox.filter(({ type }) => type === "group.failover-completed");
  const last = [...new Map(failovers.map((event) => [event.resource ?? "", event])).entries()];
  const phases = last.flatMap(([resource, { data }]) =>
    Object.entries(PHASES).flatMap(([phase, fact]) => {
      const text = data[fact] ?? "";
      return text === "" ? [] : [[{ resource, phase }, Number(text) / 1_000] as const];
    }),
  );
  return [
    gauge(
      "quorate_failover_phase_seconds",
      "Duration of each phase of the last failover: silence (detection), fencing, start",
      phases,
    ),
    gauge(
      "quorate_failover_completed_timestamp_seconds",
      "When the last failover completed",
      last.map(([resource, { atMs }]) => [{ resource }, seconds(atMs)]),
    ),
  ];
}

function fencingMetrics({ proofs, status }: QuorateSource): readonly MetricFamily[] {
  const known = [...proofs];
  return [
    gauge(
      "quorate_fencing_proof_timestamp_seconds",
      "When the fence device check for the node last succeeded",
      known.flatMap(([node, { provenAtMs }]) =>
        provenAtMs === null ? [] : [[{ node }, seconds(provenAtMs)]],
      ),
    ),
    gauge(
      "quorate_fencing_proof_failed",
      "Whether the last fence device check for the node failed",
      known.map(([node, { failedSinceMs }]) => [{ node }, failedSinceMs !== null]),
    ),
    gauge("quorate_fencing_pending", "Nodes that are being fenced", [
      [{}, status.pendingFencing.length],
    ]),
  ];
}

function twoNodeMetrics({ twoNodes }: ClusterStatus): readonly MetricFamily[] {
  if (twoNodes === undefined) return [];
  return [
    gauge(
      "quorate_two_node_failover_ready",
      "Whether each of the two nodes can fence the other and continue alone",
      [[{}, twoNodes.failoverReady]],
    ),
    gauge("quorate_two_node_phase", "Phase of two-node mode on this node; always 1", [
      [{ phase: twoNodes.phase }, 1],
    ]),
  ];
}

function deliveryMetrics({ recipients, deadLetters }: QuorateSource): readonly MetricFamily[] {
  const names = recipients.map(({ route }) => route.name);
  const letters = [...new Set([...names, ...deadLetters])];
  return [
    gauge(
      "quorate_events_waiting",
      "Events waiting for delivery to the recipient",
      recipients.map(({ route, waiting }) => [{ recipient: route.name }, waiting]),
    ),
    gauge(
      "quorate_recipient_failing",
      "Whether delivery to the recipient is failing",
      recipients.map(({ route, state }) => [{ recipient: route.name }, state === "failing"]),
    ),
    gauge(
      "quorate_dead_letters",
      "Events that could not be delivered to the recipient",
      letters.map((recipient) => [
        { recipient },
        deadLetters.filter((name) => name === recipient).length,
      ]),
    ),
  ];
}

function seconds(atMs: WallMs): number {
  return atMs / 1_000;
}
