/**
 * Three nodes share one log. Every node sees each problem, and the DC announces the problem once.
 */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import { type Command, type CommandOutcome, applyCommand, createReplica } from "@quorate/replica";
import {
  ACCEPTED_DOCUMENT,
  type Finding,
  type Shortfall,
  finding,
  shortfallFinding,
} from "@quorate/health";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { ProblemReporter } from "./problem-reporter.ts";
import {
  ownProblems,
  problemsNote,
  readProblems,
} from "../problems/store-problems-in-attributes.ts";

const NAMES = ["a", "b", "c"];
const FULL = finding("disk/full", { node: "b", path: "/data", free: "1", limit: "16" });

/** A shortfall, with the text that it is announced with. */
function lack(name: Shortfall["name"], resource: string | null, node: string | null = null) {
  const shortfall = { name, resource, node, id: resource ?? "", cause: "a cause" };
  return { ...shortfall, text: shortfallFinding(shortfall).text };
}
const banned = (resource: string) => lack("resource-banned", resource, "b");
const stopped = (resource: string) => lack("resource-stopped/unplaced", resource);
const STOPPED = stopped("web");

function cluster() {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config/><nodes/><resources><primitive id="db" class="ocf" provider="x" type="y"/>
    <group id="site"><primitive id="app" class="ocf" provider="x" type="y"/></group>
    <primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
    <nvpair id="i1" name="pcmk_host_list" value="a b c"/></instance_attributes></primitive></resources>
    <constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(NAMES, parsed.value.cib);
  const events: string[] = [];
  const clock = { nowMs: 0 };
  const onApplied = (_command: Command, outcome: CommandOutcome): void => {
    const raised = outcome.events.filter(({ type }) => type.startsWith("cluster."));
    events.push(...raised.map(({ type, message }) => `${type}: ${message}`));
  };
  const apply = (command: Command): void =>
    onApplied(command, applyCommand(replica, replica.applied + 1, command));
  const lead = (dc: string): void => {
    const members = NAMES.map((node) => ({ node, bootId: `${node}1` }));
    apply({ kind: "view", atMs: clock.nowMs, dc, members, gone: [] });
    for (const member of members)
      apply({ kind: "joined", atMs: clock.nowMs, ...member, session: "s", history: [] });
  };
  lead("a");
  const found = new Map<string, readonly Finding[]>();
  const unready: Finding[] = [];
  const reporters = new Map(
    NAMES.map((node) => {
      const context = fakeTaskContext({ node, replica, clock, onApplied });
      const own = (): readonly Finding[] => found.get(node) ?? [];
      const progress = () => ({ state: "idle", paused: null }) as const;
      const sources = { own, unready: () => unready, storeless: () => [], progress };
      return [node, new ProblemReporter(context, new AttributeWriter(context), sources)];
    }),
  );
  return {
    replica,
    clock,
    events,
    lead,
    unready,
    apply,
    find: (node: string, findings: readonly Finding[]): void => void found.set(node, findings),
    decide: (node: string, shortfalls: readonly Shortfall[]): void =>
      reporters.get(node)!.onDecision({ shortfalls, workMs: 0 }),
    /** Advances time, then returns the problems that each node knows of. */
    pass: (seconds: number) => {
      for (let second = 0; second < seconds; second += 1) {
        clock.nowMs += 1_000;
        for (const reporter of reporters.values()) reporter.tick();
      }
      return [...reporters.values()].map((reporter) => reporter.problems.map(({ text }) => text));
    },
  };
}

test("a full disk is visible on all nodes, with one event at its start and one at its end", () => {
  const { events, find, decide, pass } = cluster();
  decide("a", []);
  expect(pass(5)).toEqual([[], [], []]);
  find("b", [FULL]);
  expect(pass(8)).toEqual([[FULL.text], [FULL.text], [FULL.text]]);
  expect(events).toEqual([`cluster.problem: ${FULL.text}`]);
  find("b", []);
  expect(pass(30)).toEqual([[], [], []]);
  expect(events.slice(1)).toEqual([
    expect.stringMatching(/^cluster.problem-ended: Resolved after /),
  ]);
});

