/** Tests the end of maintenance, changed definitions and mistyped values. */
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { planTransition, schedulerInput } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import {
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

const DB = { resources: primitive("db"), constraints: prefer("db", "n1", 50) };

function settled(options = DB) {
  const site = new ScriptedSite(options);
  site.need("db", () => site.on("db").length > 0);
  site.run(5_000);
  site.calls.length = 0;
  return site;
}

function edit(site, id, xml) {
  site.modify("resources", `<primitive id="${id}">${xml}</primitive>`);
  site.run(3_000);
}
const setSize = (site, id, size) =>
  edit(site, id, pairs("instance_attributes", `${id}-p`, { size }));

const WAYS = {
  "maintenance-mode": (site, on) =>
    site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": on })),
  maintenance: (site, on) => site.meta("db", { maintenance: on }),
  "is-managed": (site, on) => site.meta("db", { "is-managed": !on }),
  "the node's maintenance": (site, on) => site.attribute("n1", "maintenance", on ? "true" : null),
};

function inMaintenance(site, work, way = WAYS["maintenance-mode"]) {
  way(site, true);
  site.run(2_000);
  work();
  site.run(500);
  way(site, false);
  site.run(15_000);
}

function move(site, id, from, to) {
  site.node(from).agents.lose(id);
  site.node(to).agents.active.add(id);
}

const isProbe = ({ task, intervalMs }) => task === "monitor" && intervalMs === 0;
const monitored = (site, id) => {
  const sinceMs = site.now;
  site.run(12_000);
  const calls = site.calls.filter((one) => one.atMs >= sinceMs && one.intervalMs > 0);
  return [...new Set(calls.filter(({ resource }) => resource === id).map(({ node }) => node))];
};
const refusals = (site) => site.dc.engine.refusals.map(({ rule, node }) => `${rule} ${node}`);

describe.each([LOWEST_LEVEL, FEATURE_LEVEL])("at feature level %i", (featureLevel) => {
  const at = (options = DB) => settled({ ...options, world: { foundingLevel: featureLevel } });

  test.each(Object.keys(WAYS))("a move by hand during %s is adopted", (way) => {
    const site = at();
    inMaintenance(site, () => move(site, "db", "n1", "n2"), WAYS[way]);
    expect(site.changes(0)).toEqual(["stop db@n1"]);
    expect(monitored(site, "db")).toEqual(["n2"]);
  });

  test("the cluster has that level", () => {
    expect(at().dc.engine.replica.featureLevel).toBe(featureLevel);
  });

  test("a former holder gets its stop before the start", () => {
    const site = at();
    inMaintenance(site, () => site.node("n1").agents.lose("db"));
    expect(site.changes(0)).toEqual(["stop db@n1", "start db@n1"]);
  });

  test("a switchover by hand is adopted, although replicas have no monitor", () => {
    const monitor = '<op id="db-m" name="monitor" interval="10s" role="Promoted"/>';
    const site = at({ resources: clone("db", { promotable: true }, primitive("db", {}, monitor)) });
    const [old] = site.on("db", "promoted");
    const next = site.on("db").find((node) => node !== old);
    inMaintenance(site, () => {
      site.node(old).agents.promoted.delete("db");
      site.node(next).agents.promoted.add("db");
      site.attribute(old, "master-db", "5");
      site.attribute(next, "master-db", "10");
    });
    expect(site.on("db", "promoted")).toEqual([next]);
    expect(site.changes(0)).toEqual([]);
  });

  test("a cleanup under a new directory does not hide the old mount", () => {
    const site = at();
    site.exitCode = ({ task, parameters }) =>
      task === "monitor" && parameters.size === "1" && site.changes(0).length === 0 ? 7 : null;
    inMaintenance(site, () => {
      setSize(site, "db", 1);
      site.cleanup("db");
    });
    expect(site.changes(0)).toEqual(["stop db@n1", "start db@n1"]);
    expect(site.calls.find(({ task }) => task === "stop").parameters.size).toBe("0");
  });

  test("a value that the agent rejects in every action fences nobody", () => {
    const site = at();
    site.exitCode = ({ parameters }) => (parameters.size === "5m" ? 6 : null);
    setSize(site, "db", "5m");
    site.run(20_000);
    expect([site.offs, site.on("db")]).toEqual([[], []]);
    site.lead(site.nodes.find((node) => node !== site.dc));
    setSize(site, "db", 5);
    site.run(10_000);
    expect([site.offs, site.on("db").length]).toEqual([[], 1]);
  });
});

test.each([
  { name: "a move by hand raises no alarm", work: move, want: false },
  {
    name: "a second copy does",
    work: (site) => site.node("n2").agents.active.add("db"),
    want: true,
  },
])("while the old node's probe is slow, $name", ({ work, want }) => {
  const site = settled();
  site.takesMs = (call) => (call.node === "n1" && isProbe(call) ? 3_000 : 50);
  inMaintenance(site, () => work(site, "db", "n1", "n2"));
  const { outbox } = site.dc.engine.replica;
  expect(outbox.some(({ message }) => message.includes("active on several nodes"))).toBe(want);
});

test.each([
  { name: "a move by hand raises no alarm", work: move, want: false },
  {
    name: "a second copy does",
    work: (site) => site.node("n2").agents.active.add("db"),
    want: true,
  },
])("with multiple-active=block and a slow probe, $name", ({ work, want }) => {
  const site = settled({ ...DB, defaults: { "multiple-active": "block" } });
  // The probe must outlast the delay of the alarm about a blocked resource
  site.takesMs = (call) => (call.node === "n1" && isProbe(call) ? 18_000 : 50);
  inMaintenance(site, () => work(site, "db", "n1", "n2"));
  site.run(30_000);
  const { outbox } = site.dc.engine.replica;
  expect(outbox.some(({ severity }) => severity === "critical")).toBe(want);
});

test("a switch of the DC does not lose the probes", () => {
  const site = settled();
  WAYS.maintenance(site, true);
  site.run(2_000);
  move(site, "db", "n1", "n2");
  site.takesMs = (call) => (isProbe(call) ? 3_000 : 50);
  WAYS.maintenance(site, false);
  site.run(100);
  site.lead(site.nodes.find((node) => node !== site.dc));
  site.run(15_000);
  expect(site.changes(0)).toEqual(["stop db@n1"]);
});

test("a maintenance window that a rule ends is followed by probes", () => {
  const site = settled();
  const end = new Date(site.dc.time().wallMs + 10_000).toISOString().replace(/\.\d+/, "");
  const rule = `<rule id="w-r" score="0"><date_expression id="w-d" operation="lt" end="${end}"/></rule>`;
  const set = pairs("meta_attributes", "window", { maintenance: true }).replace(">", `>${rule}`);
  edit(site, "db", set);
  move(site, "db", "n1", "n2");
  site.run(25_000);
  expect(site.changes(0)).toEqual(["stop db@n1"]);
});

test("enabling a disk probes it", () => {
  const site = settled({ ...DB, resources: primitive("db").replace("Simulated", "Filesystem") });
  site.meta("db", { "target-role": "Stopped" });
  site.run(3_000);
  site.node("n3").agents.active.add("db");
  site.meta("db", { "target-role": "Started" });
  site.run(10_000);
  expect(site.on("db")).toEqual(["n3"]);
});

test("a parameter that is changed and cleaned up in maintenance restarts nothing", () => {
  const site = settled();
  inMaintenance(site, () => {
    setSize(site, "db", 1);
    site.cleanup("db");
    site.run(2_000);
  });
  expect(site.changes(0)).toEqual([]);
  site.meta("db", { "target-role": "Stopped" });
  site.run(3_000);
  const stops = site.calls.filter(({ task }) => task === "stop");
  expect(stops.map(({ parameters }) => parameters.size)).toEqual(["1", "0"]);
});

test.each([false, true])(
  "an executor that has lost its store is told the old definition (cleanup: %s)",
  (cleansUp) => {
    const site = settled(DB);
    site.exitCode = ({ task, parameters }) =>
      task === "monitor" && parameters.size === "1" && site.changes(0).length === 0 ? 7 : null;
    inMaintenance(site, () => {
      setSize(site, "db", 1);
      const { services, disk } = site.node("n1");
      services.kill("executor");
      disk.executor.clear();
      if (cleansUp) site.cleanup("db");
      site.run(200);
      services.start("executor");
      site.run(3_000);
    });
    expect(site.calls.find(({ task }) => task === "stop")?.parameters.size).toBe("0");
  },
);

test("a parameter that is changed without a cleanup takes effect", () => {
  const site = settled();
  inMaintenance(site, () => setSize(site, "db", 1));
  // This agent finds the copy under both definitions
  expect(site.changes(0)).toEqual(["stop db@n1", "stop db@n1", "start db@n1"]);
});

test("an old node that says 'not installed' does not cost the only copy", () => {
  const site = settled();
  inMaintenance(site, () => {
    move(site, "db", "n1", "n2");
    site.exitCode = ({ node }) => (node === "n1" ? 5 : null);
  });
  expect(site.changes(0)).toEqual([]);
  expect(monitored(site, "db")).toEqual(["n2"]);
  expect(refusals(site)).toEqual(["unconfirmed n1"]);
});

test("a failed probe after a cleanup stops only the phantom", () => {
  const site = settled();
  site.exitCode = (call) => (call.node === "n3" && isProbe(call) ? 1 : null);
  site.cleanup("db");
  site.run(10_000);
  expect(site.changes(0)).toEqual(["stop db@n3"]);
});

describe("the end of a maintenance without changes restarts nothing", () => {
  const STACK = {
    resources: group("g", "disk", "db") + clone("web") + promotable("mirror"),
    constraints: prefer("g", "n1", 50) + order("web-clone", "g"),
  };
  const onSpare = (rc) => (call) =>
    call.node === "n3" && call.resource === "db" && (isProbe(call) || call.task === "stop")
      ? (rc[call.task] ?? null)
      : null;

  test.each([
    { name: "fails", rc: { monitor: 1 }, want: ["stop db@n3"], held: [] },
    { name: "says 'not configured'", rc: { monitor: 6, stop: 6 }, want: [], held: [] },
    {
      name: "and stop fail",
      rc: { monitor: 1, stop: 1 },
      want: ["stop db@n3"],
      held: ["possible n3"],
    },
  ])("if a spare's probe $name", ({ rc, want, held }) => {
    const site = settled(STACK);
    inMaintenance(site, () => (site.exitCode = onSpare(rc)));
    expect([site.changes(0), site.offs, refusals(site)]).toEqual([want, [], held]);
    expect(monitored(site, "db")).toEqual(["n1"]);
  });

  test("a copy that is in doubt holds a move, until its stop is confirmed", () => {
    const site = settled();
    inMaintenance(site, () => (site.exitCode = onSpare({ monitor: 1, stop: 1 })));
    site.modify("constraints", prefer("db", "n2", "INFINITY"));
    site.run(5_000);
    site.cleanup("db");
    site.run(5_000);
    expect([site.on("db"), site.offs]).toEqual([["n1"], []]);
    site.exitCode = () => null;
    site.send({
      kind: "cleanup",
      resource: "db",
      node: "n3",
      deletesHistory: true,
      confirmsStop: true,
    });
    site.run(5_000);
    expect(site.on("db")).toEqual(["n2"]);
  });

  test("nor a user of the resource on that spare", () => {
    const constraints = DB.constraints + order("db", "web-clone");
    const site = settled({ resources: DB.resources + clone("web"), constraints });
    inMaintenance(site, () => (site.exitCode = onSpare({ monitor: 1 })));
    expect([site.changes(0), refusals(site)]).toEqual([[], ["possible n3"]]);
    site.node("n1").agents.lose("db");
    site.run(20_000);
    expect([site.on("db"), site.on("web").length]).toEqual([["n1"], 3]);
  });

  test("if a spare is switched off", () => {
    const site = settled();
    site.attribute("n3", "shutdown", "1");
    site.run(5_000);
    site.node("n3").powerOff();
    inMaintenance(site, () => {});
    expect([site.changes(0), site.offs]).toEqual([[], []]);
    expect(monitored(site, "db")).toEqual(["n1"]);
  });

  test("after a failure that was recovered", () => {
    const site = settled();
    site.node("n1").agents.lose("db");
    site.run(15_000);
    site.calls.length = 0;
    inMaintenance(site, () => {});
    expect(site.changes(0)).toEqual([]);
  });

  // 1,000 targets with QUORATE_TEST_ALL_SEEDS=1
  test("with many targets", { timeout: 600_000 }, () => {
    const count = process.env.QUORATE_TEST_ALL_SEEDS === "1" ? 1_000 : 40;
    const ids = ["db", ...Array.from({ length: count - 1 }, (_, at) => `t${at}`)];
    const site = new ScriptedSite({ resources: ids.map((id) => primitive(id)).join("") });
    const isIdle = () => site.dc?.engine.dcWork?.isIdle === true;
    site.need(
      "the starts",
      () => isIdle() && ids.every((id) => site.on(id).length > 0),
      600_000,
      1_000,
    );
    site.calls.length = 0;
    const transitions = [true, false].map((on) => {
      const before = site.dc.engine.replica.transition;
      WAYS["maintenance-mode"](site, on);
      site.world.queue.after(0, () => site.world.allowForCommand(count));
      site.run(1_000);
      site.need("the transition", isIdle, 600_000, 1_000);
      return site.dc.engine.replica.transition - before;
    });
    expect([site.changes(0), transitions[1]]).toEqual([[], 1]);
    expect(site.calls.filter(isProbe)).toHaveLength(3 * count);
    const { replica } = site.dc.engine;
    expect(planTransition(schedulerInput(replica), 0, "none").graph.actions).toEqual([]);
  });
});

describe("a rejected definition", () => {
  test("of a new resource fences nobody, even with on-fail=fence on its stop", () => {
    const site = settled();
    site.exitCode = ({ resource }) => (resource === "share" ? 6 : null);
    const stop = '<op id="share-s" name="stop" interval="0" on-fail="fence"/>';
    const xml = primitive("share", {}, stop);
    site.send({
      kind: "cib",
      operation: { kind: "create", section: "resources", xml, parentId: null },
    });
    site.run(20_000);
    expect(site.changes(0).toSorted()).toEqual(["n1", "n2", "n3"].map((n) => `stop share@${n}`));
    expect(site.offs).toEqual([]);
  });

  test.each([
    { name: "has run before", size: 0, rc: { start: 5, stop: 5 } },
    { name: "fails to stop in another way", size: 1, rc: { start: 6, stop: 1 } },
    { name: "has failed to start in another way", size: 1, rc: { start: 1, stop: 6 } },
  ])("is no excuse below feature level 10 if it $name", ({ size, rc }) => {
    const site = settled({ ...DB, world: { foundingLevel: 9 } });
    edit(site, "db", metaOf("db", { "target-role": "Stopped" }));
    setSize(site, "db", size);
    site.exitCode = ({ task, node }) => (node === "n1" ? (rc[task] ?? null) : null);
    site.meta("db", { "target-role": "Started" });
    site.need("the fencing", () => site.offs.length > 0, 20_000);
    expect(site.offs).toEqual(["n1"]);
  });
});

describe("a corrected value is probed on every node", () => {
  const mistyped = (site, rc) => {
    site.exitCode = ({ parameters }) => (parameters.size === "5m" ? rc : null);
    setSize(site, "db", "5m");
  };

  test("after it was mistyped in maintenance", () => {
    const site = settled();
    inMaintenance(site, () => mistyped(site, 6));
    setSize(site, "db", 5);
    site.attribute("n1", "standby", "on");
    site.run(10_000);
    expect([site.on("db").length, site.on("db").includes("n1"), site.offs]).toEqual([1, false, []]);
  });

  test("if it was corrected in maintenance, after probes had said 'not installed'", () => {
    const site = settled();
    site.exitCode = ({ parameters }) => (parameters.size === "5m" ? 5 : null);
    const xml = primitive("share").replace('value="0"', 'value="5m"');
    site.send({
      kind: "cib",
      operation: { kind: "create", section: "resources", xml, parentId: null },
    });
    site.run(5_000);
    expect(site.on("share")).toEqual([]);
    inMaintenance(site, () => setSize(site, "share", 5));
    expect(site.on("share")).toHaveLength(1);
  });

  test("also the second time, when the probes are those of an earlier plan", () => {
    const resources = DB.resources + primitive("share", { "target-role": "Stopped" });
    const site = settled({ ...DB, resources });
    site.exitCode = ({ parameters }) => (parameters.size === "5m" ? 5 : null);
    const correct = (size) => inMaintenance(site, () => setSize(site, "share", size), onlyShare);
    const onlyShare = (_site, on) => site.meta("share", { maintenance: on });
    for (const size of ["5m", 5, "5m"]) correct(size);
    onlyShare(site, true);
    site.meta("share", { "target-role": "Started" });
    correct(5);
    expect(site.on("share")).toHaveLength(1);
  });

  test("and a probe that has failed under the typo costs no later stop", () => {
    const site = settled();
    inMaintenance(site, () => {
      mistyped(site, 1);
      site.cleanup("db", "n1");
      site.run(2_000);
      setSize(site, "db", 0);
    });
    site.meta("db", { "target-role": "Stopped" });
    site.run(5_000);
    expect([site.changes(0), site.offs]).toEqual([["stop db@n1"], []]);
  });
});

test("a maintenance does not lift a block", () => {
  const stop = '<op id="db-s" name="stop" interval="0" on-fail="block"/>';
  const site = settled({ ...DB, resources: primitive("db", {}, stop) });
  site.exitCode = ({ task }) => (task === "stop" ? 1 : null);
  site.modify("constraints", prefer("db", "n2", "INFINITY"));
  site.run(3_000);
  site.node("n1").agents.lose("db");
  inMaintenance(site, () => {});
  expect(site.changes(0)).toEqual(["stop db@n1"]);
});

test("no replica is promoted beside an instance that cannot be probed after a switchover", () => {
  const site = settled({ resources: promotable("db") });
  const [old] = site.on("db", "promoted");
  const next = site.on("db").find((node) => node !== old);
  inMaintenance(site, () => {
    site.node(old).agents.promoted.delete("db");
    site.node(next).agents.promoted.add("db");
    site.exitCode = ({ node }) => (node === next ? 5 : null);
  });
  expect(site.on("db", "promoted")).toEqual([next]);
});

describe("the confirmed copy is not restarted", () => {
  const broken = ({ node }) => (node === "n3" ? 1 : null);
  const onN1 = (site) => site.changes(0).filter((one) => one.endsWith("@n1"));

  test("if the probe and stop of the former holder fail, which fences no node", () => {
    const site = settled();
    inMaintenance(site, () => {
      move(site, "db", "n1", "n2");
      site.exitCode = ({ node }) => (node === "n1" ? 1 : null);
    });
    expect([site.changes(0), site.offs]).toEqual([["stop db@n1"], []]);
    expect(refusals(site)).toEqual(["possible n1"]);
  });

  test("if the node of a possible one is lost", () => {
    const site = settled();
    inMaintenance(site, () => (site.exitCode = broken));
    site.node("n3").powerOff();
    site.exitCode = () => null;
    site.run(30_000);
    expect([onN1(site), site.offs]).toEqual([[], ["n3"]]);
  });

  test("if a phantom's stop fails after a cleanup, which fences below feature level 10", () => {
    const site = settled({ ...DB, world: { foundingLevel: 9 } });
    site.exitCode = (call) => (site.offs.length === 0 ? broken(call) : null);
    site.cleanup("db");
    site.run(30_000);
    expect([onN1(site), site.offs]).toEqual([[], ["n3"]]);
  });

  test("and no node is fenced, if a stop is confirmed while the agent keeps failing", () => {
    const site = settled();
    inMaintenance(site, () => (site.exitCode = broken));
    site.send({
      kind: "cleanup",
      resource: "db",
      node: "n3",
      deletesHistory: true,
      confirmsStop: true,
    });
    site.run(20_000);
    expect([onN1(site), site.offs]).toEqual([[], []]);
  });
});
