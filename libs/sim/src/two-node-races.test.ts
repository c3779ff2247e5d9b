/** Failures of one of two nodes at the moment when their logs or their votes change. */
import { EXPECTED_PAUSE_ATTRIBUTE } from "@quorate/core";
import { RACE_DELAY_MS, RaftDriver } from "@quorate/policy-engine";
import { expect, onTestFinished, test } from "vitest";
import { clone, pairs, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";
import { crashKernel } from "./faults/kernel-crashes.ts";
import { replace } from "./faults/patch-methods.ts";

test.each([0, 10, 20, 40, 60])(
  "the survivor takes over if its peer dies %i ms after the last stop of its shutdown",
  (afterMs) => {
    const constraints = prefer("app", "n2", 500);
    const site = new ScriptedSite({ nodes: 2, resources: primitive("app"), constraints });
    const leaving = site.node("n2");
    site.need("app", () => site.on("app")[0] === "n2");
    site.lead(leaving);
    site.takesMs = () => 1_000;
    site.attribute("n2", "shutdown", "1");
    site.need("the stop", () => site.on("app").length === 0, 10_000, 1);
    site.run(afterMs);
    leaving.powerOff();
    leaving.unplugged = true;
    site.run(45_000);
    expect(site.node("n1").engine?.twoNodes?.phase).toBe("sole-voter");
    expect(site.on("app")).toEqual(["n1"]);
  },
);

const TOLERANCE_MS = 10_000;
const OFF_MS = 2_000;
/** Covers heartbeat intervals, and a query of the fence device. */
const SLACK_MS = 1_500;

/** n2 has more at stake: the address. Without it, n1 wins the tie. */
function pair(dc: string, options: Partial<ScriptedSiteOptions> = {}): ScriptedSite {
  const site = new ScriptedSite({
    nodes: 2,
    resources: primitive("vip", { priority: 10 }) + clone("proxy"),
    constraints: prefer("vip", "n2", 500),
    world: { watches: true },
    ...options,
  });
  site.need("vip", () => site.on("vip")[0] === "n2");
  site.lead(site.node(dc));
  site.run(22_000);
  site.world.power.slowness = ({ action }) => (action === "off" ? OFF_MS : 200);
  return site;
}

/** Returns how long after now the first `off` for this target is sent. */
function untilOffMs(site: ScriptedSite, target: string): number {
  const sinceMs = site.now;
  site.need(`an off for ${target}`, () => site.offs.includes(target));
  return site.now - sinceMs;
}

function loseInterface(site: ScriptedSite): void {
  site.split(site.node("n2"));
  site.node("n2").kill("vip");
}

test("one node survives if the DC loses its link and its address together", () => {
  const site = pair("n2");
  loseInterface(site);
  site.run(60_000);
  expect([site.offs, site.on("vip")]).toEqual([["n2"], ["n1"]]);
});

test("a degraded primary wins a split against its replica", () => {
  const constraints = prefer("db-clone", "n2", 500).replace("/>", ' role="Promoted"/>');
  const site = new ScriptedSite({ nodes: 2, resources: promotable("db"), constraints });
  site.need("the primary", () => site.on("db", "promoted").join() === "n2");
  site.exitCode = ({ node, resource, task }) =>
    node === "n2" && resource === "db" && task === "monitor" ? 191 : null;
  site.run(25_000);
  site.split(site.node("n2"));
  site.run(30_000);
  expect(site.offs).toEqual(["n1"]);
});

test("one node survives if a start raises the DC's stake in its own log only", () => {
  const site = pair("n2");
  site.meta("vip", { "target-role": "Stopped" });
  site.run(2_000);
  const sinceMs = site.now;
  site.meta("vip", { "target-role": "Started" });
  site.need("the start", () => site.changes(sinceMs).length > 0, 5_000, 1);
  site.split(site.node("n2"));
  site.run(60_000);
  expect([site.offs, site.on("vip")]).toEqual([["n2"], ["n1"]]);
});

test("one node survives if only the DC's log has a fence intent for its peer", () => {
  const site = pair("n1", { properties: { "pause-tolerance": "0s" } });
  const { engine } = site.node("n1");
  const { applied } = engine!.replica;
  site.attribute("n2", "terminate", "true");
  site.need("the request", () => engine!.replica.applied > applied, 5_000, 1);
  site.split(site.node("n2"));
  site.run(60_000);
  expect(site.offs).toEqual(["n1"]);
});

test.each([
  { name: "", restarts: false },
  { name: ", also after a restart of its policy-engine", restarts: true },
])("a DC that cannot know its role fences after both delays$name", ({ restarts }) => {
  const site = pair("n2");
  site.node("n1").crash();
  loseInterface(site);
  site.run(1_000);
  if (restarts) {
    site.node("n2").services.kill("policy-engine");
    site.node("n2").services.start("policy-engine");
  }
  const lateMs = 1_000 + untilOffMs(site, "n1") - TOLERANCE_MS - 2 * RACE_DELAY_MS;
  expect(lateMs).toBeGreaterThanOrEqual(0);
  expect(lateMs).toBeLessThan(2 * SLACK_MS);
});

test('the report "off" ends the wait of a DC that cannot know its role', () => {
  const site = pair("n2");
  loseInterface(site);
  site.run(500);
  site.world.power.unplug("n1");
  site.node("n1").powerOff();
  expect(untilOffMs(site, "n1")).toBeLessThan(TOLERANCE_MS / 2);
});

test("a crash report ends the wait of a DC that cannot know its role", () => {
  const site = pair("n2", { properties: { "crash-reports": true } });
  crashKernel(site.world, site.node("n1"), "panic");
  site.node("n2").kill("vip");
  expect(untilOffMs(site, "n1")).toBeLessThan(SLACK_MS);
});

test("a follower goes by its log's end, even if it has missed the commit", () => {
  const site = pair("n2");
  site.lead(site.node("n1"));
  const { replica } = site.node("n1").engine!;
  const { applied } = replica;
  site.node("n2").kill("vip");
  while (replica.applied === applied) site.world.queue.next(Infinity);
  site.split(site.node("n1"));
  site.node("n1").crash();
  const lateMs = untilOffMs(site, "n1") - TOLERANCE_MS - RACE_DELAY_MS;
  expect(site.node("n2").engine!.replica.applied).toBe(applied);
  expect(lateMs).toBeGreaterThanOrEqual(0);
  expect(lateMs).toBeLessThan(SLACK_MS);
});

test.each([
  { dc: "n1", hung: "n2", delayMs: RACE_DELAY_MS },
  { dc: "n2", hung: "n2", delayMs: RACE_DELAY_MS },
  { dc: "n2", hung: "n1", delayMs: 0 },
])("entries that change no role add no delay: DC $dc, $hung fails", ({ dc, hung, delayMs }) => {
  const site = pair(dc);
  site.node(hung).crash();
  site.attribute(dc, "load", "1", site.node(dc));
  expect(untilOffMs(site, hung)).toBeLessThan(TOLERANCE_MS + delayMs + SLACK_MS);
});

const tolerate = (value: string) => (site: ScriptedSite) =>
  site.modify("crm_config", pairs("cluster_property_set", "opt", { "pause-tolerance": value }));
const announce = (text: string | null) => (site: ScriptedSite) =>
  site.attribute("n1", EXPECTED_PAUSE_ATTRIBUTE, text);

const holdFor = (holdMs: number) => (site: ScriptedSite) => {
  const request = { id: "d", target: "n1", devices: ["bmc-n1"], devicesDigest: "", returnMs: 0 };
  const boots = site.nodes.map(({ name: node, bootId }) => ({ node, bootId }));
  const setup = { id: "d", gateways: ["n2"], boots, holdMs };
  site.send({ kind: "drill", change: { kind: "request", ...request } });
  site.send({ kind: "drill", change: { kind: "switch", ...setup } });
};

function endDrill(site: ScriptedSite): void {
  expect(site.dc!.engine!.replica.drills.current?.phase).toBe("switching");
  const verdict = { phase: "switching", outcome: "failed", detail: "", quarantine: [] } as const;
  site.send({ kind: "drill", change: { kind: "end", id: "d", ...verdict } });
}

/** The target of a drill does not fence, and a DC that is unsure of it takes the second round. */
const DRILL = { lastsMs: 85_000 };
/** Each change moves the deadline by one race delay. */
const DEADLINE_CHANGES = [
  { name: "a longer tolerance", change: tolerate("20s") },
  { name: "a shorter tolerance", before: tolerate("20s"), change: tolerate("10s") },
  { name: "an announced pause", change: announce("20000ms/a") },
  { name: "a cancelled pause", before: announce("21000ms/a"), change: announce(null) },
  { name: "a drill's hold", change: holdFor(20_000), ...DRILL },
  { name: "the end of a drill", before: holdFor(21_000), change: endDrill, ...DRILL },
];

/** Cuts the link when the DC's next entry has got this far. */
function splitWhen(site: ScriptedSite, stage: string): void {
  const dc = site.dc!;
  const { applied } = dc.engine!.replica;
  const follower = site.nodes.find((node) => node !== dc)!;
  const index = (): number =>
    stage === "committed" ? dc.engine!.replica.applied : follower.disk.log.lastIndex;
  if (stage !== "appended") while (index() === applied) site.world.queue.next(Infinity);
  site.split(dc);
}

test.each(
  DEADLINE_CHANGES.flatMap((row) =>
    ["appended", "replicated", "committed"].flatMap((stage) =>
      ["n1", "n2"].map((dc) => ({ ...row, stage, dc })),
    ),
  ),
)(
  "one node survives a split just after DC $dc has $stage $name",
  ({ before, change, stage, dc, lastsMs = 45_000 }) => {
    const site = pair(dc);
    before?.(site);
    site.run(1_000);
    change(site);
    splitWhen(site, stage);
    site.run(lastsMs);
    expect(site.offs).toHaveLength(1);
  },
);

test.each(["n1", "n2"])("a requested fencing of n2 is timed if %s is the DC", (dc) => {
  const site = pair(dc);
  site.attribute("n2", "terminate", "true");
  site.run(10_000);
  const { fences } = site.node("n1").engine!.replica;
  expect(site.offs).toEqual(["n2"]);
  expect(fences.at(-1)?.offTime?.elapsedMs).toBeGreaterThanOrEqual(OFF_MS);
});

test("a DC whose handover fails is still fenced on request", () => {
  const site = pair("n2");
  onTestFinished(
    replace(RaftDriver, "step", (original) => {
      return function (this: RaftDriver, inputs) {
        const ready = original.call(this, inputs);
        return { ...ready, messages: ready.messages.filter(({ kind }) => kind !== "timeoutNow") };
      };
    }),
  );
  site.attribute("n2", "terminate", "true");
  expect(untilOffMs(site, "n2")).toBeLessThan(3_000);
  site.need("the failover", () => site.on("vip")[0] === "n1", TOLERANCE_MS);
});
