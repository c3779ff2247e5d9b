import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { currentStreak } from "../state/failure-streaks.ts";
import { createReplica } from "../state/replica.ts";
import { nodeState, transientAttributes } from "../state/status-section.ts";
import { applyCommand } from "./apply.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="r" class="ocf" provider="test" type="Dummy"/></resources><constraints/>
  <alerts><alert id="x" path="/x"><select><select_attributes/></select></alert></alerts>
  </configuration><status/></cib>`;

function cluster(featureLevel) {
  const replica = createReplica(["a"], parseCib(CIB).value.cib);
  replica.featureLevel = featureLevel;
  const apply = (command) =>
    applyCommand(replica, replica.applied + 1, { atMs: 5_000, ...command })
      .events.filter(({ type }) => type === "node.attribute-changed")
      .map(({ data }) => `${data.name}=${data.value}`);
  apply({ kind: "view", dc: "a", members: [{ node: "a", bootId: "b" }], gone: [] });
  apply({ kind: "joined", node: "a", bootId: "b", session: "s", history: [] });
  const fail = (task, intervalMs = 0, meta = {}) => {
    const agent = { class: "ocf", provider: "test", type: "Dummy" };
    const what = { resource: "r", agent, task, intervalMs, parameters: {}, meta };
    const operation = { ...what, transitionKey: "1:1:0:s", timeoutMs: 1_000, targetRc: 0 };
    const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
    const results = [{ operation, callId: 1, status: "done", rc: 1, exitReason: "", ...times }];
    return apply({ kind: "results", node: "a", session: "s", reportSequence: 1, results });
  };
  const names = () => [...transientAttributes(nodeState(replica.cib, "a")).keys()];
  return { replica, apply, fail, names };
}

test.each([
  [5, ["fail-count-r#start_0", "last-failure-r#start_0"]],
  [6, ["last-failure-r#start_0"]],
])("at feature level %i, a failed start with on-fail=ignore leaves %j", (level, want) => {
  const { fail, names } = cluster(level);
  fail("start", 0, { on_fail: "ignore" });
  expect(names()).toEqual(want);
});

test.each([
  [5, undefined],
  [6, 1],
])("at feature level %i, a failed custom action makes a streak of %s", (level, want) => {
  const { replica, fail } = cluster(level);
  fail("verify", 2_000);
  expect(currentStreak(replica, { resource: "r", node: "a" })?.count).toBe(want);
});

test("an alert that selects attributes learns of fail counts, from feature level 6 on", () => {
  expect(cluster(5).fail("start")).toEqual([]);
  const { apply, fail } = cluster(6);
  expect(fail("start")).toEqual(["fail-count-r#start_0=INFINITY", "last-failure-r#start_0=5"]);
  const cleanup = { kind: "cleanup", requestId: "q", resource: "r", node: null, by: "root" };
  expect(apply(cleanup)).toEqual(["fail-count-r#start_0=", "last-failure-r#start_0="]);
});
