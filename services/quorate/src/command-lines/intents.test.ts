/** Tests the call that carries intents, and the commands that have no other syntax to compare. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findById, movesInForce, serializeXml } from "@quorate/cib";
import type { IntentData, QuorateClient } from "@quorate/client";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { SECRET_MASK } from "@quorate/core";
import { metaIntent } from "@quorate/operations";
import { runCli } from "../run-cli.ts";

const AGENT = "ocf:test:Service";
const CONFIGURATION = `primitive db ${AGENT} params password=hunter2 op monitor interval=10s
  primitive web ${AGENT} op monitor interval=10s
  location near web rule 5: #uname eq elm`;
const by = "test";

let cluster: SimulatedCluster;
beforeAll(async () => void (cluster = await startSimulatedCluster()));
beforeEach(() => {
  Object.assign(cluster, { role: "administrator", isBusy: false, hasLocalAgents: true });
  cluster.load(CONFIGURATION);
});
afterEach(() => void vi.restoreAllMocks());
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

describe("the node plans", () => {
  test.each([
    "resource disable web",
    "resource move web oak",
    "resource restart web",
    "node standby ash",
    "property set batch-limit=3",
    "constraint order db then web",
    "resource group add site db web",
    "crm resource stop web",
  ])("%s sends no XML", async (line) => {
    const apply = vi.spyOn(cluster.client, "cibApply");
    const { epoch } = cluster.cib().version;
    await done(line);
    expect(cluster.cib().version.epoch).toBeGreaterThan(epoch);
    expect(apply).not.toHaveBeenCalled();
  });

  test("its agent validates for a command on a machine that has none", async () => {
    cluster.hasLocalAgents = false;
    const { code, text } = await cluster.run("resource update web ip=10.0.0.1000");
    expect(code).toBe(65);
    expect(text).toMatch(/^error: web: .* 10.0.0.1000 is no address\nquorate: .* use --force/);
    expect(await done("resource update web ip=10.0.0.1000 --force")).toMatch(/^warning: web: /);
  });

  test("the JSON output has the new version", async () => {
    const { cib } = JSON.parse(await done("resource disable web --output-as json"));
    expect(cib).toMatch(new RegExp(`^0\\.${cluster.cib().version.epoch}\\.`));
  });

  test("the command plans an intent that the node does not know", async () => {
    const perform = cluster.client.perform.bind(cluster.client);
    vi.spyOn(cluster.client, "perform").mockImplementation((request) =>
      perform({ ...request, intents: [{ ...request.intents[0], ofLaterVersion: true }] }),
    );
    await done("resource delete web");
    expect(xmlOf("web")).toBeNull();
  });

  test("concurrent changes are all stored", async () => {
    const ids = ["a", "b", "c", "d"];
    const create = (id: string) => [{ kind: "create", id, agent: AGENT }];
    await Promise.all(ids.map((id) => cluster.client.perform({ intents: create(id), by })));
    expect(ids.filter((id) => xmlOf(id) !== null)).toEqual(ids);
  });
});

describe("a user who may not read a password", () => {
  const setting = (password: string): IntentData[] => [
    { kind: "set", resources: ["db"], set: "instance_attributes", settings: { password } },
  ];

  test.each(["unchecked", "nothing"] as const)("cannot test a guess: %s", async (refuses) => {
    cluster.role = "operator";
    for (const guess of ["hunter2", "wrong"]) {
      const asked = cluster.client.perform({ intents: setting(guess), refuses, dryRun: true, by });
      await expect(asked).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
    }
  });

  test("cannot find it among guesses that a warning quotes", async () => {
    cluster.role = "operator";
    const node = "guess,hunter2";
    const attributes = { id: "cli-ban-web-on-x", rsc: "web", score: "-INFINITY", node };
    const intents = [{ kind: "add-constraint", type: "location", attributes }];
    const request = { intents, refuses: "nothing", dryRun: true, by } as const;
    expect((await cluster.client.perform(request)).warnings.join()).toContain(`"${node}"`);
  });

  test("does not get it as the previous value", async () => {
    cluster.role = "observer";
    const request = {
      intents: setting(SECRET_MASK),
      refuses: "unchecked",
      dryRun: true,
      by,
    } as const;
    const { json } = await cluster.client.perform(request);
    expect(JSON.parse(json).pairs).toMatchObject([{ name: "password", previous: SECRET_MASK }]);
  });
});

test.each([
  "resource update web ip=10.0.0.1000",
  "pcs resource update web ip=10.0.0.1000 --agent-validation",
])("a missing right is reported before a wrong value: %s", async (line) => {
  cluster.role = "operator";
  const { text } = await cluster.run(line);
  expect(text).toContain("QUORATE_FORBIDDEN");
  expect(text).not.toContain("no address");
});

test.each(["pcs resource enable web", "resource clear web", "resource update web size="])(
  "%s changes nothing, and so needs no right",
  async (line) => {
    cluster.role = "observer";
    const { epoch } = cluster.cib().version;
    await done(line);
    expect(cluster.cib().version.epoch).toBe(epoch);
  },
);

test.each([
  [[{ kind: "delete", ids: "web" }], "intents[0].ids: expected a list"],
  [[{ kind: "add-constraint", type: "location", rules: ["<"] }], "expected a <rule> element"],
])("a malformed intent is refused: %#", async (intents, message) => {
  await expect(cluster.client.perform({ intents, by })).rejects.toMatchObject({
    code: "QUORATE_USAGE",
    message: expect.stringContaining(message),
  });
});

test("a short request that names a large tag many times is refused", async () => {
  const ids = Array.from({ length: 100 }, (_, at) => `r${at}`);
  cluster.load(
    `${ids.map((id) => `primitive ${id} ${AGENT}`).join("\n")}\ntag all ${ids.join(" ")}`,
  );
  cluster.role = "observer";
  const intents = ids.map((name) => metaIntent(["all"], [name, "1"]));
  await expect(cluster.client.perform({ intents, by })).rejects.toThrow("so large a change");
});

test("a short request that repeats many settings for many nodes is refused", async () => {
  cluster.role = "observer";
  const settings = Object.fromEntries(Array.from({ length: 330 }, (_, at) => [`k${at}`, "1"]));
  const intents = [{ kind: "node", nodes: Array(100).fill("ash"), set: "utilization", settings }];
  await expect(cluster.client.perform({ intents, by })).rejects.toThrow("so large a change");
});

describe("an agent's metadata", () => {
  const log = (): string => join(cluster.agents, "..", "runs.log");
  beforeEach(() => writeFileSync(log(), ""));

  /** Creates a resource with a new agent, which logs its first run. */
  function create(id: string): Promise<unknown> {
    const script = `#!/bin/sh
      mkdir ${log()}.${id} && { echo begin; sleep 0.3; echo end; } >> ${log()}
      exec ${cluster.agents}/test/Service "$@"`;
    writeFileSync(join(cluster.agents, "test", id), script, { mode: 0o755 });
    const intents = [{ kind: "create", id, agent: `ocf:test:${id}` }];
    return cluster.client.perform({ intents, dryRun: true, by });
  }

  test("is not read for a user who may not make the change", async () => {
    cluster.role = "observer";
    await expect(create("refused")).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
    expect(readFileSync(log(), "utf8")).toBe("");
  });

  test("is read for one request at a time", async () => {
    await Promise.all(["one", "two", "three"].map(create));
    expect(readFileSync(log(), "utf8")).toBe("begin\nend\n".repeat(3));
  });
});

