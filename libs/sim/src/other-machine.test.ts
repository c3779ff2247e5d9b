/**
 * Another machine starts under the name of n1, with a store that the cluster cannot tell from the
 * original. The simulator has one machine per name, so the previous one is only assumed to run:
 * db must not start until that machine is known to be off.
 */
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";
import { isIn, start } from "./directed/two-node-scenarios.ts";
import type { SimNode } from "./sim-node.ts";

const ADVICE = "Power the previous machine off, then run `quorate fence confirm n1`";

/** db runs on n1, and n2 is the DC. A reboot is over before a silent node is declared lost. */
function started(options: Partial<ScriptedSiteOptions> = {}): ScriptedSite {
  const site = new ScriptedSite({
    resources: primitive("db"),
    constraints: prefer("db", "n1", 50),
    properties: { "pause-tolerance": "60s" },
    ...options,
  });
  site.need("db", () => site.on("db").includes("n1"));
  site.lead(site.node("n2"));
  site.run(15_000);
  return site;
}

function moveToOtherMachines(nodes: readonly SimNode[]): void {
  for (const node of nodes) {
    node.powerOff();
    node.swapMachine();
    node.powerOn();
  }
}

function recordOf(site: ScriptedSite, node = "n1") {
  return site.dc?.engine?.replica.nodes.get(node);
}

function stop(site: ScriptedSite, node: string): void {
  site.attribute(node, "shutdown", "1");
  site.need("the leave", () => recordOf(site, node)?.condition === "left");
  site.node(node).powerOff();
  site.run(5_000);
}

function advice(node: SimNode): string {
  return JSON.stringify(conditionsOn(node));
}

/** Returns the error message, or "done". */
function confirm(site: ScriptedSite, on: string, target = "n1"): string {
  let answer = "no answer";
  const requestId = `request-${site.world.nextNumber()}`;
  const command = { kind: "fenceConfirmed", target, by: "root", atMs: 0, requestId } as const;
  site
    .node(on)
    .request(requestId, command, ({ error }) => void (answer = error?.message ?? "done"));
  site.run(3_000);
  return answer;
}

function expectRecovery(site: ScriptedSite): void {
  site.run(90_000);
  expect(site.on("db")).toHaveLength(1);
  const { bootId, identity: machine } = site.node("n1");
  expect(recordOf(site)).toMatchObject({ condition: "member", bootId, machine });
}

describe.each([3, 2])("%i nodes", (nodes) => {
  test("a reboot of the same machine needs no fencing", () => {
    const site = started({ nodes });
    site.node("n1").reboot();
    expectRecovery(site);
    expect(site.offs).toEqual([]);
  });

  test.each(["n1", "n2"])("without a working device, a confirmation on %s suffices", (on) => {
    const site = started({ nodes });
    site.world.power.fail("bmc-n1", "login");
    moveToOtherMachines([site.node("n1")]);
    site.run(120_000);
    expect(site.on("db")).toEqual([]);
    expect(advice(site.node(on))).toContain(ADVICE);
    expect(confirm(site, on)).toBe("done");
    expectRecovery(site);
    expect(confirm(site, "n2")).toContain("still reachable");
  });

  test("a cold start frees nothing, even if the new machine is elected", () => {
    const site = started({ nodes });
    site.world.power.fail("bmc-n1", "login");
    for (const node of site.nodes) node.powerOff();
    site.node("n1").swapMachine();
    for (const node of site.nodes) node.powerOn();
    const isElected = (): boolean => {
      if (site.dc?.name !== "n1") site.dc?.onInput({ kind: "resign" });
      return site.dc?.name === "n1";
    };
    site.need("the election of n1", isElected, 60_000, 1);
    site.run(200_000);
    expect([site.on("db"), site.dc?.name === "n1"]).toEqual([[], false]);
    expect(confirm(site, "n2")).toBe("done");
    expectRecovery(site);
  });

  test("a cluster that is restored onto new machines starts, and fences nobody", () => {
    const site = started({ nodes });
    const images = site.nodes.map(({ disk }) => disk.copy(true));
    for (const node of site.nodes) node.powerOff();
    site.nodes.forEach((node, at) => node.swapDisk(images[at]));
    moveToOtherMachines(site.nodes.slice(1));
    site.run(40_000);
    moveToOtherMachines([site.node("n1")]);
    expectRecovery(site);
    expect(site.offs).toEqual([]);
  });

  test("a mainboard that is replaced after a fencing needs no second one", () => {
    const site = started({ nodes, properties: { "stonith-action": "off" } });
    site.node("n1").powerOff();
    site.need("the failover", () => site.on("db").length === 1);
    moveToOtherMachines([site.node("n1")]);
    expectRecovery(site);
    expect(site.offs).toEqual(["n1"]);
  });
});

