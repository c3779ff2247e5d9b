import { parseCib } from "@quorate/cib";
import type { Fact, NodeInventory } from "@quorate/health";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import { type Replica, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { acceptanceRefusal, diskQuestion, planDiskAcceptance } from "./disk-acceptance.ts";

const NODES = ["a", "b", "c"];

function fileSystem(id: string, provider: string, device: string): string {
  return `<primitive id="${id}" class="ocf" provider="${provider}" type="Filesystem">
    <instance_attributes id="${id}-i"><nvpair id="${id}-d" name="device" value="${device}"/>
    </instance_attributes></primitive>`;
}

function server(id: string): string {
  return `<primitive id="${id}" class="ocf" provider="quorate" type="PVFS2"/>`;
}

/** `lastStart` is the exit code of a start of fs1 on node a, which then holds it. */
function replicaOf({ constraints = "", lastStart = -1 } = {}): Replica {
  const history = `<node_state id="a" uname="a"><lrm id="a"><lrm_resources>
    <lrm_resource id="fs1" class="ocf" provider="quorate" type="Filesystem">
    <lrm_rsc_op id="fs1_last_0" operation="start" call-id="2" interval="0" rc-code="${lastStart}"/>
    </lrm_resource></lrm_resources></lrm></node_state>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources>
      <group id="io">${fileSystem("fs1", "quorate", "/dev/sdb")}${server("s1")}
        ${fileSystem("fs2", "heartbeat", "/dev/sdc")}${server("s2")}</group>
      ${fileSystem("mirror", "quorate", "/dev/drbd0")}${fileSystem("new", "quorate", "/dev/sde")}
      <primitive id="web" class="ocf" provider="quorate" type="Dummy"/>
    </resources><constraints>${constraints}</constraints></configuration>
    <status>${lastStart < 0 ? "" : history}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = createReplica(NODES, parsed.value.cib);
  replica.cib = parsed.value.cib;
  for (const id of ["fs1", "fs2", "mirror"])
    replica.notes.diskRecords.set(id, { device: "", disk: `uuid=old-${id}`, numbers: [] });
  replica.documents.set(STORAGE_DOCUMENT, { version: 1, text: "s1 1\ns2 2\n" });
  if (lastStart >= 0)
    replica.ledger.holders.set("fs1", [{ resource: "fs1", node: "a", role: "started" }]);
  return replica;
}

function disk(id: string, more: Partial<Fact<"devices">> = {}): Fact<"devices"> {
  const content = { type: id === "" ? "" : "ext4", id, label: "" };
  const place = { name: "/dev/sdb", path: "/dev/sdb", disk: "naa.1", bytes: 512 };
  return { ...place, content, isUnreachable: false, ...more };
}

/** Each node has `usual`, unless `own` lists its devices. The first is the named one. */
function seeing(
  usual: Fact<"devices">,
  own: Readonly<Record<string, readonly Fact<"devices">[] | null>> = {},
): readonly NodeInventory[] {
  return NODES.map((node) => {
    const all = own[node] === undefined ? [usual] : own[node];
    return { node, inventory: all && { named: all.slice(0, 1), all, isComplete: true } };
  });
}

function textOf(replica: Replica, id: string, nodes: readonly NodeInventory[]): string {
  const plan = planDiskAcceptance(replica, id, nodes);
  return plan.ok ? plan.value.lines.join("\n") : `${plan.error.code}: ${plan.error.message}`;
}

test.each([
  ["fs1", ["fs1"], ["s1"]],
  ["s1", ["fs1"], ["s1"]],
  ["s2", ["fs2"], ["s2"]],
  ["io", ["fs1", "fs2"], ["s1", "s2"]],
  ["mirror", ["mirror"], []],
  ["new", [], []],
])("%s stands for %j and %j", (id, fileSystems, servers) => {
  const disks = fileSystems.map((resource) => ({ resource }));
  expect(planDiskAcceptance(replicaOf(), id, [])).toMatchObject({ value: { disks, servers } });
});

test.each([
  ["web", "QUORATE_NOT_FOUND: web is no file system"],
  ["none", "QUORATE_NOT_FOUND: no resource none"],
])("%s is refused", (id, text) => expect(textOf(replicaOf(), id, [])).toContain(text));

test("the UUID that the nodes see is accepted, with the losses and the silent nodes", () => {
  const nodes = seeing(disk("new"), { c: null });
  expect(diskQuestion(replicaOf(), "s1")).toEqual(["/dev/sdb"]);
  expect(planDiskAcceptance(replicaOf(), "s1", nodes)).toMatchObject({
    value: {
      disks: [{ resource: "fs1", uuid: "new", recordedUuid: "old-fs1" }],
      lines: [
        "fs1 is to use /dev/sdb (UUID new, as seen on a, b).",
        "  On a that is /dev/sdb, ext4 new, naa.1, 512 bytes.",
        "  The recorded disk has the UUID old-fs1.",
        "  Everything written to the recorded disk that this one lacks is LOST.",
        "s1 is to use the storage space that it finds, or to create one.",
        "  If the disk is empty, every file with a part on this server is LOST.",
        "c did not answer, and may see another disk.",
      ],
    },
  });
});

test.each([
  ["UUID", disk("other")],
  ["WWID", disk("new", { disk: "naa.2" })],
  ["size", disk("new", { bytes: 1_024 })],
])("a node that sees another %s causes a refusal, unless it is banned", (_, other) => {
  const nodes = seeing(disk("new"), { c: [other] });
  expect(textOf(replicaOf(), "fs1", nodes)).toMatch(
    /^QUORATE_UNSAFE.*\n {2}a: \/dev\/sdb, ext4 new, naa.1, 512 bytes\n.*\n {2}c: .*\n.*ban fs1/,
  );
  const constraints = `<rsc_location id="l" rsc="io" node="c" score="-INFINITY"/>`;
  expect(textOf(replicaOf({ constraints }), "fs1", nodes)).toContain("UUID new, as seen on a, b)");
});

test("a disk without a file system is refused", () => {
  expect(textOf(replicaOf(), "fs1", seeing(disk("")))).toMatch(/^QUORATE_UNSAFE.*no file system/);
});

test("any disk is accepted if no node can read the device", () => {
  const drbd = disk("", { name: "/dev/drbd0", path: "/dev/drbd0", disk: null, content: null });
  const nodes = seeing(drbd, { a: [{ ...drbd, path: null }, disk("old-mirror")] });
  expect(planDiskAcceptance(replicaOf(), "mirror", nodes).value.disks[0].uuid).toBe("");
  expect(textOf(replicaOf(), "mirror", nodes)).toContain("whatever its next start finds");
  expect(textOf(replicaOf(), "mirror", nodes)).not.toContain("still sees");
});

test.each(["new", "old-fs1"])("other devices with the recorded UUID are named beside %s", (id) => {
  const named = (name: string, wwid: string) => disk("old-fs1", { name, path: name, disk: wwid });
  const nodes = seeing(disk(id), {
    a: [disk(id), named("/dev/sdx", "naa.2")],
    b: [disk(id), { ...named("/dev/sdy", "naa.1"), content: disk(id).content }],
  });
  expect(textOf(replicaOf(), "fs1", nodes).match(/\w+ still sees.*/g)).toEqual([
    "a still sees the recorded UUID on /dev/sdx.",
  ]);
});

test("the disk of another resource is pointed out", () => {
  expect(textOf(replicaOf(), "fs1", seeing(disk("old-fs2")))).toContain("is recorded for fs2");
});

test("a file system that runs keeps its record, and its stopped server does not", () => {
  const replica = replicaOf({ lastStart: 0 });
  expect(diskQuestion(replica, "fs1")).toEqual([]);
  expect(planDiskAcceptance(replica, "fs1", []).value).toMatchObject({
    disks: [],
    servers: ["s1"],
  });
  expect(acceptanceRefusal(replica, "fs1", "")?.message).toBe(
    "fs1 runs on its recorded disk, on a",
  );
});

test("a holder whose start was refused does not count as running", () => {
  expect(acceptanceRefusal(replicaOf({ lastStart: 5 }), "fs1", "new")).toBeNull();
});

test("nothing is accepted during a start, for a group, or with an invalid UUID", () => {
  const replica = replicaOf();
  expect(acceptanceRefusal(replica, "io", "new")?.code).toBe("QUORATE_NOT_FOUND");
  expect(acceptanceRefusal(replica, "fs1", "new wwid=1")?.code).toBe("QUORATE_USAGE");
  replica.ledger.holders.set("fs1", [{ resource: "fs1", node: "a", role: "started", grant: "k" }]);
  expect(textOf(replica, "s1", [])).toContain("fs1 is being started on a");
  expect(acceptanceRefusal(replica, "fs1", "new")?.code).toBe("QUORATE_UNSAFE");
});
