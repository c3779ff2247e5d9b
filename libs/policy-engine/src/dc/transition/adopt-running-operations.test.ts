import { parseCib } from "@quorate/cib";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import type { OpenOperation } from "./in-flight-operations.ts";
import { reconcile } from "./adopt-running-operations.ts";
import { withProbesFirst } from "./unverified-states.ts";
import { type Replica, createReplica } from "@quorate/replica";

const AGENT = { class: "ocf", provider: "test", type: "Dummy" };

/** Returns a replica with the primitives a, b and c, and the group g of x and y. */
function known(constraints: string): Replica {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="test" type="Dummy"/>`;
  const group = `<group id="g">${primitive("x")}${primitive("y")}</group>`;
  const resources = `${["a", "b", "c"].map(primitive).join("")}${group}`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>` +
      `<resources>${resources}</resources><constraints>${constraints}</constraints>` +
      `<tags><tag id="all-b"><obj_ref id="b"/></tag></tags></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return createReplica(["n1", "n2"], parsed.value.cib);
}

/** Parses `start.a@n1<0,1`: start a on n1 after actions 0 and 1. `.a=5` sets a parameter. */
function actionOf(text: string, id: number): Action {
  const [, task = "", resource = "", value, node = "", after] =
    /^(\w+)\.(\w+)(?:=(\d))?@(\w+)(?:<([\d,]+))?$/.exec(text) ?? [];
  return {
    id,
    kind: "rsc",
    task,
    key: `${resource}_${task}_0`,
    node,
    resource,
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: value === undefined ? {} : { value },
    meta: task === "migrate_to" ? { migrate_source: node, migrate_target: "n2" } : {},
    agent: AGENT,
    after: after === undefined ? [] : after.split(",").map(Number),
    reason: "",
  };
}

function openOf(text: string): OpenOperation {
  const { task, resource, node, parameters, meta } = actionOf(text, 0);
  const what = { resource: resource!, agent: AGENT, task, intervalMs: 0, timeoutMs: 1_000 };
  const operation = { transitionKey: text, ...what, targetRc: 0, parameters, meta };
  return { node: node!, operation, tag: null };
}

function trace(graph: string, open: string, constraints = ""): string {
  const words = (text: string): string[] => text.split(" ").filter((word) => word !== "");
  const actions = words(graph).map(actionOf);
  const result = reconcile(
    { actions, batchLimit: 0, recheckAtMs: null },
    words(open).map(openOf),
    known(constraints),
  );
  const shown = result.graph.actions.map(({ id, task, resource, node, after }) => {
    const mark = result.adopted.has(id) ? "*" : "";
    return `${mark}${task}.${resource}@${node}${after.length === 0 ? "" : `<${after.join()}`}`;
  });
  return [...shown, ...result.left.map(({ operation }) => `left(${operation.transitionKey})`)].join(
    " ",
  );
}

const ORDER = `<rsc_order id="o" first="a" then="b"/>`;

describe("an operation in progress when a new decision arrives", () => {
  test.each([
    {
      name: "is adopted if the decision includes it, and its successors wait",
      graph: "start.a@n1 start.b@n2<0 start.c@n2",
      open: "start.a@n1",
      want: "*start.a@n1 start.b@n2<0 start.c@n2",
    },
    {
      name: "is left to finish if the decision differs, while other resources proceed",
      graph: "stop.a@n1 start.a@n2<0 start.c@n2",
      open: "start.a@n1",
      want: "start.c@n2 left(start.a@n1)",
    },
    {
      name: "keeps its node from leaving",
      graph: "do_shutdown.node@n1 do_shutdown.node@n2",
      open: "start.a@n1",
      want: "do_shutdown.node@n2 left(start.a@n1)",
    },
    {
      name: "holds the resources that a constraint ties to it",
      graph: "start.b@n2 start.c@n2",
      open: "stop.a@n1",
      constraints: ORDER,
      want: "start.c@n2 left(stop.a@n1)",
    },
    {
      name: "holds resources tied to it by a tag or a set, and transitively",
      graph: "start.b@n2 start.y@n2 start.c@n2",
      open: "stop.a@n1",
      constraints:
        `<rsc_order id="o" first="a" then="all-b"/><rsc_colocation id="with"><resource_set id="s">` +
        `<resource_ref id="b"/><resource_ref id="x"/></resource_set></rsc_colocation>`,
      want: "start.c@n2 left(stop.a@n1)",
    },
    {
      name: "holds the rest of its group",
      graph: "start.y@n1 start.c@n2",
      open: "stop.x@n1",
      want: "start.c@n2 left(stop.x@n1)",
    },
    {
      name: "is not mistaken for the start that follows a stop",
      graph: "stop.a@n1 start.a@n1<0",
      open: "start.a@n1",
      want: "left(start.a@n1)",
    },
    {
      name: "is not adopted if its parameters have changed",
      graph: "start.a=2@n1 start.c@n2",
      open: "start.a=1@n1",
      want: "start.c@n2 left(start.a=1@n1)",
    },
    {
      name: "holds the restart of a resource that it should have followed",
      graph: "stop.a@n1 start.a@n1<0 start.b@n2<1 start.c@n2",
      open: "start.b@n2",
      constraints: ORDER,
      want: "start.c@n2 left(start.b@n2)",
    },
    {
      name: "holds the probes of its resource if it is a migration",
      graph: "monitor.a@n2 migrate_to.a@n1<0 start.c@n2",
      open: "migrate_to.a@n1",
      want: "start.c@n2 left(migrate_to.a@n1)",
    },
    {
      name: "holds nothing if it is only a notification",
      graph: "start.a@n2",
      open: "notify.a@n1",
      want: "start.a@n2 left(notify.a@n1)",
    },
    {
      name: "holds its resources if it is a probe that the decision does not expect",
      graph: "start.a@n2 start.b@n2",
      open: "monitor.a@n1",
      constraints: ORDER,
      want: "left(monitor.a@n1)",
    },
  ])("$name", ({ graph, open, constraints, want }) => {
    expect(trace(graph, open, constraints)).toBe(want);
  });
});

test("operations wait for the probes of the resources that are tied to theirs", () => {
  const actions = ["stop.a@n2", "monitor.a@n1", "stop.b@n2", "stop.c@n2"].map(actionOf);
  const graph = withProbesFirst({ actions, batchLimit: 0, recheckAtMs: null }, known(ORDER));
  expect(graph.actions.map(({ after }) => after)).toEqual([[4], [], [4], [], [1]]);
});

test("an action that a probe depends on does not wait for that probe", () => {
  const actions = ["start.a@n1", "monitor.b@n1<0"].map(actionOf);
  const graph = withProbesFirst({ actions, batchLimit: 0, recheckAtMs: null }, known(ORDER));
  expect(graph.actions.map(({ after }) => after)).toEqual([[], [0], [1]]);
});

test.each([
  { differs: {}, adopted: 1 },
  { differs: { notify_type: "post" }, adopted: 0 },
  { differs: { notify_operation: "start" }, adopted: 0 },
  { differs: { notify_promote_uname: "n2" }, adopted: 0 },
  { differs: { notify_promote_resource: "a:1" }, adopted: 0 },
])("a running notification stands in only for an equal one: $differs", ({ differs, adopted }) => {
  const meta = {
    notify_type: "pre",
    notify_operation: "promote",
    notify_promote_uname: "n1",
    notify_promote_resource: "a:0",
  };
  const graph = {
    actions: [{ ...actionOf("notify.a@n1", 0), meta }],
    batchLimit: 0,
    recheckAtMs: null,
  };
  const open = openOf("notify.a@n1");
  const running = { ...open, operation: { ...open.operation, meta: { ...meta, ...differs } } };
  expect(reconcile(graph, [running], known("")).adopted.size).toBe(adopted);
});