test("a new DC does not repeat announcements, and announces the end of a problem", () => {
  const { events, lead, find, decide, pass } = cluster();
  find("b", [FULL]);
  decide("a", [STOPPED]);
  pass(8);
  expect(events).toHaveLength(2);
  lead("c");
  decide("c", [STOPPED]);
  expect(pass(60)).toEqual(NAMES.map(() => [FULL.text, STOPPED.text]));
  expect(events).toHaveLength(2);
  decide("c", []);
  expect(pass(30)).toEqual(NAMES.map(() => [FULL.text]));
  expect(events.slice(2)).toEqual([
    expect.stringContaining("Resolved after 77 s. The problem was: web should be running"),
  ]);
});

test("a problem stays visible during a change of DC, and only until its end", () => {
  const { lead, decide, pass } = cluster();
  decide("a", [STOPPED]);
  pass(8);
  lead("c");
  expect(pass(2)).toEqual(NAMES.map(() => [STOPPED.text]));
  decide("c", []);
  expect(pass(15)).toEqual([[], [], []]);
});

test("a warning that an earlier release has stored as information is read as a warning", () => {
  const [stored] = JSON.parse(
    problemsNote([{ ...shortfallFinding(lack("redundancy/instance", "db", "b")), sinceMs: 0 }])!,
  );
  const note = JSON.stringify([{ ...stored, severity: "info", isNewWarning: true }]);
  expect(readProblems(note)).toMatchObject([{ kind: "redundancy", severity: "warning" }]);
});

const ended = (events: readonly string[]): string[] =>
  events.flatMap((event) => /Resolved after .*?: (.*)/.exec(event)?.[1] ?? []);

test.each([
  { name: "a ban becomes an outage", first: banned("db"), worse: stopped("db") },
  { name: "a ban of a member stops its group", first: banned("app"), worse: stopped("site") },
  {
    name: "a stopped resource becomes blocked",
    first: stopped("db"),
    worse: lack("resource-blocked/failure", "db"),
  },
  {
    name: "an unpromoted resource stops",
    first: lack("resource-unpromoted", "db"),
    worse: stopped("db"),
  },
  {
    name: "a node without the new key gets a foreign one",
    first: lack("key-former" as never, null, "b"),
    worse: lack("key/peer" as never, null, "b"),
  },
  {
    name: "the resource that it depends on stops too",
    first: stopped("site"),
    worse: stopped("db"),
  },
])("no all-clear until the worse problem is over: $name", ({ first, worse }) => {
  const { events, lead, decide, pass } = cluster();
  decide("a", [first]);
  pass(5);
  decide("a", [worse]);
  const shown = pass(60);
  lead("c");
  decide("c", [worse]);
  pass(60);
  expect(events).toEqual([`cluster.problem: ${first.text}`, `cluster.problem: ${worse.text}`]);
  expect(shown).toEqual(NAMES.map(() => [worse.text]));
  decide("c", []);
  pass(30);
  expect(ended(events).toSorted()).toEqual([first.text, worse.text].toSorted());
});

test("a ban that outlasts the outage is one problem, and is shown again", () => {
  const { events, decide, pass } = cluster();
  for (const shortfall of [banned("db"), stopped("db")]) {
    decide("a", [shortfall]);
    pass(30);
  }
  decide("a", [banned("db")]);
  expect(pass(30)).toEqual(NAMES.map(() => [banned("db").text]));
  expect([events.length, ended(events)]).toEqual([3, [stopped("db").text]]);
});

test("losing a node does not resolve its problems", () => {
  const { events, apply, lead, decide, pass } = cluster();
  const health = lack("node-health", null, "b");
  decide("a", [health]);
  pass(5);
  const members = ["a", "c"].map((node) => ({ node, bootId: `${node}1` }));
  const gone = [{ node: "b", reason: "silent", how: "lost" } as const];
  apply({ kind: "view", atMs: 1, dc: "a", members, gone });
  decide("a", []);
  pass(60);
  expect(ended(events)).toEqual([]);
  lead("a");
  pass(30);
  expect(ended(events)).toEqual([health.text]);
});