describe("a set that another resource uses through id-ref", () => {
  beforeEach(() =>
    cluster.load(`primitive a ${AGENT} params $id=ap size=1 meta $id=am target-role=Started
      primitive b ${AGENT} params $id-ref=ap meta $id-ref=am`),
  );

  test.each([
    ["resource disable a", ["stop a"]],
    ["resource update a size=2", ["restart a"]],
    ["resource restart a", ["stop a", "start a"]],
  ])("%s leaves it alone", async (line, steps) => {
    const shared = [xmlOf("ap"), xmlOf("am")];
    await done(line);
    expect(cluster.steps().map((step) => step.split(" ", 2).join(" "))).toEqual(steps);
    expect([xmlOf("ap"), xmlOf("am")]).toEqual(shared);
  });

  test("keeps a value that one resource removes", async () => {
    expect(await done("resource update a size=")).toContain("a keeps size, which it shares with b");
    expect(xmlOf("ap")).toContain('name="size"');
  });
});

describe("a resource that leaves its group or clone", () => {
  const load = (meta: string, outer: string): void =>
    cluster.load(`primitive fs ${AGENT}\nprimitive db ${AGENT}\ngroup g fs db ${outer} ${meta}`);

  test.each([
    ["resource delete g", ""],
    ["resource delete g", "\nclone c g"],
    ["resource delete c", "\nclone c g"],
    ["resource group remove g db", ""],
  ])("stays stopped after %s %j", async (line, outer) => {
    load("meta target-role=Stopped", outer);
    await done(line);
    expect(cluster.steps()).toEqual([]);
  });

  test.each(["is-managed=false", "maintenance=true"])("keeps %s", async (pair) => {
    load(`meta ${pair}`, "");
    expect(await done("resource delete g")).toContain("fs, db: not deleted with g");
    expect(xmlOf("db")).toContain(`name="${pair.replace("=", '" value="')}"`);
  });
});

