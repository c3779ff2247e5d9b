import { expect, test } from "vitest";
import { type Report, makeReport } from "./report.ts";
import { ROWS, type RowSelection, selectRows } from "./rows.ts";
import type { Column, Sample, Times } from "./samples.ts";
import { renderReport } from "./table.ts";

const PACEMAKER: Column = { system: "pacemaker", agents: "heartbeat" };
const COMMIT: Column = { system: "against", commit: "0123abcd", agents: "quorate" };
const LATER: Column = { ...COMMIT, commit: "4567abcd" };
const DEBIAN: Column = { system: "quorate", agents: "heartbeat" };
const OWN: Column = { system: "quorate", agents: "quorate" };
const COLUMNS = [PACEMAKER, COMMIT, LATER, DEBIAN, OWN];
const ALL: RowSelection = { cases: null, devices: ["quick", "slow"], victims: ["non-dc"] };

function run(column: Column, row: string, outageMs: number, steps: Partial<Times> = {}): Sample {
  return { ...column, kind: "outage", row, outageMs, noticedMs: null, fencingMs: null, ...steps };
}

function reportOf(samples: readonly Sample[], rows = ROWS): Report {
  return makeReport(samples, { columns: COLUMNS, rows, toleranceMs: 10_000 });
}

test.each<{ change: Partial<RowSelection>; want: string }>([
  { change: { cases: ["frozen"] }, want: "frozen-quick frozen-slow" },
  { change: { cases: ["two-nodes-cord", "mount"] }, want: "mount two-nodes-cord" },
  { change: { cases: ["daemon", "frozen"], devices: ["slow"] }, want: "daemon frozen-slow" },
  {
    change: { cases: ["panic", "two-nodes-cord"], victims: ["non-dc", "dc"] },
    want: "panic panic-dc two-nodes-cord",
  },
])("the selection $change has the rows $want", ({ change, want }) => {
  expect(selectRows({ ...ALL, ...change }).map(({ id }) => id)).toEqual(want.split(" "));
});

test("a line shows medians, ratios to Pacemaker and ranges", () => {
  const samples = [
    ...[12_000, 13_000, 12_500].map((ms) => run(PACEMAKER, "panic", ms)),
    ...[1_000, 4_000, 1_250].map((ms) => run(OWN, "panic", ms)),
  ];
  expect(renderReport(reportOf(samples)).replaceAll(/ +/g, " ")).toContain(`
kernel panic 12.50 - - 1.25 0.10
 12.00-13.00 1.00-4.00
`);
});

test("each commit has its own table, and the goal is the fastest commit", () => {
  const row = "power-loss-quick";
  const report = reportOf([run(COMMIT, row, 2_400), run(LATER, row, 1_000), run(OWN, row, 1_200)]);
  expect(renderReport(report)).toMatch(/0123abcd.* 1.20 +0.50\n.*4567abcd.* 1.00 +1.20 +1.20\n/s);
  expect(report.goals).toMatchObject([{ value: 1.2, met: false }]);
});

test("goals are judged on medians, and only where they were measured", () => {
  const { goals } = reportOf([
    run(DEBIAN, "daemon", 2_000, { noticedMs: 101 }),
    run(OWN, "daemon", 1_000, { noticedMs: 100 }),
    run(PACEMAKER, "panic", 12_000),
    run(COMMIT, "power-loss-quick", 1_000),
    run(OWN, "power-loss-quick", 1_200),
    run(OWN, "power-loss-slow", 4_000),
    run(DEBIAN, "redfish", 14_000, { fencingMs: 3_000 }),
    run(OWN, "redfish", 11_000, { fencingMs: 600 }),
    run(OWN, "two-nodes-cord", 14_001),
  ]);
  expect(goals.map(({ title, agents, value, met }) => [title, agents, value, met])).toEqual([
    ["daemon killed", "quorate", 1_000, true],
    ["daemon killed: noticed", "heartbeat", 101, false],
    ["daemon killed: noticed", "quorate", 100, true],
    ["power loss: to commit", "quorate", 1.2, false],
    ["hang, Redfish BMC: to fence_redfish", "quorate", 0.2, true],
    ["two nodes, cord pulled", "quorate", 14_001, false],
  ]);
});

test("the tolerance is verified only by a survived and a fenced pause close to it", () => {
  const pause = (column: Column, pauseMs: number, survived: boolean): Sample => ({
    ...column,
    kind: "pause",
    pauseMs,
    survived,
  });
  const { pauses } = reportOf([
    pause(PACEMAKER, 9_500, false),
    pause(PACEMAKER, 4_750, true),
    pause(DEBIAN, 9_500, true),
    pause(OWN, 9_500, true),
    pause(OWN, 11_500, false),
  ]);
  expect(pauses.map(({ verified }) => verified)).toEqual([false, false, true]);
});

test("the fullest report fits 80 columns, and says that the panic is replayed", () => {
  const rows = selectRows({ ...ALL, victims: ["non-dc", "dc"] });
  const samples = rows.flatMap(({ id }) =>
    COLUMNS.flatMap((column) =>
      [11_000, 72_000].map((ms) => run(column, id, ms, { noticedMs: ms, fencingMs: ms })),
    ),
  );
  const text = renderReport(reportOf(samples, rows));
  expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
  expect(text).toContain("replayed");
});
