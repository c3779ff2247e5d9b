import { type XmlElement, parseCib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { diskName } from "./disk-name.ts";
import { doubleMounts } from "./double-mounts.ts";

const WWID = "600a0b80001234560000abcd12345678";
const STOPPED = { meta: "target-role=Stopped" };
let nextId = 0;

function pairs(kind: string, text: string, rule = ""): string {
  const pair = (word: string): string => {
    const [name, ...value] = word.split("=");
    return `<nvpair id="p${nextId++}" name="${name}" value="${value.join("=")}"/>`;
  };
  const inner = text.split(" ").filter(Boolean).map(pair).join("");
  return `<${kind}_attributes id="s${nextId++}">${rule}${inner}</${kind}_attributes>`;
}

/** `parameters` override the default device and type. */
function mount(id: string, parameters = "", { meta = "", agent = "quorate:Filesystem" } = {}) {
  const [provider, type] = agent.split(":");
  const given = new Map(
    `device=/dev/sdb fstype=ext4 ${parameters}`.split(" ").map((one) => [one.split("=")[0], one]),
  );
  return `<primitive id="${id}" class="ocf" provider="${provider}" type="${type}">
    ${pairs("instance", [...given.values()].join(" "))}${pairs("meta", meta)}</primitive>`;
}

function cib(resources: string, constraints = "", nodes = ["ash", "elm"]): XmlElement {
  const parsed = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/>
    <nodes>${nodes.map((name) => `<node id="${name}" uname="${name}"/>`).join("")}</nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>
    </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error.issues));
  return parsed.value.cib.root;
}

const ban = (id: string, node: string, name = `no-${id}-${node}`): string =>
  `<rsc_location id="${name}" rsc="${id}" node="${node}" score="-INFINITY"/>`;
const colocate = (id: string, primary: string): string =>
  `<rsc_colocation id="${id}-with" rsc="${id}" with-rsc="${primary}" score="INFINITY"/>`;
const APART = ban("a", "ash") + ban("b", "elm");

function verdict(after: XmlElement, before = cib("")): string {
  const found = doubleMounts({ before, after }, 0);
  return found.map(({ isCertain }) => (isCertain ? "certain" : "possible")).join() || "none";
}

describe("the name of a disk", () => {
  test.each([
    ["LABEL=data", "-L data", '--label "data"', "/dev/disk/by-label/data"],
    ["UUID=AB-12", "-U ab-12", "/dev/disk/by-uuid/AB-12"],
    ["/dev/sdb", "/dev//sdb/", "//dev/./sdb"],
    ["/dev/my-vg/lv", "/dev/mapper/my--vg-lv", "/dev/disk/by-id/dm-name-my--vg-lv"],
    [`/dev/mapper/3${WWID}`, `/dev/disk/by-id/wwn-0x${WWID}`, `/dev/disk/by-id/scsi-3${WWID}`],
  ])("%s has other spellings", (...names) => {
    expect(diskName(names[0])).not.toBeNull();
    for (const name of names) expect(diskName(name)).toEqual(diskName(names[0]));
  });

  test.each([
    ["LABEL=data", "LABEL=Data"],
    ["LABEL=data", "PARTLABEL=data"],
    ["/dev/a-b/c", "/dev/a/b-c"],
    [`/dev/mapper/3${WWID}-part1`, `/dev/mapper/3${WWID}-part2`],
  ])("%s is not %s", (one, other) => expect(diskName(one)).not.toEqual(diskName(other)));
});

