import { emptyCib, parseCib } from "@quorate/cib";
import { CANCELLED_BY_DC, type OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import type { DecisionInBrief } from "../../io/effects.ts";
import { createReplica } from "@quorate/replica";
import { TransitionController } from "./transition-controller.ts";

const TIME = { nowMs: 0, wallMs: 1_000 };

test("a monitor that the executor has delayed is sent again by the next decision", () => {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const tags: string[] = [];
  const transitions = new TransitionController({
    node: "a",
    session: "s",
    nodeActionLimit: 9,
    replica: createReplica(["a"], parsed.value.cib),
    ports: {
      emit: () => {},
      requestDecision: () => {},
      requestConfirmation: () => {},
      command: (_node, tag) => void tags.push(tag),
      leave: () => {},
    },
  });
  const monitor = {
    id: 0,
    kind: "rsc",
    task: "monitor",
    key: "r_monitor_1000",
    node: "a",
    resource: "r",
    intervalMs: 1_000,
    timeoutMs: 1,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    meta: { start_delay: "60000" },
    agent: { class: "ocf", provider: "p", type: "t" },
    after: [],
    reason: "",
  };
  const graph = { actions: [monitor], batchLimit: 0, recheckAtMs: null };
  const decision = {
    graph,
    assignments: [],
    actions: [],
    warnings: [],
  } as unknown as DecisionInBrief;
  transitions.start({ decision, trigger: "", term: 1 }, TIME);
  transitions.abort("something changed", TIME);
  transitions.onTaken(tags[0]!, TIME);
  transitions.start({ decision, trigger: "", term: 1 }, TIME);
  expect(tags).toEqual(["1/0", "2/0"]);
});

test("a cancellation that is committed after its transition causes a new decision", () => {
  const wanted: string[] = [];
  const transitions = new TransitionController({
    node: "a",
    session: "s",
    nodeActionLimit: 9,
    replica: createReplica(["a"], emptyCib()),
    ports: {
      emit: () => {},
      requestDecision: (why) => void wanted.push(why),
      requestConfirmation: () => {},
      command: () => {},
      leave: () => {},
    },
  });
  const operation = { resource: "r", task: "monitor", intervalMs: 1_000, targetRc: 0, meta: {} };
  const result = { operation, status: "cancelled", rc: 1, exitReason: CANCELLED_BY_DC };
  transitions.onResult("a", result as OperationResult, TIME);
  expect(wanted).toEqual([expect.stringMatching(/ on a was cancelled$/)]);
});

test.each([
  { maintenance: true, decisions: 1 },
  { maintenance: false, decisions: 0 },
  { maintenance: false, ofNode: true, decisions: 1 },
])(
  "a leftover monitor causes $decisions decisions if maintenance-mode is $maintenance",
  ({ maintenance, ofNode = false, decisions }) => {
    const option = `<nvpair id="m" name="maintenance-mode" value="${maintenance}"/>`;
    const parsed = parseCib(
      `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
      <crm_config><cluster_property_set id="o">${option}</cluster_property_set></crm_config>
      <nodes><node id="a" uname="a"><instance_attributes id="n">
      <nvpair id="nm" name="maintenance" value="${ofNode}"/></instance_attributes></node></nodes>
      <resources/><constraints/></configuration><status/></cib>`,
    );
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    const wanted: string[] = [];
    const ignore = () => {};
    const transitions = new TransitionController({
      node: "a",
      session: "s",
      nodeActionLimit: 9,
      replica: createReplica(["a"], parsed.value.cib),
      ports: {
        emit: ignore,
        requestDecision: (why) => void wanted.push(why),
        command: ignore,
        leave: ignore,
      },
    });
    const operation = { resource: "r", task: "monitor", intervalMs: 1_000, targetRc: 0, meta: {} };
    const result = { operation, status: "done", rc: 0, exitReason: "" } as OperationResult;
    transitions.onFound("a", [result.operation]);
    expect(transitions.busyResources).toEqual(["r"]);
    transitions.onResult("a", result, TIME);
    expect(transitions.busyResources).toEqual([]);
    expect(wanted).toHaveLength(decisions);
  },
);
