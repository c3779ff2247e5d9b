import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { withUsersStoppedFirst } from "./user-orderings.ts";

test("a node without quorum orders a restart whose graph has no edges", () => {
  const configuration = parseXml(`<configuration><resources>
    <group id="g"><primitive id="disk"/><primitive id="db"/></group>
  </resources></configuration>`).value;
  const actions = ["stop disk", "stop db", "start disk", "start db"].map((text, id) => {
    const [task, resource] = text.split(" ");
    return { id, kind: "rsc", task, resource, node: "n1", after: [] };
  });
  const graph = withUsersStoppedFirst({ actions }, configuration);
  expect(graph.actions.map(({ after }) => after)).toEqual([[1], [], [], [0, 2]]);
});

test.each([
  { name: "its stop", planned: [], change: {}, kept: ["stop other"] },
  {
    name: "the stop after its demotion",
    planned: ["demote db"],
    change: { resource: "db:1", role: "Promoted" },
    kept: ["stop other", "demote db"],
  },
  {
    name: "nothing",
    planned: ["stop db"],
    change: { resource: "db:1" },
    kept: ["stop volume", "stop disk", "stop other", "stop db"],
  },
])("without quorum, a user that waits for $name leaves $kept", ({ planned, change, kept }) => {
  const configuration = parseXml(`<configuration><resources>
    <group id="g"><primitive id="volume"/><primitive id="disk"/></group>
    <primitive id="other"/><clone id="dbs"><primitive id="db"/></clone>
  </resources><constraints><rsc_order first="disk" then="dbs"/></constraints>
  </configuration>`).value;
  const actions = ["stop volume", "stop disk", "stop other", ...planned].map((text, id) => {
    const [task, resource] = text.split(" ");
    // An optional order puts `other` before `disk`
    return { id, kind: "rsc", task, resource, node: "n1", after: resource === "other" ? [1] : [] };
  });
  const changes = [{ task: "Stop", resource: "db:0", from: "n1", role: null, ...change }];
  const graph = withUsersStoppedFirst({ actions }, configuration, changes);
  expect(graph.actions.map(({ task, resource }) => `${task} ${resource}`)).toEqual(kept);
});
