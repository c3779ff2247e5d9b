/** A node is stopped while its resources are unmanaged, so they run on without a monitor. */
import type { NodeName } from "@quorate/core";
import { fenceRequest, stoppedFenceRequest, whyNotFenced } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import {
  beside,
  clone,
  group,
  order,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

type Switch = (site: ScriptedSite, isOn: boolean) => void;

const ofCluster: Switch = (site, isOn) =>
  site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": isOn }));
const ofNode: Switch = (site, isOn) => site.attribute("n1", "maintenance", String(isOn));
const KINDS: Readonly<Record<string, Switch>> = {
  cluster: ofCluster,
  node: ofNode,
  resource: (site, isOn) => site.meta("db", { maintenance: isOn }),
  "is-managed": (site, isOn) => site.meta("db", { "is-managed": !isOn }),
};
const UNFENCED = { properties: { "stonith-enabled": false } };
const STRANDED = ["resource-on-stopped-node db n1"];

/** db runs on n1, and the cluster has settled. */
function started(options: Partial<ScriptedSiteOptions> = {}): ScriptedSite {
  const constraints = prefer("db", "n1", 50);
  const site = new ScriptedSite({ resources: primitive("db"), constraints, ...options });
  site.need("db", () => site.on("db").includes("n1"));
  site.run(15_000);
  return site;
}

function stop(site: ScriptedSite, maintenance: Switch): ScriptedSite {
  maintenance(site, true);
  site.run(2_000);
  site.attribute("n1", "shutdown", "1");
  site.need("the leave", () => conditionOf(site) === "left");
  site.run(3_000);
  site.calls.length = 0;
  return site;
}

function stranded(options: Partial<ScriptedSiteOptions> = {}, kind = ofCluster): ScriptedSite {
  const site = stop(started(options), kind);
  kind(site, false);
  site.run(30_000);
  return site;
}

function replicaOf(site: ScriptedSite) {
  return site.dc!.engine!.replica;
}

function conditionOf(site: ScriptedSite) {
  return site.dc?.engine?.replica.nodes.get("n1")?.condition;
}

function critical(site: ScriptedSite): readonly string[] {
  return conditionsOn(site.dc)
    .filter(({ severity, resource }) => severity === "critical" && resource !== null)
    .map(({ kind, resource, node }) => `${kind} ${resource} ${node}`);
}

/** Returns the error message, or "done". */
function ask(site: ScriptedSite, command): string {
  let answer = "no answer";
  const requestId = `request-${site.world.nextNumber()}`;
  const stamp = { atMs: site.dc!.time().wallMs, requestId };
  site.dc!.request(requestId, { by: "root", ...command, ...stamp }, ({ error }) => {
    answer = error?.message ?? "done";
  });
  site.run(1_000);
  return answer;
}

const change = (site: ScriptedSite, word: "remove" | "replace"): string =>
  ask(site, { kind: "members", change: word, node: "n1" });
const confirm = (site: ScriptedSite): string => ask(site, { kind: "fenceConfirmed", target: "n1" });

/** Acts like `quorate fence node n1 --off`. */
function fence(site: ScriptedSite): void {
  const about = { atMs: 0, requestId: "", node: "n1" };
  const asked = { action: "off", by: "root" } as const;
  expect(whyNotFenced(replicaOf(site), "n1")).toBeNull();
  ask(site, fenceRequest(asked, about));
  ask(site, stoppedFenceRequest(replicaOf(site), asked, about));
  site.run(20_000);
}

/** The machine ends, but its outlet still has power. */
function halt(site: ScriptedSite): void {
  site.node("n1").powerOff();
  site.run(10_000);
}

function switchOff(site: ScriptedSite): void {
  site.world.power.unplug("n1");
  site.node("n1").powerOff();
}

const elsewhere = (nodes: readonly NodeName[]): boolean => nodes.length === 1 && nodes[0] !== "n1";

describe("the end of maintenance", () => {
  test.each([
    ...Object.entries(KINDS).map(([name, kind]) => ({ name, kind, options: {} })),
    { name: "two-node mode", kind: ofCluster, options: { nodes: 2 } },
    { name: "fencing disabled", kind: ofCluster, options: UNFENCED },
  ])("$name: nothing is fenced or started, until the node returns", ({ kind, options }) => {
    const site = stranded(options, kind);
    expect([site.offs, site.changes(0), critical(site)]).toEqual([[], [], STRANDED]);

    site.attribute("n1", "shutdown", null);
    site.run(30_000);
    expect([site.offs, site.changes(0), critical(site)]).toEqual([[], [], []]);
    expect(site.calls.some(({ node, intervalMs }) => node === "n1" && intervalMs > 0)).toBe(true);
  });

  test.each([3, 2])("%i nodes: a requested fencing frees the resource", (nodes) => {
    const site = stranded({ nodes });
    fence(site);
    expect([site.offs, elsewhere(site.on("db")), critical(site)]).toEqual([["n1"], true, []]);
  });

  test.each([3, 2])("%i nodes: the node is fenced once its device reports it off", (nodes) => {
    const site = stranded({ nodes });
    switchOff(site);
    site.need("the failover", () => elsewhere(site.on("db")), 30_000);
  });

  test("a node that is off is left alone while the maintenance lasts", () => {
    const site = stop(started(), ofNode);
    switchOff(site);
    site.run(40_000);
    expect([site.offs, site.on("db")]).toEqual([[], []]);
    ofNode(site, false);
    site.need("the failover", () => elsewhere(site.on("db")), 30_000);
  });

  test("a node whose services have ended, but that has power, is not fenced", () => {
    const site = stranded();
    site.split(site.node("n1"));
    site.run(60_000);
    expect([site.offs, site.on("db"), critical(site)]).toEqual([[], ["n1"], STRANDED]);
  });

  test("a node that left at the system's shutdown is fenced", () => {
    const site = started();
    site.attribute("n1", "#system-shutdown", "1");
    ofCluster(stop(site, ofCluster), false);
    site.run(20_000);
    expect([site.offs, elsewhere(site.on("db"))]).toEqual([["n1"], true]);
  });

  test("a reboot frees the resource", () => {
    const site = stranded();
    site.node("n1").reboot();
    site.run(60_000);
    expect([site.offs, site.on("db").length, critical(site)]).toEqual([[], 1, []]);
  });

  test("a probe that failed before the node left does not get it fenced", () => {
    const site = started();
    ofCluster(site, true);
    site.exitCode = ({ resource, node }) => (resource === "db" && node === "n1" ? 1 : null);
    site.cleanup("db", "n1");
    site.run(2_000);
    site.attribute("n1", "shutdown", "1");
    site.run(10_000);
    expect(conditionOf(site)).toBe("left");
    ofCluster(site, false);
    site.run(30_000);
    expect([site.offs, site.on("db"), critical(site)]).toEqual([[], ["n1"], STRANDED]);
  });

  test.each(Object.keys(KINDS))("nor does a start that fails during %s maintenance", (name) => {
    const site = started();
    site.takesMs = ({ task }) => (task === "start" ? 2_000 : 50);
    site.exitCode = ({ task }) => (task === "start" ? 1 : null);
    site.node("n1").agents.lose("db");
    site.need("the restart", () => site.changes(site.now - 1_000).includes("start db@n1"));
    stop(site, (_, isOn) => {
      KINDS[name](site, isOn);
      site.run(3_000);
    });
    site.run(10_000);
    expect(site.offs).toEqual([]);
  });

  test("dependents on other nodes keep running, and are monitored", () => {
    const site = stranded({
      resources: group("base", "disk", "db") + primitive("web") + primitive("ip"),
      constraints:
        prefer("base", "n1", 50) +
        prefer("web", "n2", 50) +
        order("base", "web") +
        beside("ip", "web"),
    });
    expect([site.offs, site.changes(0)]).toEqual([[], []]);
    expect(critical(site)).toEqual(["resource-on-stopped-node base n1"]);
    expect(site.calls.some((one) => one.resource === "web" && one.intervalMs > 0)).toBe(true);
  });

  test.each([
    { name: "group", resources: group("base", "disk", "db"), first: "base", action: "start" },
    { name: "primary", resources: promotable("db"), first: "db-clone", action: "promote" },
  ])("no further dependent of a $name starts", ({ resources, first, action }) => {
    const role = action === "promote" ? 'role="Promoted"' : "";
    const site = stranded({
      resources: resources + primitive("web") + group("late", "a", "b"),
      constraints:
        prefer(first, "n1", 50, role) +
        ["web", "late"].map((id) => prefer(id, "n2", 50) + order(first, id, action)).join(""),
    });
    site.meta("late", { "target-role": "Stopped" });
    site.run(5_000);
    site.meta("late", { "target-role": "Started" });
    site.run(20_000);
    expect(site.changes(0)).toEqual(["stop b@n2", "stop a@n2"]);
    site.attribute("n1", "shutdown", null);
    site.need("the dependent", () => site.on("b").length === 1, 30_000);
  });

  test("the other instances of a clone are recovered", () => {
    const site = stranded({ resources: clone("db"), constraints: "" });
    expect([site.offs, site.changes(0)]).toEqual([[], []]);
    expect(critical(site)).toEqual(["resource-on-stopped-node db-clone n1"]);
    site.node("n2").agents.lose("db");
    site.run(20_000);
    expect([site.offs, site.changes(0)]).toEqual([[], ["stop db@n2", "start db@n2"]]);
  });

  test("a primary on the node gets no rival, until the node is fenced", () => {
    const constraints = prefer("db-clone", "n1", 50, 'role="Promoted"');
    const site = stranded({ resources: promotable("db"), constraints });
    expect([site.offs, site.changes(0), site.on("db", "promoted")]).toEqual([[], [], ["n1"]]);
    expect(critical(site)).toEqual(["resource-on-stopped-node db-clone n1"]);
    fence(site);
    expect(elsewhere(site.on("db", "promoted"))).toBe(true);
  });

  test("a replica on the node does not keep a failed primary from being replaced", () => {
    const constraints = prefer("db-clone", "n2", 50, 'role="Promoted"');
    const site = stranded({ resources: promotable("db"), constraints });
    expect([site.changes(0), site.on("db", "promoted")]).toEqual([[], ["n2"]]);
    site.attribute("n2", "standby", "on");
    site.run(20_000);
    expect([site.offs, site.on("db", "promoted")]).toEqual([[], ["n3"]]);
  });

  test("a resource that was deleted meanwhile does not get the node fenced", () => {
    const site = stop(started({ constraints: "" }), ofCluster);
    const xml = '<primitive id="db"/>';
    const operation = { kind: "delete", section: "resources", xml, parentId: null };
    expect(ask(site, { kind: "cib", operation })).toBe("done");
    ofCluster(site, false);
    site.run(30_000);
    expect([site.offs, critical(site)]).toEqual([[], STRANDED]);
    expect(change(site, "remove")).toContain("may still run db");
  });

  test("the cluster stops and starts without fencing the node", () => {
    const site = stranded({ resources: primitive("db") + primitive("web") });
    site.clusterStop("stop");
    site.need("the stop", () => site.dc?.engine?.replica.view.members.length === 0);
    site.clusterStop("");
    site.run(60_000);
    expect([site.offs, site.on("db"), site.on("web").length]).toEqual([[], ["n1"], 1]);
    expect(critical(site)).toEqual(STRANDED);
  });
});

describe("removal and replacement", () => {
  test.each(Object.entries(KINDS))("%s maintenance: remove waits for a fencing", (_, kind) => {
    const site = stop(started(), kind);
    expect(change(site, "remove")).toMatch(/may still run db.*quorate fence node n1 --off/);
    fence(site);
    expect([site.offs, change(site, "remove")]).toEqual([["n1"], "done"]);
    kind(site, false);
    site.need("the failover", () => elsewhere(site.on("db")), 10_000);
  });

  test.each([
    { name: "three nodes", options: {} },
    { name: "two-node mode", options: { nodes: 2 } },
    { name: "fencing disabled", options: UNFENCED },
  ])("$name: remove waits for the confirmation that the node is off", ({ options }) => {
    const site = stop(started(options), ofNode);
    expect(confirm(site)).toContain("still reachable");
    halt(site);
    const refusal = change(site, "remove");
    expect(refusal).toContain("quorate fence confirm n1");
    expect(refusal.includes("fence node")).toBe(options !== UNFENCED);
    expect([confirm(site), change(site, "remove")]).toEqual(["done", "done"]);
    site.need("the failover", () => elsewhere(site.on("db")), 10_000);
  });

  test("a removal causes a decision", () => {
    const resources =
      primitive("db") + clone("ip", { "globally-unique": true, "clone-node-max": 3 });
    const site = started({ resources });
    site.attribute("n1", "shutdown", "1");
    site.run(20_000);
    expect(site.on("ip:2")).toHaveLength(1);
    // `clone-max` is the number of nodes
    expect(change(site, "remove")).toBe("done");
    expect(site.on("ip:2")).toEqual([]);
  });

  test("another machine with the name frees nothing, and waits for the confirmation", () => {
    const site = stop(started(), ofNode);
    const node = site.node("n1");
    halt(site);
    node.swapDisk();
    node.powerOn();
    site.run(30_000);
    expect(change(site, "replace")).toContain("quorate fence confirm n1");
    expect([conditionOf(site), site.on("db")]).toEqual(["left", []]);

    halt(site);
    expect(confirm(site)).toBe("done");
    node.powerOn();
    site.run(30_000);
    expect([change(site, "replace"), site.on("db").length]).toEqual(["done", 1]);
  });

  describe("before a member is declared lost", () => {
    test.each([
      { name: "a new machine is admitted only after a fencing", disk: "empty", offs: ["n1"] },
      { name: "its old image is admitted only after a fencing", disk: "image", offs: ["n1"] },
      { name: "the same machine is admitted at once", disk: "same", offs: [] },
      { name: "a cold start admits its image", disk: "image", offs: [], others: ["n2", "n3"] },
    ])("$name", ({ disk, offs, others = [] }) => {
      const site = started({ properties: { "pause-tolerance": "60s" } });
      const [node, image] = [site.node("n1"), site.node("n1").disk.copy(true)];
      site.lead(site.node("n2"));
      site.attribute("n2", "note", "the image lacks this entry");
      site.run(15_000);
      const all = [node, ...others.map((name) => site.node(name))];
      for (const one of all) one.powerOff();
      if (disk !== "same") node.swapDisk(disk === "image" ? image : undefined);
      for (const one of all) one.powerOn();
      site.run(120_000);
      expect([site.offs, site.on("db").length, conditionOf(site)]).toEqual([offs, 1, "member"]);
    });
  });

  test("a cluster that is restored as a whole fences nobody, even if a node is late", () => {
    const site = started({ resources: clone("db"), constraints: "" });
    const nodes = ["n1", "n2", "n3"].map((name) => site.node(name));
    const images = nodes.map(({ disk }) => disk.copy(true));
    for (const node of nodes) node.powerOff();
    nodes.forEach((node, at) => node.swapDisk(images[at]));
    for (const node of nodes.slice(0, 2)) node.powerOn();
    site.run(70_000);
    nodes[2].powerOn();
    site.run(30_000);
    expect([site.offs, site.on("db")]).toEqual([[], ["n1", "n2", "n3"]]);
  });

  test("a request to stop another machine with the name frees nothing", () => {
    const site = stop(started({}), ofNode);
    halt(site);
    site.node("n1").swapDisk();
    site.node("n1").powerOn();
    site.run(10_000);
    site.attribute("n1", "shutdown", "2");
    site.run(10_000);
    expect([conditionOf(site), site.changes(0)]).toEqual(["left", []]);
  });

  test.each(["n1", "n3"])("a request on %s stops the same machine after its reboot", (via) => {
    const site = stop(started(), ofNode);
    site.clusterStop("stop");
    site.need("the stop", () => site.dc?.engine?.replica.view.members.length === 0);
    site.lead(site.node("n2"));
    site.node("n1").reboot();
    site.need("the boot", () => site.node("n1").engine?.raftStatus.leader === "n2");
    site.attribute("n1", "shutdown", "2", site.node(via));
    site.run(3_000);
    expect(replicaOf(site).nodes.get("n1")).toMatchObject({ bootId: site.node("n1").bootId });
  });

  test("a new store in the same boot is accepted once the node is started", () => {
    const site = stop(started(), ofNode);
    site.node("n1").emptyStore();
    site.run(10_000);
    expect(change(site, "replace")).toContain("quorate node start n1");
    site.attribute("n1", "shutdown", null);
    site.run(10_000);
    expect([change(site, "replace"), site.offs, site.changes(0)]).toEqual(["done", [], []]);
  });
});
