/** Tests when a PVFS2 server is held because its disk has died, and when it is not. */
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { beside, clone, group, order, prefer } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const MINUTE_MS = 60_000;
const NODES = ["n1", "n2", "n3"];
const ISCSI = {
  resources: clone("iscsi", { interleave: true }),
  constraints: order("iscsi-clone", "g") + beside("g", "iscsi-clone"),
};

/** The server runs on n1. The nodes in `site.dead` cannot read its disk. */
function running({ providers = ["ip", "fs"], resources = "", constraints = "" } = {}) {
  const members = group("g", ...providers, "server")
    .replace(/(id="server".*?)Simulated/, "$1PVFS2")
    .replaceAll(/(<primitive id="(?:fs|meta)".*?)Simulated/g, "$1Filesystem");
  const site = new ScriptedSite({
    resources: members + resources,
    constraints: prefer("g", "n1", 50) + prefer("g", "n2", 20) + constraints,
  });
  site.dead = [];
  site.failing = () => false;
  site.exitCode = (call) => {
    const { resource, task, node } = call;
    const reads = task === "start" || (task === "monitor" && site.on("fs").includes(node));
    return site.failing(call) || (resource === "fs" && reads && site.dead.includes(node))
      ? 1
      : null;
  };
  site.world.causeOf = ({ resource, task }) =>
    ["fs", "iscsi"].includes(resource) && task === "start" ? "disk" : null;
  site.need("the server", () => site.on("server").length > 0);
  site.run(15_000);
  return site;
}

function cutIscsi(site, nodes) {
  site.failing = ({ resource, task, node }) =>
    resource === "iscsi" &&
    nodes.includes(node) &&
    (task === "start" || (task === "monitor" && site.on(resource).includes(node)));
}

/** Leaves the server on n3, and failed starts on the other nodes. */
function bootBeforeArray(site) {
  powerCycleBeforeArray(site);
  expectNoHold(site);
  expect(site.on("server")).toEqual(["n3"]);
}

const isRaised = (site) =>
  conditionsOn(site.dc).some(
    ({ kind, severity }) => kind === "pvfs2-disk" && severity === "critical",
  );

function acknowledge(site) {
  const { version, text } = site.dc.engine.replica.documents.get("storage-spaces");
  const changed = text.replace("fault/server dead", "fault/server acknowledged");
  site.send({ kind: "document", name: "storage-spaces", expected: version, text: changed });
}

function expectHoldAfterReturn(site) {
  const sinceMs = site.now;
  site.dead = [];
  site.failing = () => false;
  site.need("a mount", () => site.on("fs").length > 0, 3 * MINUTE_MS);
  site.run(3 * MINUTE_MS);
  expect(site.changes(sinceMs).join()).not.toContain("start server");
  expect(isRaised(site)).toBe(true);
  acknowledge(site);
  site.need("the server", () => site.on("server").length > 0, 5_000);
  site.run(5_000);
  expect(isRaised(site)).toBe(false);
}

function expectNoHold(site) {
  site.need("the server", () => site.on("server").length > 0, 3 * MINUTE_MS);
  site.run(5_000);
  expect(isRaised(site)).toBe(false);
  expect(site.dc.engine.replica.documents.get("storage-spaces")?.text ?? "").toBe("");
}

function powerCycleBeforeArray(site) {
  for (const node of site.nodes) node.powerOff();
  site.dead = NODES;
  for (const node of site.nodes) node.powerOn();
  site.run(5 * MINUTE_MS);
  expect(site.on("fs")).toEqual([]);
  site.dead = [];
}

