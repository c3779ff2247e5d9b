/** Commands use a node's typed calls, and print the same if the node is too busy for them. */
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { type RoleCluster, startRoleCluster } from "@quorate/fixtures/access-control-cluster";
import { BUSY_NODE } from "@quorate/fixtures/busy-node";

let cluster: RoleCluster;
beforeAll(async () => void (cluster = await startRoleCluster()));
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster.stop());

test.each([
  ["why web", "explain"],
  ["why db --node n1 --output-as json", "explain"],
  ["budget", "budget"],
  ["budget web --output-as json", "budget"],
  ["simulate --node-up n1 --reasons", "simulate"],
  ["simulate --node-fail n1 --output-as xml", "simulate"],
  ["events --type cib.* cluster.document-changed --since 1h", "listEvents"],
  ["user list", "listUsers"],
])("quorate %s calls %s", async (line, method) => {
  const call = vi.spyOn(cluster.client("observer"), method);
  const answer = await cluster.run("observer", ...line.split(" "));
  expect(answer.code, answer.text).toBe(0);
  expect(answer.text).not.toBe("");
  expect(call).toHaveResolved();
  call.mockImplementation(BUSY_NODE[method]);
  expect(await cluster.run("observer", ...line.split(" "))).toEqual(answer);
});

test("a user who may read only a part of the CIB still gets an explanation", async () => {
  expect(await cluster.run("db-team", "why", "db")).toMatchObject({ code: 0 });
});

test.each(["idle", "busy"])("users are added and removed if the node is %s", async (load) => {
  const client = cluster.client("administrator");
  const calls = ["putUser", "removeUser"].map((method) => {
    const call = vi.spyOn(client, method);
    return load === "busy" ? call.mockImplementation(BUSY_NODE[method]) : call;
  });
  const roles = async () => (await client.listUsers()).find(({ name }) => name === "ada")?.roles;
  await cluster.run("administrator", "user", "add", "ada", "--role", "operator");
  expect(await cluster.run("administrator", "user", "add", "ada")).toMatchObject({ code: 0 });
  expect(await roles()).toEqual(["operator"]);
  await cluster.run("administrator", "user", "remove", "ada");
  expect(await roles()).toBeUndefined();
  for (const call of calls) expect(call).toHaveBeenCalled();
});
