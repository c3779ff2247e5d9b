/** Tests `secret:NAME` in a resource's parameters, while the secret is missing or changes. */
import { serializeXml } from "@quorate/cib";
import { admitCibOperation } from "@quorate/policy-engine";
import { readState } from "@quorate/scheduler";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { pairs, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";
import { NO_EXTRAS, runScenario } from "./scenario.ts";

const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 40 : 3;
const MINUTE_MS = 60_000;
const [OLD, NEW] = ["old-4711-value", "new-0815-value"];

const withPassword = (xml: string, password = "secret:db") =>
  xml.replace("<operations>", `${pairs("instance_attributes", "login", { password })}$&`);
const setPassword = (site, password) =>
  site.modify("resources", pairs("instance_attributes", "login", { password }));

function setSecret(site, value, names = ["n1", "n2", "n3"]) {
  for (const { disk } of site.nodes.filter(({ name }) => names.includes(name))) {
    if (value === null) disk.secrets.delete("db");
    else disk.secrets.set("db", value);
  }
}

/** db prefers n1, then n2. The nodes in `having` have the secret. */
function cluster({ having, resources = withPassword(primitive("db")), ...rest } = {}) {
  const constraints = resources.includes("<clone")
    ? ""
    : prefer("db", "n1", 50) + prefer("db", "n2", 20);
  const site = new ScriptedSite({ resources, constraints, ...rest });
  setSecret(site, OLD, having);
  return site;
}

function running(options = {}) {
  const site = cluster(options);
  site.need("db", () => site.on("db").length > 0);
  site.run(15_000);
  site.calls.length = 0;
  return site;
}

/** The distinct calls of the agent on a node, with the password that each got. */
const calls = (site, node = "n1"): string[] => [
  ...new Set(
    site.calls
      .filter((call) => call.node === node && call.resource === "db")
      .map(({ task, parameters }) => `${task} ${parameters.password}`),
  ),
];
const stored = (site, node = "n1") => [...site.node(node).disk.executor.values()].join();
const summaries = (site) =>
  conditionsOn(site.dc)
    .map(({ summary }) => summary)
    .join("\n");

const critical = (site): string[] =>
  conditionsOn(site.dc)
    .filter(({ severity }) => severity === "critical")
    .map(({ kind, node, remedy }) => `${kind} ${node}: ${remedy}`);

/** The exit reasons that the status lists. */
const failures = (site) =>
  readState(site.dc.engine.replica.cib, 0)
    .failedOperations.map(({ exitReason }) => exitReason)
    .join("\n");

function deleteResource(site) {
  for (const [section, xml] of [
    ["constraints", '<rsc_location id="l-db-n1"/>'],
    ["constraints", '<rsc_location id="l-db-n2"/>'],
    ["resources", '<primitive id="db"/>'],
  ])
    site.send({ kind: "cib", operation: { kind: "delete", section, xml, parentId: null } });
}

function restartExecutor(site, change = () => {}) {
  site.node("n1").services.kill("executor");
  change();
  site.node("n1").services.start("executor");
}

describe("a secret that changes or is deleted while the resource runs", () => {
  test.each([NEW, null])("restarts nothing, and the stop has the start's value: %s", (value) => {
    const site = running();
    setSecret(site, value);
    site.run(MINUTE_MS);
    restartExecutor(site);
    site.run(MINUTE_MS);
    site.cleanup("db");
    site.run(MINUTE_MS);
    expect([calls(site), site.changes(0)]).toEqual([[`monitor ${OLD}`], []]);
    site.meta("db", { "target-role": "Stopped" });
    site.run(10_000);
    expect([calls(site), site.offs]).toEqual([[`monitor ${OLD}`, `stop ${OLD}`], []]);
    expect(site.nodes.map(({ name }) => stored(site, name)).join()).not.toContain(OLD);
  });

  test("applies at the next start", () => {
    const site = running();
    setSecret(site, NEW);
    site.node("n1").agents.lose("db");
    site.run(MINUTE_MS);
    expect(calls(site)).toEqual([
      `monitor ${OLD}`,
      `stop ${OLD}`,
      `start ${NEW}`,
      `monitor ${NEW}`,
    ]);
  });

  test("applies at the start that follows a stop by hand", () => {
    const site = running();
    site.meta("db", { "is-managed": false });
    site.run(5_000);
    site.node("n1").agents.lose("db");
    setSecret(site, NEW);
    site.run(MINUTE_MS);
    site.meta("db", { "is-managed": true });
    site.run(MINUTE_MS);
    expect(calls(site).filter((call) => call.startsWith("start"))).toEqual([`start ${NEW}`]);
  });

  test("does not reach a promotion, demotion or notification", () => {
    const site = running({ resources: withPassword(promotable("db", { notify: true })) });
    setSecret(site, NEW);
    const [primary] = site.on("db", "promoted");
    const other = site.nodes.find(({ name }) => name !== primary);
    site.attribute(other.name, "master-db", "5000");
    site.run(MINUTE_MS);
    const tasks = new Set(site.calls.map(({ task }) => task));
    expect(tasks).toEqual(new Set(["monitor", "notify", "demote", "promote"]));
    expect(new Set(site.calls.map(({ parameters }) => parameters.password))).toEqual(
      new Set([OLD]),
    );
  });

  test("does not reach the stop under a former definition, or of a deleted resource", () => {
    const site = running();
    setSecret(site, null);
    for (const { disk } of site.nodes) disk.secrets.set("other", NEW);
    setPassword(site, "secret:other");
    site.run(20_000);
    for (const { disk } of site.nodes) disk.secrets.clear();
    deleteResource(site);
    site.run(20_000);
    const changes = calls(site).filter((call) => !call.startsWith("monitor"));
    expect([changes, site.on("db")]).toEqual([[`stop ${OLD}`, `start ${NEW}`, `stop ${NEW}`], []]);
  });

  test("applies to a migration's target, but not to its source", () => {
    const site = running({ resources: withPassword(primitive("db", { "allow-migrate": true })) });
    setSecret(site, NEW);
    site.modify("constraints", prefer("db", "n2", 5_000));
    site.run(20_000);
    expect(calls(site)).toEqual(expect.arrayContaining([`migrate_to ${OLD}`, `stop ${OLD}`]));
    expect(calls(site, "n2").toSorted()).toEqual([`migrate_from ${NEW}`, `monitor ${NEW}`]);
  });

  test("does not reach a reload", () => {
    const site = running({ world: { reload: { action: "reload", restartParameters: [] } } });
    setSecret(site, NEW);
    site.modify("resources", pairs("instance_attributes", "db-p", { size: 1 }));
    site.run(20_000);
    expect(calls(site).toSorted()).toEqual([`monitor ${OLD}`, `reload ${OLD}`]);
  });

  test("applies to a restart in place without quorum", () => {
    const site = running({ nodes: 2 });
    site.world.power.fail("bmc-n2", "login");
    site.node("n2").powerOff();
    site.run(MINUTE_MS);
    setSecret(site, NEW);
    site.node("n1").agents.lose("db");
    site.run(MINUTE_MS);
    expect(calls(site).slice(1, 3)).toEqual([`stop ${OLD}`, `start ${NEW}`]);
  });
});

describe("a missing secret", () => {
  test("moves the resource to a node that has it, without a start or stop of the agent", () => {
    const site = cluster({ having: ["n2"] });
    site.run(MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n2"], ["start db@n2"], []]);
    expect(calls(site)).toEqual(["monitor secret:db"]);
  });

  test("is named, and needs no cleanup once it is set", () => {
    const site = cluster({ having: [] });
    site.exitCode = ({ task }) => (task === "stop" ? 1 : null);
    site.run(3 * MINUTE_MS);
    expect(summaries(site)).toContain("password: this node has no secret db");
    setSecret(site, NEW);
    site.run(3 * MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], ["start db@n1"], []]);
  });

  test.each([2, 6])("does not double a copy whose probe rejects the reference with %i", (rc) => {
    const site = cluster({ having: ["n2"] });
    site.node("n1").agents.active.add("db");
    site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? rc : null);
    site.run(MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], [], []]);
  });

  test("starts on another node if this one lacks the program too", () => {
    const site = cluster({ having: ["n2"] });
    site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? 5 : null);
    site.run(MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n2"], ["start db@n2"], []]);
  });

  test.each([1, 2, 6])("needs no cleanup once it is set, after probes that exit with %i", (rc) => {
    const site = cluster({ having: [] });
    site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? rc : null);
    site.run(2 * MINUTE_MS);
    expect(failures(site)).toContain("this node has no secret db");
    setSecret(site, NEW);
    site.run(3 * MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], ["start db@n1"], []]);
  });

  test("neither stops nor doubles a copy whose probe fails without it", () => {
    const site = cluster({ having: ["n2"] });
    site.node("n1").agents.active.add("db");
    // Like many agents, this one skips the stop unless its monitor succeeds
    site.exitCode = ({ task, parameters }) =>
      parameters.password === "secret:db" ? Number(task !== "stop") : null;
    site.run(2 * MINUTE_MS);
    expect([site.on("db"), site.changes(0)]).toEqual([["n1"], []]);
    expect(failures(site)).toContain("this node has no secret db");
    setSecret(site, OLD);
    site.run(2 * MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], [], []]);
    expect(site.calls.findLast(({ intervalMs }) => intervalMs > 0)?.node).toBe("n1");
  });

  test("does not let a stop without quorum hide a copy whose probe fails without it", () => {
    const site = cluster({ having: ["n2", "n3"] });
    site.node("n1").agents.active.add("db");
    site.exitCode = ({ task, parameters }) =>
      parameters.password === "secret:db" ? Number(task !== "stop") : null;
    site.run(20_000);
    for (const node of site.nodes) site.split(node);
    site.run(40_000);
    site.world.network.heal();
    site.run(MINUTE_MS);
    expect([site.on("db"), site.offs]).toEqual([["n1"], []]);
    expect(summaries(site)).toContain("secret");
    setSecret(site, OLD);
    site.cleanup("db");
    site.run(MINUTE_MS);
    expect([site.on("db").length, site.offs, critical(site)]).toEqual([1, [], []]);
  });

  test("lets a stop without quorum end a copy that its probe has found without it", () => {
    const site = cluster({ having: ["n2", "n3"] });
    site.node("n1").agents.active.add("db");
    site.run(20_000);
    for (const node of site.nodes) site.split(node);
    site.run(40_000);
    site.world.network.heal();
    site.run(30_000);
    expect([site.on("db"), site.offs, critical(site)]).toEqual([["n2"], [], []]);
  });

  test("leaves the running copy alone if a spare's probe fails without it", () => {
    const site = cluster();
    site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? 1 : null);
    site.run(MINUTE_MS);
    setSecret(site, null, ["n3"]);
    site.cleanup("db");
    site.run(2 * MINUTE_MS);
    expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], ["start db@n1"], []]);
    expect(critical(site)).toEqual([
      expect.stringMatching(/^resource-unconfirmed n3: .*no secret db/),
    ]);
    setSecret(site, OLD);
    site.run(2 * MINUTE_MS);
    expect(critical(site)).toEqual([]);
    site.node("n1").powerOff();
    site.run(MINUTE_MS);
    expect(site.on("db")).toEqual(["n2"]);
  });

  describe("after probes that have failed for a mistyped name", () => {
    function mistyped() {
      const site = cluster({ resources: withPassword(primitive("db"), "secret:bd") });
      site.exitCode = ({ task, parameters }) =>
        parameters.password === "secret:bd" ? Number(task !== "stop") : null;
      site.run(20_000);
      return site;
    }

    test("the correction starts the resource", () => {
      const site = mistyped();
      setPassword(site, "secret:db");
      site.run(90_000);
      expect([site.on("db"), site.offs]).toEqual([["n1"], []]);
    });

    test("confirmed stops complete the deletion", () => {
      const site = mistyped();
      deleteResource(site);
      site.run(10_000);
      const confirmation = { kind: "cleanup", deletesHistory: true, confirmsStop: true };
      for (const { name } of site.nodes) site.send({ ...confirmation, resource: "db", node: name });
      site.run(30_000);
      expect([summaries(site), site.offs]).toEqual([expect.not.stringContaining("db"), []]);
    });

    test("the repeated probes count as one failure, and fence no node", () => {
      const site = mistyped();
      site.attribute("n3", "shutdown", "1");
      site.run(MINUTE_MS);
      const text = serializeXml(site.dc.engine.replica.cib.root);
      const counts = [...text.matchAll(/name="fail-count-db[^"]*" value="(\w+)"/g)];
      expect([counts.map(([, count]) => count), site.offs]).toEqual([["1", "1", "1"], []]);
    });
  });

  test("lets no retry double a copy that its probe has overlooked", () => {
    const site = cluster({ having: [] });
    site.node("n2").agents.active.add("db");
    site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? 7 : null);
    site.run(MINUTE_MS);
    setSecret(site, OLD);
    site.run(5 * MINUTE_MS);
    expect([site.on("db"), site.changes(0)]).toEqual([["n2"], []]);
  });

  test.each([1, 6])("restarts no adopted copy whose monitor exits with %i without it", (rc) => {
    const site = cluster({ having: ["n2"] });
    site.node("n1").agents.active.add("db");
    site.exitCode = ({ intervalMs, parameters }) =>
      intervalMs > 0 && parameters.password === "secret:db" ? rc : null;
    site.run(2 * MINUTE_MS);
    expect([site.on("db"), site.changes(0)]).toEqual([["n1"], []]);
    expect(failures(site)).toContain("this node has no secret db");
    expect(critical(site)).toEqual([
      expect.stringMatching(/^monitor-lacks-secret n1: .*no secret db/),
    ]);
    setSecret(site, OLD);
    site.run(MINUTE_MS);
    expect([calls(site).at(-1), site.changes(0)]).toEqual([`monitor ${OLD}`, []]);
    expect([failures(site), critical(site)]).toEqual(["", []]);
  });

  test("blocks a copy that was started by hand and cannot stop, and fences no node", () => {
    const site = cluster({ having: ["n2"] });
    site.node("n1").agents.active.add("db");
    site.run(MINUTE_MS);
    expect([site.on("db"), site.changes(0)]).toEqual([["n1"], []]);
    site.exitCode = ({ task, parameters }) =>
      task === "stop" && parameters.password !== OLD ? 1 : null;
    site.modify("constraints", prefer("db", "n2", 5_000));
    site.run(MINUTE_MS);
    expect([site.on("db"), site.offs]).toEqual([["n1"], []]);
    setSecret(site, OLD);
    site.cleanup("db");
    site.run(MINUTE_MS);
    expect([site.on("db"), site.offs]).toEqual([["n2"], []]);
  });

  test.each([7, 1])(
    "after a lost store, starts no second copy if the probe exits with %i",
    (rc) => {
      const site = running();
      site.exitCode = ({ parameters }) => (parameters.password === "secret:db" ? rc : null);
      restartExecutor(site, () => {
        site.node("n1").disk.executor.clear();
        setSecret(site, null, ["n1"]);
      });
      site.run(2 * MINUTE_MS);
      expect(calls(site)).toEqual(["monitor secret:db"]);
      expect(critical(site)).toEqual([expect.stringMatching(/unconfirmed n1: .*no secret db/)]);
      setSecret(site, OLD);
      site.run(2 * MINUTE_MS);
      expect([site.on("db"), site.changes(0), site.offs]).toEqual([["n1"], [], []]);
      expect(calls(site).at(-1)).toBe(`monitor ${OLD}`);
    },
  );
});