describe("a disk that dies under its server, and that no node can read", () => {
  test("holds the server, also after a cleanup and a power cycle", () => {
    const site = running();
    site.dead = NODES;
    site.need("the condition", () => isRaised(site), 15_000, 500);
    site.cleanup("g");
    site.run(5_000);
    powerCycleBeforeArray(site);
    expectHoldAfterReturn(site);
    expect(site.offs).toEqual([]);
  });

  test.each(["fs", "server"])("holds it after the DC was fenced for a failed stop of %s", (id) => {
    const site = running();
    site.lead(site.node("n1"));
    site.failing = ({ resource, task, node }) =>
      resource === id && node === "n1" && task !== "start" && site.on(id).includes(node);
    site.dead = id === "fs" ? NODES : ["n2", "n3"];
    site.need("the fencing", () => site.offs.length > 0);
    site.dead = NODES;
    site.run(2 * MINUTE_MS);
    expect(isRaised(site)).toBe(true);
    expectHoldAfterReturn(site);
    expect(site.offs).toEqual(["n1"]);
  });

  test("holds it if the last node has failed for another reason", () => {
    const site = running();
    site.failing = ({ resource, task, node }) => `${task} ${resource}@${node}` === "start ip@n3";
    site.dead = NODES;
    site.run(MINUTE_MS);
    site.attribute("n3", "standby", "on");
    site.run(1_000);
    expectHoldAfterReturn(site);
  });

  test("holds it if its monitor has failed while there was no quorum", () => {
    const site = running();
    for (const name of ["n2", "n3"]) site.node(name).powerOff();
    site.dead = NODES;
    site.run(MINUTE_MS);
    expect(site.on("server")).toEqual([]);
    for (const name of ["n2", "n3"]) site.node(name).powerOn();
    site.run(40_000);
    expect(isRaised(site)).toBe(true);
    expectHoldAfterReturn(site);
  });

  test.each([
    ["without a cause", () => null],
    ["with a timeout on the last node", (node) => (node === "n3" ? "timeout" : "disk")],
  ])("holds it if the mounts fail %s", (_, causeOn) => {
    const site = running();
    site.world.causeOf = ({ resource, task }) =>
      resource === "fs" && task === "start" ? causeOn(site.on("ip")[0]) : null;
    site.dead = NODES;
    site.need("the condition", () => isRaised(site), 15_000, 500);
    site.run(1_000);
    site.cleanup("g");
    expectHoldAfterReturn(site);
  });

  test("holds it if only the server has noticed, and its other disk is mounted again", () => {
    const site = running({ providers: ["ip", "meta", "fs"] });
    site.failing = ({ resource, task, node }) =>
      task === "start" && (resource === "fs" || (resource === "server" && node === "n1"));
    site.node("n1").agents.lose("server");
    site.need("the condition", () => isRaised(site), 15_000, 500);
    expectHoldAfterReturn(site);
  });

  test("holds it if the disk's monitor fails while the crashed server starts again", () => {
    const site = running();
    const sinceMs = site.now;
    site.takesMs = ({ resource, task }) => (`${task} ${resource}` === "start server" ? 15_000 : 50);
    site.node("n1").agents.lose("server");
    site.need("the restart", () => site.changes(sinceMs).includes("start server@n1"));
    site.dead = NODES;
    site.need("the condition", () => isRaised(site), 30_000, 500);
  });

  test("holds it if a cloned provider has failed everywhere", () => {
    const site = running(ISCSI);
    cutIscsi(site, NODES);
    site.run(MINUTE_MS);
    expectHoldAfterReturn(site);
  });

  test("holds it if old failures have kept the other nodes from being tried", () => {
    const site = running();
    bootBeforeArray(site);
    site.dead = NODES;
    site.run(MINUTE_MS);
    expectHoldAfterReturn(site);
  });

  test("lets the held group move, and stop", () => {
    const site = running();
    site.dead = NODES;
    site.need("the condition", () => isRaised(site), 15_000, 500);
    site.dead = [];
    site.cleanup("g");
    site.need("a mount", () => site.on("fs").length > 0);
    site.modify("constraints", prefer("g", "n3", "INFINITY"));
    site.need("the move", () => site.on("fs").includes("n3"), 5_000);
    site.meta("g", { "target-role": "Stopped" });
    site.need("the stop", () => site.on("ip").length === 0, 5_000);
    expect([site.on("server"), site.offs]).toEqual([[], []]);
  });
});

describe("nothing is held", () => {
  test.each([[["n1"]], [["n1", "n2"]]])("after dead paths on %j, nor by a later boot", (nodes) => {
    const site = running();
    site.dead = nodes;
    site.need("the stop", () => !site.on("server").includes("n1"));
    expectNoHold(site);
    powerCycleBeforeArray(site);
    expectNoHold(site);
  });

  test("if the array is off when a stopped server starts", () => {
    const site = running();
    site.meta("g", { "target-role": "Stopped" });
    site.run(5_000);
    site.dead = NODES;
    site.meta("g", { "target-role": "Started" });
    site.run(20 * MINUTE_MS);
    site.dead = [];
    expectNoHold(site);
  });

  test("if the server's node and the array lose power together", () => {
    const site = running();
    site.node("n1").powerOff();
    site.dead = NODES;
    site.run(3 * MINUTE_MS);
    site.dead = [];
    expectNoHold(site);
  });

  test("after a dead path, if a cleanup lets a node with an old failure read the disk", () => {
    const site = running();
    bootBeforeArray(site);
    site.dead = ["n3"];
    site.run(MINUTE_MS);
    expect([site.on("server"), isRaised(site)]).toEqual([[], false]);
    site.cleanup("g");
    expectNoHold(site);
    expect(site.on("server")).toEqual(["n1"]);
  });

  test("when a cloned provider returns to the node that the server has left", () => {
    const site = running(ISCSI);
    cutIscsi(site, ["n1"]);
    site.run(MINUTE_MS);
    const sinceMs = site.now;
    cutIscsi(site, []);
    site.cleanup("iscsi-clone", "n1");
    site.run(10_000);
    expect(site.changes(sinceMs)).toEqual(["start iscsi@n1"]);
    expectNoHold(site);
  });

  test("when a cloned provider returns while the server is moving", () => {
    const site = running(ISCSI);
    site.takesMs = ({ resource, task }) => (`${task} ${resource}` === "start fs" ? 15_000 : 50);
    const sinceMs = site.now;
    cutIscsi(site, ["n1"]);
    site.need("the move", () => site.changes(sinceMs).includes("start fs@n2"));
    site.run(2_000);
    cutIscsi(site, []);
    site.cleanup("iscsi-clone", "n1");
    expectNoHold(site);
  });

  test("by a server that could not start on a healthy disk", () => {
    const site = running();
    site.failing = ({ resource, task }) => resource === "server" && task === "start";
    site.node("n1").agents.lose("server");
    site.run(30_000);
    expect(site.on("server")).toEqual([]);
    site.failing = () => false;
    powerCycleBeforeArray(site);
    expectNoHold(site);
  });

  test("by a crash from which the server has recovered", () => {
    const site = running();
    site.node("n1").agents.lose("server");
    site.run(15_000);
    powerCycleBeforeArray(site);
    expectNoHold(site);
  });
});
