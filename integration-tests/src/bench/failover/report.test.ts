import { expect, test } from "vitest";
import { type Report, SCENARIOS, type Samples, makeReport } from "./report.ts";
import { POWER_LOSS, type Sample, type Scenario, TWO_NODE_POWER_LOSS } from "./samples.ts";
import { renderReport } from "./table.ts";

const FROZEN: Scenario = { ...POWER_LOSS, fault: "frozen" };

function failovers(scenario: Scenario, ...times: readonly number[]): Sample[] {
  const unknown = { orderedMs: null, confirmedMs: null, addressMs: null, filesystemMs: null };
  return times.map((lastMs) => ({
    kind: "failover",
    ...scenario,
    ...unknown,
    noticedMs: lastMs / 2,
    lastMs,
  }));
}

function pauses(survivedMs: number, fencedMs: number): Sample[] {
  return [
    { kind: "pause", pauseMs: survivedMs, survived: true },
    { kind: "pause", pauseMs: fencedMs, survived: false },
  ];
}

function reportOf(samples: Partial<Samples>): Report {
  const all = { quorate: [], against: [], pacemaker: [], ...samples };
  return makeReport(all, { toleranceMs: 10_000, commit: "0123abcd" });
}

test("the tables show medians, ranges, ratios, goals and failures", () => {
  const report = reportOf({
    quorate: [
      ...failovers(POWER_LOSS, 1_400, 1_000, 1_300),
      ...failovers({ ...POWER_LOSS, device: "slow" }, 4_000),
      ...failovers(FROZEN, 10_400, 10_600),
      ...pauses(9_500, 10_500),
    ],
    against: failovers(POWER_LOSS, 1_000),
    pacemaker: [
      ...failovers(POWER_LOSS, 12_000, 14_000),
      ...pauses(4_750, 7_120),
      { kind: "error", message: "frozen: no DC" },
    ],
  });
  expect(`\n${renderReport(report)}\n`).toBe(`
Longest pause, s            survived      fenced        tolerance of 10 s
quorate                         9.50       10.50                 verified
pacemaker                       4.75        7.12             NOT VERIFIED

Failover, s                           quorate            pacemaker  ratio   runs
power loss                   1.30 (1.00-1.40)  13.00 (12.00-14.00)   0.10    3/2
power loss, slow device                  4.00                    -      -    1/0
frozen                    10.50 (10.40-10.60)                    -      -    2/0

Steps of power loss, s                quorate            pacemaker  ratio   runs
node declared lost           0.65 (0.50-0.70)     6.50 (6.00-7.00)   0.10    3/2

Against the commit, s                 quorate             0123abcd  ratio   runs
power loss                   1.30 (1.00-1.40)                 1.00   1.30    3/1
node declared lost           0.65 (0.50-0.70)                 0.50   1.30    3/1

Goal                                        median   at most       result
power loss: ratio to 0123abcd                1.300     1.200       MISSED
power loss: ratio to pacemaker               0.100     0.150          met
frozen                                     10.50 s   11.00 s          met

Failed: pacemaker: frozen: no DC
`);
});

test.each([
  { lastMs: 11_000, met: true },
  { lastMs: 11_001, met: false },
])("a frozen node may take the tolerance plus 1 s: $lastMs ms", ({ lastMs, met }) => {
  expect(reportOf({ quorate: failovers(FROZEN, lastMs) }).goals).toMatchObject([{ met }]);
});

test("a goal without its comparison is neither met nor missed", () => {
  const report = reportOf({ quorate: failovers(POWER_LOSS, 900) });
  expect(report.goals).toMatchObject([{ met: null }, { met: null }]);
  expect(renderReport(report)).toContain("not measured");
});

test("a system that survives much longer than the tolerance is not verified", () => {
  const report = reportOf({ pacemaker: pauses(11_500, 23_000) });
  expect(report.pauses).toMatchObject([{ verified: false }]);
});

test("long failovers fit into 80 columns", () => {
  const long = SCENARIOS.flatMap((scenario) => failovers(scenario, 61_000, 65_000, 99_000));
  const text = renderReport(reportOf({ quorate: long, against: long, pacemaker: long }));
  expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
});

test("two nodes get a row of their own, and are compared with five", () => {
  const { failovers: rows, goals } = reportOf({
    quorate: [
      ...failovers(POWER_LOSS, 1_000),
      ...failovers({ ...POWER_LOSS, victim: "dc" }, 1_200),
      ...failovers(TWO_NODE_POWER_LOSS, 1_600),
    ],
    pacemaker: failovers(TWO_NODE_POWER_LOSS, 16_000),
  });
  expect(rows.map(({ title, quorate, ratios }) => [title, quorate?.max, ratios.pacemaker])).toEqual(
    [
      ["power loss", 1_000, null],
      ["power loss, DC", 1_200, null],
      ["power loss, two nodes", 1_600, 0.1],
    ],
  );
  expect(goals.at(-1)).toMatchObject({ value: 1.6, limit: 1.5, met: false });
});
