/** Tests which log entries a change of the CIB becomes. */
import {
  CHANGE_LENGTH_MAX,
  type CibOperation,
  SECRET_MASK,
  applyOperation,
  configuredNodes,
  emptyCib,
  findById,
  resourcesOf,
  updateStatus,
  withAttribute,
} from "@quorate/cib";
import { LOWEST_LEVEL } from "@quorate/core";
import { edit, replacementBy } from "@quorate/operations";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import { silentLogger } from "@quorate/runtime";
import { decodeCommand, encodeCommand } from "@quorate/wire";
import { expect, test } from "vitest";
import { createCibChanger } from "./cib-changer.ts";
import { patchOfOperation } from "./prepare-patch.ts";
import { refusalError } from "./submit-to-log.ts";

const WHO = { by: "root", caller: { kind: "local" } } as const;

function targets(count: number, prefix = "t"): CibOperation {
  const primitives = Array.from({ length: count }, (_, at) => {
    const id = `${prefix}${at}`;
    return `<primitive id="${id}" class="ocf" provider="test" type="Target">
      <instance_attributes id="${id}-i"><nvpair id="${id}-p" name="size" value="1"/></instance_attributes>
      <operations><op id="${id}-a" name="start" interval="0"/><op id="${id}-b" name="stop" interval="0"/>
      <op id="${id}-m" name="monitor" interval="9s"/></operations></primitive>`;
  });
  const xml = `<resources>${primitives.join("")}</resources>`;
  return { kind: "create", section: "resources", xml, parentId: null };
}

/** A node whose status changes before every entry. The commands in `rivals` precede the next one. */
function nodeWith(count: number) {
  const replica = createReplica([], applyOperation(emptyCib(), targets(count)).value);
  Object.assign(replica, { featureLevel: LOWEST_LEVEL, lastChange: { atMs: 1, by: "" } });
  const entries: Uint8Array[] = [];
  const rivals: object[] = [];
  const jobs: string[] = [];
  const apply = (command: Command) => applyCommand(replica, replica.applied + 1, command);
  const change = createCibChanger({
    engine: { replica },
    requests: {
      ask: async () => {},
      async submit(make) {
        for (const one of rivals.splice(0)) apply({ atMs: 1, requestId: "rival", by: "", ...one });
        replica.cib = updateStatus(replica.cib, (status) => ({ ...status }));
        entries.push(encodeCommand(make(`r${entries.length}`)));
        const { error } = apply(decodeCommand(entries.at(-1)));
        if (error !== null) throw refusalError(error);
      },
    },
    reviewer: {
      async run(job, cib, input) {
        jobs.push(job);
        return structuredClone(patchOfOperation(cib, structuredClone(input)));
      },
    },
    disk: { demandRoom: () => {} },
    clock: { wallMs: () => 1 },
    log: silentLogger,
  });
  function setSize(value: string, { isPlannedHere = true } = {}): Promise<void> {
    const settings = new Map([["size", value]]);
    const intent = { kind: "set", resources: ["t1"], set: "instance_attributes", settings };
    const { root } = edit(replica.cib.root, [intent], { nowMs: 0 });
    return change(replacementBy(root), WHO, isPlannedHere ? root : undefined);
  }
  const size = (): string => findById(replica.cib.root, "t1-p").attributes.value;
  return { replica, entries, rivals, jobs, change, setSize, size };
}

test.each([
  { name: "a node's own plan", isPlannedHere: true, jobs: [] },
  { name: "a client's document", isPlannedHere: false, jobs: ["patch"] },
])("$name for one of 1,000 targets is one short entry", async ({ isPlannedHere, jobs }) => {
  const node = nodeWith(1_000);
  const { epoch } = node.replica.cib.version;
  await node.setSize("2", { isPlannedHere });
  expect([node.size(), node.entries.length, node.jobs]).toEqual(["2", 1, jobs]);
  expect(node.entries[0].length).toBeLessThan(1_024);
  expect(node.replica.cib.version).toMatchObject({ epoch: epoch + 1, numUpdates: 0 });
});

test("4,000 targets are one revision and one event, also after a concurrent change", async () => {
  const { replica, entries, rivals, change } = nodeWith(0);
  rivals.push({ kind: "cib", operation: targets(1, "rival") });
  await change(targets(4_000), WHO);
  expect(resourcesOf(replica.cib.root)).toHaveLength(4_001);
  expect(Math.max(...entries.map(({ length }) => length))).toBeLessThan(140_000);
  expect([replica.cibHistory.length, replica.outbox.length]).toEqual([2, 2]);
  expect(replica.outbox[1].data.changes).toBe("4000 resources, constraints and other entries");
});

test("an edit does not undo a concurrent change", async () => {
  const node = nodeWith(2);
  node.rivals.push({ kind: "cib", operation: targets(1, "rival") });
  await expect(node.setSize("2")).rejects.toMatchObject({ code: "QUORATE_CIB_STALE" });
  expect([node.size(), resourcesOf(node.replica.cib.root).length]).toEqual(["1", 3]);
});

test("a patch is made anew if a node was added within the same epoch", async () => {
  const node = nodeWith(2);
  for (const [name, record] of createReplica(["n1"], emptyCib()).nodes)
    node.replica.nodes.set(name, record);
  node.rivals.push({ kind: "view", dc: "n1", members: [{ node: "n1", bootId: "b" }], gone: [] });
  await node.setSize("2");
  expect([node.size(), node.entries.length]).toEqual(["2", 2]);
  expect(configuredNodes(node.replica.cib.root)).toHaveLength(1);
});

