/**
 * Generates docs/reference/failure-matrix.md from the failure matrix. `npm run docs`
 * writes the page, and a test checks that it is current.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  CELLS,
  type Cell,
  DEFAULT_SETTINGS,
  type Expectation,
  FAULTS,
  type Outcome,
  ROOM_FAULTS,
  ROOM_FAULT_IDS,
  type RoomExpectation,
  type ShapeId,
  type Victim,
  type Wait,
  expectationOf,
  roomExpectationOf,
  waitMs,
} from "@quorate/sim";
import { PROJECT } from "./project-files.ts";

export const PAGE = "docs/reference/failure-matrix.md";

export interface Table {
  readonly title: string;
  /** The shapes that have the same outcomes. */
  readonly shapes: readonly ShapeId[];
  /** A shape without watchdogs. The table shows only the faults that differ by more than W. */
  readonly baseline?: ShapeId;
  readonly columns: readonly (readonly [heading: string, victims: readonly Victim[]])[];
}

const ACTIVE = ["on the active node", ["active", "active-dc"]] as const;
const MAJORITY_COLUMNS = [ACTIVE, ["on the DC", ["dc"]], ["on another node", ["standby"]]] as const;
const PAIR_COLUMNS = [ACTIVE, ["on the standby", ["dc", "standby"]]] as const;

export const TABLES: readonly Table[] = [
  {
    title: "Three or more nodes, or two and a witness",
    shapes: ["three", "five", "two-witness"],
    columns: MAJORITY_COLUMNS,
  },
  {
    title: "Three nodes with watchdogs only",
    shapes: ["watchdog"],
    baseline: "three",
    columns: MAJORITY_COLUMNS,
  },
  { title: "Two nodes", shapes: ["two"], columns: PAIR_COLUMNS },
  { title: "Two nodes with SBD", shapes: ["two-sbd"], baseline: "two", columns: PAIR_COLUMNS },
];

const OUTCOMES: Readonly<Record<Outcome, string>> = {
  restart: "restart",
  failover: "failover",
  "restart-or-failover": "restart or failover",
  alarm: "**alarm**",
};

const SWITCHED_OFF: Readonly<Record<Expectation["mayBeOff"], string>> = {
  nobody: "none",
  victim: "the faulty one",
  either: "either, never both",
  all: "both",
};

const WAITS: Readonly<Record<Wait, readonly [symbol: string, meaning: string]>> = {
  tolerance: ["T", "[`pause-tolerance`](../pauses.md), by default 3, 10 or 30 s"],
  restart: ["R", "the wait for a service that is restarting"],
  hold: [
    "H",
    "the wait for a [stalled disk](../pauses.md#when-a-disk-stalls), or for two nodes to elect a leader",
  ],
  operations: ["O", "the timeouts of the service's monitor and stop, together"],
  "fence-timeout": ["F", "`stonith-timeout`"],
  watchdog: [
    "W",
    "the time until a [watchdog](../pauses.md#with-a-watchdog) has certainly reset its node",
  ],
};

const HEAD = `# What happens when

One node gets a fault that nobody repairs, and then a service crashes. The service runs again within the time in these
tables, or your [recipients](../alerts.md) get an alarm that says what to do. It never runs twice, no second instance is
promoted, and no healthy node is switched off unless the table says so.

"The same" repeats the cell on its left. The *active* node runs the service. A *restart* leaves the service on its node, and a *failover* moves it after a fencing.
A fault of a witness delays nothing. Network faults affect the traffic between the nodes; the fence devices and the
recipients remain reachable. With SBD, the fence device is the shared disks.

A program that *keeps crashing* lives for up to 3 s. The node of such an executor is lost 12 s, or T if that is longer, after the fifth
restart; the DC's node after the eighth. For this fault, the limits below count from that restart. There is only
[the problem \`executor\`](problems.md) if each process lives for 5 s, if several nodes are affected, or if
[a failover would not help](../adr/0034-liveness-record.md#crash-loops).

The times are upper limits from the crash, for a service that is monitored every 10 s and starts at once. Add your
service's own stop and start. [benchmarks.md](../benchmarks.md#failover) has typical times, and \`quorate budget\` the limits of
your configuration.
`;

const AS_BASELINE = `The previous table applies, with W added to the limits of each row in which a node may be fenced. These faults differ:

`;

const ROOMS = `
## Two rooms and a witness

Each room has one or two nodes with their BMCs, and the witness is 100 ms away. The times count from the
last event of the row. A PDU or SBD disks in the lost room do not help, and delay the alarm by up to F + 20 s.

`;

