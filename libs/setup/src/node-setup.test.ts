import { expect, test } from "vitest";
import { readHaCf } from "./ha-cf.ts";
import { type PlannedSetup, type SetupChoices, planNode } from "./node-setup.ts";

const NODES = new Map([
  ["a", ["10.0.0.1"]],
  ["b", ["10.0.0.2"]],
]);

function plan(text: string, choices: Partial<SetupChoices> = {}): PlannedSetup {
  const read = readHaCf(`crm yes\nnode a b\n${text}`);
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  const none = { cluster: null, node: "a", witnesses: [], keepTimes: false, hasCib: false };
  return planNode(read.value, NODES, { ...none, ...choices });
}

test.each([
  { name: "unchanged", text: "keepalive 1\ndeadtime 10", beat: 1_000, dead: 10_000 },
  { name: "the old default if the file sets none", text: "", beat: 100, dead: 30_000 },
  {
    name: "at least three heartbeats per dead time",
    text: "keepalive 2\ndeadtime 5",
    beat: 1_666,
    dead: 5_000,
  },
  { name: "raised to the minimum", text: "keepalive 5ms\ndeadtime 20ms", beat: 20, dead: 300 },
])("keeps the old timers with --keep-times: $name", ({ text, beat, dead }) => {
  expect(plan(text, { keepTimes: true }).setup.times).toStrictEqual({
    beatIntervalMs: beat,
    deadTimeMs: dead,
    commandDeadTimeMs: Math.max(5_000, dead),
  });
});

test("reports the old timers but does not keep them by default", () => {
  const { setup, notes } = plan("keepalive 1\ndeadtime 10");
  expect(setup.times).toBeNull();
  expect(notes.find(({ subject }) => subject === "deadtime")?.text).toContain("not 10 s");
});

test("gives each multicast group its own port, distinct from the unicast port", () => {
  const lines = ["225.0.0.1 694", "225.0.0.2 694", "225.0.0.3 7694"];
  const { setup } = plan(lines.map((group) => `mcast eth0 ${group} 1 0`).join("\n"));
  expect(setup.links.map(({ multicast, port }) => [multicast, port])).toStrictEqual([
    [null, 7_694],
    ["225.0.0.1", 694],
    ["225.0.0.2", 695],
    ["225.0.0.3", 7_695],
  ]);
});

test("sends heartbeats to the nodes' main addresses if no network is configured", () => {
  const { setup } = plan("serial /dev/ttyS0");
  expect(setup.links.map(({ name }) => name)).toEqual(["udp:net0"]);
});

test.each([
  { before: "web_1", want: "web-1" },
  { before: "_", want: "linux-ha" },
  { before: "x".repeat(50), want: "x".repeat(32) },
])("converts the cluster name $before to $want", ({ before, want }) => {
  expect(plan(`cluster ${before}`).setup.cluster).toBe(want);
});
