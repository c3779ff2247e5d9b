import { parseCib, serializeCib } from "@quorate/cib";
import type { NodeName, SessionId } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { expect, test } from "vitest";
import { applyCommand } from "./apply.ts";
import type { Command } from "../state/command.ts";
import { createReplica } from "../state/replica.ts";
import { changeNodeState, setNodeStatus } from "../state/status-section.ts";

/** `report` applies the result of a monitor, or of another operation, and returns the events. */
function clusterAt(featureLevel: number) {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources><primitive id="r" class="ocf" provider="x" type="y"/></resources>
    <constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const [node, session] = ["a" as NodeName, "S" as SessionId];
  const replica = createReplica([node], parsed.value.cib);
  replica.featureLevel = featureLevel;
  replica.nodes.set(node, { ...replica.nodes.get(node)!, session, reportSequence: 0 });
  const operation: Operation = {
    transitionKey: "1:1:8:x",
    resource: "r",
    agent: { class: "ocf", provider: "x", type: "y" },
    task: "monitor",
    intervalMs: 10_000,
    timeoutMs: 20_000,
    targetRc: 8,
    parameters: {},
    meta: {},
  };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 31, queueMs: 0 };
  replica.cib = changeNodeState(replica.cib, node, (state) => setNodeStatus(state, "member"));
  let callId = 0;
  const report = (other: Partial<Operation>, rc: number, more = {}) => {
    callId += 1;
    const outcome = { status: "done", rc, exitReason: rc === 0 ? "" : "gone" } as const;
    const results = [
      { operation: { ...operation, ...other }, callId, ...outcome, ...times, ...more },
    ];
    const about = { node, session, atMs: 5, reportSequence: callId };
    return applyCommand(replica, callId, { kind: "results", ...about, results }).events;
  };
  const apply = (command: object) => {
    callId += 1;
    return applyCommand(replica, callId, {
      atMs: 5,
      requestId: `r${callId}`,
      ...command,
    } as Command);
  };
  const hasFailure = () => serializeCib(replica.cib).includes("r_last_failure_0");
  return { replica, report, apply, hasFailure };
}

/** Returns the event data for a failed monitor at this feature level. */
function factsAt(featureLevel: number): Readonly<Record<string, string>> | undefined {
  const events = clusterAt(featureLevel).report({}, 7);
  return events.find(({ type }) => type === "resource.failed")?.data;
}

test("a failure event includes the expected code and the duration from feature level 4", () => {
  const known = {
    task: "monitor",
    intervalMs: "10000",
    rc: "7",
    status: "done",
    exitReason: "gone",
  };
  expect(factsAt(3)).toEqual(known);
  expect(factsAt(4)).toEqual({ ...known, targetRc: "8", execMs: "31" });
});

test.each([
  { featureLevel: 4, isKept: false },
  { featureLevel: 5, isKept: true },
])("a failed monitor outlasts the stop at level $featureLevel: $isKept", (row) => {
  const { hasFailure, report } = clusterAt(row.featureLevel);
  report({}, 7);
  report({ task: "stop", intervalMs: 0, targetRc: 0 }, 0);
  expect(hasFailure()).toBe(row.isKept);
});

const once = (task: string) => ({ task, intervalMs: 0, targetRc: 0 });
const LEAVE = {
  kind: "view",
  dc: "b",
  members: [],
  gone: [{ node: "a", how: "left", reason: "" }],
};
const CLEAR = { kind: "attribute", node: "a", name: "fail-count-r#monitor_10000", value: null };

test.each<{ name: string; end: (cluster: ReturnType<typeof clusterAt>) => unknown }>([
  { name: "its fail count is cleared", end: ({ apply }) => apply(CLEAR) },
  { name: "a demote replaces the recovery", end: ({ report }) => report(once("demote"), 0) },
  { name: "a reload replaces the recovery", end: ({ report }) => report(once("reload"), 0) },
  {
    name: "the node leaves",
    end: ({ apply }) => apply(LEAVE),
  },
])("a failed monitor is dropped when $name", ({ end }) => {
  const cluster = clusterAt(5);
  cluster.report({}, 7);
  for (const task of ["demote", "stop", "start", "promote"]) cluster.report(once(task), 0);
  expect(cluster.hasFailure()).toBe(true);
  end(cluster);
  expect(cluster.hasFailure()).toBe(false);
});

test("a failed monitor whose fail count was cleared early ends with the stop", () => {
  const { apply, report, hasFailure } = clusterAt(5);
  report({}, 7);
  apply(CLEAR);
  expect(hasFailure()).toBe(true);
  report(once("stop"), 0);
  expect(hasFailure()).toBe(false);
});

test.each([
  { level: 5, isKept: true },
  { level: 6, isKept: false },
])("at level $level, a failed start outlasts its fail count: $isKept", ({ level, isKept }) => {
  const { report, apply, hasFailure } = clusterAt(level);
  report({ task: "start", intervalMs: 0, targetRc: 0 }, 6);
  apply({ kind: "attribute", node: "a", name: "fail-count-r#start_0", value: null });
  expect(hasFailure(), "before the stop").toBe(true);
  report({ task: "stop", intervalMs: 0, targetRc: 0 }, 0);
  expect(hasFailure()).toBe(isKept);
});

const ONCE = { intervalMs: 0, targetRc: 0 };
const RELOADS = { reload: { action: "reload-agent", restartParameters: ["ip"] } };

test.each([5, 6])("restart digests are recorded from feature level 6: level %i", (level) => {
  const { replica, report } = clusterAt(level);
  report({ task: "start", ...ONCE }, 0, RELOADS);
  expect(serializeCib(replica.cib).includes('op-force-restart=" ip "')).toBe(level === 6);
});

test.each([
  { task: "start", rc: 0, want: ["start"] },
  { task: "promote", rc: 0, want: ["promote"] },
  { task: "monitor", rc: 8, want: ["promote"] },
  { task: "demote", rc: 0, want: ["start"] },
  { task: "notify", rc: 0, want: [] },
])("a reload after $task (rc $rc) is recorded as $want", ({ task, rc, want }) => {
  const { replica, report } = clusterAt(6);
  report({ task, ...ONCE }, rc, RELOADS);
  if (want.length > 0) report({}, 8);
  report({ task: "reload-agent", ...ONCE }, 0, RELOADS);
  const recorded = serializeCib(replica.cib).matchAll(/ operation="([^"]*)"/g);
  expect(Array.from(recorded, ([, name]) => name)).toEqual(want);
});

test("a failure request is recorded once, for an active resource, from feature level 6", () => {
  const request = { kind: "attribute", node: "a", name: "#fail-resource", value: "r" };
  const start = { task: "start", intervalMs: 0, targetRc: 0 };
  const { replica, report, apply } = clusterAt(6);
  expect(apply(request).error?.message).toBe("r is not active on a");
  report(start, 0);
  expect(apply(request).events.map(({ type }) => type)).toEqual(["resource.failed"]);
  expect(apply(request).events).toEqual([]);
  expect(serializeCib(replica.cib)).toContain('name="fail-count-r#asyncmon_0" value="1"');
  expect(serializeCib(replica.cib)).not.toContain("#fail-resource");
  const older = clusterAt(5);
  older.report(start, 0);
  older.apply(request);
  expect(older.hasFailure()).toBe(false);
});
