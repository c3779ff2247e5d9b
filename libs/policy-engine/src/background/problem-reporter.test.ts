/**
 * Three nodes share one log. Every node sees each problem, and the DC announces the problem once.
 */
import { parseCib } from "@quorate/cib";
import { type Command, type CommandOutcome, applyCommand, createReplica } from "@quorate/replica";
import type { Finding } from "@quorate/core";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { ProblemReporter } from "./problem-reporter.ts";

const NAMES = ["a", "b", "c"];
const FULL: Finding = {
  kind: "disk",
  severity: "critical",
  node: "b",
  resource: null,
  text: "b: THE DISK IS FULL",
};
const STOPPED: Finding = {
  kind: "resource-stopped",
  severity: "critical",
  node: null,
  resource: "web",
  text: "web is stopped though it should run",
};

function cluster() {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config/><nodes/><resources><primitive id="db" class="ocf" provider="x" type="y"/>
    <group id="site"><primitive id="app" class="ocf" provider="x" type="y"/></group></resources>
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
  const reporters = new Map(
    NAMES.map((node) => {
      const context = fakeTaskContext({ node, replica, clock, onApplied });
      const own = (): readonly Finding[] => found.get(node) ?? [];
      return [node, new ProblemReporter(context, new AttributeWriter(context), own)];
    }),
  );
  return {
    events,
    lead,
    apply,
    find: (node: string, findings: readonly Finding[]): void => void found.set(node, findings),
    decide: (node: string, findings: readonly Finding[]): void =>
      reporters.get(node)!.onDecision(findings),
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
    expect.stringContaining("Resolved after 77 s. The problem was: web is stopped"),
  ]);
});

const banned = (resource: string): Finding => ({
  kind: "resource-banned",
  severity: "warning",
  node: "b",
  resource,
  text: `${resource} may not run on b any more`,
});
const stopped = (resource: string): Finding => ({
  ...STOPPED,
  resource,
  text: `${resource} is stopped`,
});
const ended = (events: readonly string[]): string[] =>
  events.flatMap((event) => /Resolved after .*?: (.*)/.exec(event)?.[1] ?? []);

test.each([
  { name: "a ban becomes an outage", first: banned("db"), worse: stopped("db") },
  { name: "a ban of a member stops its group", first: banned("app"), worse: stopped("site") },
  {
    name: "a stopped resource becomes blocked",
    first: stopped("db"),
    worse: { ...stopped("db"), kind: "resource-blocked", text: "db is blocked" },
  },
  {
    name: "an unpromoted resource stops",
    first: { ...stopped("db"), kind: "resource-unpromoted", text: "db is not promoted" },
    worse: stopped("db"),
  },
  {
    name: "a node without the new key gets a foreign one",
    first: { ...FULL, kind: "key-former", text: "b does not have the new cluster key" },
    worse: { ...FULL, kind: "key", text: "b uses another cluster key" },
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
  for (const finding of [banned("db"), stopped("db")]) {
    decide("a", [finding]);
    pass(30);
  }
  decide("a", [banned("db")]);
  expect(pass(30)).toEqual(NAMES.map(() => [banned("db").text]));
  expect([events.length, ended(events)]).toEqual([3, ["db is stopped"]]);
});

test("losing a node does not resolve its problems", () => {
  const { events, apply, lead, decide, pass } = cluster();
  const health = { ...FULL, kind: "node-health", text: "The health of b is red" };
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
  const text = "db is active on several nodes";
  decide("a", [{ ...stopped("db"), kind: "resource-multiple-active", text }]);
  decide("a", []);
  pass(30);
  expect([events[0], ended(events)]).toEqual([`cluster.problem: ${text}`, [text]]);
});

test("a finding with a grace period is announced only if it outlasts that period", () => {
  const { events, decide, pass } = cluster();
  const unpromoted = { ...STOPPED, kind: "resource-unpromoted", resource: "db" };
  const start = (): void => {
    decide("a", [{ ...unpromoted, graceMs: 60_000 }]);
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
