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
