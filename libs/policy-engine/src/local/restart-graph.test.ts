import { makeCib, makeElement } from "@quorate/cib";
import type { Action } from "@quorate/transition";
import { expect, test } from "vitest";
import { restartsIn } from "./restart-graph.ts";

/** Reads `TASK:RESOURCE[@NODE][<ID,ID]`. The task `probe` is a monitor that runs once. */
function actionOf(word: string, id: number): Action {
  const [, task, resource, node = "n1", after] = /^(\w+):(\w+)(?:@(\w+))?(?:<(.*))?$/.exec(word)!;
  return {
    id,
    kind: task === "off" ? "fence" : "rsc",
    task: task === "probe" ? "monitor" : task!,
    key: `${task}:${resource}`,
    node,
    resource: resource!,
    intervalMs: task === "monitor" ? 1_000 : 0,
    timeoutMs: 1_000,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    meta: {},
    agent: null,
    after: after?.split(",").map(Number) ?? [],
    reason: "",
  };
}

test.each([
  {
    name: "a restart keeps its monitor",
    graph: "stop:a start:a<0 monitor:a<1",
    want: "stop:a start:a monitor:a",
  },
  {
    name: "a promoted instance is left alone",
    graph: "demote:a stop:a<0 start:a<1 promote:a<2",
    want: "",
  },
  {
    name: "an instance that would be promoted is not even stopped",
    graph: "stop:a start:a<0 promote:a<1",
    want: "",
  },
  {
    name: "a dependent is not stopped for a primary that may not restart",
    graph: "stop:b stop:x<0 start:x<1 start:b<2",
    want: "",
  },
  {
    name: "a primary is not stopped under a dependent that may not restart",
    graph: "stop:x stop:a<0 start:a<1 start:x<2",
    want: "",
  },
  {
    name: "an unrelated restart goes ahead",
    graph: "stop:x start:x<0 stop:a start:a<2",
    want: "stop:a start:a",
  },
  { name: "nothing moves to the peer", graph: "stop:a start:a@n2<0", want: "" },
  { name: "nothing follows a fencing", graph: "off:n1 stop:a start:a<0,1", want: "" },
  {
    name: "a probe on the peer does not delay a restart",
    graph: "probe:a@n2 stop:a start:a<0,1",
    want: "stop:a start:a",
  },
])("$name", ({ graph, want }) => {
  const planned = { actions: graph.split(" ").map(actionOf), batchLimit: 0, recheckAtMs: null };
  const { actions } = restartsIn(
    planned,
    { node: "n1", mayRestart: (id) => id !== "x" },
    { cib: makeCib(makeElement("cib", {}, [makeElement("configuration", {})])), index: null },
  );
  const kept = actions.filter(({ kind }) => kind !== "pseudo");
  expect(kept.map(({ key }) => key).join(" ")).toBe(want);
});
