import { expect, test } from "vitest";
import type { Sample, System } from "./samples.ts";
import { renderResults } from "./table.ts";

function powerCut(system: System, outageMs: number, lostRows = 0): Sample {
  return { system, fault: "power-cut", outageMs, lostRows, acknowledgedRows: 100, timeline: [] };
}

function render(samples: Sample[], errors: string[] = []): string {
  const settings = { quorate: "pause-tolerance=10s" };
  return renderResults({ machine: "", dataMb: 100, settings, samples, errors }).replaceAll(
    / +/g,
    " ",
  );
}

const PATRONI = [30_000, 18_000, 20_000].map((ms) => powerCut("patroni", ms));

test.each([
  { ms: 10_000, want: "10.00 0.50 0.5: met" },
  { ms: 12_000, want: "12.00 0.60 0.5: MISSED" },
])("the goal compares the medians: $want", ({ ms, want }) => {
  const text = render([...PATRONI, powerCut("quorate", ms)]);
  expect(text).toContain(`power cut 20.00 (18.00-30.00) ${want}`);
});

test("a run that lost a row meets no goal", () => {
  const text = render([...PATRONI, powerCut("quorate", 1_000, 2)]);
  expect(text).toContain("acknowledged rows: 100, lost: 2");
  expect(text).not.toContain("met");
});

test("a run with a failed trial meets no goal", () => {
  const text = render([...PATRONI, powerCut("quorate", 1_000)], ["no primary"]);
  expect(text).toContain("Failed: no primary");
  expect(text).not.toContain("met");
});

test("one system alone has no ratio", () => {
  expect(render([powerCut("quorate", 1_000)])).toContain("power cut - 1.00 - -");
});

test("the return of a crashed primary has rows of its own", () => {
  const withRejoin = (system: System, standbyMs: number): Sample => ({
    ...powerCut(system, 1_000),
    rejoin: { standbyMs, bootMs: 500, method: "rewind" },
  });
  const text = render([withRejoin("patroni", 10_000), withRejoin("quorate", 6_000)]);
  expect(text).toContain("standby again 10.00 6.00 0.60 0.5: MISSED");
  expect(text).toContain("its boot 0.50 0.50 1.00 -");
});

test("each further system gets a table, with its own goal", () => {
  const others = [powerCut("patroni-short", 4_000), powerCut("d37b3ed7", 2_000)];
  const text = render([...PATRONI, ...others, powerCut("quorate", 3_000)]);
  expect(text).toContain("Patroni, shortest Quorate ratio goal\npower cut 4.00 3.00 0.75 -");
  expect(text).toContain("d37b3ed7 Quorate ratio goal\npower cut 2.00 3.00 1.50 1.1: MISSED");
});
