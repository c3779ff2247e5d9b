import { parseCib, serializeCib } from "@quorate/cib";
import type { NodeName, SessionId } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { expect, test } from "vitest";
import { applyCommand } from "./apply.ts";
import { createReplica } from "../state/replica.ts";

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
  let callId = 0;
  const report = (other: Partial<Operation>, rc: number) => {
    callId += 1;
    const outcome = { status: "done", rc, exitReason: rc === 0 ? "" : "gone" } as const;
    const results = [{ operation: { ...operation, ...other }, callId, ...outcome, ...times }];
    const about = { node, session, atMs: 5, reportSequence: callId };
    return applyCommand(replica, callId, { kind: "results", ...about, results }).events;
  };
  return { replica, report };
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
  const { replica, report } = clusterAt(row.featureLevel);
  report({}, 7);
  report({ task: "stop", intervalMs: 0, targetRc: 0 }, 0);
  expect(serializeCib(replica.cib).includes('exit-reason="gone"')).toBe(row.isKept);
});
