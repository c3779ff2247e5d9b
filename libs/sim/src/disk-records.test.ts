/** A resource stays on its file system. The judge of the site fails a run that uses another. */
import { LOWEST_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { servers } from "./directed/disk-servers.ts";

const prefer = (node: string): string =>
  `<rsc_location id="second" rsc="a" node="${node}" score="20"/>`;

/** `a` has this disk on n1, and fails over to n2 before n3. */
function server(device: string, site = {}) {
  const made = servers({ constraints: [prefer("n2")], ...site }, [device]);
  const refusals = () => made.calls.filter((call) => call.endsWith("refuses"));
  return { ...made, refusals };
}

/** Only n1 has the larger copy, and has used it. */
function movedToLargerDisk(site = {}) {
  const made = server("lun0", site);
  made.run(3_000, "disable a");
  made.run(5_000, "copy-disk lun0 n1", "enable a");
  expect(made.on("a")).toEqual(["n1"]);
  return made;
}

test("a failover passes over a node on which the device is another disk", () => {
  const { world, run, on, refusals, conditions } = server("lun0");
  run(0, "link-local-disk lun0 n2");
  world.nodes.get("n1")!.powerOff();
  run(15_000);
  expect([on("a"), refusals()]).toEqual([["n3"], ["a on n2 refuses"]]);
  expect(JSON.stringify(conditions())).toContain("refuses the other disk");
});

test("probes, stops, looks and the patrol get the UUID, except after a disable", () => {
  const { world, run } = server("lun0");
  const workload = world.workload!;
  const begin = workload.beginAgent.bind(workload);
  const calls = new Set<string>();
  workload.beginAgent = (node, operation) => {
    const { resource, task, intervalMs, meta, transitionKey } = operation;
    const kind = /look|patrol/.exec(transitionKey)?.[0] ?? task;
    if (resource === "a" && intervalMs === 0) calls.add(`${kind} ${meta["quorate_disk_own"]}`);
    return begin(node, operation);
  };
  run(15_000, "cleanup a");
  run(5_000, "standby n1");
  run(30_000, "unstandby n1", "standby n3");
  expect(calls).toEqual(
    new Set(["monitor lun0", "stop lun0", "look lun0", "start lun0", "patrol lun0"]),
  );
  run(3_000, "disable a");
  calls.clear();
  run(1_000, "enable a");
  expect(calls).toContain("monitor undefined");
  expect(calls).not.toContain("monitor lun0");
});

test.each(["standby", "loss"])("no older copy is used after the %s of the node", (cause) => {
  const { world, run, on, refusals } = movedToLargerDisk();
  run(15_000, "change-dc");
  if (cause === "loss") world.nodes.get("n1")!.powerOff();
  run(15_000, ...(cause === "loss" ? [] : ["standby n1"]));
  expect(refusals().slice(0, 2)).toEqual(["a on n2 refuses", "a on n3 refuses"]);
  run(5_000, "restore-links", "cleanup a");
  expect(on("a")).toHaveLength(1);
});

test("an edit of the device does not let an older copy pass", () => {
  const { run, on } = movedToLargerDisk();
  run(8_000, "set-parameter a device lun0-alias");
  expect(on("a")).toEqual([]);
});

test("a renamed resource keeps its record", () => {
  const { run, on } = movedToLargerDisk();
  run(5_000, "standby n1");
  run(8_000, "rename a");
  expect(on("a-renamed")).toEqual([]);
  run(5_000, "unstandby n1");
  expect(on("a-renamed")).toEqual(["n1"]);
});

test("a number counts again when an edit of the device is undone", () => {
  const { run, on, uuids } = movedToLargerDisk();
  run(5_000, "set-parameter a device lun5");
  expect(uuids("a")).toEqual(["lun5"]);
  run(8_000, "standby n1", "set-parameter a device lun0");
  expect(on("a")).toEqual([]);
});

test("a disk whose start has lost its result is accepted, and then outdates the other", () => {
  const { world, run, on, calls, refusals } = server("lun0");
  run(3_000, "disable a");
  run(0, "copy-disk lun0 n1", "spoil a start hang", "enable a");
  while (!calls.includes("start of a on n1")) run(10);
  world.nodes.get("n1")!.powerOff();
  run(15_000);
  expect([on("a"), refusals()]).toEqual([["n2"], []]);
  world.nodes.get("n1")!.powerOn();
  run(20_000);
  run(5_000, "move a n1");
  expect(refusals()).toEqual(["a on n1 refuses"]);
});

test.each([
  { name: "with the same WWID", device: "lun0", lines: ["standby n2", "standby n3"] },
  { name: "that all nodes see", device: "vda", lines: [] },
  { name: "that nodes in standby see", device: "vda", lines: ["standby n2", "standby n3"] },
])("after a disable, a new file system $name needs no command", ({ device, lines }) => {
  const { run, uuids, eventTypes } = server(device);
  run(3_000, "disable a", ...lines);
  run(3_000, `format ${device}`, "enable a");
  expect(uuids("a")).toEqual([expect.stringMatching(/-\d+$/)]);
  expect(eventTypes()).not.toContain("resource.failed");
});

test("after a disable, a disk is refused if a node sees the old one", () => {
  const { run, on, refusals } = server("vda");
  run(3_000, "disable a");
  run(8_000, "swap-links vda vdb", "enable a");
  expect([on("a"), refusals().length]).toEqual([[], 3]);
});

test("after a disable, a disk is refused if only one node sees it", () => {
  const { run, on, refusals } = server("vda");
  run(3_000, "disable a");
  run(8_000, "format vda", "link-local-disk vda n1", "enable a");
  expect([on("a"), refusals()]).toEqual([["n2"], ["a on n1 refuses"]]);
});

test("a disk that is formatted without a disable needs accept-disk", () => {
  const { run, on } = server("lun0");
  run(3_000, "standby n1", "standby n2", "standby n3");
  run(5_000, "format lun0", "unstandby n1");
  expect(on("a")).toEqual([]);
  run(5_000, "accept-disk a");
  expect(on("a")).toEqual(["n1"]);
});

test("accept-disk accepts a restored disk, and no other", () => {
  const { run, on, uuids } = server("lun0");
  run(3_000, "disable a");
  run(8_000, "roll-back-disk lun0", "enable a");
  expect(on("a")).toEqual([]);
  run(5_000, "link-local-disk lun0 n1", "accept-disk a");
  expect([on("a"), uuids("a")]).toEqual([["n2"], ["lun0"]]);
});

test("the upgrade records the disk of a running resource, and restarts nothing", () => {
  const { run, on, calls } = server("lun0", { featureLevel: LOWEST_LEVEL });
  run(5_000, "upgrade-finish");
  expect(calls).toEqual([]);
  run(8_000, "link-local-disk lun0 n2", "standby n1");
  expect(on("a")).toEqual(["n3"]);
});

test("a wrong disk that was mounted while its resource was disabled is not adopted", () => {
  const { run, on, uuids } = server("lun0");
  run(3_000, "disable a");
  run(1_000, "link-local-disk lun0 n3", "hand-start a n3 now");
  run(8_000, "enable a");
  expect([on("a"), uuids("a")]).toEqual([["n1"], ["lun0"]]);
});

test("a wrong disk that was mounted on a spare in maintenance is not adopted", () => {
  const { run, on, uuids } = server("lun0");
  run(2_000, "maintain-node n3");
  run(4_000, "standby n1", "standby n2");
  run(1_000, "link-local-disk lun0 n3", "hand-start a n3");
  run(8_000, "unmaintain-node n3");
  run(5_000, "unstandby n1");
  expect([on("a"), uuids("a")]).toEqual([["n1"], ["lun0"]]);
});

test("after a disable, a start is not granted a stray disk that its node has last had", () => {
  const { run, on, refusals } = server("lun0");
  run(2_000, "maintain a");
  run(1_000, "link-local-disk lun0 n3", "hand-start a n3");
  run(8_000, "unmaintain a");
  run(5_000, "disable a");
  run(8_000, "standby n1", "standby n2", "enable a");
  expect([on("a"), refusals().at(-1)]).toEqual([[], "a on n3 refuses"]);
});

test("a disk that was changed in maintenance becomes the recorded one", () => {
  const { run, on, refusals } = server("lun0");
  run(2_000, "maintain a");
  run(1_000, "link-local-disk lun0 n3", "hand-move a n1 n3");
  run(5_000, "ban a n1", "ban a n2", "unmaintain a");
  expect(on("a")).toEqual(["n3"]);
  run(8_000, "clear a", "standby n3");
  expect([on("a"), refusals()]).toEqual([[], ["a on n1 refuses", "a on n2 refuses"]]);
});

test("no node mounts a disk that a program holds on another one", () => {
  const { run, on, eventTypes } = server("lun0");
  run(3_000, "disable a");
  run(20_000, "hold-disk lun0 n3", "enable a");
  expect(on("a")).toEqual([]);
  run(5_000, "release-disks", "cleanup a");
  expect(on("a")).toEqual(["n1"]);
  expect(eventTypes()).not.toContain("fencing.started");
});
