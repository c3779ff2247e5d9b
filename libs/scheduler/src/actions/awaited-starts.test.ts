import { parseCib } from "@quorate/cib";
import { AWAITED_ATTRIBUTE } from "@quorate/transition";
import { expect, test } from "vitest";
import { clone, group, order, primitive, sketchCib } from "../../conformance/sketch-cib.ts";
import { schedule } from "../schedule.ts";

/** Returns the operations that `task` of `resource` follows. `start=193` is an awaited start. */
function predecessors(sketch, task, resource) {
  const xml = sketchCib(sketch).replaceAll(
    'rc-code="193" op-status="0"',
    `rc-code="193" op-status="-1" ${AWAITED_ATTRIBUTE}="true"`,
  );
  const { actions } = schedule(parseCib(xml).value.cib, 0).graph;
  const before = ({ after }) => after.flatMap((id) => [actions[id], ...before(actions[id])]);
  const action = actions.find((one) => one.task === task && one.resource === resource);
  const operations = before(action).filter(({ kind }) => kind === "rsc");
  return [...new Set(operations.map((one) => `${one.task} ${one.resource} ${one.node}`))];
}

test("a resource waits for the last member of a group", () => {
  const resources = [group("g", [primitive("a"), primitive("b")]), primitive("q")];
  const sketch = { resources, constraints: [order("g", "q")], nodes: { n1: "a b:start=193" } };
  expect(predecessors(sketch, "start", "q")).toEqual(["start b n1"]);
});

test("a resource waits for an instance of a clone", () => {
  const resources = [clone("c", primitive("a")), primitive("q")];
  const nodes = { n1: "a", n2: "a:start=193" };
  const sketch = { resources, constraints: [order("c", "q")], nodes };
  expect(predecessors(sketch, "start", "q")).toEqual(["start a n2"]);
});

test("a promotion waits for the other instances", () => {
  const resources = [clone("c", primitive("a"), "promotable=true")];
  const nodes = { n1: "a", n2: "a:start=193" };
  const sketch = { resources, nodes, attributes: { n1: "master-a=10" } };
  expect(predecessors(sketch, "promote", "a")).toEqual(["start a n2"]);
});

test("a resource that may not stay is stopped where it is starting", () => {
  const sketch = {
    resources: [primitive("a")],
    nodes: { n1: "a:start=193", n2: "" },
    attributes: { n1: "standby=on" },
  };
  expect(predecessors(sketch, "start", "a")).toEqual(["stop a n1"]);
});
