import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { createReplica } from "../state/replica.ts";
import { transientAttribute } from "../state/status-section.ts";
import { applyCommand } from "./apply.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="r" class="ocf" provider="test" type="Dummy"/></resources><constraints/>
  <alerts><alert id="x" path="/x"><select><select_attributes/></select></alert></alerts>
  </configuration><status/></cib>`;

function result(callId, task, rc, targetRc = 0) {
  const agent = { class: "ocf", provider: "test", type: "Dummy" };
  const intervalMs = task === "monitor" ? 10 : 0;
  const what = { resource: "r", agent, task, intervalMs, parameters: {}, meta: {} };
  const operation = { ...what, transitionKey: `1:1:${targetRc}:s`, timeoutMs: 1_000, targetRc };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
  return { operation, callId, status: "done", rc, exitReason: "", ...times };
}

const START = result(1, "start", 0);
const FAILURE = result(5, "monitor", 7);

function cluster(featureLevel = 7) {
  const replica = createReplica(["a"], parseCib(CIB).value.cib);
  replica.featureLevel = featureLevel;
  const apply = (command) =>
    applyCommand(replica, replica.applied + 1, { atMs: 5_000, node: "a", ...command }).events.map(
      ({ type }) => type,
    );
  const join = (session, ...history) => apply({ kind: "joined", bootId: "b", session, history });
  const report = (one) => {
    const { session, reportSequence } = replica.nodes.get("a");
    return apply({ kind: "results", session, reportSequence: reportSequence + 1, results: [one] });
  };
  const count = (key = "monitor_10") => transientAttribute(replica.cib, "a", `fail-count-r#${key}`);
  apply({ kind: "view", dc: "a", members: [{ node: "a", bootId: "b" }], gone: [] });
  join("s1", START);
  return { replica, apply, join, report, count };
}

test("a failure that only a restarted executor's history has gets its count and events", () => {
  const { join, count } = cluster();
  const changed = "node.attribute-changed";
  expect(join("s2", START, FAILURE)).toEqual(["resource.failed", changed, changed]);
  expect([join("s3", START, FAILURE), count()]).toEqual([[], "1"]);
});

test("such a failed start bans the resource", () => {
  const { join, count } = cluster();
  join("s2", result(3, "start", 1));
  expect(count("start_0")).toBe("INFINITY");
});

test("a failure counts if the executor restarts between a claim and its report", () => {
  const { join, count } = cluster();
  join("s1", START, FAILURE);
  join("s2", START, FAILURE);
  expect(count()).toBe("1");
});

test("a failure that is also reported counts once, and the next one counts again", () => {
  const { join, report, count } = cluster();
  join("s2", START, FAILURE);
  expect([report(FAILURE), count()]).toEqual([[], "1"]);
  report(result(9, "monitor", 7));
  expect(count()).toBe("2");
});

test("a failure that was counted before an upgrade, or was cleared, does not count again", () => {
  const { replica, apply, join, report, count } = cluster(6);
  report(FAILURE);
  replica.featureLevel = 7;
  expect([join("s2", START, FAILURE), count()]).toEqual([[], "1"]);
  apply({ kind: "attribute", requestId: "p", name: "fail-count-r#monitor_10", value: null });
  expect([join("s3", START, FAILURE), count()]).toEqual([[], null]);
  apply({ kind: "cleanup", requestId: "q", resource: "r", by: "root" });
  expect([join("s4", START, FAILURE), count()]).toEqual([[], null]);
});

test("feature level 6 counts only reports", () => {
  const { join, count } = cluster(6);
  expect([join("s2", START, FAILURE), count()]).toEqual([[], null]);
});

test.each([
  { level: 6, targetRc: 8, want: "1" },
  { level: 7, targetRc: 8, want: null },
  { level: 7, targetRc: 0, want: "1" },
])("at level $level, 191 instead of $targetRc counts $want", ({ level, targetRc, want }) => {
  const { report, count } = cluster(level);
  report(result(5, "monitor", 191, targetRc));
  expect(count()).toBe(want);
});