const ROOMS_OFF: Readonly<Record<RoomExpectation["off"], string>> = {
  nobody: "",
  room: "; that room may be reset",
  "idle-room": "; the idle room is reset",
  "either-room": "; one room is reset",
  survivors: "; **the other room is reset**",
};

const TAIL = `
## Several faults

With faults on several nodes, the service runs again if a working majority remains and can fence the others. The limits
add up, and grow by 60 s if quorum was [interrupted](../pauses.md#when-the-network-fails). Otherwise an alarm is sent,
as long as one notifier runs.

Every row is checked in [the simulation](../internals/simulation.md#the-failure-matrix).
`;

export function failuresPage(): string {
  const symbols = Object.entries(WAITS).map(([wait, [symbol, meaning]]) => [
    symbol,
    meaning,
    `${waitMs(wait as Wait, DEFAULT_SETTINGS) / 1_000} s`,
  ]);
  const tables = TABLES.map((table) => `\n## ${table.title}\n\n${faultTable(table)}`);
  return `${HEAD}\n${markdown([["", "stands for", "typical"], ...symbols])}${tables.join("")}${ROOMS}${roomTable()}${TAIL}`;
}

export function outcomeText(cell: Cell): string {
  const { outcome, bound } = expectationOf(cell);
  return `${OUTCOMES[outcome]} within ${boundText(bound)}`;
}

function boundText({ waits, plusMs }: Expectation["bound"]): string {
  return [...waits.map((wait) => WAITS[wait][0]), `${plusMs / 1_000} s`].join(" + ");
}

function roomTable(): string {
  const rows = ROOM_FAULT_IDS.map((fault) => [
    ROOM_FAULTS[fault],
    ...withoutRepeats(
      (["1+1+witness-bmc", "1+1+witness-watchdog"] as const).map((shape) => {
        const { outcome, bound, off } = roomExpectationOf({ fault, shape });
        const result = outcome === "alarm" ? OUTCOMES.alarm : outcome;
        return `${result} within ${boundText(bound)}${ROOMS_OFF[off]}`;
      }),
    ),
  ]);
  return markdown([["fault", "with BMCs only", "with watchdogs too, if W is below F"], ...rows]);
}

/** Faults with the same outcomes share a row. */
function faultTable(table: Table): string {
  const { shapes, baseline, columns } = table;
  const cells = CELLS.filter(
    (cell) => cell.shape === shapes[0] && cell.victim === "active" && !followsBaseline(cell, table),
  );
  const outcomesOf = (cell: Cell): readonly string[] => [
    ...withoutRepeats(columns.map(([, [victim]]) => outcomeText({ ...cell, victim: victim! }))),
    SWITCHED_OFF[expectationOf(cell).mayBeOff],
  ];
  const groups = Map.groupBy(cells, (cell) => outcomesOf(cell).join());
  const rows = [...groups.values()].map((group) => [faultsText(group), ...outcomesOf(group[0]!)]);
  const headings = ["fault", ...columns.map(([heading]) => heading), "node that may be fenced"];
  return `${baseline === undefined ? "" : AS_BASELINE}${markdown([headings, ...rows])}`;
}

/** Whether `AS_BASELINE` describes the outcomes of the cell's fault in every column. */
function followsBaseline(cell: Cell, { baseline, columns }: Table): boolean {
  const base = CELLS.find(({ shape, fault }) => shape === baseline && fault === cell.fault);
  if (base === undefined) return false;
  return columns.every(([, [victim]]) => {
    const own = expectationOf({ ...cell, victim: victim! });
    const { outcome, bound, mayBeOff } = expectationOf({ ...base, victim: victim! });
    const waits: readonly Wait[] =
      mayBeOff === "nobody" ? bound.waits : [...bound.waits, "watchdog"];
    return (
      own.outcome === outcome &&
      own.mayBeOff === mayBeOff &&
      boundText(own.bound) === boundText({ ...bound, waits })
    );
  });
}

/** Shortens each cell that equals the one on its left. */
function withoutRepeats(cells: readonly string[]): readonly string[] {
  return cells.map((cell, index) => (cell === cells[index - 1] ? "the same" : cell));
}

function faultsText(cells: readonly Cell[]): string {
  return [...new Set(cells.map(({ fault }) => FAULTS[fault].text))].join("<br>");
}

function markdown([headings = [], ...rows]: readonly (readonly string[])[]): string {
  const lines = [headings, headings.map(() => "---"), ...rows];
  return lines.map((cells) => `| ${cells.join(" | ")} |\n`).join("");
}

if (import.meta.main) writeFileSync(join(PROJECT, PAGE), failuresPage());