test("a stop without quorum has the value although the executor has lost its store", () => {
  const site = running();
  site.split(site.node("n1"));
  site.world.power.fail("bmc-n1", "login");
  restartExecutor(site, () => site.node("n1").disk.executor.clear());
  site.run(MINUTE_MS);
  expect(calls(site).filter((call) => call.startsWith("stop"))).toEqual([`stop ${OLD}`]);
});

test("the probe of a cleanup reads a value anew that has never worked", () => {
  const site = cluster();
  site.exitCode = ({ parameters }) => (parameters.password === OLD ? 1 : null);
  site.run(MINUTE_MS);
  expect(site.on("db")).toEqual([]);
  setSecret(site, NEW);
  site.cleanup("db");
  site.run(MINUTE_MS);
  expect([site.on("db"), site.offs]).toEqual([["n1"], []]);
});

test("a cleanup in maintenance replaces a literal value by a reference without a restart", () => {
  const site = running({ resources: withPassword(primitive("db"), OLD) });
  site.meta("db", { maintenance: true });
  site.run(5_000);
  setPassword(site, "secret:db");
  site.run(5_000);
  site.cleanup("db");
  site.run(5_000);
  site.meta("db", { maintenance: false });
  site.run(MINUTE_MS);
  expect([site.changes(0), calls(site)]).toEqual([[], [`monitor ${OLD}`]]);
});

