import { expect, test } from "vitest";
import { budgetUse } from "./budget-use.ts";
import { incidentEvents, withLongIncidents } from "./incident-events.ts";
import { summarize } from "./incident.ts";
import { timelineOf } from "./timeline.ts";

/** Each row is `TIME TYPE NODE RESOURCE` and the facts. `*` and `+` mark two incidents. */
function eventsOf(rows: [string, object?][]) {
  return rows.map(([line, data = {}], index) => {
    const [atMs, type, node = null, resource = null] = line.replace("*", "").split(" ");
    const incident = { "*": { incident: "i" }, "+": { incident: "next" } }[line[0]];
    return {
      index,
      ordinal: 0,
      atMs: Number(atMs),
      type,
      node,
      resource,
      data,
      message: "",
      ...incident,
    };
  });
}

const LOST = { reason: "silent on nats for 900 ms, udp:lan for 700 ms; suspected by b" };

test("a timeline has the suspicion, each attempt and a promotion, and nothing unrelated", () => {
  const events = eventsOf([
    ["10 node.suspect a"],
    ["20 node.resumed a"],
    ["30 resource.started b earlier"],
    ["850 dc.elected b", { dc: "b", previous: "a" }],
    ["900 node.suspect a"],
    ["*1000 node.lost a", LOST],
    ["*1100 fencing.started a", { fenceId: "1", gateway: "b" }],
    ["*1200 fencing.failed a", { fenceId: "1", outcome: "unknown", detail: "ipmi: x | pdu: y" }],
    ["*1300 fencing.started a", { fenceId: "2", gateway: "c" }],
    ["*1400 fencing.succeeded a", { fenceId: "2", detail: "pdu: off" }],
    ["1410 transition.completed"],
    ["1600 resource.promoted c db", { execMs: "150" }],
    ["1700 transition.completed"],
    ["1800 resource.stopped b later"],
    ["*9000 node.joined a"],
  ]);
  const { lanes, startMs, endMs } = timelineOf(incidentEvents("i", events));
  expect([startMs, endMs]).toEqual([300, 1600]);
  expect(
    lanes.flatMap(({ node, spans }) =>
      spans.map((span) => [node, span.startMs, span.endMs, span.label, ...span.details]),
    ),
  ).toEqual([
    ["a", 300, 1000, "Silent, then declared lost"],
    ["a", 900, 1000, "Suspected"],
    ["a", 1100, 1200, "Fencing unconfirmed via b (attempt 1)", "ipmi: x", "pdu: y"],
    ["a", 1300, 1400, "Fenced via c (attempt 2)", "pdu: off"],
    ["b", 850, 850, "Elected as DC"],
    ["c", 1450, 1600, "Promote db"],
  ]);
});

test.each([
  ["Not fenced", "node.lost a"],
  ["Fenced", "node.lost a, fencing.failed a, fencing.succeeded a, resource.started b ip"],
  ["Failed over", "node.lost a, fencing.succeeded a, group.failover-completed b web"],
  [
    "Fencing failed",
    "node.lost a, fencing.failed c, fencing.succeeded a, group.failover-completed b web",
  ],
  ["Rejoined", "node.lost a, node.joined a"],
  ["Rejoined", "node.lost a, fencing.started a, node.joined a"],
  ["Promoted", "node.lost a, fencing.succeeded a, resource.promoted b db"],
  ["Moved", "resource.failed a db, resource.failed b db, resource.started c db"],
  ["No recovery recorded", "resource.failed a db, resource.failed b db, resource.started a db"],
  ["No recovery recorded", "resource.failed a db, resource.started a ip"],
  ["Restarted", "resource.failed a db, resource.started a db"],
])("the outcome is %s after %s", (label, lines) => {
  const events = eventsOf(lines.split(", ").map((line) => [`*0 ${line}`]));
  expect(summarize("i", events).outcome.label).toBe(label);
});

const [START, MONITOR] = [{ task: "start" }, { task: "monitor" }];
const STOPPED = { problem: "resource-stopped" };
const FAILOVER = [
  ["*0 node.lost a"],
  ["*1 fencing.succeeded a"],
  ["*2 group.failover-completed b web", { from: "a" }],
  ["3 transition.completed"],
];
const RESTART = [
  ["*0 resource.failed a db", MONITOR],
  ["*1 resource.started a db"],
  ["2 transition.completed"],
];

