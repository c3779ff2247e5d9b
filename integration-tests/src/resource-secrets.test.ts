/**
 * Gives Debian's `symlink` agent its target as a secret. That agent's monitor fails with any other
 * value, its stop then leaves the link, and it prints the value.
 */
import { readFileSync, readdirSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { cliArguments } from "@quorate/fixtures/installation";
import { type RunResult, runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const [OLD, NEW] = ["/old-4711-value", "/new-0815-value"];
const wait = { timeout: STEP_TIMEOUT_MS, interval: 250 };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1, programs: "services" });
});
afterAll(() => cluster?.close());

/** Runs the command as on node1, where it reads that node's configuration. */
function quorate(...args: string[]): Promise<RunResult> {
  const { dir } = cluster.machine("node1").place;
  const socket = `unix:${join(dir, "run", "policy-engine.sock")}`;
  return runProcess({
    command: process.execPath,
    args: [...cliArguments(), "--connect", socket, ...args],
    env: { PATH: process.env["PATH"] ?? "", HOME: dir, QUORATE_CONFIG: join(dir, "quorate.yaml") },
    timeoutMs: STEP_TIMEOUT_MS,
  }).result;
}

async function output(...args: string[]): Promise<string> {
  const { stdout, stderr } = await quorate(...args);
  return stdout + stderr;
}

async function succeed(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await quorate(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

const setSecret = (name: string, value: string) =>
  cluster.client("node1").setSecret({ name, value, by: "test" });
const linkOf = (id: string, node: string) => join(cluster.layout.dir, `${id}-on-${node}`);
/** Returns the targets of the resource's links on all nodes. */
const targets = (id: string) =>
  readdirSync(cluster.layout.dir)
    .filter((name) => name.startsWith(`${id}-on-`))
    .map((name) => readlinkSync(join(cluster.layout.dir, name)));

/** The nodes may share a file system, so each has a link of its own. */
async function create(id: string, secret: string): Promise<string> {
  const links = NODES.map((node) => `params rule #uname eq ${node} link=${linkOf(id, node)}`);
  const words = `primitive ${id} ocf:heartbeat:symlink ${links.join(" ")}
    params target=secret:${secret} op monitor interval=1s`;
  return succeed("configure", ...words.split(/\s+/));
}

test("a resource runs and stops with its start's value, which is shown nowhere", async () => {
  const after = cluster.events.mark();
  await setSecret("first", OLD);
  expect(await create("app", "first")).not.toContain("no secret");
  await expect.poll(() => targets("app"), wait).toEqual([OLD]);
  await succeed("crm", "crm_resource", "--wait");
  const { nodes } = (await cluster.status()).resources.find(({ id }) => id === "app")!;
  const machine = cluster.machine(nodes[0]);

  await setSecret("first", NEW);
  await machine.killProgram("executor");
  machine.startProgram("executor");
  await expect.poll(() => output("resource", "log", "app"), wait).toContain("monitor");
  await succeed("crm", "crm_resource", "--wait");
  expect(targets("app")).toEqual([OLD]);
  await succeed("resource", "restart", "app");
  await expect.poll(() => targets("app"), wait).toEqual([NEW]);
  await succeed("crm", "crm_resource", "--wait");
  const log = await output("resource", "log", "app");
  expect(log).toContain("[redacted]");

  const validation = await succeed("crm", "crm_resource", "--validate", "-r", "app");
  expect(validation).toContain("******** does not exist");

  await succeed("secret", "remove", "first", "--force");
  expect(await output("readiness")).toContain("quorate secret set first");
  await succeed("resource", "disable", "app");
  await expect.poll(() => targets("app"), wait).toEqual([]);
  await succeed("crm", "crm_resource", "--wait");

  const events = cluster.events.find({ after });
  expect(events.filter(({ type }) => /fail|fenc/.test(type))).toEqual([]);
  const logs = readdirSync(cluster.layout.dir, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.log$|failed-operations/.test(name))
    .map((name) => readFileSync(join(cluster.layout.dir, name), "utf8"));
  expect(logs.join()).toContain("[redacted]");
  const { xml } = await cluster.client("node1").cibQuery("all");
  for (const text of [log, xml, JSON.stringify(events), ...logs])
    expect([text.includes(OLD), text.includes(NEW)]).toEqual([false, false]);
  expect(statSync(join(machine.place.dir, "data", "executor")).mode & 0o077).toBe(0);
});

test("a resource whose secret is missing says so, and starts once it is set", async () => {
  expect(await create("late", "second")).toContain("late: this machine has no secret second");
  await expect.poll(() => output("status", "-1"), wait).toMatch(/quorate\s+secret\s+set\s+second/);
  await expect.poll(() => output("health"), wait).toMatch(/next\s+try/);
  await setSecret("second", NEW);
  await expect.poll(() => targets("late"), wait).toEqual([NEW]);
});

test("a parameter that the cluster reads is refused, and a typo spares a running resource", async () => {
  const forced = ["resource", "update", "late", "directory=secret:second", "--force"];
  expect(await output(...forced)).toContain("directory cannot be a secret");
  const typo = await quorate("resource", "update", "late", "backup_suffix=secret:typo");
  expect([typo.code === 0, typo.stderr]).toEqual([
    false,
    expect.stringContaining("no secret typo"),
  ]);
  expect(targets("late")).toEqual([NEW]);
});
