/** Shared files reach a node before its resources start, and no local edit is lost. */
import { fileDocument } from "@quorate/core";
import {
  FileSync,
  fileReportOf,
  formatStoredFile,
  sharedFiles,
  withPush,
} from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { clone, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";
import { during, replace } from "./faults/patch-methods.ts";
import { NO_EXTRAS, runScenario } from "./scenario.ts";

const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 40 : 4;
const PATH = "/etc/shop.conf";

function shop(witnesses: readonly string[] = []) {
  const site = new ScriptedSite({ resources: clone("shop"), world: { witnesses } });
  site.need("the clone", () => site.on("shop").length === 3 - witnesses.length);
  return sharing(site);
}

/** The resource runs on the DC, and `other` is its only spare. */
function single(options: Partial<ScriptedSiteOptions> = {}) {
  const site = new ScriptedSite({ resources: primitive("shop"), ...options });
  site.need("the start", () => site.on("shop").length === 1);
  site.lead(site.node(site.on("shop")[0]!));
  const parts = sharing(site);
  site.modify("constraints", `<constraints>${prefer("shop", parts.other.name, 1)}</constraints>`);
  parts.push("first");
  /** The spare's copy at each start of the resource, and at each migration. */
  const found: (string | undefined)[] = [];
  site.takesMs = ({ task }) => (
    /^(?:start|migrate_to)$/.test(task) && found.push(parts.content()),
    50
  );
  return { ...parts, found };
}

function sharing(site: ScriptedSite) {
  const other = site.nodes.findLast((node) => node !== site.dc)!;
  const content = () => other.disk.files.contents.get(PATH);
  function push(text: string, waitMs = 5_000, onlyWith = ""): void {
    const present = sharedFiles(site.dc!.engine!.replica).get(PATH);
    const pushed = { owner: "root", group: "root", mode: 0, makesDirectory: false, content: text };
    const stored = formatStoredFile(withPush(present, { ...pushed, onlyWith }, text));
    const expected = present?.version ?? 0;
    site.send({ kind: "document", name: fileDocument(PATH), expected, text: stored });
    site.run(waitMs);
  }
  return { site, other, content, push };
}

test("a node that was off writes only the last version, before its first probe", () => {
  const { site, other, content, push } = shop();
  push("first");
  other.powerOff();
  push("second");
  site.need("the reboot by the fencing", () => other.up);
  other.powerOff();
  site.run(30_000);
  push("third");
  const found = new Set<string | undefined>();
  site.takesMs = ({ node }) => (node === other.name && found.add(content()), 50);
  other.powerOn();
  // Its writer is slow, so that it is a member well before it has the file
  const isMember = () => site.dc?.engine?.replica.nodes.get(other.name)?.condition === "member";
  during(
    replace(FileSync, "tick", () => () => {}),
    () => {
      site.need("the join", isMember);
      site.run(3_000);
    },
  );
  site.need("the start", () => site.on("shop").length === 3);
  expect([...found]).toEqual(["third"]);
});

test("a node that is not meant to have a file keeps its own, and lacks nothing", () => {
  const { site, other, content, push } = shop();
  other.disk.files.contents.set(PATH, "its own");
  site.dc!.disk.files.contents.set("/etc/marker", "");
  push("first", 5_000, "/etc/marker");
  push("second");
  expect([site.dc!.disk.files.contents.get(PATH), content()]).toEqual(["second", "its own"]);
  expect(fileReportOf(site.dc!.engine!.replica.cib, other.name)?.lacking).toBe(0);
});

test("a crash just after a rename does not turn the node's own write into a conflict", () => {
  const { site, other, content, push } = shop();
  push("first");
  push("second", 0);
  site.need("the rename", () => content() === "second", 10_000, 0.5);
  other.powerOff();
  push("third");
  if (!other.up) other.powerOn();
  site.need("the next version", () => content() === "third");
  expect(other.disk.files.kept.size).toBe(0);
});

test("a restart without quorum writes nothing from the old log", () => {
  const { site, other, content, push } = shop();
  for (const text of ["first", "second", "third"]) push(text);
  for (const node of site.nodes) node.powerOff();
  // Without its record, the node would take any version for a first push
  other.disk.files.records = new Map();
  other.disk.files.contents.delete(PATH);
  other.powerOn();
  expect(site.within(30_000, () => content() !== undefined)).toBe(false);
  for (const node of site.nodes) node.powerOn();
  site.need("the file", () => content() !== undefined, 60_000, 1);
  expect(content()).toBe("third");
});

test("a node that never reports its files holds its start for ten seconds, once", () => {
  const { site, other, push } = shop();
  other.reachableEngine!.tasks!.files.tick = () => {};
  push("first");
  const restartMs = (): number => {
    site.meta("shop-clone", { "target-role": "Stopped" });
    site.need("the stop", () => site.on("shop").length === 0);
    const sinceMs = site.now;
    site.meta("shop-clone", { "target-role": "Started" });
    site.need("the other starts", () => site.on("shop").length >= 2, 2_000);
    site.need("the last start", () => site.on("shop").length === 3);
    return Math.floor((site.now - sinceMs) / 2_000) * 2_000;
  };
  expect([restartMs(), restartMs()]).toEqual([10_000, 0]);
});

test.each([false, true])(
  "a late node is awaited again for a new push; forgotten: %s",
  (forgets) => {
    const { site, other, push } = shop();
    const { files } = other.reachableEngine!.tasks!;
    const startsAtOnce = (text: string): boolean => {
      site.meta("shop-clone", { "target-role": "Stopped" });
      site.need("the stop", () => site.on("shop").length === 0);
      files.tick = () => {};
      push(text);
      site.meta("shop-clone", { "target-role": "Started" });
      const isEarly = site.within(5_000, () => site.on("shop").length === 3);
      site.need("the last start", () => site.on("shop").length === 3);
      Reflect.deleteProperty(files, "tick");
      site.run(5_000);
      const expected = sharedFiles(site.dc!.engine!.replica).get(PATH)!.version;
      if (forgets) site.send({ kind: "document", name: fileDocument(PATH), expected, text: "" });
      site.run(5_000);
      return isEarly;
    };
    expect([startsAtOnce("first"), startsAtOnce("second")]).toEqual([false, false]);
  },
);

test("a start does not wait for the pushes that follow it", () => {
  const { site, other, push } = single();
  site.modify("constraints", `<constraints>${prefer("shop", other.name, 1_000)}</constraints>`);
  const sinceMs = site.now;
  // Like the restore of a backup, this pushes again as soon as the node has reported
  for (let number = 0; site.on("shop")[0] !== other.name; number++) {
    const reported = () =>
      other.reachableEngine!.tasks!.attributes.get(other.name, "#private:#files");
    const before = reported();
    push(`version ${number}`, 0);
    site.need("the report", () => reported() !== before, 10_000, 0.5);
  }
  expect(site.now - sinceMs).toBeLessThan(5_000);
});

test("a migration waits for the files of its target", () => {
  const resources = primitive("shop", { "allow-migrate": true });
  const { site, other, push, found } = single({ resources });
  const slowWriter = replace(FileSync, "tick", () => () => {});
  during(slowWriter, () => {
    push("second");
    site.modify("constraints", `<constraints>${prefer("shop", other.name, 1_000)}</constraints>`);
    site.run(3_000);
  });
  site.need("the migration", () => site.on("shop")[0] === other.name);
  expect([site.changes(0).at(-1)?.startsWith("start"), found]).toEqual([false, ["second"]]);
});

test("a witness writes no file, and is not reported for that", () => {
  const { site, push } = shop(["n3"]);
  push("first");
  expect(site.nodes.map(({ disk }) => disk.files.contents.size)).toEqual([1, 1, 0]);
  expect(site.dc!.engine!.replica.view.members.map(({ node }) => node)).toEqual(["n1", "n2"]);
});

test.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(
  "edits, pushes and restores under random faults, seed %i",
  { timeout: 120_000 },
  (seed) => {
    const options = { ...NO_EXTRAS, seed, sharedFiles: true, backgroundTasks: true };
    expect(runScenario(options).violation).toBeNull();
  },
);