test.each([
  {
    name: "one resource finds no node",
    rows: [...FAILOVER, ["*5000 cluster.problem - db", STOPPED]],
    want: "critical: db is down",
  },
  {
    name: "a clone, which the cluster does not tag, finds no node",
    rows: [...FAILOVER, ["5000 cluster.problem - db", STOPPED]],
    want: "critical: db is down",
  },
  {
    name: "the resource without a node is repaired on the next day",
    rows: [
      ...FAILOVER,
      ["*5000 cluster.problem - db", STOPPED],
      ["90000000 cib.changed"],
      ["90009000 cluster.problem-ended - db", STOPPED],
    ],
    want: "warning: db was down",
  },
  {
    name: "a resource is blocked only until the fencing succeeds",
    rows: [
      FAILOVER[0],
      ["*1 cluster.problem - web", { problem: "resource-blocked" }],
      ...FAILOVER.slice(1),
      ["9000 cluster.problem-ended - web", { problem: "resource-blocked" }],
    ],
    want: "ok: Failed over",
  },
  {
    name: "a later change stops a resource",
    rows: [...FAILOVER, ["4000 cib.changed"], ["9000 cluster.problem - db", STOPPED]],
    want: "ok: Failed over",
  },
  {
    name: "a problem is no outage",
    rows: [...FAILOVER, ["5000 cluster.problem - web", { problem: "no-failover" }]],
    want: "ok: Failed over",
  },
  {
    name: "the restart fails",
    rows: [RESTART[0], ["*1 resource.failed a db", START]],
    want: "critical: Start failed",
  },
  {
    name: "the restart fails, and another node takes the resource",
    rows: [RESTART[0], ["*1 resource.failed a db", START], ["*2 resource.started b db"]],
    want: "warning: Moved after a failed start",
  },
  {
    name: "the restarted resource fails at its next monitor",
    rows: [...RESTART, ["+10000 resource.failed a db", MONITOR], ["+10001 resource.started a db"]],
    want: "warning: Failed again",
  },
  {
    name: "the restarted resource fails minutes later",
    rows: [...RESTART, ["+200000 resource.failed a db", MONITOR]],
    want: "ok: Restarted",
  },
])("$name: $want", ({ rows, want }) => {
  const events = incidentEvents("i", withLongIncidents(eventsOf(rows)));
  const { tone, label } = summarize("i", events).outcome;
  expect(`${tone}: ${label}`).toBe(want);
});

test("the wait for a manual confirmation counts as fencing", () => {
  const facts = { from: "a", silentMs: "700", elapsedMs: "5000", fencingMs: "0" };
  const events = eventsOf([
    ["5800 fencing.confirmed a"],
    ["6000 group.failover-completed b web", facts],
  ]);
  const phases = budgetUse(events, { noticeMs: 900, fencing: [], resources: [] });
  expect(phases.map(({ usedMs }) => usedMs)).toEqual([700, 4800, 200, 5700]);
});

test("a reboot on the next morning ends the fencing in progress", () => {
  const events = eventsOf([
    ["*0 node.lost a"],
    ["+90000000 fencing.started a", { fenceId: "f" }],
    ["90001000 node.up a"],
    ["90002000 node.joined a"],
  ]);
  const found = incidentEvents("i", withLongIncidents(events));
  expect(summarize("i", found).outcome.label).toBe("Rejoined");
  expect(timelineOf(found).lanes[0].spans.at(-1).endMs).toBe(90_002_000);
});

test("a confirmation on the next morning belongs to the loss", () => {
  const events = eventsOf([
    ["*0 node.lost a"],
    ["*5 fencing.failed a"],
    ["30000000 fencing.confirmed a"],
    ["30000100 resource.started b ip"],
    ["30000100 group.failover-completed b web", { from: "a" }],
  ]);
  const found = incidentEvents("i", withLongIncidents(events));
  expect(found).toHaveLength(5);
  expect(summarize("i", found).outcome.label).toBe("Failed over");
});

test("the peer failover of one of two nodes has a silence", () => {
  const events = eventsOf([["*9000 node.lost a", { reason: "no heartbeat reached b for 3.2 s" }]]);
  expect(timelineOf(events).startMs).toBe(5800);
});

test("the loss of a crashed node quotes its kernel", () => {
  const kernelLog = "Kernel panic - not syncing: <b>\nCall Trace:";
  const { lanes } = timelineOf(eventsOf([["*1000 node.lost a", { ...LOST, kernelLog }]]));
  expect(lanes[0]!.spans[0]!.details).toEqual(["Kernel panic - not syncing: <b>", "Call Trace:"]);
});

test("the silence before a loss does not depend on the wording of its reason", () => {
  const events = eventsOf([["*9000 node.lost a", { reason: "gone", silentMs: "700" }]]);
  expect(timelineOf(events).startMs).toBe(8_300);
});