test("the value is in one record of the executor, and not in the replicated state", () => {
  const site = running();
  const records = [...site.node("n1").disk.executor].filter(([, value]) => value.includes(OLD));
  expect(records.map(([key]) => key)).toEqual(["secrets/db"]);
  const { cib, notes } = site.dc.engine.replica;
  const listed = (_key, value) =>
    value instanceof Map || value instanceof Set ? [...value] : value;
  const state = serializeXml(cib.root) + JSON.stringify(notes, listed);
  expect([state.includes("secret:db"), state.includes(OLD)]).toEqual([true, false]);
  setSecret(site, NEW);
  site.node("n1").reboot();
  site.run(MINUTE_MS);
  expect(stored(site)).not.toContain(OLD);
});

test("below feature level 10 a value is literal, and a new reference is refused", () => {
  const site = cluster({ world: { foundingLevel: 9 } });
  site.run(MINUTE_MS);
  expect(calls(site)).toEqual(["monitor secret:db", "start secret:db"]);
  const xml = pairs("instance_attributes", "db-p", { token: "secret:api" });
  const operation = { kind: "modify", section: "resources", xml, allowCreate: true };
  expect(admitCibOperation(site.dc.engine.replica, operation).error).toEqual([
    expect.stringContaining("token can name a secret only after: quorate upgrade finish"),
  ]);
});

test.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(
  "changed and missing secrets under random faults, seed %i",
  { timeout: 120_000 },
  (seed) => {
    const options = { ...NO_EXTRAS, seed, secrets: true, backgroundTasks: true };
    expect(runScenario(options).violation).toBeNull();
  },
);
