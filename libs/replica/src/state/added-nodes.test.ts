import { type CibOperation, configuredNodes, emptyCib } from "@quorate/cib";
import { FIXED_NODES_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { INITIAL_CIB_REQUEST } from "../apply/apply-cib.ts";
import { applyCommand } from "../apply/apply.ts";
import { createCibPatch, revisionIndex } from "./cib-patch.ts";
import { type Replica, createReplica } from "./replica.ts";
import { withConfiguredNodes } from "./status-section.ts";

const ABOUT = { atMs: 1, by: "root" };

function whole(nodes: string): CibOperation {
  const xml = `<cib admin_epoch="0" epoch="9" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes>${nodes}</nodes><resources/><constraints/></configuration>
    </cib>`;
  return { kind: "replace", section: "all", xml, force: true };
}

function modify(xml: string): CibOperation {
  return { kind: "modify", section: "nodes", xml, allowCreate: true };
}

function change(replica: Replica, operation: CibOperation, requestId = "change"): string {
  const command = { kind: "cib", ...ABOUT, requestId, operation } as const;
  return applyCommand(replica, replica.applied + 1, command).error?.message ?? "ok";
}

function changeMembers(replica: Replica, kind: "add" | "remove", node: string, names: string[]) {
  const members = Object.fromEntries(names.map((name) => [name, { storeId: name, votes: true }]));
  const command = { kind: "members", ...ABOUT, requestId: kind, change: kind, node } as const;
  applyCommand(replica, replica.applied + 1, { ...command, members });
}

/** Has the members a and b, and the ping node gw. */
function afterRemovalOfC(featureLevel = FIXED_NODES_LEVEL, others = ""): Replica {
  const replica = createReplica(["a", "b", "c"], emptyCib());
  replica.featureLevel = featureLevel;
  change(replica, whole(`<node id="gw" uname="gw" type="ping"/>${others}`), INITIAL_CIB_REQUEST);
  changeMembers(replica, "remove", "c", ["a", "b"]);
  return replica;
}

test.each([
  { name: "an old document", operation: whole('<node id="c" uname="c"/>') },
  { name: "a late change of its attributes", operation: modify('<node id="c" uname="c"/>') },
  { name: "a renamed member", operation: modify('<node id="b" uname="c"/>') },
  { name: "a changed ping node", operation: modify('<node id="gw" uname="c" type="member"/>') },
])("$name does not bring a removed node back", ({ operation }) => {
  const replica = afterRemovalOfC();
  const { root } = replica.cib;
  expect(change(replica, operation)).toContain("c is not a member");
  expect(configuredNodes(replica.cib.root)).toEqual(configuredNodes(root));
});

test("a patch does not bring a removed node back", () => {
  const replica = afterRemovalOfC();
  const { root } = withConfiguredNodes(replica.cib, ["c"]);
  const text = JSON.stringify(createCibPatch(replica.cib, root, whole("")));
  const part = { patchId: "p", base: revisionIndex(replica), part: 0, isLast: true, text };
  const command = { kind: "cibPatch", ...ABOUT, requestId: "p", changes: "", ...part } as const;
  expect(applyCommand(replica, 3, command).error?.message).toContain("c is not a member");
});

test("a node may get its attributes between its admission and its first view", () => {
  const replica = afterRemovalOfC();
  changeMembers(replica, "add", "d", ["a", "b", "d"]);
  expect(change(replica, modify('<node id="d" uname="d"/>'))).toBe("ok");
});

test("a stored entry of another node blocks no change, and a ping node may be added", () => {
  const replica = afterRemovalOfC(FIXED_NODES_LEVEL, '<node id="x" uname="x"/>');
  expect(configuredNodes(replica.cib.root)).toHaveLength(4);
  expect(change(replica, modify('<node id="p" uname="p" type="ping"/>'))).toBe("ok");
});

test("at the previous level the entry is applied as release 0.8.0 applies it", () => {
  const replica = afterRemovalOfC(FIXED_NODES_LEVEL - 1);
  expect(change(replica, modify('<node id="c" uname="c"/>'))).toBe("ok");
});