test("a device that switches the previous machine frees its resources", () => {
  const site = started();
  site.world.power.miswired.add("n1");
  moveToOtherMachines([site.node("n1")]);
  site.need("the fencing", () => site.offs.length > 0);
  expect(site.on("db")).toEqual([]);
  expectRecovery(site);
  const { fences } = site.dc!.engine!.replica;
  expect(fences).toMatchObject([{ action: "off", outcome: "succeeded" }]);
  expect(fences[0]!.contradicted).toBeUndefined();
});

test("a device that switches the new machine frees nothing, and is not used again", () => {
  const site = started();
  moveToOtherMachines([site.node("n1")]);
  site.run(200_000);
  expect([site.offs, site.on("db"), site.node("n1").powered]).toEqual([["n1"], [], false]);
  expect(advice(site.node("n2"))).toContain(ADVICE);
  expect(advice(site.node("n2"))).toContain("Power the PREVIOUS machine named n1 off");
  expect(advice(site.node("n2"))).not.toContain("Power it off");

  site.node("n1").powerOn();
  site.run(200_000);
  expect([site.offs, site.on("db")]).toEqual([["n1"], []]);
  expect(confirm(site, "n2")).toBe("done");
  expectRecovery(site);
});

test("a DC that has never heard the new machine does not fence by name", () => {
  const site = started();
  stop(site, "n3");
  moveToOtherMachines([site.node("n1")]);
  site.run(60_000);
  site.node("n1").powerOff();
  site.node("n3").powerOn();
  site.run(60_000);
  site.lead(site.node("n3"));
  site.run(100_000);
  expect([site.offs, site.on("db")]).toEqual([[], []]);
  expect(advice(site.node("n3"))).toContain(ADVICE);
  expect(confirm(site, "n3")).toBe("done");
  site.need("db", () => site.on("db").length === 1);
});

test("an attempt whose result is lost with the DC is not repeated", () => {
  const site = started();
  moveToOtherMachines([site.node("n1")]);
  site.need("the power-off", () => !site.node("n1").powered);
  site.node("n2").reboot();
  site.run(60_000);
  site.node("n1").powerOn();
  site.run(100_000);
  expect([site.offs, site.on("db")]).toEqual([["n1"], []]);
});

test.each([3, 2])("%i nodes: a new machine whose vote is needed is not switched off", (nodes) => {
  const site = started({ nodes });
  if (nodes === 3) stop(site, "n3");
  moveToOtherMachines([site.node("n1")]);
  site.run(100_000);
  expect([site.offs, site.on("db")]).toEqual([[], []]);
  expect(advice(site.node("n2"))).toContain(ADVICE);
  expect(confirm(site, "n2")).toBe("done");
  expectRecovery(site);
});

test("the watchdog frees nothing while the quorum needs the new machine's vote", () => {
  const properties = { "pause-tolerance": "60s", "stonith-watchdog-timeout": "-1" };
  const site = started({ nodes: 2, properties, world: { watchdogs: true } });
  site.world.power.fail("bmc-n1", "login");
  moveToOtherMachines([site.node("n1")]);
  site.run(120_000);
  expect(site.on("db")).toEqual([]);
  expect(confirm(site, "n2")).toBe("done");
  expectRecovery(site);
});

test("two new machines of three are not switched off", () => {
  const site = started({
    resources: primitive("db") + primitive("web"),
    constraints: prefer("db", "n1", 50) + prefer("web", "n3", 50),
  });
  for (const node of site.nodes) node.powerOff();
  moveToOtherMachines([site.node("n1"), site.node("n3")]);
  site.node("n2").powerOn();
  site.run(150_000);
  expect([site.offs, site.on("db"), site.on("web")]).toEqual([[], [], []]);
  expect([confirm(site, "n2"), confirm(site, "n2", "n3")]).toEqual(["done", "done"]);
  expectRecovery(site);
});

