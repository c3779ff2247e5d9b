/**
 * Tests remote access against a real policy-engine, with an administrator on a node and a user on a
 * workstation.
 */
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import {
  type CliEnvironment,
  connectTo,
  processEnvironment,
  readContexts,
  writeContexts,
} from "@quorate/cli";
import { tlsFilesOf, writeTlsFiles } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";
import { runCli } from "../../run-cli.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/></nodes>
  <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
  <constraints/></configuration><status/></cib>`;

let node: SingleNodeCluster;
let home: string;
beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "shop", cib: CIB });
  home = mkdtempSync(join(tmpdir(), "quorate-home-"));
}, 90_000);
afterAll(async () => {
  await node.stop();
  rmSync(home, { recursive: true });
});

interface Outcome {
  readonly exit: number;
  readonly out: string;
  readonly errors: string;
}

async function run(
  env: Record<string, string>,
  args: readonly string[],
  isTerminal = false,
  input: Partial<CliEnvironment> = {},
): Promise<Outcome> {
  let [out, errors] = ["", ""];
  const exit = await runCli(
    args,
    {
      ...processEnvironment(),
      env,
      isTerminal,
      ...input,
      write: (text) => void (out += text),
      writeError: (text) => void (errors += text),
      connect: (address) => connectTo(address, env),
    },
    "0.0.0",
  );
  return { exit, out, errors };
}

const atNode = (...args: string[]): Promise<Outcome> =>
  run({ QUORATE_SOCKET: join(node.folder, "policy-engine.sock") }, args);
const atHome = (...args: string[]): Promise<Outcome> => run({ HOME: home }, args);

async function loginLine(name: string, role: string): Promise<string[]> {
  const { exit, out, errors } = await atNode("user", "add", name, "--role", role);
  expect([exit, errors]).toEqual([0, ""]);
  const [, line = ""] = /^ {2}quorate (login .*)$/m.exec(out) ?? [];
  return line.split(" ");
}

/** Puts an unreachable node first in the address list that `quorate login` saved. */
async function meetDeadNodeFirst(): Promise<void> {
  const { present, contexts } = await readContexts({ HOME: home });
  const { shop } = contexts;
  const addresses = ["localhost:1", ...shop!.addresses];
  await writeContexts({ HOME: home }, { present, contexts: { shop: { ...shop!, addresses } } });
}

test("a user logs in, controls the cluster, and loses access as soon as removed", async () => {
  const login = await loginLine("alice", "operator");
  expect(login.slice(0, 3)).toEqual(["login", node.controlPort, "--token"]);
  expect(await atHome(...login)).toMatchObject({ exit: 0, errors: "" });
  expect(statSync(join(home, ".config/quorate/contexts.json")).mode & 0o777).toBe(0o600);

  expect((await atHome("status", "-1")).out).toContain("shop");
  expect((await atHome("--connect", "shop", "node", "list")).out).toContain("n1");
  await meetDeadNodeFirst();
  expect((await atHome("node", "list")).out).toContain("n1");
  expect((await atHome("--connect", "N1", "status", "-1")).out).toMatch(/Last updated: .* on n1/);
  expect(await atHome("--connect", "n9", "node", "list")).toMatchObject({
    exit: 64,
    errors: expect.stringContaining("the cluster shop has no node of that name (it has n1)"),
  });
  expect((await atHome("budget")).errors).toBe("");
  expect((await atHome("--connect", "127.0.0.1", "node", "list")).errors).toContain(
    "you have not logged in",
  );
  expect(await atHome("resource", "disable", "web")).toMatchObject({ exit: 0, errors: "" });
  expect(await atHome("node", "standby", "n1")).toMatchObject({ exit: 0, errors: "" });
  expect(await atHome("fence", "n1")).toMatchObject({
    exit: 4,
    errors: expect.stringContaining("only administrators may do this, and alice is not one"),
  });
  expect((await atHome("keys", "rotate")).errors).toContain("run this on one of the nodes");
  expect((await atHome("context", "list")).out).toMatch(/^\* shop +shop +alice +localhost:1$/m);
  expect((await atNode("user", "list")).out).toBe(`alice  operator  from ${hostname()}\n`);

  expect(await atNode("user", "remove", "alice")).toMatchObject({ exit: 0, errors: "" });
  expect(await atHome("status", "-1")).toMatchObject({ exit: 4 });
  // On a terminal, `quorate status` normally retries after an error, but it must exit on this error
  expect(await run({ HOME: home }, ["status"], true)).toMatchObject({
    exit: 4,
    errors: expect.stringContaining(
      "this cluster does not recognize your credentials; they may have been revoked",
    ),
  });
  expect((await atHome(...login)).errors).toContain("alice was removed since the token was issued");
  expect((await atNode("user", "list")).out).toContain("no users");
  expect((await atHome("context", "use", "local")).out).toContain("this machine");
});

test.each([
  {
    name: "an unknown role",
    args: ["user", "add", "bob", "--role", "king"],
    why: "there is no role king",
  },
  {
    name: "the user root",
    args: ["user", "add", "root", "--role", "operator"],
    why: "choose another name",
  },
  {
    name: "an invalid user name",
    args: ["user", "add", "a b", "--role", "operator"],
    why: "is not a valid user name",
  },
  {
    name: "a new user without a role",
    args: ["user", "add", "bob"],
    why: "add --role with one of observer",
  },
  {
    name: "the removal of an unknown user",
    args: ["user", "remove", "nobody"],
    why: "there is no user nobody",
  },
  { name: "a malformed token", args: ["login", "127.0.0.1", "--token", "abc"], why: "mistyped" },
])("rejects $name and changes nothing", async ({ args, why }) => {
  const { exit, errors } = await atNode(...args);
  expect(errors).toContain(why);
  expect(exit).not.toBe(0);
  expect((await atNode("user", "list")).out).toContain("no users");
});

test.each([
  { how: "piped", input: (token: string) => ({ readInput: async () => `${token}\r\n` }) },
  { how: "typed", input: (token: string) => ({ askHidden: async () => ` ${token}` }) },
])("--token - takes a token that is $how", async ({ how, input }) => {
  const line = await loginLine(how, "observer");
  const args = line.with(-1, "-");
  expect(await run({ HOME: home }, args, false, input(""))).toMatchObject({
    exit: 64,
    errors: expect.stringContaining("there is no token on standard input"),
  });
  const { exit, out } = await run({ HOME: home }, args, false, input(line.at(-1)!));
  expect([exit, out]).toEqual([0, expect.stringContaining(`Logged in to cluster shop as ${how}`)]);
  await atNode("user", "remove", how);
});

test("explains how to log in again after a key rotation", async () => {
  await atHome(...(await loginLine("erin", "observer")));
  const folder = mkdtempSync(join(tmpdir(), "quorate-old-"));
  const paths = { data: folder };
  const ring = { key: "the cluster key at the time of the login", former: null };
  await writeTlsFiles({ paths, ring, cluster: "shop", node: "n1", addresses: [], now: new Date() });
  const ca = readFileSync(tlsFilesOf(paths).caFile, "utf8");
  rmSync(folder, { recursive: true });
  const { present, contexts } = await readContexts({ HOME: home });
  await writeContexts(
    { HOME: home },
    { present, contexts: { shop: { ...contexts["shop"]!, ca } } },
  );
  for (const isTerminal of [false, true]) {
    const { exit, errors } = await run({ HOME: home }, ["status"], isTerminal);
    expect(errors).toContain("the cluster shop has new keys since you logged in");
    expect([exit, errors.includes("run `quorate user add erin` on a node")]).toEqual([102, true]);
  }
  const { out } = await atNode("user", "add", "erin");
  expect(out).toContain("erin has the role observer.");
  const [, line = ""] = /^ {2}quorate (login .*)$/m.exec(out) ?? [];
  expect(await atHome(...line.split(" "))).toMatchObject({ exit: 0, errors: "" });
  expect((await atHome("status")).out).toContain("shop");
  await atNode("user", "remove", "erin");
});

test("a new role replaces the old one and keeps the user's keys", async () => {
  expect(await atHome(...(await loginLine("carol", "observer")))).toMatchObject({ exit: 0 });
  expect((await atHome("resource", "enable", "web")).exit).toBe(4);
  await loginLine("carol", "operator");
  expect((await atHome("resource", "enable", "web")).exit).toBe(0);
  expect((await atNode("user", "list")).out).toBe(`carol  operator  from ${hostname()}\n`);
});

test("an administrator can add and remove users remotely", async () => {
  await atHome(...(await loginLine("dora", "administrator")));
  const { exit, out } = await atHome("user", "add", "1st-shift@example", "--role", "observer");
  expect([exit, out.includes(`quorate login ${node.controlPort} --token`)]).toEqual([0, true]);
  const group = `<acl_group id="staff"><role id="observer"/></acl_group>`;
  expect((await atHome("cib", "create", "--section", "acls", "--xml-text", group)).exit).toBe(0);
  const removed = await atHome("user", "remove", "1st-shift@example");
  expect(removed).toMatchObject({
    exit: 0,
    out: expect.stringContaining("Unix groups still have access on the nodes: staff"),
  });
  expect((await atHome("user", "remove", "dora")).errors).toContain("you are logged in as dora");
});
