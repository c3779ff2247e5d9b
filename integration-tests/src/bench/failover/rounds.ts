/**
 * Takes the clusters of all columns through the trials in step. A trial mostly waits, so the
 * clusters can share that time. No cluster boots a machine or moves a resource while another one
 * is measured.
 */
import { reasonOf } from "@quorate/core";
import type { PrivateProcess } from "../../testbed/private-process.ts";
import { searchPauseLimit } from "./pause-search.ts";
import { type Fault, type Row, isResourceFault } from "./rows.ts";
import type { Column, Sample } from "./samples.ts";
import { MEMBERS } from "./site.ts";
import type { Outcome, Trials } from "./trials.ts";

/** Separates the faults of two columns, so that their recoveries do not coincide. */
const STAGGER_MS = 3_000;
/** Covers the period of both managers' heartbeats. */
const HEARTBEAT_WINDOW_MS = 1_000;

type ClusterProcess = PrivateProcess<Trials>;

export interface Plan {
  /** The slowest first. */
  readonly columns: readonly Column[];
  /** A row appears once for each of its runs. */
  readonly rounds: readonly Row[];
  readonly toleranceMs: number;
  /** The bisections in the search for the longest pause, or null to skip the search. */
  readonly searchSteps: number | null;
}

export interface RoundPorts {
  startCluster(column: Column, nodes: number): ClusterProcess;
  onProgress(text: string): void;
  onSample(sample: Sample, timeline?: Outcome["timeline"]): void;
}

/** A cluster that fails to recover is dropped, with an error sample. The others continue. */
export async function runRounds(plan: Plan, ports: RoundPorts): Promise<void> {
  for (const nodes of [3, 2]) {
    const rounds = plan.rounds.filter((row) => row.nodes === nodes);
    const searchSteps = nodes === 3 ? plan.searchSteps : null;
    if (rounds.length === 0 && searchSteps === null) continue;
    ports.onProgress(`starting ${plan.columns.length} clusters of ${nodes} nodes`);
    const clusters = new Map(plan.columns.map((one) => [one, ports.startCluster(one, nodes)]));
    try {
      await runOn(clusters, { ...plan, rounds, searchSteps }, ports);
    } finally {
      await Promise.all([...clusters.values()].map((cluster) => cluster.close()));
    }
  }
}

type Work = (cluster: ClusterProcess, column: Column, position: number) => Promise<unknown>;

async function runOn(
  clusters: Map<Column, ClusterProcess>,
  { rounds, toleranceMs, searchSteps }: Plan,
  ports: RoundPorts,
): Promise<void> {
  async function onAll(title: string, work: Work): Promise<readonly Column[]> {
    const failed: Column[] = [];
    const attempts = [...clusters].map(([column, cluster], position) =>
      work(cluster, column, position).catch((error: unknown) => {
        ports.onSample({ ...column, kind: "error", message: `${title}: ${reasonOf(error)}` });
        failed.push(column);
      }),
    );
    await Promise.all(attempts);
    return failed;
  }
  async function prepare(row: Row): Promise<void> {
    for (const column of await onAll(`before ${row.title}`, (one) => one.call("prepare", row))) {
      await clusters.get(column)?.close();
      clusters.delete(column);
    }
  }

  const [first] = rounds;
  if (first?.nodes === 2) {
    // The fenced node returns as the standby
    ports.onProgress("fencing a node once, so that the time of an `off` is known");
    await prepare(first);
    await onAll("first fencing", (cluster, _column, position) =>
      cluster.call("measure", { fault: "frozen", delayMs: position * STAGGER_MS }),
    );
  }
  for (const [at, row] of rounds.entries()) {
    await prepare(row);
    // Each run has its own part of the period, so that a few runs cover all of it
    const runs = rounds.filter((other) => other === row).length;
    const phase = (at - rounds.indexOf(row) + Math.random()) / runs;
    const delays = faultDelays(row.fault, { phase, columns: clusters.size });
    await onAll(row.title, async (cluster, column, position) => {
      const trial = { fault: row.fault, delayMs: delays[position]! };
      const { times, timeline } = await cluster.call("measure", trial);
      ports.onSample({ ...column, kind: "outage", row: row.id, ...times }, timeline);
    });
  }
  if (searchSteps === null) return;
  await onAll("pause", (cluster, column) =>
    searchPauseLimit({ toleranceMs, steps: searchSteps }, async (pauseMs) => {
      await cluster.call("prepare", { fault: "frozen", device: "quick", victim: "non-dc" });
      const survived = await cluster.call("survivesPause", pauseMs);
      ports.onSample({ ...column, kind: "pause", pauseMs, survived });
      return survived;
    }),
  );
}

/**
 * Returns the wait before the fault for each column. `phase` is a fraction of the period of the
 * monitor or the heartbeats. Pacemaker's column, the first, needs the tolerance for a node fault,
 * which the others can use. It recovers a resource at any time, so there it comes last.
 */
function faultDelays(
  fault: Fault,
  { phase, columns }: { phase: number; columns: number },
): readonly number[] {
  const windowMs = isResourceFault(fault) ? MEMBERS[fault].monitorMs : HEARTBEAT_WINDOW_MS;
  const firstMs = phase * windowMs;
  const delays = Array.from({ length: columns }, (_, at) => firstMs + at * STAGGER_MS);
  return isResourceFault(fault) ? delays.toReversed() : delays;
}
