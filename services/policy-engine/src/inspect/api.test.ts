/** Tests the calls for programs against a real policy-engine, over TLS and under roles. */
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  PLANTED,
  type RoleCluster,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";

let cluster: RoleCluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
});
afterAll(() => cluster.stop());

const by = "test";
const FORBIDDEN = { code: "QUORATE_FORBIDDEN" };
const shown = async (...ids: string[]): Promise<string> =>
  (await cluster.run("root", "configure", "show", ...ids)).text;

test("WhoAmI names the caller's role and the calls that it allows", async () => {
  const [observer, operator] = [
    await cluster.client("observer").whoAmI(),
    await cluster.client("operator").whoAmI(),
  ];
  expect(observer).toMatchObject({
    user: "observer1",
    roles: ["observer"],
    isAdministrator: false,
  });
  const move = "/quorate.policy.v1.OperateService/MoveResource";
  expect([observer.methods.includes(move), operator.methods.includes(move)]).toEqual([false, true]);
  expect(await cluster.client("root").whoAmI()).toMatchObject({
    user: null,
    isAdministrator: true,
  });
});

test("a node lists and describes its agents", async () => {
  const client = cluster.client("observer");
  expect(await client.listAgents()).toEqual({ node: "n1", agents: ["ocf:test:Service"] });
  expect((await client.describeAgent("ocf:test:Service"))?.parameters).toMatchObject([
    { name: "port", private: false, default: null },
    { name: "licence", private: true },
  ]);
  for (const agent of ["ocf:test:Other", "ocf:..:sh", ""])
    await expect(client.describeAgent(agent)).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
  await expect(client.listAgents("nosuch")).rejects.toMatchObject({ code: "QUORATE_USAGE" });
});

test("resources are created and updated, and values stay text", async () => {
  const client = cluster.client("administrator");
  const operations = [{ name: "monitor", options: { interval: "7s" } }];
  const request = { resource: "app", agent: "ocf:test:Service", group: "site", by };
  const { warnings } = await client.createResource({
    ...request,
    parameters: { port: '1 op "x"', prot: "2" },
    operations,
  });
  expect(warnings.join()).toContain("prot");
  await client.createResource({ ...request, resource: "app2" });
  await client.updateResource({
    resource: "app",
    parameters: { prot: "" },
    meta: { priority: "5" },
    by,
  });
  const text = await shown("app", "site");
  for (const part of ['port="1 op \\"x\\""', "interval=7s", "priority=5", "group site app app2"])
    expect(text).toContain(part);
  expect(text).not.toContain("prot");
  await expect(client.createResource(request)).rejects.toMatchObject({ code: "QUORATE_EXISTS" });
  await expect(client.createResource({ ...request, resource: "a b" })).rejects.toMatchObject({
    code: "QUORATE_USAGE",
  });
  await expect(
    client.updateResource({ resource: "nosuch", meta: { a: "1" }, by }),
  ).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
});

test("an operator's update obeys the role, and keeps the secrets", async () => {
  const client = cluster.client("operator");
  await client.updateResource({ resource: "web", meta: { "target-role": "Stopped" }, by });
  expect(await shown("web", "db")).toMatch(new RegExp(`target-role=Stopped[^]*${PLANTED}-pw`));
  await expect(
    client.updateResource({ resource: "web", parameters: { port: "1" }, by }),
  ).rejects.toMatchObject(FORBIDDEN);
  await client.enableResource({ resource: "web", enabled: true, by });
});

test("maintenance is set for the cluster, a node or a resource", async () => {
  const client = cluster.client("administrator");
  for (const maintenance of [true, false]) {
    for (const subject of [{}, { node: "n1" }, { resource: "web" }])
      await client.setMaintenance({ ...subject, maintenance, by });
    expect(
      (await shown()).match(new RegExp(`maintenance(-mode)?=${maintenance}`, "g")),
    ).toHaveLength(3);
  }
  await expect(client.setMaintenance({ node: "", maintenance: true, by })).rejects.toMatchObject({
    code: "QUORATE_USAGE",
  });
  await expect(
    cluster.client("observer").setMaintenance({ maintenance: true, by }),
  ).rejects.toMatchObject(FORBIDDEN);
});

