import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import {
  clone,
  colocation,
  group,
  location,
  primitive,
  sketchCib,
} from "../../conformance/sketch-cib.ts";
import { schedule } from "../schedule.ts";

test("a cloned group whose instances all run follows its primary to another node", () => {
  const members = group("g", [primitive("a"), primitive("b")]);
  const xml = sketchCib({
    resources: [primitive("disk"), clone("c", members, "clone-max=2")],
    constraints: [colocation("c", "disk", "INFINITY"), location("disk", "n2", 100)],
    nodes: { n1: "a b", n2: "disk", n3: "a b" },
  });
  const starts = schedule(parseCib(xml).value.cib, 0)
    .graph.actions.filter(({ kind, task }) => kind === "rsc" && task === "start")
    .map(({ resource, node }) => `${resource} ${node}`);
  expect(starts).toEqual(["a n2", "b n2"]);
});