describe("constraints", () => {
  test("update changes the score of the only rule", async () => {
    await done("constraint update near score=inf resource-discovery=never");
    expect(xmlOf("near")).toMatch(/resource-discovery="never">\s*<rule [^>]*score="INFINITY"/);
  });

  test("a rule gets its ids", async () => {
    await done("constraint location db rule score=-inf not_defined pingd or pingd lt 1");
    expect(xmlOf("location-db-rule")).toMatch(/score="-INFINITY" boolean-op="or".*pingd.*pingd/s);
  });

  test.each(["nothing", "web"])("delete %s points to the list of constraints", async (id) => {
    const { code, text } = await cluster.run(`constraint delete ${id}`);
    expect(code).toBe(105);
    expect(text).toContain(`there is no constraint ${id}; see \`quorate constraint list\``);
    expect(xmlOf("web")).not.toBeNull();
  });

  test("a new group takes over those of its members", async () => {
    await done("resource group add site db web");
    expect(xmlOf("near")).toContain('rsc="site"');
  });
});

test("resource op lists, changes and deletes operations by their ids", async () => {
  await done("resource op add web start timeout=90s");
  await done("resource op update web-monitor-10s interval=5s OCF_CHECK_LEVEL=10");
  expect(await done("resource op list web")).toBe(
    "web-monitor-10s: monitor interval=5s\nweb-start-0: start timeout=90s interval=0\n",
  );
  expect(xmlOf("web-monitor-10s")).toContain('name="OCF_CHECK_LEVEL" value="10"');
  expect((await cluster.run("resource op add web monitor interval=5")).code).toBe(108);
  await done("resource op delete web-start-0 web-monitor-10s");
  expect(await done("resource op list web")).toBe("web has no operations of its own\n");
});

test("resource move --keep --promoted pins only the promoted instance", async () => {
  await done("resource promotable db");
  await done("resource move db-clone oak --keep --promoted");
  expect(movesInForce(cluster.cib().root)).toMatchObject([{ node: "oak", isPromotedOnly: true }]);
});

test.each([
  ["resource cleanup", ["db", "web"]],
  ["resource cleanup --node elm", ["db elm"]],
  ["resource cleanup --node oak", []],
])("%s cleans up each failed resource once", async (line, want) => {
  const cleaned: string[] = [];
  const client = {
    status: async () => ({
      nodes: [{ name: "ash" }, { name: "elm" }, { name: "oak" }],
      failCounts: [{ resource: "db:0", node: "ash" }],
      failedOperations: [
        { resource: "db:1", node: "elm" },
        { resource: "web", node: "ash" },
      ],
    }),
    cleanup: async ({ resource, node = "" }) => void cleaned.push(`${resource} ${node}`.trim()),
    close() {},
  } as unknown as QuorateClient;
  const environment = fakeCliEnvironment({ connect: async () => client });
  expect(await runCli(line.split(" "), environment, "1")).toBe(0);
  expect(cleaned).toEqual(want);
});
