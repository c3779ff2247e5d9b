/** Tests what the front ends do to a cluster where groups, clones, templates or roles matter. */
import { clusterValue, findById, movesInForce, serializeXml } from "@quorate/cib";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import {
  NODES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";

const AGENT = "ocf:test:Service";
const primitives = (ids: string, more = ""): string =>
  ids.replaceAll(/(\w+) ?/g, `primitive $1 ${AGENT} ${more}\n`);

let cluster: SimulatedCluster;
beforeAll(async () => void (cluster = await startSimulatedCluster()));
beforeEach(() => void (cluster.role = "administrator"));
afterAll(() => cluster.stop());

async function done(line: string): Promise<string> {
  const { code, text } = await cluster.run(line);
  expect(code, `${line}: ${text}`).toBe(0);
  return text;
}

function xmlOf(id: string): string | null {
  const found = findById(cluster.cib().root.children[0], id);
  return found && serializeXml(found);
}

describe("enabling and disabling", () => {
  test("enabling a clone starts its disabled primitive", async () => {
    cluster.load(`${primitives("cache", "meta target-role=Stopped")}clone caches cache`);
    await done("resource enable caches");
    expect(cluster.nodesOf("cache")).toEqual(NODES);
  });

  test("crm resource stop of a member of a cloned group stops only that member", async () => {
    cluster.load(`${primitives("volume shares")}group filer volume shares\nclone filers filer`);
    await done("crm resource stop shares");
    expect([cluster.nodesOf("volume"), cluster.nodesOf("shares")]).toEqual([NODES, []]);
  });

  test.each([
    "resource disable filers",
    "crm resource stop filers",
    "crm crm_resource -r filers -m -p target-role -v Stopped",
  ])("%s also stops members that are started by a setting of their own", async (line) => {
    cluster.load(`rsc_template base ${AGENT} meta target-role=Started
      primitive volume @base
      ${primitives("shares", "meta target-role=Started")}group filer volume shares
      clone filers filer`);
    cluster.role = "operator";
    await done(line);
    expect([cluster.nodesOf("volume"), cluster.nodesOf("shares")]).toEqual([[], []]);
  });

  test("a member that was disabled by itself stays so, with a warning", async () => {
    cluster.load(`${primitives("a")}${primitives("b", "meta target-role=Stopped")}group g a b`);
    await done("resource disable g");
    expect(await done("resource enable g")).toContain("warning: b still has target-role=Stopped");
    expect([cluster.nodesOf("a").length, cluster.nodesOf("b").length]).toEqual([1, 0]);
  });

  test("a shared set is overridden, and not changed for its other users", async () => {
    cluster.load(`primitive a ${AGENT} meta $id=shared target-role=Started
      primitive b ${AGENT} meta priority=1 meta $id-ref=shared`);
    await done("resource disable b");
    expect([cluster.nodesOf("a").length, cluster.nodesOf("b").length]).toEqual([1, 0]);
  });
});

describe("a property with two names", () => {
  test.each([
    "property set stop-orphan-resources=true",
    "pcs property set stop-orphan-resources=true",
    "crm configure property stop-orphan-resources=true",
    "crm crm_attribute -n stop-orphan-resources -v true",
    "property set stop-orphan-resources=",
    "pcs property unset stop-orphan-resources",
    "crm crm_attribute -n stop-orphan-resources -D",
  ])("%s takes effect while the newer name is stored", async (line) => {
    cluster.load("property stop-removed-resources=false");
    await done(line);
    expect(clusterValue(cluster.cib(), "stop-orphan-resources")).toBe(true);
    expect(await done("crm configure get_property stop-orphan-resources")).toBe("true\n");
  });

  test("different values for the two names are refused", async () => {
    const { code } = await cluster.run("property set stonith-enabled=true fencing-enabled=false");
    expect(code).toBe(64);
  });
});

describe("deleting", () => {
  const STORE = `${primitives("array pool target")}group store pool target
    colocation with inf: store array
    order after Mandatory: array store
    order within Mandatory: store pool`;

  test.each(["crm configure delete store", "resource delete store"])(
    "%s hands the group's constraints to its first member",
    async (line) => {
      cluster.load(STORE);
      await done(line);
      expect(xmlOf("with")).toContain('rsc="pool" with-rsc="array"');
      expect(xmlOf("after")).toContain('first="array" then="pool"');
      expect([xmlOf("store"), xmlOf("within")]).toEqual([null, null]);
    },
  );

  test("crm configure delete --force stops a resource while its constraints exist", async () => {
    cluster.load(`${primitives("disk db")}order after Mandatory: disk db`);
    expect((await cluster.run("crm configure delete --force disk typo")).code).toBe(105);
    expect(cluster.steps()).toEqual([]);
    await done("crm configure delete --force disk");
    expect(cluster.steps().slice(0, 2).join()).toMatch(/^stop db .*,stop disk /);
    expect(xmlOf("disk")).toBeNull();
  });

  test("pcs resource delete --no-stop deletes a resource that does not stop", async () => {
    cluster.load(primitives("db", "meta is-managed=false"));
    await done("pcs resource delete db --no-stop");
    expect(xmlOf("db")).toBeNull();
  });
});

describe("crm_resource", () => {
  test("deletes a group's meta attribute from the members too", async () => {
    cluster.load(`${primitives("pool", "meta target-role=Stopped")}group store pool`);
    const said = await done("crm crm_resource -r store --meta -d target-role");
    expect(said).toMatch(/^Deleted 'pool' option/);
    expect(cluster.nodesOf("pool")).toHaveLength(1);
  });

  test("prints a parameter that comes from a template or a group", async () => {
    cluster.load(`rsc_template base ${AGENT} params size=7 ip=1
      primitive a @base params ip=2
      group g a params password=x`);
    const values = ["size", "ip", "password"].map((name) => `crm crm_resource -r a -g ${name}`);
    expect(await Promise.all(values.map(done))).toEqual(["7\n", "2\n", "x\n"]);
  });

  test("clears the expired moves of all resources", async () => {
    const ban = (id: string, end: string): string =>
      `location cli-ban-${id}-on-elm ${id} rule -inf: #uname eq elm and date lt "${end}"\n`;
    cluster.load(primitives("a b") + ban("a", "2001-01-01") + ban("b", "2999-01-01"));
    await done("crm crm_resource --clear --expired");
    expect(movesInForce(cluster.cib().root).map(({ resource }) => resource)).toEqual(["b"]);
  });
});

describe("crmsh", () => {
  test("quotes inside arguments are not stored", async () => {
    cluster.load("");
    await done(`crm configure primitive a ${AGENT} params size='7' op monitor interval="10"`);
    expect(await done("configure show a")).toMatch(/params size=7 .*op monitor interval=10 /s);
  });

  test.each([
    ["maintenance on", "configure get_property maintenance-mode", /^true\n$/],
    ["maintenance on web", "configure show web", /maintenance=true/],
    ["resource stop office", "configure show tag:office", /Stopped.*Stopped/s],
    ["configure set web.size 2", "configure show xml web", /^<primitive id="web".*value="2"/s],
    ["configure set web.monitor.timeout 9s", "configure show web", /timeout=9s/],
    ["node standby ash elm", "node show elm", /^elm: member\n +standby=on\n$/],
    ["node online ash elm", "node server", /^ash\nelm\noak\n$/],
    ["configure delete --force mail", "configure show type:primitive", /^primitive web[^]*10s\n$/],
    ["resource start web", "configure show related:mail", /^primitive mail \S+\ntag office/],
  ])("crm %s", async (change, query, expected) => {
    cluster.load(`primitive web ${AGENT} params size=1 op monitor interval=10s
      ${primitives("mail")}tag office web mail`);
    await done(`crm ${change}`);
    expect(await done(`crm ${query}`)).toMatch(expected);
  });
});

test("pcs resource relocate moves a sticky resource home, and leaves no constraint", async () => {
  cluster.load(`${primitives("a b", "meta resource-stickiness=100")}`);
  await done("constraint location a prefers oak=50");
  expect(await done("pcs resource relocate dry-run a")).toContain("a prefers oak=INFINITY");
  expect(await done("pcs resource relocate show")).toContain("would move a (ash -> oak)");
  expect(cluster.steps()).toEqual([]);
  await done("pcs resource relocate run a");
  expect(cluster.steps()).toEqual(["stop a on ash, start it on oak"]);
  expect(xmlOf("constraints") ?? serializeXml(cluster.cib().root)).not.toContain("pcs-relocate");
});

describe("making a clone promotable", () => {
  const DB = primitives("db", "op monitor interval=10s timeout=40s");
  const MONITOR = /op monitor interval=11s timeout=40s role=Promoted/;

  test.each([
    [DB, "resource promotable db"],
    [`${DB}clone dbs db`, "resource update dbs meta promotable=true"],
    [`${DB}clone dbs db`, "resource set-meta dbs promotable true"],
    ["", `resource create db ${AGENT} op monitor interval=10s timeout=40s promotable`],
  ])("adds a monitor for the promoted instance: %#", async (statements, line) => {
    cluster.load(statements);
    expect(await done(line)).not.toContain("no monitor");
    expect(await done("configure show db")).toMatch(MONITOR);
  });

  test.each([
    [DB, "pcs resource promotable db"],
    [DB, "crm configure clone dbs db meta promotable=true"],
    [`${DB}clone dbs db`, "crm crm_resource -r dbs -m -p promotable -v true"],
  ])("the other syntaxes warn, with advice that works: %#", async (statements, line) => {
    cluster.load(statements);
    const said = await done(line);
    expect(said).toContain("db has no monitor for the Promoted role");
    await done(/quorate (resource op add .*)/.exec(said)[1]);
    expect(await done("configure show db")).toMatch(/op monitor .*role=Promoted/);
  });
});

describe("the API and the console", () => {
  const change = { resource: "vip", parameters: { ip: "10.77.0.1000" } };
  beforeEach(() => cluster.load(primitives("vip", "params ip=10.77.0.100")));

  test.runIf(HAS_SANDBOX)(
    "refuse a value that the agent rejects, as the command does",
    async () => {
      const message = `vip: ${AGENT} refuses these parameters: 10.77.0.1000 is no address`;
      const refusal = { code: "QUORATE_CIB_INVALID", message };
      const { client } = cluster;
      expect((await cluster.run("resource update vip ip=10.77.0.1000")).text).toContain(message);
      const action = { kind: "update", ...change } as const;
      await expect(client.previewAction(action)).rejects.toMatchObject(refusal);
      await expect(client.updateResource({ ...change, by: "t" })).rejects.toMatchObject(refusal);
      expect(cluster.steps()).toEqual([]);
      expect((await client.previewAction({ ...action, force: true })).warnings).toContain(message);
    },
  );

  test("can stop a resource whose parameters are wrong already", async () => {
    await done("resource update vip ip=10.77.0.1000 --force");
    const meta = { "target-role": "Stopped" };
    await cluster.client.updateResource({ resource: "vip", meta, by: "t" });
    expect(cluster.nodesOf("vip")).toEqual([]);
  });

  test("run no agent for a caller who may not make the change", async () => {
    cluster.role = "operator";
    const refusal = { code: "QUORATE_FORBIDDEN" };
    const { client } = cluster;
    await expect(client.previewAction({ kind: "update", ...change })).rejects.toMatchObject(
      refusal,
    );
    await expect(client.updateResource({ ...change, by: "t" })).rejects.toMatchObject(refusal);
  });
});

describe("a user who may not read a password", () => {
  beforeEach(() => {
    cluster.load(`${primitives("disk")}${primitives("db", "params password=hunter2")}
      order after Mandatory: disk db`);
    cluster.role = "operator";
  });

  test.each(["why db", "why db --trials 0", "resource disable db --dry-run", "simulate -L"])(
    "gets the administrator's answer from %s",
    async (line) => {
      const said = await done(line);
      cluster.role = "administrator";
      expect(said).toBe(await done(line));
    },
  );

  test("sees a move end", async () => {
    expect(await done("resource move db oak --wait 20")).toContain("db runs on oak");
  });

  test("is told of the restart that a change causes", async () => {
    cluster.role = "administrator";
    cluster.load(`${primitives("db", "params password=hunter2")}
      xml <acl_role id="operator"><acl_permission id="r" kind="read" xpath="/cib"/> \\
      <acl_permission id="w" kind="write" reference="db"/></acl_role>`);
    cluster.role = "operator";
    expect(await done("resource update db size=2 --dry-run")).toContain("would restart db");
  });
});

test.each([
  ["observer", "resource disable a"],
  ["observer", "resource move a oak"],
  ["observer", "resource cleanup a"],
  ["observer", "node standby ash --for-reboot yes"],
  ["operator", "resource update a size=2"],
  ["operator", "resource delete a"],
  ["operator", "configure property batch-limit=3"],
] as const)("a dry run is refused if the role may not: %s, %s", async (role, line) => {
  cluster.load(primitives("a"));
  await done(`${line} --dry-run`);
  cluster.role = role;
  const { code, text } = await cluster.run(`${line} --dry-run`);
  expect([code, text]).toEqual([4, expect.stringContaining(`${role}1 may not`)]);
});

describe("resource restart", () => {
  test("restarts a group and its dependents, and leaves the settings as they were", async () => {
    cluster.load(`${primitives("a", "meta target-role=Started")}${primitives("c")}
      ${primitives("b", "meta target-role=Stopped")}group g a b
      order after Mandatory: a c`);
    const before = await done("configure show a b");
    cluster.role = "operator";
    expect(await done("resource restart g --dry-run")).toMatch(/would stop a.*would start a/s);
    expect(cluster.steps()).toEqual([]);
    await done("resource restart g");
    const steps = cluster.steps().filter((step) => !step.includes("blocked"));
    expect(steps.join()).toMatch(/^stop c .*,stop a .*,start c .*,start a [^,]*$/);
    expect(await done("configure show a b")).toBe(before);
    expect(xmlOf("g")?.split("<primitive")[0]).not.toContain("target-role");
  });

  test.each([
    ["target-role Stopped", "a is not running"],
    ["is-managed false", "the cluster would not stop a"],
  ])("changes nothing with %s", async (setting, reason) => {
    cluster.load(primitives("a"));
    await done(`resource set-meta a ${setting}`);
    const before = xmlOf("a");
    const { code, text } = await cluster.run("resource restart a");
    expect([code, text, xmlOf("a")]).toEqual([1, expect.stringContaining(reason), before]);
  });
});

test("resource ban keeps a resource off its node, and constraint list shows that", async () => {
  cluster.load(`${primitives("a b")}group g a\nlocation home b 5: elm`);
  const [node] = cluster.nodesOf("a");
  await done("resource ban g");
  expect(cluster.nodesOf("a")).not.toContain(node);
  expect(await done("constraint list a")).toMatch(/^location cli-ban-g-on-\w+ g .*\n$/);
  const [home] = JSON.parse(await done("constraint list --output-as json"));
  expect(home).toEqual({ id: "home", kind: "location", statement: "location home b 5: elm" });
  await done("resource clear g");
  expect(await done("constraint list g")).toBe("No constraints\n");
  expect((await cluster.run("constraint list gg")).code).toBe(105);
});

test("property list shows the values that count", async () => {
  cluster.load("property stonith-timeout=9s fencing-timeout=7s");
  expect(await done("property list")).toBe(
    "enable-acl=true\nfencing-timeout=7s\nstonith-enabled=false\nstonith-timeout=7s\n",
  );
  expect(await done("property list --all")).toContain("cluster-delay=60s (default)\n");
});
