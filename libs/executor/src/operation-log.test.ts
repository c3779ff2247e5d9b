import { expect, test } from "vitest";
import {
  OPERATION_LOG_SIZE_MAX,
  OperationLog,
  type OperationRecord,
  RECORDS_PER_RESOURCE_MAX,
  recordSize,
} from "./operation-log.ts";

function logOf(...changes: Partial<OperationRecord>[]): OperationLog {
  const log = new OperationLog();
  const about = { node: "n1", resource: "db", task: "start", intervalMs: 0, elapsedMs: 1 };
  const result = { status: "done", rc: 0, exitReason: "", isFailure: false } as const;
  for (const [startedAtMs, change] of changes.entries())
    log.add({ ...about, ...result, startedAtMs, stdout: "", stderr: "", evidence: [], ...change });
  return log;
}

const ALL = { resources: ["db"], limit: 0, failuresOnly: false };
const times = (log: OperationLog, query = {}): number[] =>
  log.list({ ...ALL, ...query }).map(({ startedAtMs }) => startedAtMs);
const MONITOR = { task: "monitor", intervalMs: 1_000 };

test("of consecutive successful monitors only the last is kept", () => {
  const log = logOf({}, MONITOR, MONITOR, { ...MONITOR, isFailure: true }, MONITOR, MONITOR);
  expect(times(log)).toEqual([5, 3, 2, 0]);
  expect(times(log, { failuresOnly: true })).toEqual([3]);
  expect(times(log, { limit: 2 })).toEqual([5, 3]);
});

test("an id selects its instances, and no other resource", () => {
  expect(times(logOf({ resource: "db:1" }, { resource: "db2" }))).toEqual([0]);
});

test("successful operations never displace a failure", () => {
  const log = logOf({ isFailure: true }, ...Array.from({ length: 100 }, () => ({})));
  expect([times(log).length, times(log).at(-1)]).toEqual([RECORDS_PER_RESOURCE_MAX + 1, 0]);
});

test("the size is bounded, and failures are dropped last", () => {
  const resources = Array.from({ length: 200 }, (_, at) => `r${at}`);
  const stdout = "x".repeat(65_536);
  const log = logOf(
    ...resources.map((resource, at) => ({ resource, stdout, isFailure: at === 0 })),
  );
  const kept = log.list({ ...ALL, resources });
  expect(kept.reduce((sum, one) => sum + recordSize(one), 0)).toBeLessThan(OPERATION_LOG_SIZE_MAX);
  expect([kept[0]!.resource, kept.at(-1)!.resource]).toEqual(["r199", "r0"]);
});
