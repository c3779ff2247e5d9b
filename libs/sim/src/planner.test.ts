/** A held action costs no other service, and a configuration without an outcome is named. */
import { type CibOperation, configurationOf, serializeXml } from "@quorate/cib";
import { isFault } from "@quorate/health";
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
import { ScriptedSite } from "./directed/scripted-site.ts";

const MONITOR_MS = 12_000;
const LEADS_ON_N1 = prefer("db-clone", "n1", 100, 'role="Promoted"');
const BLOCKING = '<op id="job-m" name="monitor" interval="10s" on-fail="block"/>';
const PING_RULE = `<rsc_location id="connected" rsc="app"><rule id="r" score="-INFINITY">
  <expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>`;

function settled(resources: string, constraints: string): ScriptedSite {
  const site = new ScriptedSite({ resources, constraints });
  site.run(30_000);
  return site;
}

/** Replaces the configuration, and lets the cluster settle. */
function edit(site: ScriptedSite, change: (xml: string) => string): void {
  const xml = change(serializeXml(configurationOf(site.dc!.engine!.replica.cib.root)));
  const operation: CibOperation = { kind: "replace", section: "configuration", xml };
  site.send({ kind: "cib", operation });
  site.run(20_000);
}

function faults(site: ScriptedSite): string {
  const found = conditionsOn(site.dc!).filter(isFault);
  return found.map(({ kind, summary }) => `${kind}: ${summary}`).join("\n");
}

describe("a user that is only ordered after a crashed primary", () => {
  const RECOVERY = ["demote db@n1", "stop db@n1", "start db@n1", "promote db@n1"];

  const withOperation = (op: string): string =>
    promotable("db").replace("<operations>", `<operations><op id="db-more" ${op}/>`);

  function crashUnderWeb(more = "", db = promotable("db")): ScriptedSite {
    const site = settled(
      db + clone("web") + primitive("ip"),
      order("db-clone", "web-clone", "promote") + LEADS_ON_N1 + more,
    );
    expect(site.on("db", "promoted")).toEqual(["n1"]);
    site.meta("web-clone", { maintenance: true });
    site.run(2_000);
    site.node("n1").agents.lose("db");
    return site;
  }

  test("does not hold its recovery, although the demotion fails", () => {
    const site = crashUnderWeb();
    const crashedMs = site.now;
    site.run(2 * MONITOR_MS);
    expect(site.changes(crashedMs)).toEqual(RECOVERY);
  });

  test("does not hold it under a new DC either", () => {
    const site = crashUnderWeb();
    site.takesMs = ({ task }) => (task === "demote" ? 4_000 : 50);
    const crashedMs = site.now;
    site.need("the demotion", () => site.changes(crashedMs).length > 0);
    site.dc!.onInput({ kind: "resign" });
    site.run(2 * MONITOR_MS);
    expect(site.changes(crashedMs)).toEqual(RECOVERY);
  });

  test("does not hold it while it is blocked", () => {
    const site = settled(
      promotable("db") + primitive("job", {}, BLOCKING),
      order("db-clone", "job", "promote") + LEADS_ON_N1 + prefer("job", "n1", 100),
    );
    site.node("n1").agents.lose("job");
    site.run(MONITOR_MS);
    site.node("n1").agents.lose("db");
    site.run(2 * MONITOR_MS);
    expect(site.on("db", "promoted")).toHaveLength(1);
  });

  test("gets the resource blocked, and no node fenced, if the stop fails", () => {
    const site = crashUnderWeb();
    site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 1 : null);
    site.run(60_000);
    expect([site.offs, site.on("db", "promoted"), site.on("web").length]).toEqual([[], [], 3]);
    expect(faults(site)).toMatch(/resource-blocked: .*no node is fenced/);
  });

  test("has the same effect if the stop belongs to a later transition than the demotion", () => {
    const site = crashUnderWeb();
    site.exitCode = ({ resource, task }) =>
      resource === "db" ? ({ stop: 1, demote: 0 }[task] ?? null) : null;
    site.takesMs = ({ task }) => (task === "demote" ? 1_000 : 50);
    const crashedMs = site.now;
    site.need("the demotion", () => site.changes(crashedMs).length > 0);
    site.attribute("n2", "master-db", "7");
    site.run(40_000);
    expect(site.changes(crashedMs)).toEqual(["demote db@n1", "stop db@n1", "promote db@n2"]);
    expect(site.offs).toEqual([]);
  });

  test("does not hold it when a second monitor reports an error", () => {
    const site = crashUnderWeb("", withOperation('name="monitor" interval="20s" role="Promoted"'));
    site.exitCode = ({ resource, node, intervalMs }) =>
      resource === "db" && intervalMs === 10_000 && !site.on("db").includes(node) ? 1 : null;
    site.takesMs = ({ intervalMs }) => ({ 20_000: 300, 10_000: 10 })[intervalMs] ?? 50;
    const crashedMs = site.now;
    site.run(60_000);
    expect(site.changes(crashedMs)).toEqual(RECOVERY);
  });

  test("holds it if only a monitor with changed parameters would miss the copy", () => {
    const site = settled(
      primitive("db") + primitive("job"),
      order("db", "job") + prefer("db", "n1", 100) + prefer("job", "n1", 100),
    );
    site.meta("job", { "is-managed": false });
    site.run(5_000);
    site.exitCode = ({ resource, parameters }) =>
      resource === "db" && parameters["size"] === "5" ? 7 : null;
    const changedMs = site.now;
    const monitor = '<op id="db-other" name="monitor" interval="7s"/>';
    const changed = primitive("db", {}, monitor).replace('value="0"', 'value="5"');
    edit(site, (xml) => xml.replace(/<primitive id="db"[^]*?<\/primitive>/, changed));
    expect(site.changes(changedMs)).toEqual([]);
  });

  test("holds it if a failed demotion would get the node fenced", () => {
    const site = crashUnderWeb("", withOperation('name="demote" interval="0" on-fail="fence"'));
    site.run(40_000);
    expect([site.offs, site.on("web").length]).toEqual([[], 3]);
    expect(faults(site)).toContain("action-held");
  });

  test.each([
    ["with it", beside("web-clone", "db-clone")],
    ["with which it is", beside("db-clone", "web-clone")],
    ["through a third resource", beside("ip", "web-clone") + beside("ip", "db-clone")],
  ])("holds it if it is also colocated %s", (_, colocations) => {
    const site = crashUnderWeb(colocations);
    const crashedMs = site.now;
    site.run(40_000);
    expect(site.changes(crashedMs).filter((one) => one.includes("db@n1"))).toEqual([]);
    expect(faults(site)).toContain("action-held");
  });

  test("holds it if the monitor only reports an error", () => {
    const site = crashUnderWeb();
    site.exitCode = ({ resource, node }) => (resource === "db" && node === "n1" ? 1 : null);
    const failedMs = site.now;
    site.run(40_000);
    expect(site.changes(failedMs)).toEqual([]);
  });
});

