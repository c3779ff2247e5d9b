import { expect, test } from "vitest";
import { LivenessBench, SILENT } from "../testbed/liveness-bench.ts";

const crash = {
  headline: "Oops: 0002 [#1]",
  lines: ["Oops: 0002 [#1]", "Call Trace:"],
  isFatal: true,
};
const OPTIONS = { "pause-tolerance": "10s", "crash-reports": "true" };
const WAITS = { leftMs: 9_600, endedBy: null };

function bench(options: Readonly<Record<string, string>> = {}): LivenessBench {
  return new LivenessBench({ ...OPTIONS, ...options });
}

test("a crash ends the wait for a node that a majority suspects", () => {
  const b = bench();
  b.see({ ...SILENT, majoritySuspects: false, crash });
  expect(b.liveness.of("n3")).toBeNull();
  b.see({ ...SILENT, crash });
  expect(b.liveness.isCondemned("n3")).toBe(true);
  expect(b.liveness.of("n3")).toMatchObject({
    endedBy: 'its kernel reported "Oops: 0002 [#1]"',
    kernelLog: "Oops: 0002 [#1]\nCall Trace:",
  });
});

test.each([
  ["crash reports are disabled", bench({ "crash-reports": "false" })],
  ["fencing is disabled", bench({ "stonith-enabled": "false" })],
])("a crash ends no wait if %s", (_, b) => {
  b.see({ ...SILENT, crash });
  expect(b.liveness.of("n3")).toMatchObject(WAITS);
});

test("an oops that the kernel has survived is quoted, but ends no wait", () => {
  const b = bench();
  b.see({ ...SILENT, crash: { ...crash, isFatal: false } });
  expect(b.liveness.of("n3")).toMatchObject({ ...WAITS, kernelLog: crash.lines.join("\n") });
});

test("a refuted crash is dropped, but not the word of a fence device", () => {
  const b = bench();
  b.see({ ...SILENT, crash });
  b.see(SILENT);
  expect(b.liveness.of("n3")).toMatchObject(WAITS);
  b.liveness.setEvidence("n3", "powered off");
  b.see(SILENT);
  expect(b.liveness.of("n3")).toMatchObject({ leftMs: 0 });
});

test("a crash counts once per silence, so that failed fencings keep their pauses", () => {
  const b = bench();
  b.see({ ...SILENT, crash });
  b.liveness.setEvidence("n3", null);
  b.see({ ...SILENT, crash });
  expect(b.liveness.of("n3")).toMatchObject(WAITS);
});
