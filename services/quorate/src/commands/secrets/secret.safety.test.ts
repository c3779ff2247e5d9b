/** Runs `quorate secret` against a real policy-engine, in every role. */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { CliEnvironment } from "@quorate/cli";
import {
  type CommandResult,
  PLANTED,
  type RoleCluster,
  type RoleName,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { runCli } from "../../run-cli.ts";

const VALUE = `${PLANTED}-shared "quoted" ü`;

let cluster: RoleCluster;
beforeAll(async () => void (cluster = await startRoleCluster()), 120_000);
afterAll(() => cluster.stop());
afterEach(async () => {
  vi.unstubAllEnvs();
  const client = cluster.client("root");
  for (const { name } of await client.exportSecrets())
    await client.removeSecret({ name, force: true, by: "test" });
});

const copyOf = (name: string): string => join(cluster.nodeFolder, "data", "secrets", name);
const values = (): Promise<unknown> => cluster.client("root").exportSecrets();

async function run(
  args: readonly string[],
  more: Partial<CliEnvironment>,
  user: RoleName = "root",
): Promise<CommandResult> {
  let text = "";
  const write = (part: string): void => void (text += part);
  const connect = async () => ({ ...cluster.client(user), close: () => {} });
  const env = { QUORATE_SOCKET: cluster.nodeFolder + "/policy-engine.sock" };
  const environment = fakeCliEnvironment({ env, write, writeError: write, connect, ...more });
  const code = await runCli(args, environment, "0.0.0");
  return { code, text };
}

function set(name: string, input: string, user?: RoleName): Promise<CommandResult> {
  return run(["secret", "set", name], { readInput: async () => input }, user);
}

test.each(["", "\n", "\r\n", "\n\n"])("a value that ends with %j reaches the copy", async (end) => {
  expect(await set("pdu", VALUE + end)).toEqual({ code: 0, text: "pdu: stored on n1\n" });
  expect(readFileSync(copyOf("pdu"), "utf8")).toBe(`${VALUE}\n`);
  const modes = [copyOf("pdu"), copyOf("")].map((path) => statSync(path).mode & 0o777);
  expect(modes).toEqual([0o600, 0o700]);
});

async function changes(value: string, ...args: string[]): Promise<boolean> {
  const line = ["secret", "set", "pdu", "--output-as", "json", ...args];
  return JSON.parse((await run(line, { readInput: async () => value })).text).changed;
}

test("neither a dry run nor the same value makes a new version", async () => {
  expect([await changes(VALUE, "--dry-run"), await values()]).toEqual([true, []]);
  expect(await changes(VALUE)).toBe(true);
  const before = await cluster.client("root").listSecrets();
  expect(await changes("other", "--dry-run")).toBe(true);
  expect([await changes(VALUE, "--dry-run"), await changes(VALUE)]).toEqual([false, false]);
  expect((await set("pdu", VALUE)).text).toBe("pdu: unchanged; stored on n1\n");
  expect(await cluster.client("root").listSecrets()).toEqual(before);
});

test("the same value replaces a copy that a node has kept", { timeout: 60_000 }, async () => {
  await set("pdu", VALUE);
  // The state of a node that was ahead of the one on which the cluster was recovered
  const record = JSON.parse(readFileSync(copyOf(".origins"), "utf8"));
  const origin = new Map<string, any>(record.origins).get("pdu");
  Object.assign(origin, { cluster: "lost", version: origin.version + 1_000 });
  writeFileSync(copyOf(".origins"), JSON.stringify(record));
  writeFileSync(copyOf("pdu"), "later\n");
  expect(await changes(VALUE, "--dry-run")).toBe(true);
  expect(readFileSync(copyOf("pdu"), "utf8")).toBe("later\n");
  expect(await changes(VALUE)).toBe(true);
  expect(readFileSync(copyOf("pdu"), "utf8")).toBe(`${VALUE}\n`);
});

test("on a terminal, the value is asked for, and a cancelled prompt changes nothing", async () => {
  const typed = (answer: string | null): Promise<CommandResult> =>
    run(["secret", "set", "pdu"], { askHidden: async () => answer });
  expect((await typed(VALUE)).code).toBe(0);
  expect(await typed(null)).toMatchObject({ code: 64, text: expect.stringContaining("cancelled") });
  expect(await values()).toEqual([{ name: "pdu", value: VALUE }]);
});

test.each([
  { input: "", error: "the secret is empty" },
  { input: " \r\n", error: "the secret is empty" },
  { input: `${VALUE}\nmore\n`, error: "a secret is one line" },
  { input: `${VALUE}\rmore`, error: "a secret is one line" },
  { input: PLANTED.padEnd(4_097, "x"), error: "at most 4096 characters" },
  { input: `${VALUE}\u001B[D`, error: "control character" },
])("the command and the service refuse a bad value: $error", async ({ input, error }) => {
  await set("pdu", "before");
  const { code, text } = await set("pdu", input);
  expect([code, text]).toEqual([65, expect.stringContaining(error)]);
  expect(text).not.toContain(PLANTED);
  await expect(
    cluster.client("root").setSecret({ name: "pdu", value: input, by: "test" }),
  ).rejects.toMatchObject({ code: "QUORATE_USAGE" });
  expect(await values()).toEqual([{ name: "pdu", value: "before" }]);
});

test("the longest value fits, even if every character needs an escape", async () => {
  expect((await set("long", '"'.repeat(4_096))).code).toBe(0);
});

test.each([["pdu", VALUE], [`pdu=${VALUE}`], ["../key"], [".origins"]])(
  "the arguments %j are refused, and not repeated",
  async (...args) => {
    const { code, text } = await run(["secret", "set", ...args], { readInput: async () => "x" });
    expect([code, text.includes(PLANTED), await values()]).toEqual([64, false, []]);
  },
);

test("the service refuses a name that is a path, and replaces nothing that must be new", async () => {
  const request = { name: "pdu", value: "one", by: "test", mustBeNew: true };
  const client = cluster.client("root");
  await expect(client.setSecret({ ...request, name: "../key" })).rejects.toThrow("1 to 64");
  await client.setSecret(request);
  await expect(client.setSecret({ ...request, value: "two" })).rejects.toThrow("exists already");
});

test.each(["observer", "operator", "db-team", "almost-admin"] as const)(
  "%s may neither set, list, remove nor read a secret",
  async (user) => {
    await set("pdu", VALUE);
    const results = [
      await set("pdu", "mine", user),
      await cluster.run(user, "secret", "list"),
      await cluster.run(user, "secret", "remove", "pdu", "--force"),
    ];
    for (const { code, text } of results)
      expect([code, text]).toEqual([4, expect.stringContaining("only administrators")]);
    await expect(cluster.client(user).exportSecrets()).rejects.toThrow("only administrators");
    await expect(cluster.client(user).getDocument("secret:pdu")).rejects.toThrow("quorate secret");
    expect(await values()).toEqual([{ name: "pdu", value: VALUE }]);
  },
);

test("a remote administrator is recorded by name, and no output or log has the value", async () => {
  await set("pdu", VALUE, "administrator");
  const commands = [
    ["secret", "list"],
    ["secret", "list", "--output-as", "json"],
    ["events"],
    ["status", "--output-as", "json"],
    ["secret", "remove", "pdu"],
  ];
  const outputs: string[] = [];
  for (const args of commands) outputs.push((await cluster.run("administrator", ...args)).text);
  expect(outputs[0]).toMatch(/^NAME +SET +BY +USED BY\npdu .* administrator1@127.0.0.1 +-\n$/);
  expect(outputs[2]).toContain("administrator1@127.0.0.1 added the shared secret pdu");
  expect(outputs.join() + cluster.log()).not.toContain(`${PLANTED}-shared`);
  await expect.poll(() => readdirSync(copyOf(""))).toEqual([".origins"]);
});

test("a secret that is in use is removed only by force, and a local one is named", async () => {
  const credentials = join(cluster.folder, "credentials");
  mkdirSync(credentials);
  writeFileSync(join(credentials, "rack"), "local\n", { mode: 0o600 });
  vi.stubEnv("CREDENTIALS_DIRECTORY", credentials);
  expect((await set("rack", "local")).text).toBe("rack: stored on n1\n");
  expect((await set("rack", VALUE)).text).toContain("overrides the local secret on n1");
  const pairs = [
    '<nvpair id="pdu-pw" name="community" value="secret:rack"/>',
    '<nvpair id="db-pw" name="pw" value="secret:rack"/>',
  ];
  for (const xml of pairs) await cluster.run("root", "cibadmin", "--modify", "--xml-text", xml);
  expect((await cluster.run("root", "secret", "list")).text).toMatch(/ db, pdu\n$/);

  const refused = await cluster.run("root", "secret", "remove", "rack");
  expect(refused.text).toContain("used by db, pdu. A local file would take over on n1");
  expect([refused.code > 0, existsSync(copyOf("rack"))]).toEqual([true, true]);
  const forced = await cluster.run("root", "secret", "remove", "rack", "--force");
  expect(forced.text).toContain("A local secret of this name takes over on n1");
  await expect.poll(() => existsSync(copyOf("rack"))).toBe(false);
  expect((await cluster.run("root", "secret", "remove", "rack")).text).toContain(
    "no shared secret",
  );
});

test("a copy that cannot be written is reported, and stops no other copy", async () => {
  mkdirSync(copyOf("blocked"), { recursive: true });
  const { text } = await set("blocked", VALUE);
  expect(text).toMatch(/stored on no node yet\n.*n1 does not have it yet: cannot write .*EISDIR/);
  expect((await set("blocked", VALUE)).text).toContain("unchanged; stored on no node yet");
  await set("other", "written");
  expect(readFileSync(copyOf("other"), "utf8")).toBe("written\n");
  const listed = (await cluster.run("root", "secret", "list")).text;
  expect(listed.match(/lacks the current version of \w+/g)).toEqual([
    "lacks the current version of blocked",
  ]);
  rmSync(copyOf("blocked"), { recursive: true });
  expect((await cluster.run("root", "secret", "list")).text).not.toContain("lacks");
});