test("an edit stores no character that XML cannot hold", async () => {
  const node = nodeWith(2);
  await node.setSize("a\u{0}");
  expect(node.size()).toBe("a\u{FFFD}");
});

test("an invalid load is refused before its first entry", async () => {
  const { entries, change } = nodeWith(1);
  await expect(change(targets(500), WHO)).rejects.toThrow(/id="t0"> already exists/);
  expect(entries).toEqual([]);
});

test("a change above the limit is refused without being parsed", async () => {
  const { jobs, change } = nodeWith(0);
  const operation = { ...targets(0), xml: "<".repeat(CHANGE_LENGTH_MAX + 1) };
  await expect(change(operation, WHO)).rejects.toThrow("16.1 MiB of XML, and the limit is 16 MiB");
  expect(jobs).toEqual([]);
});

test("a load keeps a concurrent change of the document's attributes", async () => {
  const { replica, rivals, change } = nodeWith(0);
  const xml = '<cib update-user="ada"/>';
  rivals.push({ kind: "cib", operation: { kind: "modify", section: "all", xml } });
  await change(targets(500), WHO);
  expect(replica.cib.root.attributes["update-user"]).toBe("ada");
});

test("an edit does not undo a change of the document's attributes since its plan", async () => {
  const { replica, change } = nodeWith(2);
  const { root } = applyOperation(replica.cib, targets(1, "more")).value;
  const planned = withAttribute(root, "epoch", String(replica.cib.version.epoch));
  await change({ kind: "modify", section: "all", xml: '<cib update-user="ada"/>' }, WHO);
  await expect(change(replacementBy(planned), WHO, planned)).rejects.toMatchObject({
    code: "QUORATE_CIB_STALE",
  });
  expect(replica.cib.root.attributes["update-user"]).toBe("ada");
});

test("a load ends when its client leaves, and its parts are dropped later", async () => {
  const { replica, entries, change } = nodeWith(0);
  const who = { ...WHO, isCancelled: () => entries.length > 0 };
  await expect(change(targets(500), who)).rejects.toThrow("has stopped waiting");
  expect([resourcesOf(replica.cib.root).length, replica.stagedPatches.size]).toEqual([0, 1]);
  applyCommand(replica, 6_000, { kind: "cursor", recipient: "mail", index: 1, ordinal: 0 });
  expect(replica.stagedPatches.size).toBe(0);
});

test("an edit does not bring back a node that was removed meanwhile", async () => {
  const { replica, rivals, change, setSize } = nodeWith(2);
  replica.nodes.set("n3", createReplica(["n3"], emptyCib()).nodes.get("n3"));
  await change(targets(1, "more"), WHO);
  expect(configuredNodes(replica.cib.root)).toHaveLength(1);
  rivals.push({ kind: "members", change: "remove", node: "n3", members: {} });
  await expect(setSize("2")).rejects.toMatchObject({ code: "QUORATE_CIB_STALE" });
  expect(configuredNodes(replica.cib.root)).toEqual([]);
});

test("a restricted user's later version does not override a concurrent change", async () => {
  const { replica, rivals, change } = nodeWith(2);
  const xml = `<configuration><crm_config><cluster_property_set id="o">
    <nvpair id="acl" name="enable-acl" value="true"/></cluster_property_set></crm_config>
    <acls><acl_target id="ada"><role id="tagger"/></acl_target><acl_role id="tagger">
    <acl_permission id="r" kind="read" xpath="/cib"/><acl_permission id="w" kind="write" xpath="//tags"/>
    </acl_role></acls><tags/></configuration>`;
  await change({ kind: "modify", section: "configuration", xml, allowCreate: false }, WHO);
  const tag = (id: string): string => `<tags><tag id="${id}"><obj_ref id="t1"/></tag></tags>`;
  const whole = replacementBy(replica.cib.root);
  const edited = whole.xml.replace(/ epoch="\d+"/, ' epoch="99"').replace("<tags/>", tag("own"));
  const operation = { kind: "create", section: "tags", xml: tag("rival"), parentId: null };
  rivals.push({ kind: "cib", operation });
  const who = { by: "ada", caller: { kind: "user", user: { name: "ada", groups: [] } } };
  await expect(
    change({ ...whole, xml: edited.replaceAll('value="1"', `value="${SECRET_MASK}"`) }, who),
  ).rejects.toMatchObject({ code: "QUORATE_CIB_STALE" });
});

test("in a large cluster, an operator's rights are checked in the thread", async () => {
  const { replica, jobs, change } = nodeWith(1_501);
  const modify = (section: string, xml: string, who: object) =>
    change({ kind: "modify", section, xml, allowCreate: true }, who);
  const pair = '<nvpair id="acl" name="enable-acl" value="true"/>';
  await modify("crm_config", `<cluster_property_set id="o">${pair}</cluster_property_set>`, WHO);
  await modify("acls", '<acl_target id="ada"><role id="operator"/></acl_target>', WHO);
  const who = { by: "ada", caller: { kind: "user", user: { name: "ada", groups: [] } } };
  const stop = '<nvpair id="stop" name="target-role" value="Stopped"/>';
  await modify(
    "resources",
    `<primitive id="t1"><meta_attributes id="m">${stop}</meta_attributes></primitive>`,
    who,
  );
  expect([findById(replica.cib.root, "stop") !== null, jobs]).toEqual([true, ["patch"]]);
  await expect(modify("resources", '<nvpair id="t1-p" value="2"/>', who)).rejects.toMatchObject({
    code: "QUORATE_FORBIDDEN",
  });
});