test("users are added, listed and removed", async () => {
  const client = cluster.client("administrator");
  const ada = async () =>
    (await cluster.client("observer").listUsers()).find(({ name }) => name === "ada");
  await client.putUser({ name: "ada", role: "observer", by });
  await client.putUser({ name: "ada", role: "operator", by });
  expect(await ada()).toEqual({ name: "ada", roles: ["operator"], keys: [] });
  await expect(client.putUser({ name: "ada", role: "king", by })).rejects.toMatchObject({
    code: "QUORATE_NOT_FOUND",
  });
  await expect(client.removeUser({ name: "administrator1", by })).rejects.toMatchObject({
    code: "QUORATE_USAGE",
  });
  await client.removeUser({ name: "ada", by });
  expect(await ada()).toBeUndefined();
});

test("the what-if calls answer an observer without secrets, and change nothing", async () => {
  const client = cluster.client("observer");
  const xml = '<rsc_location id="no-web" rsc="web" node="n1" score="-INFINITY"/>';
  const ban = { kind: "create", section: "constraints", xml, parentId: null } as const;
  const [plain, banned, explained, budget, readiness] = await Promise.all([
    client.simulate({ startedNodes: ["n1"] }),
    client.simulate({ startedNodes: ["n1"], changes: [ban] }),
    client.explain({ resource: "pdu" }),
    client.budget(),
    client.readiness(),
  ]);
  const placeOfWeb = ({ assignments }: typeof plain) =>
    assignments.find(({ resource }) => resource === "web")?.to;
  expect([placeOfWeb(plain), placeOfWeb(banned)]).toEqual(["n1", null]);
  expect(await shown()).not.toContain("no-web");
  expect(explained).toMatchObject({
    answer: "no",
    obstacles: [expect.stringContaining("still joining")],
  });
  expect(explained.assignments[0]?.candidates).toMatchObject([{ node: "n1", score: -1_000_000 }]);
  expect(budget.resources.map(({ resource }) => resource)).toContain("web");
  expect(readiness).toMatchObject({ verdict: "no", nodes: [{ node: "n1" }] });
  // The node has no executor, so it is still joining, and its resources are down
  const kinds = new Set(readiness.nodes[0].obstacles.map(({ kind }) => kind));
  expect([...kinds]).toEqual(["quorum", "down"]);
  expect(JSON.stringify([plain, banned, explained, budget, readiness])).not.toContain(PLANTED);
  expect(await client.readiness({ lose: ["n1"] })).toMatchObject({
    nodes: [],
    asked: { name: "n1", verdict: "no", nodes: ["n1"], maxMs: null },
  });
  await expect(client.readiness({ lose: ["attic"] })).rejects.toMatchObject({
    code: "QUORATE_NOT_FOUND",
  });
  await expect(client.simulate({ failedNodes: ["n9"] })).rejects.toMatchObject({
    code: "QUORATE_NOT_FOUND",
  });
  await expect(cluster.client("db-team").simulate()).rejects.toMatchObject(FORBIDDEN);
});

test("WatchStatus sends changes, and ends when the caller loses the role", async () => {
  const seen: unknown[] = [];
  const stream = cluster.client("operator").watchStatus({
    onStatus: ({ nodes }) => void seen.push(nodes[0]?.maintenance),
    onError: ({ code }) => void seen.push(code),
  });
  await expect.poll(() => seen).toContain(false);
  await cluster.client("root").setMaintenance({ node: "n1", maintenance: true, by });
  await expect.poll(() => seen).toContain(true);
  await cluster
    .client("root")
    .cibApply({ kind: "delete", section: "acls", xml: '<acl_target id="operator1"/>' }, by);
  await stream.ended;
  expect(seen.at(-1)).toBe("QUORATE_FORBIDDEN");
});