describe("two resources with one device", () => {
  test.each([
    ["", "", "certain"],
    ["", "device=/dev/sdc", "none"],
    ["fstype=", "fstype=", "certain"],
    ["fstype= run_fsck=no", "fstype= run_fsck=no", "possible"],
    ["fstype=gpfs", "fstype=gpfs", "possible"],
    ["fstype=gfs2", "fstype=gfs2", "none"],
    ["fstype=gfs2", "fstype=gfs2 run_fsck=force", "certain"],
    ["fstype=gfs2", "fstype=xfs", "certain"],
    ["fstype=lustre", "fstype=lustre", "certain"],
    ["device=mgs:/fs fstype=lustre", "device=mgs:/fs fstype=lustre", "none"],
    ["device=nas:/x fstype=", "device=nas:/x fstype=", "none"],
    ["device=//nas/x fstype=", "device=//nas/x fstype=", "none"],
    ["fstype=tmpfs", "fstype=tmpfs", "none"],
    ["options=bind", "options=noatime,rbind", "none"],
    ["options=ro", "options=ro", "certain"],
    ["options=ro,noload", "options=ro,noload", "certain"],
    ["fstype=ext3 options=ro,noload", "fstype=ext3 options=ro,noload", "certain"],
    ["options=ro,norecovery run_fsck=no", "options=ro,norecovery run_fsck=no", "certain"],
    ["fstype=xfs options=ro,norecovery", "fstype=xfs options=ro,norecovery", "none"],
    ["fstype=xfs options=ro,norecovery", "fstype=xfs options=ro,norecovery,rw", "certain"],
    ["fstype=xfs options=ro,norecovery", "fstype=xfs options=ro", "certain"],
    ["fstype=vfat options=ro", "fstype=vfat options=ro", "none"],
    ["fstype=ext2 options=ro", "fstype=ext2 options=ro", "certain"],
    ["fstype=ext2 options=ro run_fsck=no", "fstype=ext2 options=ro run_fsck=no", "none"],
    ["fstype=f2fs options=ro run_fsck=no", "fstype=f2fs options=ro run_fsck=no", "certain"],
    ["fstype=iso9660", "fstype=iso9660", "none"],
    ["fstype=btrfs options=ro", "fstype=btrfs options=ro", "certain"],
    ["fstype=btrfs options=subvol=x", "fstype=btrfs options=subvol=/x/", "certain"],
    ["fstype=btrfs options=subvol=x", "fstype=btrfs options=subvol=y", "possible"],
    ["force_clones=true", "force_clones=true", "certain"],
    ["uuid_is_shared=true", "uuid_is_shared=true", "certain"],
  ])("%j and %j: %s", (one, other, wanted) => {
    expect(verdict(cib(mount("a", one) + mount("b", other)))).toBe(wanted);
    expect(verdict(cib(mount("a", other) + mount("b", one)))).toBe(wanted);
  });

  test.each([
    ["heartbeat:Filesystem", "certain"],
    ["quorate:Filesystem-qla-monitor", "certain"],
    ["heartbeat:Raid1", "none"],
  ])("with the agent %s: %s", (agent, wanted) => {
    expect(verdict(cib(mount("a") + mount("b", "", { agent })))).toBe(wanted);
  });

  test.each([
    ["device=/dev/sdb", "", "possible"],
    ["device=LABEL=data", "", "possible"],
    ["device=/dev/sdb", "uuid_is_shared=true", "none"],
    ["device=UUID=ab-12", "", "certain"],
    ["device=UUID=ab-12", "uuid_is_shared=true", "none"],
    [`device=/dev/mapper/3${WWID}`, "uuid_is_shared=true", "certain"],
  ])("without a common node, %s %s: %s", (device, more, wanted) => {
    expect(verdict(cib(mount("a", device) + mount("b", `${device} ${more}`), APART))).toBe(wanted);
  });

  test("enabling one of two existing copies is refused only if they share a node", () => {
    const a = mount("a", "device=UUID=ab-12");
    const [stopped, started] = [STOPPED, {}].map((role) => mount("b", "device=UUID=ab-12", role));
    expect(verdict(cib(a + started, APART), cib(a + stopped, APART))).toBe("possible");
    expect(verdict(cib(a + started), cib(a + stopped))).toBe("certain");
  });

  test("a target role under a rule is not certain", () => {
    const rule = `<rule id="r" score="0"><date_expression id="d" operation="gt" start="2020-01-01"/></rule>`;
    const ruled = mount("b").replace(
      "</primitive>",
      `${pairs("meta", "target-role=Stopped", rule)}</primitive>`,
    );
    expect(verdict(cib(mount("a") + ruled))).toBe("possible");
  });

  test("a group or a colocation keeps them apart too, but the ban of a move does not", () => {
    const [a, b, c] = [mount("a"), mount("b"), mount("c", "device=/dev/sdc")];
    const bans = ban("a", "ash") + ban("c", "elm");
    expect(verdict(cib(a + b + c, bans))).toBe("certain");
    expect(verdict(cib(a + b + c, bans + colocate("b", "c")))).toBe("possible");
    expect(verdict(cib(`${a}<group id="g">${c}${b}</group>`, bans))).toBe("possible");
    expect(verdict(cib(a + b, ban("a", "ash") + ban("b", "elm", "cli-ban-b")))).toBe("certain");
    expect(verdict(cib(a + b, "", []))).toBe("certain");
  });

  test("subvolumes need one node", () => {
    const [a, b] = ["a", "b"].map((id) => mount(id, `fstype=btrfs options=subvol=${id}`));
    expect(verdict(cib(`<group id="g">${a}${b}</group>`))).toBe("none");
    expect(verdict(cib(a! + b, colocate("b", "a")))).toBe("none");
    expect(verdict(cib(a! + b, ban("a", "ash") + ban("b", "ash")))).toBe("none");
    const loose = `<group id="g">${pairs("meta", "collocated=false")}${a}${b}</group>`;
    expect(verdict(cib(loose))).toBe("possible");
  });

  test("the device may come from a template, a group or a reference, but not from a rule", () => {
    const agent = 'class="ocf" provider="heartbeat" type="Filesystem"';
    const set = pairs("instance", "device=/dev/sdb fstype=ext4");
    const setId = /id="(\w+)"/.exec(set)![1];
    const rule = `<rule id="r" score="1">
      <expression id="e" attribute="#uname" operation="eq" value="ash"/></rule>`;
    const b = (inner = ""): string => `<primitive id="b" ${agent}>${inner}</primitive>`;
    const template = `<template id="t" ${agent}>${set}</template>`;
    const withA = (more: string): string => verdict(cib(mount("a") + more));
    expect(withA(`${template}<primitive id="b" template="t"/>`)).toBe("certain");
    expect(withA(`<group id="g">${set}${b()}</group>`)).toBe("certain");
    expect(withA(template + b(`<instance_attributes id-ref="${setId}"/>`))).toBe("certain");
    expect(withA(b(set + pairs("instance", "device=/dev/sdc", rule)))).toBe("none");
  });
});