test("a lost node's guest avoids a node whose failed mount is pinned", () => {
  const guests = ["mail", "wiki"];
  const site = settled(
    clone("images", { interleave: true }) + guests.map((id) => primitive(id)).join(""),
    guests.map((id) => order("images-clone", id) + beside(id, "images-clone")).join("") +
      prefer("mail", "n1", 100) +
      prefer("wiki", "n2", 100) +
      prefer("wiki", "n1", 50),
  );
  site.meta("mail", { maintenance: true });
  site.run(2_000);
  site.node("n1").agents.lose("images");
  site.run(MONITOR_MS);
  site.node("n2").powerOff();
  site.need("the guest", () => site.on("wiki").includes("n3"), 20_000);
  expect(site.on("mail")).toEqual(["n1"]);
});

describe("a primary whose promotion is ordered after a failed, unmanaged resource", () => {
  const AFTER_GATE =
    '<rsc_order id="gate-first" first="gate" then="db-clone" then-action="promote"/>';

  const TOGETHER =
    '<rsc_colocation id="c" rsc="db-clone" rsc-role="Promoted" with-rsc="gate" score="INFINITY"/>';

  /** The scheduler takes an unmanaged resource for stopped after a 7, and for active after a 1. */
  function afterGateFailed(rc: number, more: string): ScriptedSite {
    const site = settled(promotable("db") + primitive("gate"), AFTER_GATE + LEADS_ON_N1 + more);
    expect(site.on("db", "promoted")).toEqual(["n1"]);
    site.meta("gate", { "is-managed": false });
    site.run(2_000);
    site.exitCode = ({ resource }) => (resource === "gate" ? rc : null);
    site.run(MONITOR_MS);
    return site;
  }

  test("is promoted again after a crash, if that resource is active elsewhere", () => {
    const site = afterGateFailed(1, prefer("gate", "n3", 100));
    site.node("n1").agents.lose("db");
    site.run(2 * MONITOR_MS);
    expect(site.on("db", "promoted")).toHaveLength(1);
  });

  test("is then also promoted again after a requested restart", () => {
    const site = afterGateFailed(1, prefer("gate", "n3", 100));
    for (const role of ["Stopped", "Promoted"]) {
      site.meta("db-clone", { "target-role": role });
      site.run(5_000);
    }
    expect(site.on("db", "promoted")).toHaveLength(1);
  });

  test.each([
    [1, TOGETHER],
    [7, ""],
  ])("is not restarted if it could not regain its role (%i %s)", (rc, colocation) => {
    const site = afterGateFailed(rc, prefer("gate", "n1", 100) + colocation);
    site.modify("resources", pairs("instance_attributes", "db-p", { size: 1 }));
    site.run(40_000);
    expect(site.on("db", "promoted")).toEqual(["n1"]);
    expect(faults(site)).toMatch(/action-held: .*order gate-first needs gate/);
  });

  test("names the order if it has crashed, and that resource is down", () => {
    const site = afterGateFailed(7, "");
    site.node("n1").agents.lose("db");
    site.run(60_000);
    expect(site.on("db", "promoted")).toEqual([]);
    expect(faults(site)).toMatch(/resource-unpromoted: .*order gate-first needs gate/);
  });
});

