/** Saves the logs of every cluster that exists when a test fails. See failure-logs-setup.ts. */
import { type LoggedCluster, saveLogs } from "./logs.ts";

export interface RunningTest {
  readonly name: string;
  hasFailed(): boolean;
}

/** Each cluster, with the last test for which its logs were saved. */
const clusters = new Map<LoggedCluster, RunningTest | null>();
/** Null in a benchmark, and before the first test. */
let current: RunningTest | null = null;

export function beginTest(test: RunningTest): void {
  current = test;
}

/** Returns the function to call before the cluster's machines are removed. */
export function keepLogsOnFailure(cluster: LoggedCluster): () => Promise<void> {
  clusters.set(cluster, null);
  return async () => {
    await saveLogsOfFailedTest();
    clusters.delete(cluster);
  };
}

export async function saveLogsOfFailedTest(): Promise<void> {
  const test = current;
  if (test?.hasFailed() !== true) return;
  for (const [cluster, savedFor] of clusters) {
    if (savedFor === test) continue;
    clusters.set(cluster, test);
    process.stdout.write(`Logs of "${test.name}": ${await saveLogs(cluster, "quorate-logs-")}\n`);
  }
}
