/** Tests how administrators and operators use `pause-tolerance` and `quorate node expect-pause`. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { recommendedPauseTolerance } from "@quorate/health";
import { detectPlatform } from "@quorate/machine";
import { type RunResult, runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { cliArguments } from "@quorate/fixtures/installation";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const EXIT = { forbidden: 4, usage: 64, notFound: 105 };
const WAIT = { timeout: STEP_TIMEOUT_MS, interval: 200 };

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1, deadTimeMs: 6_000 });
  await cluster.settled();
});
afterAll(() => cluster?.close());

function quorate(line: string): Promise<RunResult> {
  return cluster.cli("node1", ...line.split(" "));
}

/** Returns the remaining time of the pause that was announced for node2. */
async function leftMs(): Promise<number> {
  const { nodes } = await cluster.status("node1");
  return nodes.find(({ name }) => name === "node2")?.expectedPauseLeftMs ?? 0;
}

/** Logs in over the control port, as from another machine. */
async function logIn(role: string): Promise<(line: string) => Promise<RunResult>> {
  const home = join(cluster.layout.dir, role);
  mkdirSync(home);
  const run = (line: string): Promise<RunResult> => {
    const args = [...cliArguments(), ...line.split(" ")];
    const options = { args, env: { HOME: home }, cwd: home, timeoutMs: STEP_TIMEOUT_MS };
    return runProcess({ command: process.execPath, ...options }).result;
  };
  const { stdout } = await quorate(`user add ${role}1 --role ${role}`);
  const [, login = ""] = /quorate (login .*)/.exec(stdout) ?? [];
  expect(await run(login)).toMatchObject({ code: 0 });
  return run;
}

test("the DC replaces a removed tolerance by that of its platform, but not one of 0", async () => {
  const usual = recommendedPauseTolerance(await detectPlatform(runProcess));
  const properties = async (): Promise<string> =>
    (await cluster.client("node2").cibQuery("crm_config", { latest: true })).xml;
  expect(await quorate("property set pause-tolerance=")).toMatchObject({ code: 0 });
  await expect.poll(properties, WAIT).toContain(`name="pause-tolerance" value="${usual}"`);

  expect(await quorate("property set pause-tolerance=0 cluster-name=")).toMatchObject({ code: 0 });
  await expect.poll(properties, WAIT).toContain('name="cluster-name" value="test"');
  expect(await properties()).toContain('name="pause-tolerance" value="0"');
  expect((await quorate("preflight")).stdout).not.toContain("NOTE");
});

test("an invalid pause-tolerance is refused", async () => {
  for (const suffix of ["", " --dry-run"]) {
    const { code, stderr } = await quorate(`property set pause-tolerance=10000${suffix}`);
    expect(code).not.toBe(0);
    expect(stderr).toMatch(/without\s+a\s+unit/);
  }
  const client = cluster.client("node1");
  const { xml } = await client.cibQuery("crm_config");
  const invalid = xml.replace(/(name="pause-tolerance" value=")0/, "$1-5s");
  const change = { kind: "replace", section: "crm_config", xml: invalid, force: false } as const;
  await expect(client.cibApply(change, "test")).rejects.toThrow("must not be negative");
});

test("operators may announce and cancel a pause, observers may not", async () => {
  const [operator, observer] = [await logIn("operator"), await logIn("observer")];
  const announce = "node expect-pause node2 --for 2min";
  expect(await observer(announce)).toMatchObject({ code: EXIT.forbidden });
  const announced = await operator(`${announce} --output-as json`);
  expect(announced).toMatchObject({ code: 0, stderr: "" });
  expect(JSON.parse(announced.stdout)).toMatchObject({ node: "node2", durationMs: 120_000 });
  await expect.poll(leftMs, WAIT).toBeGreaterThan(0);

  const cancel = "node expect-pause node2 --cancel";
  expect(await observer(cancel)).toMatchObject({ code: EXIT.forbidden });
  expect(await operator(cancel)).toMatchObject({ code: 0, stderr: "" });
  await expect.poll(leftMs, WAIT).toBe(0);
});

test.each([
  ["node2", EXIT.usage, "either --for"],
  ["node2 --for 2min --cancel", EXIT.usage, "either --for"],
  ["node2 --for 2", EXIT.usage, "with a unit"],
  ["node2 --for 0s", EXIT.usage, "longer than 0"],
  ["node2 --for 61min", EXIT.usage, "at most 60min"],
  ["node9 --for 2min", EXIT.notFound, "no node node9"],
])("expect-pause %s is refused", async (args, code, message) => {
  const stderr: unknown = expect.stringContaining(message);
  expect(await quorate(`node expect-pause ${args}`)).toMatchObject({ code, stderr });
});

test("a node that is not a member cannot announce a pause", async () => {
  await cluster.crash("node3");
  const isOnline = async (): Promise<boolean | undefined> =>
    (await cluster.status("node1")).nodes.find(({ name }) => name === "node3")?.online;
  await expect.poll(isOnline, WAIT).toBe(false);
  const { code, stderr } = await quorate("node expect-pause node3 --for 2min");
  expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining("only a member")]);
});