describe("an interleaved clone whose partners prefer different nodes", () => {
  const PARTNERS = clone("a", { "clone-max": 1 }) + clone("b", { "clone-max": 1 });
  const PLACES = prefer("a-clone", "n1", 1_000) + prefer("b-clone", "n2", 1_000);
  const WEB = clone("web", { interleave: true });
  const ORDERS = order("a-clone", "web-clone") + order("b-clone", "web-clone");

  test("gets them onto one node when they start, and keeps them there", () => {
    const site = settled(PARTNERS + WEB, PLACES + ORDERS);
    expect(site.on("web")).toHaveLength(1);
    expect([site.on("a"), site.on("b")]).toEqual([site.on("web"), site.on("web")]);
    const settledMs = site.now;
    site.cleanup("a");
    site.run(20_000);
    expect([site.changes(settledMs), faults(site)]).toEqual([[], ""]);
  });

  test("moves none again if they cannot share a node", () => {
    const apart = beside("a-clone", "b-clone").replace('"INFINITY"', '"-INFINITY"');
    const site = settled(PARTNERS + WEB, ORDERS + prefer("a-clone", "n2", 500) + apart);
    const settledMs = site.now;
    site.attribute("n1", "unrelated", "1");
    site.run(10_000);
    expect(site.changes(settledMs)).toEqual([]);
  });

  test("moves none that runs, and names the constraints", () => {
    const site = settled(
      PARTNERS + clone("web", { interleave: true, "target-role": "Stopped" }),
      PLACES + ORDERS,
    );
    const enabledMs = site.now;
    site.meta("web-clone", { "target-role": "Started" });
    site.run(30_000);
    expect(site.changes(enabledMs)).toEqual([]);
    expect(faults(site)).toMatch(/o-a-clone-web-clone.*o-b-clone-web-clone/);
  });
});

