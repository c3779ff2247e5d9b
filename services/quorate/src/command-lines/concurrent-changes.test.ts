/** A command with several steps undoes only its own changes, whatever others do in between. */
import { configurationOf, movesInForce, serializeXml } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const SITE = `primitive fs ocf:test:Service
  primitive db ocf:test:Service meta target-role=Started
  group g fs db
  rsc_defaults resource-stickiness=100`;
const by = "test";
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  Object.assign(cluster, { role: "administrator", isBusy: false });
  cluster.load(SITE);
});

const configuration = (): string => serializeXml(configurationOf(cluster.cib().root));

async function done(line: string): Promise<void> {
  const { code, text } = await cluster.run(line);
  expect(code, text).toBe(0);
}

/** Runs a command. Just before its write number `at`, another administrator does `other`. */
async function interleaved(
  line: string,
  other: string | (() => Promise<unknown>),
  at = 2,
): ReturnType<SimulatedCluster["run"]> {
  let writes = 0;
  const beforeWrite = async (): Promise<void> => {
    writes += 1;
    if (writes === at) await (typeof other === "string" ? done(other) : other());
  };
  const client: SimulatedCluster["client"] = {
    ...cluster.client,
    async perform(request) {
      if (!cluster.isBusy) await beforeWrite();
      return cluster.client.perform(request);
    },
    async cibApply(...given) {
      await beforeWrite();
      return cluster.client.cibApply(...given);
    },
  };
  const result = await cluster.run(line, { connect: async () => client });
  expect(writes, result.text).toBeGreaterThanOrEqual(at);
  return result;
}

async function disableThroughApi(): Promise<void> {
  const action = { kind: "disable", resource: "db" } as const;
  const { fingerprint } = await cluster.client.previewAction(action);
  await cluster.client.applyAction({ action, fingerprint, by });
}

function disableAsXml(): Promise<unknown> {
  const xml = '<nvpair id="db-meta_attributes-target-role" value="Stopped"/>';
  const operation = { kind: "modify", section: "resources", xml, allowCreate: false } as const;
  return cluster.client.cibApply(operation, by);
}

const RESTARTS = ["resource restart --wait 5", "pcs resource restart", "crm resource restart"];

describe.each(RESTARTS)("%s", (verb) => {
  test.each([
    ["db", "resource disable db"],
    ["db", "resource set-meta db target-role STOPPED"],
    ["db", "pcs resource disable db"],
    ["db", "crm resource stop db"],
    ["db", "crm crm_resource -r db -m -p target-role -v Stopped"],
    ["db", "the API's disable", disableThroughApi],
    ["db", "an edit of the XML", disableAsXml],
    ["db", "resource disable g"],
    ["db", "pcs resource disable g"],
    ["g", "resource disable db"],
    ["g", "resource disable g"],
    ["g", "pcs resource disable g"],
  ])("of %s keeps the effect of %s", async (id, other, act?: () => Promise<unknown>) => {
    const { code, text } = await interleaved(`${verb} ${id}`, act ?? other);
    expect(cluster.steps().filter((step) => /^start (db|g)(?!.*blocked)/.test(step))).toEqual([]);
    expect(cluster.nodesOf("db")).toEqual([]);
    expect([code, text]).toEqual([1, expect.stringContaining("another change has disabled")]);
    expect(configuration()).not.toContain("STOPPED");
  });

  test("keeps a disable between its last read and its write", async () => {
    Object.assign(cluster, { isBusy: true, role: "operator" });
    await interleaved(`${verb} db`, "resource disable db");
    expect(cluster.nodesOf("db")).toEqual([]);
  });

  test("keeps an unrelated change, and starts the resource", async () => {
    expect(await interleaved(`${verb} g`, "resource update db size=7")).toMatchObject({ code: 0 });
    expect(cluster.nodesOf("db")).toHaveLength(1);
    expect(configuration()).toContain('value="7"');
  });
});

test.each([false, true])(
  "a restart keeps a disable before its stop; busy node: %s",
  async (isBusy) => {
    cluster.isBusy = isBusy;
    const { text } = await interleaved("resource restart db --wait 5", "resource disable db", 1);
    expect(text).toContain("another change has disabled db");
    expect(cluster.nodesOf("db")).toEqual([]);
  },
);

test("crmsh's restart starts a resource that was disabled before", async () => {
  await done("resource disable db");
  await done("crm resource restart db");
  expect(cluster.nodesOf("db")).toHaveLength(1);
});

test("a user who may not read everything can restart", async () => {
  const permissions = ["read:/cib", "deny://rsc_defaults", "write://resources"].map((right, at) => {
    const [kind, xpath] = right.split(":");
    return `<acl_permission id="p${at}" kind="${kind}" xpath="${xpath}"/>`;
  });
  cluster.load(`${SITE}\nxml <acl_role id="operator">${permissions.join("")}</acl_role>`);
  cluster.role = "operator";
  const before = configuration();
  await done("resource restart db --wait 5");
  expect(configuration()).toBe(before);
});

test.each([
  ["resource delete dbs", "resource disable db"],
  ["resource delete dbs", "resource disable dbs"],
  ["configure delete dbs", "pcs resource disable dbs"],
])("%s keeps the effect of %s", async (line, other) => {
  cluster.isBusy = true;
  cluster.load("primitive db ocf:test:Service\nclone dbs db");
  expect(await interleaved(line, other)).toMatchObject({ code: 0 });
  expect(cluster.nodesOf("db")).toEqual([]);
});

test.each([
  ["resource move g oak", "pcs resource ban g oak", "cli-ban-g-on-oak"],
  ["resource move g oak", "resource move g oak --keep", "cli-prefer-g"],
  ["pcs resource move g oak", "resource move g elm --keep", "cli-prefer-g"],
])("%s keeps the constraint of %s", async (line, other, id) => {
  await interleaved(line, other);
  expect(movesInForce(cluster.cib().root).map((one) => one.id)).toEqual([id]);
});

test("pcs's relocation keeps the constraints of another one", async () => {
  await done("configure location home g 5: oak");
  await interleaved("pcs resource relocate run", "configure location pcs-relocate-x g inf: oak");
  expect(configuration().match(/pcs-relocate-\w+/g)).toEqual(["pcs-relocate-x"]);
});
