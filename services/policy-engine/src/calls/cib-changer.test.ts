/** Tests which log entries a change of the CIB becomes. */
import {
  CHANGE_LENGTH_MAX,
  type CibOperation,
  applyOperation,
  configuredNodes,
  emptyCib,
  findById,
  resourcesOf,
  updateStatus,
} from "@quorate/cib";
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
function nodeWith(count: number, featureLevel = 7) {
  const replica = createReplica([], applyOperation(emptyCib(), targets(count)).value);
  Object.assign(replica, { featureLevel, lastChange: { atMs: 1, by: "" } });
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

test("before the upgrade is finished, older nodes can read every entry", async () => {
  const { replica, entries, change } = nodeWith(2, 6);
  await change({ ...replacementBy(replica.cib.root), force: true }, WHO);
  await change(targets(500, "more"), WHO);
  expect(entries.map((entry) => decodeCommand(entry).kind)).toEqual(["cib", "cib"]);
});
