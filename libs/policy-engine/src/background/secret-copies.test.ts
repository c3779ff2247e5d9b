import { parseCib } from "@quorate/cib";
import { secretDocument, secretText } from "@quorate/core";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { SecretCopies, type SecretCopyReport } from "./secret-copies.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
  <resources/><constraints/></configuration><status/></cib>`;
const LEAP = 1_000_000_000;

class Disk {
  record = "";
  readonly files = new Map<string, string | null>();
  /** How many more writes succeed. */
  writesLeft = Number.POSITIVE_INFINITY;
  writes = 0;

  get contents(): object {
    return Object.fromEntries(this.files);
  }

  write(change: () => void): void {
    if (this.writesLeft-- <= 0) throw new Error("the disk is full");
    this.writes += 1;
    change();
  }
}

/** Starts a policy-engine with an empty replica. */
function boot(disk: Disk, cluster: string | null = "A", founding = "monday") {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a"], parsed.value.cib);
  replica.founding = founding;
  const clock = { nowMs: 0 };
  const context = fakeTaskContext({ node: "a", replica, clock });
  Object.assign(context.engine, { clusterUuid: cluster });
  const copies = new SecretCopies(context, new AttributeWriter(context), {
    read: (onRead) => onRead(null, { record: disk.record, files: new Map(disk.files) }),
    change({ record, files }, written) {
      try {
        disk.write(() => (disk.record = record));
        for (const [name, text] of files)
          disk.write(() => (text === null ? disk.files.delete(name) : disk.files.set(name, text)));
      } catch (error) {
        return written(error);
      }
      written(null);
    },
  });
  copies.tick();
  return {
    /** Applies the entry `index`, which sets or removes the secret `pdu`, or else another change. */
    apply(index: number, value?: string | null, atMs = index): void {
      const name = secretDocument("pdu");
      if (value === null) replica.documents.delete(name);
      else if (value !== undefined)
        replica.documents.set(name, { version: index, text: secretText({ value, by: "t", atMs }) });
      replica.applied = index;
      copies.tick();
    },
    pass(ms: number): void {
      clock.nowMs += ms;
      copies.tick();
    },
    report(): SecretCopyReport | undefined {
      let report: SecretCopyReport | undefined;
      copies.check((one) => (report = one));
      return report;
    },
    conditions: () => copies.findings.map(({ reason }) => reason),
  };
}

/** Returns the disk of a node that has applied "old" at 10 and "new" at 20. */
function usedDisk(): Disk {
  const disk = new Disk();
  const node = boot(disk);
  node.apply(10, "old");
  node.apply(20, "new");
  return disk;
}

test("a copy follows its secret, and nothing is written while no secret changes", () => {
  const disk = new Disk();
  const node = boot(disk);
  node.apply(5);
  expect(disk.writes).toBe(0);
  node.apply(10, "old");
  expect([disk.contents, node.report()?.versions]).toEqual([{ pdu: "old\n" }, [["pdu", 10]]]);
  const { writes } = disk;
  node.apply(11);
  node.pass(3_600_000);
  expect(disk.writes).toBe(writes);
  node.apply(30, null);
  expect([disk.contents, node.conditions()]).toEqual([{}, []]);
});

test.each([
  { name: "a replay", cluster: "A" },
  { name: "a store that belongs to no cluster yet", cluster: null },
])("$name neither deletes a copy nor rolls it back", ({ cluster }) => {
  const disk = usedDisk();
  const node = boot(disk, cluster);
  for (const [index, value] of [[5], [10, "old"], [15, null], [20, "new"]] as const) {
    node.apply(index, value);
    node.pass(120_000);
    expect(disk.contents).toEqual({ pdu: "new\n" });
  }
});

test("a replay does not bring a removed secret back", () => {
  const disk = usedDisk();
  boot(disk).apply(30, null);
  expect(disk.contents).toEqual({});
  boot(disk).apply(20, "new");
  expect(disk.contents).toEqual({});
});

test("a node that missed a removal deletes its copy after a snapshot without the secret", () => {
  const disk = usedDisk();
  boot(disk).apply(9_000);
  expect(disk.contents).toEqual({});
});

test.each([0, 1])("a change that is interrupted after %i writes is completed", (writesLeft) => {
  for (const value of ["newest", null]) {
    const disk = usedDisk();
    const node = boot(disk);
    node.apply(20, "new");
    disk.writesLeft = writesLeft;
    node.apply(30, value);
    disk.writesLeft = Number.POSITIVE_INFINITY;
    const next = boot(disk);
    next.apply(10, "old");
    expect(disk.contents).toEqual({ pdu: "new\n" });
    next.apply(30, value);
    expect(disk.contents).toEqual(value === null ? {} : { pdu: "newest\n" });
  }
});

test.each([
  { name: "an older value", value: "old" },
  { name: "no such secret", value: undefined },
])("after a recovery from a store with $name, the copy stays until it is set", ({ value }) => {
  const disk = usedDisk();
  const node = boot(disk, "B");
  node.apply(10, value);
  node.apply(LEAP);
  expect(disk.contents).toEqual({ pdu: "new\n" });
  expect([node.report()?.versions, node.conditions()]).toEqual([[], ["kept"]]);
  node.apply(LEAP + 1, "newest");
  expect([disk.contents, node.conditions()]).toEqual([{ pdu: "newest\n" }, []]);
});

test("a secret that has survived a recovery can be removed", () => {
  const disk = usedDisk();
  const node = boot(disk, "B");
  node.apply(20, "new");
  node.apply(LEAP, null);
  expect(disk.contents).toEqual({});
});

test("a rebuilt cluster keeps the copy, and replaces it whatever the clocks say", () => {
  const disk = usedDisk();
  const node = boot(disk, "C", "tuesday");
  node.apply(2);
  expect(disk.contents).toEqual({ pdu: "new\n" });
  node.apply(3, "restored", 1);
  expect(disk.contents).toEqual({ pdu: "restored\n" });
});

test("a failed write is a condition, and is repeated", () => {
  const disk = new Disk();
  const node = boot(disk);
  disk.writesLeft = 0;
  node.apply(10, "old");
  expect(node.conditions()).toEqual(["unwritten"]);
  expect(node.report()).toEqual({ versions: [], kept: [], failure: "the disk is full" });
  disk.writesLeft = Number.POSITIVE_INFINITY;
  node.pass(5_000);
  expect([disk.contents, node.conditions()]).toEqual([{ pdu: "old\n" }, []]);
});

test.each(["edited\n", null, undefined])("a copy that has become %j is repaired", (text) => {
  const disk = usedDisk();
  const node = boot(disk);
  node.apply(20, "new");
  if (text === undefined) disk.files.delete("pdu");
  else disk.files.set("pdu", text);
  node.pass(60_000);
  expect(disk.contents).toEqual({ pdu: "new\n" });
});

test.each(["", "{", "null", '{"origins":3}'])("the record %j deletes no copy", (record) => {
  const disk = usedDisk();
  disk.record = record;
  boot(disk).apply(5);
  expect(disk.contents).toEqual({ pdu: "new\n" });
});
