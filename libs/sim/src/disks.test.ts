/** Two resources name one file system. The judge of the site fails a run that mounts it twice. */
import { LOWEST_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { servers } from "./directed/disk-servers.ts";

/** Without records, a resource takes whatever its device leads to. */
const UNRECORDED = { featureLevel: LOWEST_LEVEL };

const order = (first: string, then: string, kind: string): string =>
  `<rsc_order id="${first}-${then}" first="${first}" then="${then}" kind="${kind}"/>`;

/** The servers of a cluster that had them before it counted disks, as its store records. */
function upgradedServers(devices: string[]) {
  const made = servers(UNRECORDED, devices);
  for (const { engine } of made.world.nodes.values())
    for (const [at, id] of ["a", "b"].entries())
      engine!.replica.notes.earlierDevices.set(id, devices[at]!);
  made.run(5_000, "cleanup b");
  expect([made.on("a"), made.on("b")]).toEqual([["n1"], ["n2"]]);
  return made;
}

test("a mistyped device holds the start, harms nothing, and resumes when it is corrected", () => {
  const { calls, run, on, uuids, conditions, eventTypes } = servers();
  run(12_000, "mistype-device a lun1");
  expect(calls).toEqual(["stop of a on n1", "a on n1 asks"]);
  expect([uuids("a"), uuids("b")]).toEqual([[], ["lun1"]]);
  const text = "The start of a on n1 is held: b has the same file system (UUID lun1) mounted on n2";
  const hold = { kind: "action-held", reason: "disk", severity: "critical", summary: text };
  expect(conditions()).toMatchObject([hold]);

  run(120_000);
  expect(conditions()).toMatchObject([hold]);
  expect(eventTypes()).not.toContain("cluster.problem-ended");
  run(3_000, "set-parameter a device lun0");
  expect([on("a"), on("b"), uuids("a")]).toEqual([["n1"], ["n2"], ["lun0"]]);
  for (const type of ["resource.failed", "transition.failed", "fencing.started"])
    expect(eventTypes()).not.toContain(type);
});

test("a held start resumes when the holder stops, and when its device leads elsewhere", () => {
  const { run, on, uuids } = servers(UNRECORDED);
  run(3_000, "swap-links lun0 lun1", "restart-resource a");
  expect(on("a")).toEqual([]);
  run(20_000, "restore-links");
  expect(uuids("a")).toEqual(["lun0"]);

  run(3_000, "mistype-device a lun1");
  run(3_000, "disable b");
  expect([on("a"), uuids("a")]).toEqual([["n1"], ["lun1"]]);
});

test("the failover of a known disk needs no second start", () => {
  const { world, calls, run, on } = servers();
  world.nodes.get("n2")!.powerOff();
  run(15_000);
  expect(calls).toEqual([`start of b on ${on("b").join()}`]);
});

test("a disk that is formatted anew is asked for once", () => {
  const { calls, run, uuids } = servers();
  run(3_000, "disable a");
  run(3_000, "format lun0", "enable a");
  run(3_000, "move a n3");
  expect(calls.filter((call) => call.endsWith("asks"))).toEqual(["a on n1 asks"]);
  expect(uuids("a")).toEqual([expect.stringMatching(/^lun0-/)]);
});

test.each([
  { name: "moves", line: "move b n3" },
  { name: "crashes", line: "crash b n2" },
  { name: "loses its node", line: "power-cut n2" },
])("the owner keeps its disk when it $name, even in an optional order", ({ line }) => {
  const { run, on, uuids } = servers({ constraints: [order("a", "b", "Optional")] });
  run(3_000, "mistype-device a lun1");
  run(20_000, line);
  expect([on("a"), on("b").length, uuids("b")]).toEqual([[], 1, ["lun1"]]);
});

test.each([
  { name: "their devices", site: {}, lines: ["swap-devices a lun0 b lun1"] },
  { name: "the links", site: UNRECORDED, lines: ["swap-links lun0 lun1", "restart-resource a"] },
])("two ordered resources exchange their disks after a swap of $name", ({ site, lines }) => {
  const { run, uuids } = servers({ ...site, constraints: [order("a", "b", "Mandatory")] });
  run(6_000, ...lines);
  expect([uuids("a"), uuids("b")]).toEqual([["lun1"], ["lun0"]]);
});

test.each([
  { name: "gets another name for it", line: "set-parameter b device lun1-alias" },
  { name: "reports it differently", line: "set-parameter b uuid_is_shared true" },
])("the owner is preferred for its disk when it $name", ({ line }) => {
  const { run, on, uuids } = servers();
  run(3_000, "mistype-device a lun1");
  run(6_000, line);
  expect([on("a"), uuids("b")]).toEqual([[], ["lun1"]]);
});

test("the owner is preferred for its disk when it waits for a start with a new disk", () => {
  const constraints = [order("c", "b", "Mandatory")];
  const { run, on, uuids } = servers({ constraints }, ["lun0", "lun1", "lun2"]);
  run(3_000, "mistype-device a lun1");
  run(8_000, "set-parameter c device lun3");
  expect([on("a"), uuids("b")]).toEqual([[], ["lun1"]]);
});

test("two ordered pairs exchange their disks crosswise", () => {
  const constraints = [order("a", "b", "Mandatory"), order("c", "d", "Mandatory")];
  const { run, uuids } = servers({ constraints }, ["lun0", "lun1", "lun2", "lun3"]);
  run(12_000, "swap-devices a lun0 d lun3", "swap-devices b lun1 c lun2");
  expect(["a", "b", "c", "d"].flatMap(uuids)).toEqual(["lun3", "lun2", "lun1", "lun0"]);
});

test("a held start waits for the probes of an owner that may have been moved by hand", () => {
  const { world, calls, run } = servers();
  run(3_000, "mistype-device a lun1");
  run(2_000, "maintain b");
  run(1_000, "hand-move b n2 n3");
  world.nodes
    .get("n3")!
    .pause({ lastsMs: 2_000, stopsClock: false, readsFirst: true, buffered: 99 });
  run(10_000, "unmaintain b");
  expect(calls).not.toContain("start of a on n1");
});

test("the disk of a lost node is not mounted before its fencing", () => {
  const only = `<rsc_location id="only" rsc="b" node="n2" score="9" resource-discovery="exclusive"/>`;
  const { world, judge, run, on } = servers({ constraints: [only] });
  judge.onFenceRequest("n2");
  world.power.fail("pdu", "login");
  world.network.part(new Set(["n2"]), world.names);
  run(10_000);
  run(10_000, "mistype-device a lun1");
  expect(on("a")).toEqual([]);
  world.power.healAll();
  run(60_000);
  expect(on("a")).toEqual(["n1"]);
});

test("a new DC keeps the hold", () => {
  const { run, on, conditions } = servers();
  run(3_000, "mistype-device a lun1");
  run(15_000, "change-dc");
  expect([on("a"), conditions()]).toMatchObject([[], [{ reason: "disk" }]]);
});

test("resources from before the upgrade are no copies if a device leads to another UUID", () => {
  const { run, on, conditions } = upgradedServers(["vda", "vdb"]);
  run(12_000, "swap-links vda vdb", "restart-resource a");
  expect([on("a"), on("b")]).toEqual([[], ["n2"]]);
  expect(conditions()).toMatchObject([{ reason: "disk" }]);
});

test("resources from before the upgrade are no copies after one has taken the other's disk", () => {
  const { run, on, uuids } = upgradedServers(["vda", "vdb"]);
  run(3_000, "disable b");
  run(6_000, "swap-links vda vdb", "restart-resource a");
  run(6_000, "restore-links", "enable b");
  expect([uuids("a"), on("b")]).toEqual([["vdb"], []]);
});

test("copies from before the upgrade keep working, with a warning, until a device changes", () => {
  const { run, on, conditions } = upgradedServers(["lun0", "lun0-copy"]);
  run(8_000, "move b n3");
  expect([on("b"), conditions().filter(({ kind }) => kind === "disk-shared")]).toMatchObject([
    ["n3"],
    [{ reason: "undeclared", severity: "warning" }],
  ]);
  run(3_000, "mistype-device b lun1");
  run(3_000, "set-parameter b device lun0-copy");
  expect(on("b")).toEqual([]);
  run(3_000, "set-parameter b uuid_is_shared true");
  expect(on("b")).toEqual(["n3"]);
});

test.each([
  { name: "its own disk", lines: [], want: ["n1"] },
  { name: "no other disk", lines: ["swap-links lun0 lun1"], want: [] },
])("a restart without quorum mounts $name", ({ lines, want }) => {
  const { world, calls, run, on } = servers({ nodes: 2 });
  run(0, ...lines);
  world.power.fail("pdu", "login");
  world.network.part(new Set(["n1"]), world.names);
  run(30_000);
  run(20_000, "crash a n1");
  expect(calls).toContain("stop of a on n1");
  expect([on("a"), on("b")]).toEqual([want, ["n2"]]);
});
