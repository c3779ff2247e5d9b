/** Can the group `g`, or its member `a`, be active on n3? */
import { parseCib, serializeXml } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import {
  type Replica,
  SETTLED_REVISION_DOCUMENT,
  applyCommand,
  createReplica,
} from "@quorate/replica";
import { expect, test } from "vitest";
import { AbsenceProof } from "./absence-proof.ts";
import { UNSETTLED_REVISIONS_MAX } from "./unsettled-configurations.ts";

const NODES = ["n1", "n2", "n3"];
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" };
const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
const location = (attributes: string, inner = "", id = "l"): string =>
  `<rsc_location id="${id}" resource-discovery="exclusive" ${attributes}>${inner}</rsc_location>`;
const on = (node: string, score = 1): string =>
  location(`rsc="g" node="${node}" score="${score}"`, "", `on-${node}`);
const order = (more: string): string => `<rsc_order id="o" first="b" then="g" ${more}/>`;
const set = (id: string, more = ""): string =>
  `<resource_set id="s-${id}" ${more}><resource_ref id="${id}"/></resource_set>`;
const RULE = `<rule id="r" score="1"><expression id="e" attribute="rack" operation="defined"/></rule>`;
const SETTLE = "settle";

/** Each step replaces the constraints, or settles the current revision. */
function replicaAfter(...steps: readonly string[]): Replica {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/><nodes/><resources><group id="g">${primitive("a")}</group>${primitive("b")}<primitive id="pdu" class="stonith" type="fence_apc"/></resources><constraints/><tags><tag id="t"><obj_ref id="g"/></tag></tags></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = createReplica(NODES, parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  replica.lastChange = { atMs: 1, by: "root" };
  const members = NODES.map((node) => ({ node, bootId: node }));
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  for (const step of steps) {
    const index = replica.applied + 1;
    if (step === SETTLE) {
      const text = String(replica.cibHistory.at(-1)!.index);
      replica.documents.set(SETTLED_REVISION_DOCUMENT, { version: index, text });
      continue;
    }
    const xml = `<constraints>${step}</constraints>`;
    const operation = { kind: "replace", section: "constraints", xml, force: false } as const;
    const about = { atMs: 1, requestId: String(index), by: "root" };
    expect(applyCommand(replica, index, { kind: "cib", operation, ...about }).error).toBeNull();
  }
  return replica;
}

function isProved(replica: Replica): boolean {
  return new AbsenceProof(replica).covers("a", "n3");
}

test.each([
  ["two other nodes", on("n1") + on("n2"), true],
  ["a tag", location('rsc="t" node="n1" score="1"'), true],
  ["a set", location('node="n1" score="1"', set("g")), true],
  ["an optional order", on("n1") + order('kind="Optional"'), true],
  ["an order with score 0", on("n1") + order('score="0"'), true],
  ["a mandatory order after a free resource", on("n1") + order(""), false],
  ["a serialization", on("n1") + order('kind="Serialize"'), false],
  [
    "an optional order that needs one of a set",
    `${on("n1")}<rsc_order id="o" kind="Optional">${set("b", 'require-all="false"')}${set("g")}</rsc_order>`,
    false,
  ],
  ["the node itself", on("n1") + on("n3"), false],
  ["the node in capitals", on("n1") + on("N3"), false],
  ["only an unknown node", on("n9"), false],
  ["only a member", location('rsc="a" node="n1" score="1"'), false],
  ["a member on the node", on("n1") + location('rsc="a" node="n3" score="1"'), false],
  ["a further rule", on("n1") + location('rsc="g"', RULE), false],
  ["a further pattern", on("n1") + location('rsc-pattern="g" node="n3" score="1"'), false],
])("constraints: %s", (_name, constraints, want) => {
  expect(isProved(replicaAfter(constraints, SETTLE))).toBe(want);
});

const edits = (count: number): string[] => Array.from({ length: count }, (_, at) => on("n2", at));

test.each([
  ["never settled", [on("n1")], false],
  ["moved away", [on("n3"), SETTLE, on("n1")], false],
  ["moved away, and settled", [on("n3"), SETTLE, on("n1"), SETTLE], true],
  ["moved there and back", [on("n1"), SETTLE, on("n3"), on("n1")], false],
  ["free for a moment", [on("n1"), SETTLE, "", on("n1")], false],
  ["many edits elsewhere", [on("n1"), SETTLE, ...edits(UNSETTLED_REVISIONS_MAX)], true],
  ["too many edits", [on("n1"), SETTLE, ...edits(UNSETTLED_REVISIONS_MAX + 1)], false],
])("revisions: %s", (_name, steps, want) => {
  expect(isProved(replicaAfter(...steps))).toBe(want);
});

test.each([
  ["b", "any node", "", false],
  ["b", "the node", location('rsc="b" node="n3" score="1"'), false],
  ["b", "another node", location('rsc="b" node="n2" score="1"'), true],
  ["pdu", "any node", "", true],
])("the deleted %s may still be starting on %s", (id, _name, constraint, want) => {
  const replica = replicaAfter(on("n1") + constraint, SETTLE);
  const deleted = new RegExp(`<(primitive id="${id}"|rsc_location id="l")[^>]*>`, "g");
  const xml = serializeXml(replica.cib.root).replace(deleted, "");
  const operation = { kind: "replace", section: "all", xml, force: false } as const;
  const command = { kind: "cib", operation, atMs: 1, requestId: "delete", by: "root" } as const;
  expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
  expect(isProved(replica)).toBe(want);
});

test("nothing is proved once the settled revision has left the history", () => {
  const replica = replicaAfter(on("n3"), SETTLE, on("n1"), on("n2"));
  replica.cibHistory.splice(0, replica.cibHistory.length - 1);
  expect(isProved(replica)).toBe(false);
});

test("nothing is proved about a node that `quorate recover` has cut off", () => {
  const replica = replicaAfter(on("n1"), SETTLE);
  replica.nodes.set("n3", { ...replica.nodes.get("n3")!, isCutOff: true });
  expect(isProved(replica)).toBe(false);
});

test.each([
  ["stop", "a", "n3", true],
  ["start", "a", "n3", false],
  ["start", "b", "n3", true],
  ["start", "deleted", "n3", false],
  ["start", "deleted-device", "n3", true],
  ["migrate_to", "a", "n1", false],
])("history: %s of %s on %s", (task, resource, node, want) => {
  const replica = replicaAfter(on("n1"), SETTLE);
  const meta = { migrate_source: "n1", migrate_target: "n3" };
  const fixed = { transitionKey: "1:1:0:x", intervalMs: 0, timeoutMs: 1, targetRc: 0 };
  const agent = resource.endsWith("device") ? { class: "stonith", type: "fence_apc" } : AGENT;
  const operation = { ...fixed, resource, agent, task, parameters: {}, meta };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 5, queueMs: 0 };
  const result = { operation, callId: 1, status: "done", rc: 0, exitReason: "", ...times } as const;
  const joined = { atMs: 1, node, bootId: node, session: node, history: [result] };
  applyCommand(replica, replica.applied + 1, { kind: "joined", ...joined });
  expect(isProved(replica)).toBe(want);
});
