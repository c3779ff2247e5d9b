import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { readSchedulingCounters } from "./kernel-cpu-delay-counters.ts";

const FILES: Readonly<Record<string, string>> = {
  "/proc/thread-self/schedstat": "2000000 5000000 17\n",
  "/proc/thread-self/stat": "81 (a) b) S 1 81 81 0 -1 4194560 900 0 42 0 12 3 0 0\n",
  "/proc/stat": "cpu  1 2 3 4 5 6 7 80 0 0\ncpu0 1 1 1 1 1 1 1 40\ncpu1 0 1 2 3 4 5 6 40\nintr 9\n",
  "/proc/pressure/memory": "some avg10=0.00 avg60=0.00 avg300=0.00 total=3000\nfull total=1\n",
  "/proc/pressure/io": "some avg10=0.00 avg60=0.00 avg300=0.00 total=9000\nfull total=1\n",
};

test("the counters are converted to milliseconds", () => {
  expect(readSchedulingCounters((path) => FILES[path] ?? "")).toEqual({
    runnableMs: 7,
    stealMs: 400,
    majorFaults: 42,
    memoryStallMs: 3,
    ioStallMs: 9,
  });
});

test("a counter that the kernel does not provide is null", () => {
  expect(new Set(Object.values(readSchedulingCounters(() => "")))).toEqual(new Set([null]));
});

// Skipped without the kernel's schedstat
test.runIf(existsSync("/proc/thread-self/schedstat"))("this kernel's files can be read", () => {
  const { runnableMs, stealMs, majorFaults } = readSchedulingCounters();
  expect(runnableMs).toBeGreaterThan(0);
  expect([stealMs, majorFaults]).not.toContain(null);
});
