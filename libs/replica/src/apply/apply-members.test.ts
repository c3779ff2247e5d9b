import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { CAUGHT_UP_ATTRIBUTE, hasCaughtUpMark } from "../state/caught-up-mark.ts";
import { createReplica } from "../state/replica.ts";
import { applyCommand } from "./apply.ts";

const EMPTY = `<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;
const BOOTS = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));

function marked() {
  const parsed = parseCib(EMPTY);
  if (!parsed.ok) throw new Error("the empty CIB is valid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "a", members: BOOTS, gone: [] });
  for (const { node, bootId: value } of BOOTS) {
    const mark = { requestId: node, node, name: CAUGHT_UP_ATTRIBUTE, value };
    applyCommand(replica, replica.applied + 1, { kind: "attribute", atMs: 1, ...mark });
  }
  return replica;
}

test.each([
  { change: "demote", node: "b", names: "ab", want: ["a"] },
  { change: "promote", node: "b", names: "ab", want: ["a"] },
  { change: "replace", node: "b", names: "ab", want: [] },
  { change: "add", node: "c", names: "abc", want: [] },
  { change: "remove", node: "c", names: "ab", want: [] },
] as const)("after $change $node, $want keeps its mark", ({ change, node, names, want }) => {
  const replica = marked();
  const members = Object.fromEntries(
    names.split("").map((name) => [name, { storeId: name, votes: true }]),
  );
  applyCommand(replica, 4, {
    kind: "members",
    atMs: 2,
    requestId: "m",
    change,
    node,
    by: "x",
    members,
  });
  const kept = BOOTS.filter((boot) => hasCaughtUpMark(replica, boot));
  expect(kept.map((boot) => boot.node)).toEqual(want);
});

test("a mark holds for one boot only", () => {
  const replica = marked();
  expect(["a1", "a2"].map((bootId) => hasCaughtUpMark(replica, { node: "a", bootId }))).toEqual([
    true,
    false,
  ]);
});