test.each(["true", "false"])(
  "a primary stays if no other can follow a stopped clone, interleave=%s",
  (interleave) => {
    const oneWay = `<rsc_order id="o" first="fs-clone" then="db-clone" then-action="promote"
    symmetrical="false"/>`;
    const site = settled(clone("fs") + promotable("db", { interleave }), oneWay + LEADS_ON_N1);
    site.meta("fs-clone", { "target-role": "Stopped" });
    site.run(10_000);
    const before = site.on("db", "promoted");
    edit(site, (xml) => xml.replace(/(<rsc_location[^>]*node=")n1/, "$1n2"));
    expect([before, site.on("db", "promoted")]).toEqual([["n1"], ["n1"]]);
    site.meta("fs-clone", { "target-role": "Started" });
    site.run(20_000);
    expect(site.on("db", "promoted")).toEqual(["n2"]);
  },
);

test("nothing starts beside one part of an unmanaged group that was split by hand", () => {
  const site = settled(
    group("g", "disk", "app") + primitive("web", { "target-role": "Stopped" }),
    prefer("g", "n1", 100) + beside("web", "g"),
  );
  site.meta("g", { maintenance: true });
  site.run(2_000);
  site.node("n1").agents.lose("app");
  site.node("n2").agents.active.add("app");
  site.cleanup("app");
  site.run(5_000);
  site.meta("web", { "target-role": "Started" });
  site.run(20_000);
  expect([site.on("disk"), site.on("app"), site.on("web")]).toEqual([["n1"], ["n2"], []]);
  expect(faults(site)).toContain("runs unmanaged on another node");
});

test("a ping rule that acts on itself is suspended, and named", () => {
  const ping = primitive("ping").replace("Simulated", "ping");
  const site = new ScriptedSite({
    resources: primitive("app") + clone("ping", {}, ping),
    constraints: order("app", "ping-clone") + PING_RULE,
  });
  site.exitCode = ({ resource, task, node }) => {
    if (resource === "ping" && task !== "monitor")
      site.attribute(node, "pingd", task === "start" ? "1" : null);
    return null;
  };
  site.run(20_000);
  site.node(site.on("app")[0] ?? "n1").agents.lose("app");
  site.run(2 * MONITOR_MS);
  const recoveredMs = site.now;
  site.run(30_000);
  expect([site.on("app").length, site.changes(recoveredMs)]).toEqual([1, []]);
  expect(faults(site)).toMatch(/ping-cycle: .*connected.*o-app-ping-clone/);
});

test.each([".*", "!^other"])(
  "a ping rule for %s spares the ping clone, and is named",
  (pattern) => {
    const site = new ScriptedSite({
      resources:
        primitive("app") + clone("ping", {}, primitive("ping").replace("Simulated", "ping")),
      constraints: PING_RULE.replace('rsc="app"', `rsc-pattern="${pattern}"`),
    });
    site.exitCode = ({ resource, task, node }) => {
      if (resource === "ping" && task === "start" && node === "n3")
        site.attribute(node, "pingd", "1");
      return null;
    };
    site.run(30_000);
    expect([site.on("ping"), site.on("app")]).toEqual([["n1", "n2", "n3"], ["n3"]]);
    expect(faults(site)).toMatch(/ping-cycle: .*connected is suspended for ping-clone/);
  },
);

test("a ping rule still acts if the ping clone needs only a clone on all nodes", () => {
  const ping = clone("ping", {}, primitive("ping").replace("Simulated", "ping"));
  const site = settled(
    primitive("app") + clone("net", { "clone-max": 3 }) + ping,
    order("net-clone", "ping-clone") + beside("app", "net-clone") + PING_RULE,
  );
  site.attribute("n3", "pingd", "1");
  site.run(10_000);
  expect(site.on("app")).toEqual(["n3"]);
});

test("a crashed resource is recovered while a successor waits for a failed stop", () => {
  const old = primitive("old", {}, '<op id="old-s" name="stop" interval="0" on-fail="block"/>');
  const site = settled(
    old + ["fs", "db", "app"].map((id) => primitive(id)).join(""),
    order("fs", "db") + order("fs", "app") + prefer("db", "n1", 100) + prefer("app", "n2", 100),
  );
  site.exitCode = ({ resource, task }) => (resource === "old" && task === "stop" ? 1 : null);
  edit(site, (xml) =>
    xml
      .replace(/<primitive id="old"[^]*?<\/primitive>/, primitive("new"))
      .replace("</constraints>", `${order("new", "app")}</constraints>`),
  );
  const crashedMs = site.now;
  site.node("n1").agents.lose("db");
  site.run(2 * MONITOR_MS);
  expect(site.changes(crashedMs)).toEqual(["stop db@n1", "start db@n1"]);
});

describe("a former promotable clone", () => {
  const dissolved = (xml: string): string =>
    xml.replace(/<clone[^]*<\/clone>/, primitive("db")).replace(/<rsc_location[^>]*>/g, "");

  test.each(["n1", "n2", "n3"])("stays with its primary on %s", (node) => {
    const site = settled(promotable("db"), prefer("db-clone", node, 100, 'role="Promoted"'));
    expect(site.on("db", "promoted")).toEqual([node]);
    const elsewhere = prefer("db", node === "n1" ? "n2" : "n1", 1_000);
    edit(site, (xml) => dissolved(xml).replace("</constraints>", `${elsewhere}</constraints>`));
    expect([site.on("db"), site.on("db", "promoted")]).toEqual([[node], []]);
  });

  test("does not return there if it has gone on as the only copy elsewhere", () => {
    const site = settled(promotable("db"), LEADS_ON_N1);
    site.meta("db-clone", { "target-role": "Unpromoted" });
    site.run(5_000);
    const bans = (id: string): string =>
      ["n1", "n3"].map((node) => prefer(id, node, -1_000_000)).join("");
    const withBans = (id: string) => (xml: string) =>
      xml.replace(/<constraints>[^]*<\/constraints>/, `<constraints>${bans(id)}</constraints>`);
    edit(site, withBans("db-clone"));
    edit(site, (xml) => withBans("db")(dissolved(xml)));
    expect(site.on("db")).toEqual(["n2"]);
    edit(site, dissolved);
    expect(site.on("db")).toEqual(["n2"]);
  });
});

describe("a copy whose restart for a new parameter is held", () => {
  const FENCING = '<op id="db-m" name="monitor" interval="10s" on-fail="fence"/>';

  function changedUnderWeb(db: string, inMaintenance: boolean): ScriptedSite {
    const site = settled(db + clone("web"), order("db", "web-clone") + prefer("db", "n1", 100));
    // The agent sees only the copy that its parameters name
    site.exitCode = ({ resource, task, parameters }) => {
      const start = site.calls.findLast((one) => one.resource === "db" && one.task === "start")!;
      const isOther = resource === "db" && parameters["size"] !== start.parameters["size"];
      return task === "monitor" && isOther ? 7 : null;
    };
    site.meta("web-clone", { maintenance: true });
    site.meta("db", { maintenance: inMaintenance });
    site.run(2_000);
    site.modify("resources", pairs("instance_attributes", "db-p", { size: 1 }));
    site.meta("db", { maintenance: false });
    site.run(2 * MONITOR_MS);
    return site;
  }

  test.each([false, true])("is monitored as it runs (maintenance: %s)", (inMaintenance) => {
    const site = changedUnderWeb(primitive("db", {}, FENCING), inMaintenance);
    expect([site.offs, site.changes(30_000)]).toEqual([[], []]);
    const last = site.calls.findLast(({ resource }) => resource === "db")!;
    expect(last).toMatchObject({ intervalMs: 10_000, parameters: { size: "0" } });
    expect(last.atMs).toBeGreaterThan(site.now - MONITOR_MS);
  });

  test("is recovered with the new parameter if it crashes", () => {
    const site = changedUnderWeb(primitive("db"), false);
    site.node("n1").agents.lose("db");
    site.run(2 * MONITOR_MS);
    expect(site.changes(30_000)).toEqual(["stop db@n1", "start db@n1"]);
    expect(site.calls.findLast(({ resource }) => resource === "db")!.parameters["size"]).toBe("1");
  });
});

test("a removed order still covers a user that was started by hand in maintenance", () => {
  const site = settled(
    primitive("db") + primitive("slow") + primitive("app", { maintenance: true }),
    order("db", "app") + order("db", "slow") + prefer("db", "n1", 100),
  );
  site.takesMs = ({ resource, task }) => (resource === "slow" && task === "stop" ? 5_000 : 50);
  site.node("n1").agents.active.add("app");
  const xml = serializeXml(configurationOf(site.dc!.engine!.replica.cib.root))
    .replace(/<rsc_order id="o-db-app"[^>]*>/, "")
    .replace('score="100"', 'score="-INFINITY"');
  site.send({ kind: "cib", operation: { kind: "replace", section: "configuration", xml } });
  site.run(1_000);
  site.meta("app", { maintenance: false });
  site.run(10_000);
  expect(site.changes(30_000).filter((one) => /^stop (app|db)/.test(one))).toEqual([
    "stop app@n1",
    "stop db@n1",
  ]);
});

test("so it does if the maintenance is that of the node", () => {
  const site = settled(
    primitive("db") + primitive("app", { "target-role": "Stopped" }),
    order("db", "app") + prefer("db", "n1", 100),
  );
  site.takesMs = ({ resource, task }) => (resource === "app" && task === "stop" ? 5_000 : 50);
  const maintain = (maintenance: boolean): void =>
    site.modify(
      "nodes",
      `<node id="n1" uname="n1">${pairs("instance_attributes", "m", { maintenance })}</node>`,
    );
  maintain(true);
  site.run(1_000);
  site.node("n1").agents.active.add("app");
  edit(site, (xml) =>
    xml.replace(/<rsc_order id="o-db-app"[^>]*>/, "").replace('score="100"', 'score="-INFINITY"'),
  );
  maintain(false);
  site.run(3_000);
  expect([site.on("app"), site.on("db")]).toEqual([["n1"], ["n1"]]);
  site.run(10_000);
  expect([site.on("app"), site.on("db")]).toEqual([[], ["n2"]]);
});
