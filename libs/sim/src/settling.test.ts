/** Tests that the DC plans until nothing is left, and that predictions share its knowledge. */
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import {
  PlanSeries,
  editableInput,
  ownProblems,
  planTransition,
  predictEffect,
  schedulerInput,
  simulatedReplica,
} from "@quorate/policy-engine";
import { copyAt, createReplica, restoreReplica, stateOf } from "@quorate/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  beside,
  clone,
  metaOf,
  order,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";
import { replace } from "./faults/patch-methods.ts";

function settledSite(options = {}) {
  const site = new ScriptedSite({
    resources: primitive("db") + primitive("web"),
    constraints: prefer("db", "n1", 50) + prefer("web", "n1", 50),
    ...options,
  });
  site.run(20_000);
  return site;
}

const statesOn = (site, resource, node) =>
  site.nodes.map(({ engine }) => copyAt(engine.replica, { resource, node }).state);

/** The probes of db on n1 answer "not installed", while it runs there. */
function withUnconfirmedCopy(site) {
  site.exitCode = ({ resource, node, task, intervalMs }) =>
    resource === "db" && node === "n1" && task === "monitor" && intervalMs === 0 ? 5 : null;
  site.cleanup("db");
  site.run(3_000);
}

test.each([LOWEST_LEVEL, FEATURE_LEVEL])(
  "at level %i, a dry run on any node makes the DC's plan while a copy is unconfirmed",
  (foundingLevel) => {
    const site = settledSite({ world: { foundingLevel } });
    withUnconfirmedCopy(site);
    const standby = pairs("instance_attributes", "n1-standby", { standby: "on" });
    const id = site.dc.engine.replica.cib.root.children[0].children
      .find(({ name }) => name === "nodes")
      .children.find(({ attributes }) => attributes.uname === "n1").attributes.id;
    const xml = `<node id="${id}" uname="n1">${standby}</node>`;
    const operation = { kind: "modify", section: "nodes", xml, parentId: null, allowCreate: true };
    const effects = site.nodes.map(({ engine }) =>
      predictEffect(editableInput(engine.replica), site.now, {
        changes: [operation],
        transient: [],
      }),
    );

    const since = site.now;
    site.modify("nodes", xml);
    site.run(10_000);
    const [target] = site.on("web");
    expect(site.changes(since)).toEqual(["stop web@n1", `start web@${target}`]);
    for (const { actions, warnings } of effects) {
      expect(actions).toMatchObject([{ task: "Move", resource: "web", from: "n1", to: target }]);
      expect(warnings.join()).toMatch(/db .*n1/);
    }
    for (const { engine } of site.nodes)
      expect(planTransition(schedulerInput(engine.replica), site.now).refusals).toEqual(
        site.dc.engine.refusals,
      );
  },
);

test("every node knows an unconfirmed copy, also from a snapshot, until a probe sees it", () => {
  const site = settledSite();
  withUnconfirmedCopy(site);
  const { replica } = site.dc.engine;
  const restored = createReplica([], replica.cib);
  restoreReplica(restored, JSON.parse(JSON.stringify(stateOf(replica))));
  expect(copyAt(restored, { resource: "db", node: "n1" }).state).toBe("cannotProbe");
  expect(statesOn(site, "db", "n1")).toEqual(Array(3).fill("cannotProbe"));
  site.exitCode = () => null;
  site.run(20_000);
  expect(statesOn(site, "db", "n1")).toEqual(Array(3).fill("active"));
});

test("a failed probe on a spare is resolved by a stop there, and the service stays", () => {
  const site = settledSite();
  const seen = [];
  site.exitCode = ({ resource, node, task }) => {
    if (resource !== "db" || node !== "n2") return null;
    seen.push(`${statesOn(site, "db", "n2")[0]}: ${task}`);
    return task === "monitor" ? 1 : null;
  };
  const since = site.now;
  site.cleanup("db");
  site.run(10_000);
  expect(seen).toEqual(["unverified: monitor", "failedProbe: stop"]);
  expect([site.changes(since), statesOn(site, "db", "n2")[0]]).toEqual([["stop db@n2"], "absent"]);
});

test("a dry run of a cleanup leaves a primary alone, at the cluster's feature level", () => {
  const world = { foundingLevel: LOWEST_LEVEL };
  const site = settledSite({ resources: promotable("db"), constraints: "", world });
  expect(site.on("db", "promoted")).toHaveLength(1);
  const dryRun = simulatedReplica(editableInput(site.dc.engine.replica), site.now);
  dryRun.apply((header) => ({ kind: "cleanup", ...header, resource: "db", node: null, by: "x" }));
  dryRun.settle();
  expect(dryRun.replica.featureLevel).toBe(LOWEST_LEVEL);
  expect(dryRun.decisions.flatMap(({ actions }) => actions)).toEqual([]);
  expect(dryRun.decisions[0].graph.actions.map(({ key }) => key)).toContain("db_monitor_0");
});

