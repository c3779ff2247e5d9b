/** Checks that the scheduler acts on what the replica records for `crm_resource --fail`. */
import { parseCib } from "@quorate/cib";
import { FAILURE_REQUEST, FEATURE_LEVEL } from "@quorate/core";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";

test("a resource is restarted once after a failure request, even in the second of its start", () => {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config><nodes><node id="1" uname="a"/></nodes>
    <resources><primitive id="r" class="ocf" provider="x" type="y"/></resources>
    <constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const replica = createReplica(["a"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  let [index, callId] = [0, 0];
  const apply = (command: object): void => {
    const whole = { atMs: 5_000, node: "a", session: "S", requestId: `r${index}`, ...command };
    expect(applyCommand(replica, ++index, whole as Command).error).toBeNull();
  };
  const succeed = (task: string): void => {
    const agent = { class: "ocf", provider: "x", type: "y" };
    const limits = { intervalMs: 0, timeoutMs: 20_000, targetRc: 0 };
    const what = { resource: "r", agent, task, parameters: {}, meta: {} };
    const operation = { transitionKey: `${index}:1:0:x`, ...what, ...limits };
    const times = { startedAtMs: 5_000, rcChangedAtMs: 5_000, execMs: 0, queueMs: 0 };
    const result = { operation, callId: ++callId, status: "done", rc: 0, exitReason: "", ...times };
    apply({ kind: "results", reportSequence: callId, results: [result] });
  };
  const planned = (): readonly string[] =>
    schedule(replica.cib, 5_000, "acted")
      .graph.actions.filter(({ kind }) => kind !== "pseudo")
      .map(({ key }) => key)
      .toSorted();
  apply({ kind: "view", dc: "a", members: [{ node: "a", bootId: "a" }], gone: [] });
  apply({ kind: "joined", bootId: "a", history: [] });
  succeed("start");
  expect(planned()).toEqual([]);
  apply({ kind: "attribute", name: FAILURE_REQUEST, value: "r" });
  expect(planned()).toEqual(["r_start_0", "r_stop_0"]);
  succeed("stop");
  succeed("start");
  expect(planned()).toEqual([]);
});
