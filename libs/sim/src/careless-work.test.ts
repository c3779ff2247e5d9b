/** An administrator works by hand at awkward moments, and on resources of every kind. */
import { isLook } from "@quorate/executor";
import { describe, expect, test } from "vitest";
import {
  beside,
  clone,
  group,
  metaOf,
  order,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const NEVER_MS = 1e9;
const preferred = (id) => prefer(id, "n1", 50) + prefer(id, "n2", 10);

/** n2 is the DC. */
function settled(resources, constraints, options = {}) {
  const site = new ScriptedSite({ resources, constraints, ...options });
  site.run(15_000);
  site.lead(site.node("n2"));
  site.calls.length = 0;
  return site;
}

function startByHand(site, node, ...resources) {
  for (const resource of resources) site.node(node).agents.active.add(resource);
}

function moveByHand(site, from, to, ...resources) {
  for (const resource of resources) site.node(from).agents.lose(resource);
  startByHand(site, to, ...resources);
}

function promoteByHand(site, node, resource) {
  startByHand(site, node, resource);
  site.node(node).agents.promoted.add(resource);
}

function disable(site, id) {
  site.meta(id, { "target-role": "Stopped" });
  site.run(2_000);
  site.calls.length = 0;
}

const enable = (site, id) => site.meta(id, { "target-role": "Started" });

function remove(site, xml) {
  site.send({ kind: "cib", operation: { kind: "delete", section: "resources", xml } });
}

/** Runs for this time, and returns the most copies that existed at once. */
function mostCopies(site, resource, lastsMs, state = "active") {
  let most = 0;
  site.within(lastsMs, () => void (most = Math.max(most, site.on(resource, state).length)));
  return most;
}

/** The stop of `disk` fails while `db` runs on its node. Returns the nodes on which it has. */
function guardDisk(site) {
  const busy = [];
  site.exitCode = ({ task, resource, node }) => {
    if (task !== "stop" || resource !== "disk" || !site.on("db").includes(node)) return null;
    busy.push(node);
    return 1;
  };
  return busy;
}

function slowLooks(site, node, lookMs, otherMs = () => 50) {
  site.takesMs = (call) => (isLook(call) && call.node === node ? lookMs : otherMs(call));
}

function timeUntil(site, isDone) {
  const sinceMs = site.now;
  site.need("the service", isDone);
  return site.now - sinceMs;
}

function strays(site) {
  const { problems } = site.dc.reachableEngine.tasks.problems;
  return problems.filter(({ kind }) => kind === "stray-copy").map(({ text }) => text);
}

describe("a copy that was started by hand", () => {
  function disabled(options) {
    const site = settled(primitive("db"), preferred("db"), options);
    disable(site, "db");
    startByHand(site, site.nodes.at(-1).name, "db");
    return site;
  }

  test.each(["standby", "maintenance"])("on a node in %s gets no second one", (mode) => {
    const site = disabled();
    site.attribute("n3", mode, "true");
    site.run(1_000);
    enable(site, "db");
    expect(mostCopies(site, "db", 20_000)).toBe(1);
    expect([site.on("db"), site.offs]).toEqual([[mode === "standby" ? "n1" : "n3"], []]);
  });

  test("is adopted in a two-node cluster", () => {
    const site = disabled({ nodes: 2 });
    enable(site, "db");
    site.run(15_000);
    expect([site.on("db"), site.changes(0)]).toEqual([["n2"], []]);
  });

  test("is found although its executor restarts during the look", () => {
    const site = disabled();
    slowLooks(site, "n3", 1_000);
    enable(site, "db");
    site.run(500);
    site.node("n3").services.kill("executor");
    site.run(1_000);
    site.node("n3").services.start("executor");
    expect([mostCopies(site, "db", 30_000), site.offs]).toEqual([1, []]);
  });

  test("is found by a slow look although the DC changes", () => {
    const site = disabled();
    slowLooks(site, "n3", 4_000);
    enable(site, "db");
    site.run(1_000);
    site.dc.onInput({ kind: "resign" });
    expect(mostCopies(site, "db", 20_000)).toBe(1);
  });

  test("is found on a spare that has missed a look in an earlier recovery", () => {
    const slow = '<op id="batch-s" name="start" interval="0" timeout="300s"/>';
    const batch = primitive("batch", { "target-role": "Stopped" }, slow);
    const site = settled(primitive("db") + batch, preferred("db") + prefer("batch", "n2", 50));
    const workMs = ({ resource, task }) => (resource === "batch" && task === "start" ? 2e5 : 50);
    site.takesMs = workMs;
    enable(site, "batch");
    site.run(2_000);
    slowLooks(site, "n3", 3_000, workMs);
    site.node("n1").agents.lose("db");
    site.need("the restart", () => site.on("db").length > 0);
    site.takesMs = workMs;
    site.run(30_000);
    moveByHand(site, "n1", "n3", "db");
    expect(mostCopies(site, "db", 20_000)).toBe(1);
  });

  test("is found in a recovery that begins during a probe of the patrol", () => {
    const monitor = '<op id="db-m" name="monitor" interval="1s"/>';
    const site = settled(primitive("db", {}, monitor), preferred("db"));
    slowLooks(site, "n3", 1_700);
    site.need("the patrol", () => site.calls.some((call) => isLook(call) && call.node === "n3"));
    moveByHand(site, "n1", "n3", "db");
    expect(mostCopies(site, "db", 10_000)).toBe(1);
  });

  test("is adopted under the resource's new name", () => {
    const site = disabled();
    site.node("n3").agents.lose("db");
    startByHand(site, "n3", "sql");
    remove(site, '<primitive id="db"/>');
    site.modify("resources", `<resources>${primitive("sql")}</resources>`);
    site.run(15_000);
    expect([site.on("sql"), site.changes(0)]).toEqual([["n3"], []]);
  });

  test("counts towards clone-max", () => {
    const constraints = preferred("db-clone") + prefer("db-clone", "n3", 5);
    const site = settled(clone("db", { "clone-max": 2 }), constraints, { nodes: 4 });
    moveByHand(site, "n1", "n4", "db");
    expect([mostCopies(site, "db", 25_000), site.on("db")]).toEqual([2, ["n2", "n4"]]);
  });

  test("is found when a cloned group moves", () => {
    const resources = clone("store", { "clone-max": 1 }, group("store", "disk", "db"));
    const site = settled(resources, preferred("store-clone"));
    const busy = guardDisk(site);
    moveByHand(site, "n1", "n3", "disk", "db");
    site.attribute("n1", "standby", "on");
    expect([mostCopies(site, "disk", 20_000), site.on("db"), busy]).toEqual([1, ["n3"], []]);
  });
});

describe("a guest that was migrated by hand", () => {
  test.each([
    ["another node than the cluster's target", "n3"],
    ["the cluster's target", "n2"],
  ])("to %s keeps running", (_name, node) => {
    const site = settled(primitive("vm", { "allow-migrate": true }), preferred("vm"));
    moveByHand(site, "n1", node, "vm");
    site.attribute("n1", "standby", "on");
    site.run(20_000);
    expect(site.on("vm")).toEqual([node]);
    expect(site.changes(0).filter((change) => !change.endsWith("@n1"))).toEqual([]);
  });
});

describe("a disk is not stopped under a database that was started by hand", () => {
  const inMaintenance = (site) => {
    site.meta("db", { maintenance: true });
    site.run(1_000);
  };
  function expectOrderlyStop({ prepare, act }) {
    const site = settled(group("store", "volume", "disk", "db"), prefer("disk", "n1", 50));
    disable(site, "db");
    prepare?.(site);
    startByHand(site, "n1", "db");
    const busy = guardDisk(site);
    act(site);
    site.run(25_000);
    expect([busy, site.offs]).toEqual([[], []]);
    expect(site.calls.length).toBeLessThan(40);
  }

  test.each([
    { name: "the node leaves", act: (site) => site.attribute("n1", "shutdown", "1") },
    { name: "the cluster stops", act: (site) => site.clusterStop("stop") },
    { name: "the volume fails", act: (site) => site.node("n1").agents.lose("volume") },
    { name: "the disk is deleted", act: (site) => remove(site, '<primitive id="disk"/>') },
    {
      name: "the database is in maintenance",
      prepare: inMaintenance,
      act: (site) => site.attribute("n1", "standby", "on"),
    },
  ])("when $name", expectOrderlyStop);
});

describe("a primary that was promoted by hand", () => {
  const PRIMARY = prefer("db-clone", "n1", 50, 'role="Promoted"');

  test("is adopted after a cleanup of only its node", () => {
    const site = settled(promotable("db"), "");
    const [old] = site.on("db", "promoted");
    const next = site.on("db").find((node) => node !== old);
    site.node(old).agents.promoted.delete("db");
    promoteByHand(site, next, "db");
    site.cleanup("db", next);
    site.attribute(next, "master-db", "10");
    site.attribute(old, "master-db", "5");
    site.run(20_000);
    expect([site.on("db", "promoted"), site.changes(0)]).toEqual([[next], []]);
  });

  test("while its clone was disabled gets no second one", () => {
    const site = settled(promotable("db"), PRIMARY);
    disable(site, "db-clone");
    promoteByHand(site, "n3", "db");
    site.takesMs = ({ task }) => (task === "monitor" ? 500 : 50);
    enable(site, "db-clone");
    expect(mostCopies(site, "db", 20_000, "promoted")).toBe(1);
  });

  test("on a node in standby gets no second one in a failover", () => {
    const site = settled(promotable("db"), PRIMARY);
    site.attribute("n3", "standby", "on");
    site.run(2_000);
    site.node("n1").powerOff();
    promoteByHand(site, "n3", "db");
    expect(mostCopies(site, "db", 40_000, "promoted")).toBe(1);
    expect([site.on("db", "promoted").length, site.offs]).toEqual([1, ["n1"]]);
  });

  test("after its instance was blocked gets no second one in a failover", () => {
    const blocking = promotable("db").replace('role="Unpromoted"', '$& on-fail="block"');
    const site = settled(blocking, PRIMARY);
    site.node("n3").agents.lose("db");
    site.run(12_000);
    site.node("n1").powerOff();
    promoteByHand(site, "n3", "db");
    expect(mostCopies(site, "db", 30_000, "promoted")).toBe(1);
  });

  test("while the peer of a two-node cluster is fenced is adopted", () => {
    const site = settled(promotable("db"), PRIMARY, { nodes: 2 });
    site.node("n1").powerOff();
    promoteByHand(site, "n2", "db");
    site.attribute("n2", "master-db", "100");
    site.run(40_000);
    expect([site.on("db", "promoted"), site.offs]).toEqual([["n2"], ["n1"]]);
    expect(site.changes(0).filter((change) => /^(stop|demote)/.test(change))).toEqual([]);
  });

  /** The monitor of the file system is the first to notice. */
  function switchOver(score) {
    const replicated = promotable("drbd").replace('"10s"', '"59s"').replace('"11s"', '"61s"');
    const site = settled(
      replicated + primitive("disk"),
      prefer("drbd-clone", "n1", 5, 'role="Promoted"') +
        order("drbd-clone", "disk", "promote") +
        beside("disk", "drbd-clone", "Promoted"),
    );
    site.attribute("n1", "master-drbd", score);
    site.run(500);
    site.node("n1").agents.promoted.delete("drbd");
    promoteByHand(site, "n3", "drbd");
    moveByHand(site, "n1", "n3", "disk");
    site.run(15_000);
    return site;
  }

  test("is adopted with its file system", () => {
    expect(switchOver("10").changes(0)).toEqual(["stop disk@n1"]);
  });

  test("is known before its file system starts beside the former one", () => {
    const site = switchOver("1000");
    expect(site.on("disk")).toEqual(site.on("drbd", "promoted"));
  });
});

describe("a slow spare delays a failover by at most 2 s", () => {
  /** `failOver` returns the duration, with looks on n3 that take this long. */
  const delayOf = (failOver, lookMs) => failOver(lookMs) - failOver(50);
  const runsOnN2 = (site) => () => site.on("db").includes("n2");

  test("if a script keeps changing another resource", () => {
    const failOver = (lookMs) => {
      const site = settled(primitive("db") + primitive("web"), preferred("db"));
      slowLooks(site, "n3", lookMs);
      for (let count = 0; count < 30; count++)
        site.world.queue.after(count * 1_500, () => site.meta("web", { comment: count }));
      site.node("n1").powerOff();
      return timeUntil(site, () => site.on("db").length > 0);
    };
    expect(delayOf(failOver, NEVER_MS)).toBeLessThanOrEqual(2_000);
  });

  test("if the active node loses its network", () => {
    const rule =
      '<rsc_location id="connected" rsc="db"><rule id="connected-r" score="-INFINITY">' +
      '<expression id="connected-e" attribute="pingd" operation="eq" value="0"/></rule></rsc_location>';
    const failOver = (lookMs) => {
      const site = settled(primitive("db"), preferred("db") + rule);
      slowLooks(site, "n3", lookMs);
      site.attribute("n1", "pingd", "0");
      return timeUntil(site, runsOnN2(site));
    };
    expect(delayOf(failOver, NEVER_MS)).toBeLessThanOrEqual(2_000);
  });

  test("if a primary fails over with its group", () => {
    const failOver = (lookMs) => {
      const site = settled(
        promotable("drbd") + group("store", "disk", "db"),
        prefer("drbd-clone", "n1", 50, 'role="Promoted"') +
          prefer("drbd-clone", "n2", 10, 'role="Promoted"') +
          order("drbd-clone", "store", "promote") +
          beside("store", "drbd-clone", "Promoted"),
      );
      slowLooks(site, "n3", lookMs);
      site.node("n1").powerOff();
      return timeUntil(site, runsOnN2(site));
    };
    expect(delayOf(failOver, NEVER_MS)).toBeLessThanOrEqual(2_000);
  });

  test("if another resource is changed between the stop and the start", () => {
    const failOver = (lookMs) => {
      const resources = primitive("db", { "migration-threshold": 1 }) + primitive("web");
      const site = settled(resources, preferred("db"));
      slowLooks(site, "n3", lookMs);
      site.node("n1").agents.lose("db");
      site.need("the stop", () => site.changes(0).includes("stop db@n1"));
      site.world.queue.after(500, () => site.meta("web", { comment: "changed" }));
      return timeUntil(site, runsOnN2(site));
    };
    expect(delayOf(failOver, NEVER_MS)).toBeLessThanOrEqual(2_000);
  });
});

describe("two resources for one service", () => {
  const server = (id, values) =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="Simulated">${metaOf(id, {})}` +
    pairs("instance_attributes", `${id}-p`, { config: "/etc/server.conf", ...values }) +
    `<operations><op id="${id}-s" name="start" interval="0" timeout="200s"/></operations></primitive>`;

  /** Once `twin` begins to start on n3, every probe there sees it. */
  function withTwin(values, startMs) {
    const site = settled(
      server("db", {}) + server("twin", values),
      preferred("db") + prefer("twin", "n3", 50),
    );
    disable(site, "twin");
    const isUp = () => site.changes(0).includes("start twin@n3");
    site.exitCode = ({ task, node }) => (task === "monitor" && node === "n3" && isUp() ? 0 : null);
    site.takesMs = ({ task, resource }) => (task === "start" && resource === "twin" ? startMs : 10);
    return site;
  }

  test("raise no alarm while one of them starts", () => {
    const site = withTwin({}, 150_000);
    enable(site, "twin");
    site.within(100_000, () => strays(site).length > 0, 1_000);
    expect([site.changes(0), strays(site)]).toEqual([["start twin@n3"], []]);
  });

  test("are not confused by a move while one of them starts", () => {
    const site = withTwin({}, 10_000);
    enable(site, "twin");
    site.run(2_000);
    site.attribute("n1", "standby", "on");
    site.run(20_000);
    expect(site.changes(0)).toEqual(["start twin@n3", "stop db@n1", "start db@n2"]);
  });

  test("are not confused if they differ in a parameter that names nothing", () => {
    const site = withTwin({ verbosity: 2 }, 10);
    enable(site, "twin");
    site.run(2_000);
    site.attribute("n1", "standby", "on");
    site.run(20_000);
    expect(site.changes(0)).toEqual(["start twin@n3", "stop db@n1", "start db@n2"]);
  });
});

test("slow live migrations raise no alarm", () => {
  const site = settled(primitive("vm", { "allow-migrate": true }), preferred("vm"));
  site.takesMs = ({ task }) => (task === "monitor" ? 10 : 8_000);
  for (let count = 0; count < 4; count++) {
    const [from] = site.on("vm");
    site.attribute(from, "standby", "on");
    site.run(9_000);
    site.attribute(from, "standby", null);
    expect(site.within(25_000, () => strays(site).length > 0, 500)).toBe(false);
  }
  expect([site.on("vm").length, site.offs]).toEqual([1, []]);
});