describe("a change", () => {
  const PAIR = cib(mount("a") + mount("b"));
  const DISABLED = cib(mount("a") + mount("b", "", STOPPED));

  test("is judged by what it adds", () => {
    expect(verdict(DISABLED)).toBe("possible");
    expect(verdict(PAIR, DISABLED)).toBe("certain");
    expect(verdict(DISABLED, PAIR)).toBe("none");
    expect(verdict(cib(mount("a", "options=noatime") + mount("b")), PAIR)).toBe("none");
    expect(verdict(cib(mount("a") + mount("b") + mount("c")), PAIR)).toBe("certain");
    expect(verdict(PAIR, cib(mount("a") + mount("b"), APART))).toBe("certain");
  });

  test.each(["a", "b"])("advises to change %s if it has changed", (id) => {
    const [own, other] = id === "a" ? ["a", "b"] : ["b", "a"];
    const before = cib(mount(own, "device=/dev/sdc") + mount(other));
    expect(doubleMounts({ before, after: PAIR }, 0)[0]?.message).toBe(
      `${own} and ${other} would both mount /dev/sdb, which can destroy the file system. ` +
        `Choose another device for ${own}, or first run \`quorate resource disable ${other}\``,
    );
  });

  test.each([
    ["", "", "certain"],
    ["", "clone-max=1", "none"],
    ["", "target-role=Stopped", "possible"],
    ["force_clones=true", "", "none"],
    ["force_clones=true device=UUID=ab-12", "", "none"],
    [`force_clones=true device=/dev/mapper/3${WWID}`, "", "certain"],
    ["fstype=ocfs2", "", "none"],
    ["fstype=ext2 options=ro run_fsck=no", "", "none"],
    ["fstype=ext2 options=ro", "", "possible"],
    ["options=ro", "", "possible"],
  ])("that clones %j with %j: %s", (parameters, meta, wanted) => {
    const after = cib(`<clone id="c">${pairs("meta", meta)}${mount("a", parameters)}</clone>`);
    expect(verdict(after, cib(mount("a", parameters)))).toBe(wanted);
    expect(verdict(after, after)).toBe("none");
  });
});

test.each([
  ["disks", (at: number) => `device=/dev/lun${at}`, 0],
  ["mounts of one disk", () => "", 11],
  ["mounts of one cluster file system", () => "fstype=gfs2", 0],
  ["subvolumes", (at: number) => `fstype=btrfs options=subvol=${at}`, 11],
])("the time for 4,000 %s is linear", { timeout: 120_000 }, (_, parameters, findings) => {
  const cpuMs = (count: number): number => {
    const all = Array.from({ length: count }, (__, at) => mount(`m${at}`, parameters(at)));
    const change = { before: cib(all[0]!), after: cib(all.join("")) };
    const began = process.cpuUsage();
    expect(doubleMounts(change, 0)).toHaveLength(findings);
    return process.cpuUsage(began).user / 1_000;
  };
  // A garbage collection of the other tests' objects may fall into one run
  const [small, large] = [500, 4_000].map((count) => Math.min(cpuMs(count), cpuMs(count)));
  // A quadratic search would take 64 times as long
  expect(large).toBeLessThan(24 * Math.max(small, 20));
});