test("one of two nodes does not become the sole voter through a new machine", () => {
  const site = started({ nodes: 2 });
  const n2 = site.node("n2");
  site.world.power.fail("bmc-n1", "login");
  moveToOtherMachines([site.node("n1")]);
  site.run(60_000);
  expect(n2.engine!.electorate.voters).toEqual(["n1", "n2"]);

  site.node("n1").powerOff();
  site.run(60_000);
  expect([n2.engine!.electorate.voters, site.on("db")]).toEqual([["n1", "n2"], []]);
  expect(confirm(site, "n2")).toBe("done");
  site.need("db", () => site.on("db").length === 1);
});

test("one of two nodes starts nothing after a reboot beside a new machine", () => {
  const site = started({
    nodes: 2,
    resources: primitive("db") + primitive("web"),
    constraints: prefer("db", "n1", 50) + prefer("web", "n2", 50),
  });
  // The previous n1 may have fenced n2, and taken web
  for (const node of site.nodes) node.powerOff();
  moveToOtherMachines([site.node("n1")]);
  site.node("n2").powerOn();
  site.run(200_000);
  expect([site.on("db"), site.on("web")]).toEqual([[], []]);
  expect(confirm(site, "n2")).toBe("done");
  site.need("web", () => site.on("web").length === 1);
});

test("a node that is restored after the rest of the cluster is admitted", () => {
  const site = started({ properties: { "pause-tolerance": "10s" } });
  site.world.power.fail("bmc-n1", "login");
  site.node("n1").powerOff();
  moveToOtherMachines(site.nodes.slice(1));
  site.need("the loss", () => recordOf(site)?.condition === "fencing", 300_000);
  moveToOtherMachines([site.node("n1")]);
  expectRecovery(site);
});

test("a fencing in progress does not count if it ends after the new machine has started", () => {
  const site = started({ properties: { "pause-tolerance": "10s" } });
  site.world.power.slowness = ({ action }) => (action === "off" ? 8_000 : 0);
  site.node("n1").powerOff();
  site.need("the fencing", () => site.offs.length > 0);
  moveToOtherMachines([site.node("n1")]);
  site.run(200_000);
  expect(site.on("db")).toEqual([]);
  expect(confirm(site, "n2")).toBe("done");
  site.node("n1").powerOn();
  expectRecovery(site);
});

test("a sole voter on a new machine waits for the confirmation", () => {
  const site = started({ nodes: 2 });
  site.attribute("n2", "shutdown", "1");
  site.need("the sole voter", () => site.node("n1").engine?.twoNodes?.phase === "sole-voter");
  site.run(5_000);
  moveToOtherMachines([site.node("n1")]);
  site.run(200_000);
  expect(site.on("db")).toEqual([]);
  expect(confirm(site, "n1")).toBe("done");
  expectRecovery(site);
});

test.each(["waits", "asks to leave"])(
  "a new machine that %s frees nothing of a stopped node",
  (it) => {
    const site = started();
    site.attribute("n1", "maintenance", "true");
    site.run(2_000);
    site.attribute("n1", "shutdown", "1");
    site.need("the leave", () => recordOf(site)?.condition === "left");
    const { bootId } = site.node("n1");
    moveToOtherMachines([site.node("n1")]);
    site.need("the boot", () => site.node("n1").engine?.raftStatus.leader === "n2", 60_000, 1);
    if (it === "asks to leave") site.attribute("n1", "shutdown", "2", site.node("n1"));
    site.run(60_000);
    expect([recordOf(site)?.bootId, site.offs]).toEqual([bootId, []]);
    expect(confirm(site, "n2")).toBe("done");
    expect(recordOf(site)?.bootId).toBe(site.node("n1").bootId);
  },
);

test("the machines are recorded once the feature level is raised, without a reboot", () => {
  const site = started({ world: { foundingLevel: 9 } });
  const machines = () => site.nodes.map(({ name }) => recordOf(site, name)?.machine);
  expect(machines()).toEqual([undefined, undefined, undefined]);
  const sinceMs = site.now;
  site.send({ kind: "featureLevel", level: 10 });
  site.run(10_000);
  expect(machines()).toEqual(site.nodes.map(({ identity }) => identity));
  expect(site.changes(sinceMs)).toEqual([]);
});

test("the boot of a new machine does not end the wait for SBD", () => {
  const { stage, n1, n2 } = start({ sbd: true });
  n2.powerOff();
  stage.await("n1 does not fence", 60_000, isIn(n1, "fencing"));
  moveToOtherMachines([n2]);
  stage.awaitFencing("succeeded", n1);
  expect(n1.engine!.replica.fences.map(({ detail }) => detail).join()).toContain("waited");
});