test("a series that does not end is announced, and a recovery does not wait for its pause", () => {
  const site = settledSite();
  let isLooping = true;
  // Stands for a configuration whose plans never become empty
  const undo = replace(
    PlanSeries,
    "onPlan",
    (original) =>
      function (graph, context) {
        const actions = [{ kind: "rsc", task: `loop-${site.now}`, meta: {} }];
        return original.call(this, isLooping ? { actions } : graph, context);
      },
  );
  onTestFinished(undo);
  const isAnnounced = () =>
    ownProblems(site.dc.engine.replica).some(({ kind }) => kind === "unsettled");
  site.attribute("n2", "color", "blue");
  site.run(140_000);
  expect(isAnnounced()).toBe(true);

  site.node("n1").agents.lose("db");
  site.need("the restart", () => site.on("db").length === 1, 15_000);
  isLooping = false;
  site.need("the end of the condition", () => !isAnnounced(), 600_000, 1_000);
});

describe("constraints without a stable placement", () => {
  const cycles = (site) =>
    ownProblems(site.dc.engine.replica).filter(({ kind }) => kind === "unsettled");

  const apart = (score) => `<rsc_colocation id="x" rsc="g" with-rsc="web-clone" score="${score}"/>`;

  function cyclingGroup(resources = "", constraints = "") {
    const sticky = metaOf("g", { "resource-stickiness": 5 });
    const site = new ScriptedSite({
      nodes: 2,
      resources: `<group id="g">${sticky}${primitive("app")}</group>${clone("web")}${resources}`,
      constraints: apart(-50) + beside("g", "web-clone") + constraints,
      defaults: { "resource-stickiness": 0 },
    });
    site.run(30_000);
    return site;
  }

  test.each([true, false])("a primary stops moving; its agent writes scores: %s", (writes) => {
    const site = new ScriptedSite({
      nodes: 2,
      resources: promotable("db") + primitive("app"),
      constraints: beside("app", "db-clone", "Unpromoted"),
    });
    const [write, written] = [site.attribute.bind(site), new Set()];
    site.attribute = (node, name, value, via) => {
      if (writes || !written.has(node)) write(node, name, writes ? value : node[1], via);
      written.add(node);
    };
    site.run(30_000);
    const since = site.now;
    site.run(200_000);
    const monitors = site.calls.filter(({ atMs, intervalMs }) => atMs > since && intervalMs > 0);
    expect(new Set(monitors.map(({ resource, node }) => resource + node)).size).toBe(3);
    expect([site.changes(since), site.on("db", "promoted").length]).toEqual([[], 1]);
    expect(cycles(site)).toMatchObject([{ text: expect.stringContaining("back and forth") }]);
  });

  test("a tied resource still starts after the correction of its parameter", () => {
    const site = cyclingGroup(primitive("db"), order("web-clone", "db"));
    site.exitCode = ({ task, parameters }) =>
      task === "start" && parameters.size === "bad" ? 6 : null;
    for (const [size, copies] of [
      ["bad", 0],
      ["large", 1],
    ]) {
      const set = pairs("instance_attributes", "db-size", { size });
      site.modify("resources", `<primitive id="db">${set}</primitive>`);
      site.run(20_000);
      expect(site.on("db")).toHaveLength(copies);
    }
  });

  test("a change moves such a group only once, and a correction ends the warning", () => {
    const site = cyclingGroup();
    const since = site.now;
    site.attribute("n1", "color", "blue");
    site.run(30_000);
    expect([site.changes(since).length, cycles(site).length]).toEqual([2, 1]);
    site.modify("constraints", apart(0));
    site.need("the end of the warning", () => cycles(site).length === 0, 600_000, 1_000);
  });
});

test("a stopped node with an outweighed copy is not fenced when it is switched off", () => {
  const site = settledSite();
  site.lead(site.node("n1"));
  site.meta("db", { maintenance: true });
  site.run(8_000);
  site.exitCode = ({ node, resource }) => (node === "n3" && resource === "db" ? 1 : null);
  site.meta("db", { maintenance: false });
  site.run(8_000);
  expect(statesOn(site, "db", "n3")[0]).toBe("blocked");
  site.attribute("n3", "shutdown", "1");
  site.run(18_000);
  site.world.power.unplug("n3");
  site.node("n3").powerOff();
  site.run(60_000);
  expect([site.dc.engine.replica.nodes.get("n3").condition, site.offs]).toEqual(["left", []]);
});
