/** Trouble in one pair of servers stays in that pair. Times are virtual, and so repeatable. */
import { expect, test } from "vitest";
import { group, prefer } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const PAIRS = { mgs: ["n1", "n2"], a: ["n3", "n4"], b: ["n5", "n6"] } as const;
const EXCLUSIVE = 'resource-discovery="exclusive"';
const PAUSE = { lastsMs: 20_000, stopsClock: false, buffered: 2_000, readsFirst: true };
/** Heartbeats and ticks fall differently in two runs. */
const JITTER_MS = 250;

/** n2 is the DC. */
function pairedSite(): ScriptedSite {
  const targets = Object.entries(PAIRS);
  const locations = targets.map(
    ([id, [home, partner]]) => prefer(id, home, 20, EXCLUSIVE) + prefer(id, partner, 10, EXCLUSIVE),
  );
  const orders = ["a", "b"].map(
    (id) => `<rsc_order id="o-${id}" first="mgs" then="${id}" kind="Optional"/>`,
  );
  const site = new ScriptedSite({
    nodes: 6,
    resources: targets.map(([id]) => group(id, `${id}-pool`, `${id}-fs`)).join(""),
    constraints: [...locations, ...orders].join(""),
    properties: { "pause-tolerance": "30s", "stonith-action": "off" },
  });
  site.need("the targets", () => targets.every(([id]) => site.on(`${id}-fs`).length > 0));
  site.meta("mgs", { owner: "ops" });
  site.lead(site.node("n2"));
  return site;
}

function elect(site: ScriptedSite): void {
  const old = site.dc!;
  old.onInput({ kind: "resign" });
  site.need("another DC", () => ![undefined, old].includes(site.dc));
}

function unplug(site: ScriptedSite, node: string): void {
  site.world.power.unplug(node);
  site.node(node).powerOff();
}

interface Trial {
  /** The target whose server pauses. */
  readonly troubled: "mgs" | "a";
  readonly election: "none" | "before the loss" | "after the fencing";
}

/** Returns the time from the power loss of n5 until its target runs on n6. */
function recoveryMs({ troubled, election }: Trial, isPaused: boolean): number {
  const site = pairedSite();
  site.takesMs = ({ task }) => (task === "start" ? 500 : 50);
  if (isPaused) site.node(PAIRS[troubled][0]).pause(PAUSE);
  // The plan now needs the paused node, for a restart
  site.modify("resources", `<nvpair id="${troubled}-fs-p-size" name="size" value="1"/>`);
  site.run(2_000);
  if (election === "before the loss") elect(site);
  const lostAtMs = site.now;
  unplug(site, "n5");
  if (election === "after the fencing") {
    site.need(
      "the fencing",
      () => site.dc?.engine?.replica.nodes.get("n5")?.condition === "fenced",
    );
    elect(site);
  }
  site.need("the recovery", () => site.on("b-fs").includes("n6"));
  expect(new Set(site.offs)).toEqual(new Set(["n5"]));
  return site.now - lostAtMs;
}

test.each<Trial>([
  { troubled: "a", election: "none" },
  { troubled: "mgs", election: "none" },
  { troubled: "a", election: "before the loss" },
  { troubled: "a", election: "after the fencing" },
])("a pause of the server of $troubled delays no other pair; election: $election", (trial) => {
  expect(recoveryMs(trial, true)).toBeLessThan(recoveryMs(trial, false) + JITTER_MS);
});

test("an optional order still holds a start while the first resource is being changed", () => {
  const site = pairedSite();
  for (const id of ["mgs", "b"]) site.meta(id, { "target-role": "Stopped" });
  site.run(1_000);
  site.takesMs = ({ task, resource }) => (task === "start" && resource === "mgs-pool" ? 2_000 : 50);
  const beganAtMs = site.now;
  for (const id of ["mgs", "b"]) site.meta(id, { "target-role": "Started" });
  site.run(1_000);
  site.modify("resources", '<nvpair id="mgs-pool-p-size" name="size" value="1"/>');
  site.modify("resources", '<nvpair id="a-fs-p-size" name="size" value="1"/>');
  site.run(500);
  // Its restart would follow the management server's
  expect(site.on("a-fs")).toEqual(["n3"]);
  site.need("the target", () => site.on("b-fs").length > 0);
  const changes = site.changes(beganAtMs);
  expect(changes.slice(0, changes.indexOf("start b-pool@n5"))).toContain("start mgs-fs@n1");
});

test("a node that cannot be fenced holds no start in another pair", () => {
  const site = pairedSite();
  for (const id of ["a", "b"]) site.meta(id, { "target-role": "Stopped" });
  site.run(1_000);
  site.world.power.fail("bmc-n3", "unreachable");
  site.node("n3").powerOff();
  site.need("the loss", () => site.dc?.engine?.replica.view.members.length === 5);
  for (const id of ["a", "b"]) site.meta(id, { "target-role": "Started" });
  site.run(2_000);
  expect([site.on("a-pool"), site.on("b-fs")]).toEqual([[], ["n5"]]);
});

test("a management server that cannot be fenced holds no failover of another pair", () => {
  const site = pairedSite();
  site.world.power.fail("bmc-n1", "unreachable");
  site.node("n1").powerOff();
  site.need("the loss", () => site.dc?.engine?.replica.view.members.length === 5);
  unplug(site, "n5");
  site.run(2_000);
  expect([site.on("mgs-pool"), site.on("b-fs")]).toEqual([[], ["n6"]]);
});

test.each(["paused", "lost"])("a target that was starting on a %s node is held", (fate) => {
  const site = pairedSite();
  site.meta("a", { "target-role": "Stopped" });
  site.run(1_000);
  site.takesMs = ({ task, node }) => (task === "start" && node === "n3" ? 8_000 : 50);
  const beganAtMs = site.now;
  site.meta("a", { "target-role": "Started" });
  site.run(1_000);
  site.modify("constraints", '<rsc_location id="l-a-n3" node="n5"/>');
  site.modify("constraints", '<rsc_location id="l-a-n4" node="n6"/>');
  site.run(500);
  // This DC claims n3 after the edit, but only its memory has the running start
  elect(site);
  site.run(1_000);
  site.world.power.fail("bmc-n3", "unreachable");
  site.node("n3").pause({ ...PAUSE, lastsMs: fate === "lost" ? 600_000 : 10_000 });
  site.run(2_000);
  if (fate === "paused" && site.dc?.name !== "n3") elect(site);
  site.run(fate === "lost" ? 35_000 : 5_000);
  expect(site.changes(beganAtMs)).toEqual(["start a-pool@n3"]);
  site.world.power.heal("bmc-n3");
  site.need("the move", () => site.on("a-fs").includes("n5"));
  expect(site.on("a-pool")).toEqual(["n5"]);
});
