/** Collects all metrics of a node. Collection happens only during a scrape. */
import { clusterValue } from "@quorate/cib";
import { type Engine, lastDeviceCheck } from "@quorate/policy-engine";
import { type Clock, type Logger, type QuorateConfig, programVersion } from "@quorate/runtime";
import type { ClusterStatus, Readiness } from "@quorate/wire";
import { Histogram, Registry } from "prom-client";
import { recipientReports } from "../calls/notify-service.ts";
import { type CommitTimesOptions, type Measured, withCommitTimes } from "./commit-times.ts";
import type { MetricFamily } from "./metric-family.ts";
import { type MetricsListener, openMetricsListener } from "./metrics-listener.ts";
import { nearMissMetrics } from "./near-miss-metrics.ts";
import { pacemakerMetrics } from "./pacemaker-metrics.ts";
import { quorateMetrics, readinessMetrics } from "./quorate-metrics.ts";
import { type ResourceCounts, createResourceCounter } from "./resource-counts.ts";
import { serviceMetrics } from "./service-cpu-and-memory.ts";
import { writeMetrics } from "./write-metrics.ts";

export interface NodeMetrics {
  /** Wrappers for the engine and the store that measure commit latency. */
  readonly measured: Measured;
  open(
    status: () => Promise<ClusterStatus>,
    readiness: () => Readiness | null,
  ): Promise<MetricsListener>;
}

export interface NodeMetricsOptions extends Pick<CommitTimesOptions, "save"> {
  readonly address: string;
  readonly config: Pick<QuorateConfig, "node" | "nodes" | "paths" | "metrics">;
  readonly engine: Engine;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * The histogram buckets for commit latency, in seconds. The range extends from a single node with a
 * fast disk to an overloaded cluster.
 */
const COMMIT_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5];

export const COMMIT_METRIC: Pick<MetricFamily, "name" | "help"> = {
  name: "quorate_commit_seconds",
  help: "Time from the leader's disk write until an entry is committed; measured on the leader",
};

export function createNodeMetrics(options: NodeMetricsOptions): NodeMetrics {
  const { address, config, engine, save, clock, log } = options;
  const version = programVersion();
  const registry = new Registry();
  const commits = new Histogram({
    ...COMMIT_METRIC,
    buckets: COMMIT_BUCKETS,
    registers: [registry],
  });
  const countResources = createResourceCounter(clock.wallMs());
  return {
    measured: withCommitTimes({
      engine,
      save,
      clock,
      observe: (seconds) => commits.observe(seconds),
    }),
    open: (status, readiness) =>
      openMetricsListener({
        address,
        log,
        render: async () => {
          const families = [
            ...clusterMetrics(engine, {
              version,
              status: await status(),
              wallMs: clock.wallMs(),
              resourceCounts: countResources(engine.replica.outbox),
            }),
            ...readinessMetrics(readiness()),
            ...(await serviceMetrics(config)),
          ];
          return (await writeMetrics(families)) + (await registry.metrics());
        },
      }),
  };
}

interface Now {
  readonly version: string;
  readonly status: ClusterStatus;
  readonly wallMs: number;
  readonly resourceCounts: ResourceCounts;
}

function clusterMetrics(
  engine: Engine,
  { version, status, wallMs, resourceCounts }: Now,
): readonly MetricFamily[] {
  const { replica, report, raftStatus } = engine;
  const proofs = replica.view.members.flatMap(({ node }) => {
    const proof = lastDeviceCheck(replica, node);
    return proof === null ? [] : [[node, proof] as const];
  });
  return [
    ...pacemakerMetrics(status, replica.cib),
    ...nearMissMetrics(report, clusterValue(replica.cib, "pause-tolerance")),
    ...quorateMetrics({
      version,
      status,
      peers: report?.peers ?? [],
      isLeader: raftStatus.role === "leader",
      isIdle: report?.isIdle === true,
      term: raftStatus.term,
      applied: replica.applied,
      outbox: replica.outbox,
      resourceCounts,
      recipients: recipientReports(replica, wallMs),
      deadLetters: replica.deadLetters.map(({ recipient }) => recipient),
      proofs: new Map(proofs),
    }),
  ];
}
