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

test("an interleaved clone that would rather avoid another clone comes to rest", () => {
  const movesFrom = (node) => {
    const xml = sketchCib({
      resources: [
        clone("disks", primitive("disk")),
        clone("dbs", primitive("db"), "clone-max=1 interleave=true"),
      ],
      constraints: [colocation("dbs", "disks", -50)],
      nodes: { n1: "disk", n2: "disk", [node]: "disk db" },
    });
    return schedule(parseCib(xml).value.cib, 0).actions.some(({ resource }) => resource === "db:0");
  };
  expect(["n1", "n2"].map(movesFrom)).toContain(false);
});
