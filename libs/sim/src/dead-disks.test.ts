/** Tests when a PVFS2 server is held because its disk has died, and when it is not. */
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { group, prefer } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const MINUTE_MS = 60_000;
const NODES = ["n1", "n2", "n3"];
const GROUP = group("g", "ip", "fs", "server").replace(/(id="server".*?)Simulated/, "$1PVFS2");

/** The server runs on n1. The nodes in `site.dead` cannot read its disk. */
function running() {
  const site = new ScriptedSite({
    resources: GROUP,
    constraints: prefer("g", "n1", 50) + prefer("g", "n2", 20),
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
    resource === "fs" && task === "start" ? "disk" : null;
  site.need("the server", () => site.on("server").length > 0);
  site.run(15_000);
  return site;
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

  test("by a crash from which the server has recovered", () => {
    const site = running();
    site.node("n1").agents.lose("server");
    site.run(15_000);
    powerCycleBeforeArray(site);
    expectNoHold(site);
  });
});