test("a resource that was active on several nodes is reported, however soon it is recovered", () => {
  const { events, decide, pass } = cluster();
  const { text, ...twice } = lack("resource-multiple-active", "db");
  decide("a", [twice]);
  decide("a", []);
  pass(30);
  expect([events[0], ended(events)]).toEqual([`cluster.problem: ${text}`, [text]]);
});

test("a finding with a grace period is announced only if it outlasts that period", () => {
  const { events, decide, pass } = cluster();
  const unpromoted = lack("resource-unpromoted", "db");
  const start = (): void => {
    decide("a", [{ ...unpromoted, extraMs: 60_000 }]);
    // The instances run before the next tick
    decide("a", [unpromoted]);
  };
  start();
  pass(50);
  decide("a", []);
  pass(30);
  start();
  pass(50);
  expect(events).toEqual([]);
  start();
  pass(15);
  expect(events).toEqual([`cluster.problem: ${unpromoted.text}`]);
});

const DAY_MS = 86_400_000;

function standbyCluster() {
  const made = cluster();
  const { replica, apply, decide, pass, clock, events } = made;
  const head = () => ({ atMs: 1, requestId: `t${replica.applied}`, by: "root" });
  const standby = (value: string | null) =>
    apply({ kind: "attribute", ...head(), node: "b", name: "standby", value });
  replica.featureLevel = FEATURE_LEVEL;
  decide("a", []);
  standby("on");
  return {
    ...made,
    standby,
    accept: (terms: object): void => {
      const text = JSON.stringify([
        { kind: "standby", subject: "b", by: "root", untilMs: null, ...terms },
      ]);
      apply({ kind: "document", ...head(), name: ACCEPTED_DOCUMENT, expected: 0, text });
    },
    /** Returns the events about problems during this time. */
    skip: (ms: number): string[] => {
      pass(70);
      clock.nowMs += ms;
      pass(1);
      return events.splice(0).filter((event) => event.startsWith("cluster.problem"));
    },
  };
}
const IN_STANDBY = [expect.stringMatching(/^cluster.problem: b is in standby.*node online b$/)];

test("standby becomes a warning after a day, also if the DC has changed meanwhile", () => {
  const { skip, lead, decide } = standbyCluster();
  expect(skip(0.9 * DAY_MS)).toEqual([]);
  lead("c");
  decide("c", []);
  expect(skip(0.1 * DAY_MS)).toEqual(IN_STANDBY);
});

test("an acceptance closes the alert, and its expiry opens it again", () => {
  const { skip, accept } = standbyCluster();
  skip(DAY_MS);
  accept({ untilMs: 2 * DAY_MS });
  expect(skip(0)).toEqual([expect.stringContaining("Accepted after 24 h")]);
  expect(skip(DAY_MS)).toEqual(IN_STANDBY);
});

test("a state from before the upgrade stays accepted, but not once it is set anew", () => {
  const { skip, accept, standby } = standbyCluster();
  accept({ isInherited: true });
  expect(skip(2 * DAY_MS)).toEqual([]);
  standby(null);
  expect(skip(DAY_MS)).toEqual([]);
  standby("on");
  expect(skip(DAY_MS)).toEqual(IN_STANDBY);
});

test("a stored problem without facts keeps its words when the DC records it", () => {
  const { replica, apply } = cluster();
  const old = {
    kind: "bus",
    severity: "warning",
    node: "b",
    resource: null,
    text: "old words",
    sinceMs: 5,
  };
  const value = JSON.stringify([old, null, { kind: 1 }]);
  apply({ kind: "attribute", atMs: 1, requestId: "old", node: "b", name: "#problems", value });
  expect(readProblems(problemsNote(ownProblems(replica)))).toMatchObject([old]);
});

test("a prediction that no longer holds is not shown, even if it came and went", () => {
  const { unready, decide, pass } = cluster();
  decide("a", []);
  for (let round = 0; round < 6; round += 1) {
    unready.push(finding("no-failover", { node: "b", resources: "db", cause: "a ban" }));
    expect(pass(5)[1]).toHaveLength(1);
    unready.pop();
    expect(pass(2)[1]).toEqual([]);
  }
});
