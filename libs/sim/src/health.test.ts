/** An outage or a loss of redundancy raises one alert, and planned work hides only itself. */
import { EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText } from "@quorate/core";
import { verdictOf } from "@quorate/health";
import { type Route, alertUpdatesOf, wants } from "@quorate/notifier";
import { DEFAULT_RUN_OPTIONS } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import {
  beside,
  clone,
  group,
  order,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

const PING_RULE = `<rsc_location id="connected" rsc="db-clone"><rule id="r" score="-INFINITY">
  <expression id="e" attribute="pingd" operation="eq" value="0"/></rule></rsc_location>`;

/** A database, and an address that follows its primary. */
function database(options: Partial<ScriptedSiteOptions> = {}) {
  const site = new ScriptedSite({
    resources: promotable("db", { notify: true }) + primitive("ip"),
    constraints:
      PING_RULE + beside("ip", "db-clone", "Promoted") + order("db-clone", "ip", "promote"),
    ...options,
  });
  site.need("the address", () => site.on("ip").length === 1);
  site.run(20_000);
  const sinceMs = site.now;
  const events = () =>
    site.world.recipients.received.flatMap(({ sink, atMs, event }) =>
      sink === "everything" && atMs >= sinceMs ? event : [],
    );
  /** The alerts that a pager opens and resolves. */
  const alerts = (filter: Partial<Route>): readonly string[] => {
    const route: Route = {
      name: "pager",
      match: ["*"],
      severityMin: "info",
      wantsEnds: true,
      ...filter,
    };
    const received = events().filter((event) => wants(route, event));
    const open = new Set<string>();
    return received
      .flatMap((event) => alertUpdatesOf(event, "sim"))
      .flatMap(({ key, name, isOver }) => {
        if (isOver) return open.delete(key) ? `resolved ${name}` : [];
        open.add(key);
        return name;
      });
  };
  const primary = site.node(site.on("ip")[0]!);
  return {
    site,
    primary,
    standby: site.nodes.findLast((node) => node !== primary)!,
    events,
    alerts,
    problems: () =>
      events().flatMap(({ severity, data: { problem } }) =>
        problem ? `${severity} ${problem}` : [],
      ),
    run: () => site.dc?.engine?.replica.run,
    start: (runKind: "reboot" | "drill", nodes = site.world.names, limits = {}): void => {
      const run = { runKind, nodes, options: { ...DEFAULT_RUN_OPTIONS, ...limits } };
      site.send({ kind: "rolling", change: { kind: "start", ...run } });
    },
  };
}

function acceptRedundancy(site: ScriptedSite, subject: string): void {
  const text = JSON.stringify([{ kind: "redundancy", subject, by: "root", untilMs: null }]);
  site.send({ kind: "document", name: "accepted-conditions", expected: 0, text });
}

test("a ping rule that stops a service and its dependents raises one alert, across a change of DC", () => {
  const { site, problems } = database();
  for (const { name } of site.nodes) site.attribute(name, "pingd", "0");
  site.run(15_000);
  expect(problems()).toEqual(["critical resource-stopped"]);
  site.lead(site.nodes.find((node) => node !== site.dc)!);
  site.run(30_000);
  for (const { name } of site.nodes) site.attribute(name, "pingd", "1");
  site.run(20_000);
  expect(problems()).toEqual(["critical resource-stopped", "info resource-stopped"]);
});

test("one stopped instance of a unique clone is critical until it is back", () => {
  const { site, standby, problems } = database({
    resources: clone("db", { "globally-unique": true }) + primitive("ip"),
    constraints: PING_RULE,
  });
  site.attribute(standby.name, "pingd", "0");
  site.run(20_000);
  expect(verdictOf(conditionsOn(standby))).toBe("critical");
  site.attribute(standby.name, "pingd", "1");
  site.run(20_000);
  expect(problems()).toEqual(["critical resource-stopped", "info resource-stopped"]);
});

test("a slow start raises no alert", () => {
  const { site, primary, problems } = database();
  site.takesMs = ({ task }) => (task === "start" || task === "promote" ? 18_000 : 50);
  site.attribute(primary.name, "standby", "on");
  site.run(90_000);
  expect([site.on("ip").length, problems()]).toEqual([1, []]);
});

test("the deletion of the last fence device raises a warning", () => {
  const { site, problems } = database();
  for (const { name } of site.nodes) {
    const xml = `<primitive id="bmc-${name}"/>`;
    site.send({
      kind: "cib",
      operation: { kind: "delete", section: "resources", xml },
    });
  }
  site.run(70_000);
  expect(problems()).toEqual(["warning no-fencing"]);
});

test("two nodes: a crash during a drill raises an alarm in 15 s, and its remedy works", () => {
  const { site, start, events } = database({ nodes: 2 });
  start("drill");
  site.need("the power cut", () => site.nodes.some(({ powered }) => !powered));
  const [off, on] = site.nodes.toSorted((a, b) => Number(a.powered) - Number(b.powered));
  off!.unplugged = true;
  site.run(20_000);
  const alarms = () => events().filter(({ severity }) => severity !== "info");
  expect(alarms()).toEqual([]);
  on!.kill("db");
  site.run(15_000);
  expect(alarms().map(({ data }) => data["remedy"])).toEqual([
    expect.stringContaining(`quorate fence confirm ${off!.name}`),
  ]);
  site.send({ kind: "fenceConfirmed", target: off!.name }, on);
  site.need("a primary", () => site.on("db", "promoted").length === 1, 20_000);
});

test.each([2, 3])(
  "%i nodes: a crash during an announced pause raises an alarm in 15 s",
  (nodes) => {
    const { site, primary, standby, events } = database({ nodes });
    site.attribute(standby.name, EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText(600_000, "test"));
    site.run(1_000);
    standby.pause({ lastsMs: 500_000, stopsClock: false, buffered: 2_000, readsFirst: true });
    site.run(20_000);
    const alarms = () => events().filter(({ severity }) => severity === "critical");
    expect(alarms()).toEqual([]);
    primary.kill("db");
    site.run(15_000);
    expect(alarms().map(({ data }) => data["remedy"])).toEqual([
      expect.stringContaining(`quorate fence confirm ${standby.name}`),
    ]);
    standby.unplugged = true;
    standby.powerOff();
    site.send({ kind: "fenceConfirmed", target: standby.name }, primary);
    site.need("a primary", () => site.on("db", "promoted").length === 1, 20_000);
  },
);

test("during a pause, a slow start excuses only the services that wait for it", () => {
  const { site, primary, standby, events } = database();
  const disabled = primitive("slow", { "target-role": "Stopped" });
  const create = (section: "resources" | "constraints", xml: string): void =>
    site.send({ kind: "cib", operation: { kind: "create", section, parentId: null, xml } });
  for (const xml of [disabled, primitive("next")]) create("resources", xml);
  site.run(2_000);
  for (const id of ["slow", "next"]) create("constraints", prefer(id, primary.name, "INFINITY"));
  create("constraints", order("slow", "next"));
  site.attribute(standby.name, EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText(600_000, "test"));
  site.run(5_000);
  standby.pause({ lastsMs: 500_000, stopsClock: false, buffered: 2_000, readsFirst: true });
  site.run(20_000);
  site.takesMs = ({ task }) => (task === "start" ? 18_000 : 50);
  site.meta("slow", { "target-role": "Started" });
  primary.kill("db");
  site.run(15_000);
  const alarms = events().filter(({ severity }) => severity === "critical");
  expect(alarms.map(({ resource }) => resource)).toEqual(["db-clone"]);
});

test("a standby that cannot be promoted warns within 90 s, and holds a reboot until it is accepted", () => {
  const { site, standby, problems, start, run } = database();
  site.attribute(standby.name, "master-db", "-1000");
  start("reboot");
  site.run(90_000);
  expect(problems()).toEqual(["warning redundancy"]);
  expect(run()?.turn).toMatchObject({
    phase: "check",
    activity: expect.stringContaining("a promotable standby"),
  });
  acceptRedundancy(site, standby.name);
  site.need("the drain", () => run()?.turn?.isDrained === true, 10_000);
});

test("a standby that cannot be promoted may itself be rebooted", () => {
  const { site, standby, start, run } = database();
  site.attribute(standby.name, "master-db", "-1000");
  start("reboot", [standby.name]);
  site.need("the drain", () => run()?.turn?.isDrained === true, 30_000);
});

test("after the switchover of a drain, the reboot waits for a promotable standby", () => {
  const { site, primary, start, run } = database();
  site.takesMs = ({ task }) => (task === "promote" ? 3_000 : 50);
  start("reboot", [primary.name]);
  site.need("the drain", () => run()?.turn?.isDrained === true, 30_000);
  const third = site.nodes.findLast((node) => node !== primary)!;
  site.attribute(third.name, "master-db", "-1000");
  site.run(30_000);
  expect(run()?.turn).toMatchObject({
    phase: "drain",
    activity: expect.stringContaining("a promotable standby"),
  });
  site.attribute(third.name, "master-db", "1");
  site.need("the reboot", () => run()?.turn?.phase !== "drain", 10_000);
});

test("an order that contradicts a group warns, and the failover that hangs is critical", () => {
  const { site, primary, problems, events } = database({
    resources: group("web", "app", "ip"),
    constraints: "",
  });
  site.modify("constraints", order("ip", "app"));
  site.run(5_000);
  primary.powerOff();
  site.run(60_000);
  // One transition with the fencing and one without it. Neither is repeated
  expect(events().filter(({ type }) => type === "transition.failed")).toHaveLength(2);
  expect(problems()).toEqual(["warning order-cycle", "critical resource-stopped"]);
});

test.each([2, 3])("%i nodes: swapped cables raise one alert, and one resolution", (nodes) => {
  const { site, start, problems, alerts, run } = database({ nodes });
  const { power, names } = site.world;
  power.swapCables({ nodes: ["n1", "n2"], devices: power.plan.devices.map(({ id }) => id) });
  start("drill");
  if (nodes === 2) {
    // The boot time is random. After 12 s, the survivor must raise an alarm about the outage too
    site.need("the power cut", () => !site.node("n2").powered);
    site.run(8_000);
    site.node("n2").powerOn();
  }
  site.need("the halt", () => run()?.state === "halted", 600_000, 500);
  site.run(40_000);
  site.send({ kind: "drill", change: { kind: "clear", nodes: names } });
  site.run(20_000);
  site.send({ kind: "rolling", change: { kind: "control", run: run()!.id, control: "abort" } });
  site.run(15_000);
  // The victim's loss is reported before the drill can know its cause
  const loss = nodes === 3 ? ["node.lost", "resolved node.lost"] : [];
  expect(alerts({})).toEqual([...loss, "cluster.problem", "resolved cluster.problem"]);
  expect(problems()).toEqual(["critical miswired", "info miswired"]);
  for (const filter of [{ match: ["fencing.*"] }, { nodes: ["n*"] }, { wantsEnds: false }])
    expect(alerts(filter)).toContain("fencing.miswired");
});

test("swapped cables raise their alert even if fencing is disabled during the drill", () => {
  const { site, start, problems, run } = database();
  const { power } = site.world;
  power.swapCables({ nodes: ["n1", "n2"], devices: power.plan.devices.map(({ id }) => id) });
  start("drill", ["n1"]);
  site.need("the power cut", () => !site.node("n2").powered);
  site.run(3_000);
  const pair = `<nvpair id="unfenced" name="stonith-enabled" value="false"/>`;
  site.modify(
    "crm_config",
    `<cluster_property_set id="first" score="INFINITY">${pair}</cluster_property_set>`,
  );
  site.need("the halt", () => run()?.state === "halted", 600_000, 500);
  site.run(20_000);
  expect(conditionsOn(site.dc!).map(({ kind }) => kind)).toContain("fencing-disabled");
  expect(problems()).toContain("critical miswired");
});

test("a halted run opens one alert, whichever of its events a pager matches", () => {
  const { site, start, alerts, run } = database();
  site.attribute("n1", "maintenance", "true");
  start("reboot", ["n1"], { timeoutMs: 10_000 });
  site.need("the halt", () => run()?.state === "halted");
  site.run(15_000);
  site.send({ kind: "rolling", change: { kind: "control", run: run()!.id, control: "abort" } });
  site.run(15_000);
  expect(alerts({})).toEqual(["cluster.rolling-halted", "resolved cluster.rolling-halted"]);
  expect(alerts({ match: ["cluster.problem"] })).toEqual([
    "cluster.problem",
    "resolved cluster.problem",
  ]);
});

test("a drain ends without a promotion if no failover is expected", () => {
  const { site, primary, standby, start, run } = database({
    nodes: 2,
    resources:
      promotable("db", { "expect-failover": false }) +
      primitive("ip", { "expect-failover": false }),
  });
  site.attribute(standby.name, "master-db", "-1000");
  acceptRedundancy(site, standby.name);
  start("reboot", [primary.name]);
  site.need("the drain", () => run()?.turn?.phase === "drain", 30_000);
  site.need("the reboot", () => run()?.turn?.phase !== "drain", 30_000);
  expect([run()?.state, site.on("db", "promoted")]).toEqual(["running", []]);
});

test("the fencing of a node that has already returned hides no outage", () => {
  const { site } = database();
  const returned = site.nodes.find((node) => node !== site.dc && !node.active.has("ip"));
  site.attribute(returned.name, "terminate", "true");
  // The gateway never reads "off", and keeps polling
  site.need("the off", () => !returned.powered, 10_000, 0.5);
  returned.powerOn();
  site.run(5_000);
  for (const { name } of site.nodes) site.attribute(name, "pingd", "0");
  site.run(15_000);
  expect(site.on("db")).toEqual([]);
  expect(conditionsOn(site.dc)).toContainEqual(
    expect.objectContaining({ resource: "db-clone", severity: "critical" }),
  );
});
