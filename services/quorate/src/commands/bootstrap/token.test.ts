/** Tests `quorate token` command lines against a real policy-engine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type JoinClient, type QuorateClient, connectToJoin } from "@quorate/client";
import { connectTo, processEnvironment } from "@quorate/cli";
import { DEFAULT_PORTS, networkText } from "@quorate/core";
import { makeToken, pinnedAuthority, readKeyRing, readToken, writeNetwork } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";
import { runCli } from "../../run-cli.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration><status/></cib>`;
const NETWORK = {
  nodes: [{ name: "n1", address: "127.0.0.1", witness: false }],
  links: [],
  ports: DEFAULT_PORTS,
};

let node: SingleNodeCluster;
let env: Record<string, string>;
let calls: JoinClient;
/** A token without an id, as created by release 0.3.0. */
let unlisted: string;

beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "shop", cib: CIB });
  const { folder, client } = node;
  const paths = { data: join(folder, "data"), run: folder, keyFile: join(folder, "key") };
  const file = join(folder, "quorate.yaml");
  writeFileSync(file, JSON.stringify({ cluster: "shop", node: "n1", secure: true, paths }));
  env = { QUORATE_CONFIG: file, QUORATE_SOCKET: join(folder, "policy-engine.sock") };
  await writeNetwork(paths, NETWORK);
  const expected = (await client.getDocument("network"))?.version ?? 0;
  await client.putDocument({ name: "network", expected, text: networkText(NETWORK), by: "test" });
  const expiresAt = new Date(Date.now() + 3_600_000);
  unlisted = makeToken({ ring: await readKeyRing(paths), purpose: "join", expiresAt });
  const authority = await pinnedAuthority(node.controlPort, readToken(unlisted));
  calls = connectToJoin(node.controlPort, authority);
}, 90_000);
afterAll(async () => {
  calls.close();
  await node.stop();
});

interface Outcome {
  readonly exit: number;
  readonly out: string;
  readonly errors: string;
}

const run = (...args: string[]): Promise<Outcome> => runWith(null, args);

/**
 * Runs a command. A non-null `client` replaces the real connection, to simulate states that a
 * single-node cluster cannot reach.
 */
async function runWith(client: QuorateClient | null, args: readonly string[]): Promise<Outcome> {
  let [out, errors] = ["", ""];
  const environment = {
    ...processEnvironment(),
    env,
    user: "ann",
    isTerminal: false,
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async (address: string) => client ?? connectTo(address, env),
  };
  const exit = await runCli(args, environment, "0.0.0");
  return { exit, out, errors };
}

async function create(...options: string[]): Promise<{ id: string; token: string }> {
  const { exit, out, errors } = await run("token", ...options, "--output-as", "json");
  expect(exit, errors).toBe(0);
  const { id, command } = JSON.parse(out);
  return { id, token: command.split(" ").at(-1) };
}

async function listed(id: string): Promise<unknown> {
  const { out } = await run("token", "list", "--output-as", "json");
  return JSON.parse(out).find((one: { id: string }) => one.id === id);
}

/**
 * Uses a join token to request the cluster key, acting as a new machine `n<number>` with a loopback
 * address.
 */
function enter(token: string, number: number): Promise<unknown> {
  const machine = { node: `n${number}`, address: `127.0.0.${number}`, links: {} };
  return calls.enterCluster({
    token,
    ...machine,
    hasStore: false,
    replaces: false,
    witness: false,
  });
}
const KEY = { clusterKey: expect.stringContaining("the key of shop") };

test("a token admits several machines, and the list names them but not the token", async () => {
  const { id, token } = await create();
  expect(await enter(token, 2)).toMatchObject(KEY);
  expect(await enter(token, 2)).toMatchObject(KEY);
  expect(await enter(token, 3)).toMatchObject(KEY);
  expect(await listed(id)).toMatchObject({ createdBy: "ann", once: false, usedBy: ["n2", "n3"] });
  const { out } = await run("token", "list");
  expect(out).toMatch(new RegExp(`^${id} .* UTC +reusable +ann +n2, n3$`, "m"));
  expect(out + (await node.client.getDocument("join-tokens"))!.text).not.toContain(token);
});

test.each(["id", "token"] as const)(
  "a token revoked by its %s is rejected by every call",
  async (name) => {
    const [revoked, other] = [await create(), await create()];
    const { token } = revoked;
    const { exit, out } = await run("token", "revoke", revoked[name]);
    expect([exit, out.includes(revoked.id), out.includes(token)]).toEqual([0, true, false]);
    const report = { token, facts: "{}", aheadMs: 0, uncertaintyMs: 0 };
    await expect(calls.describeCluster({ token })).rejects.toThrow(/was revoked/);
    await expect(calls.inspectMachine(report)).rejects.toThrow(/was revoked/);
    await expect(enter(token, 4)).rejects.toThrow(/was revoked/);
    await expect(calls.admitNode({ token, node: "n2" })).rejects.toThrow(/was revoked/);
    expect((await node.client.getDocument("network"))!.text).not.toContain("n4");
    expect(await listed(revoked.id)).toBeUndefined();
    expect(await calls.describeCluster(other)).toMatchObject({ cluster: "shop" });
  },
);

test("revoking a token that was used advises a new cluster key", async () => {
  const { id, token } = await create();
  await enter(token, 2);
  expect((await run("token", "revoke", id)).out).toMatch(/n2[^]*quorate keys rotate/);
});

test("a single-use token yields the key once, even to concurrent requests", async () => {
  const { id, token } = await create("--once");
  await expect(enter(token, 1), "a refused machine does not use it up").rejects.toThrow(/name/);
  const numbers = [5, 6, 7];
  const outcomes = await Promise.allSettled(numbers.map((number) => enter(token, number)));
  const winners = numbers.filter((_, at) => outcomes[at]!.status === "fulfilled");
  expect(winners).toHaveLength(1);
  const winner = `n${winners[0]}`;
  expect((await node.client.getDocument("network"))!.text.match(/"n[5-7]"/g)).toHaveLength(1);
  expect(await listed(id)).toMatchObject({ once: true, usedBy: [winner] });
  const used = new RegExp(`already used by ${winner}`);
  await expect(enter(token, winners[0]!)).rejects.toThrow(used);
  await expect(calls.describeCluster({ token })).rejects.toThrow(used);
  await expect(calls.admitNode({ token, node: "n2" })).rejects.toThrow(used);
  // The machine that was first to use the token passes the token check. Its request fails only
  // because its services are not running
  await expect(calls.admitNode({ token, node: winner })).rejects.toMatchObject({
    code: "QUORATE_UNSAFE",
  });
});

test("a token without an id is valid until all tokens are revoked", async () => {
  const before = await create();
  expect(await enter(unlisted, 2)).toMatchObject(KEY);
  const single = await run("token", "revoke", unlisted);
  expect([single.exit, single.errors]).toEqual([64, expect.stringContaining("revoke --all")]);
  expect((await run("token", "revoke", "--all")).exit).toBe(0);
  expect((await run("token", "list")).out).toContain("no join tokens");
  const after = await create();
  await expect(enter(unlisted, 2)).rejects.toThrow(/was revoked/);
  await expect(enter(before.token, 2)).rejects.toThrow(/was revoked/);
  expect(await enter(after.token, 2)).toMatchObject(KEY);
});

test.each([
  { args: ["revoke"], exit: 64, want: "--all" },
  { args: ["revoke", "0123abcd", "--all"], exit: 64, want: "--all" },
  { args: ["revoke", "0123abcd"], exit: 105, want: "quorate token list" },
  { args: ["revoke", "nonsense"], exit: 64, want: "quorate token list" },
  { args: ["--hours", "0"], exit: 64, want: "--hours" },
  { args: ["lsit"], exit: 64, want: "lsit" },
])("token $args is refused and changes nothing", async ({ args, exit, want }) => {
  const before = await node.client.getDocument("join-tokens");
  expect(await run("token", ...args)).toEqual({
    exit,
    out: "",
    errors: expect.stringContaining(want),
  });
  expect(await node.client.getDocument("join-tokens")).toEqual(before);
});

test("after a key rotation the list is empty", async () => {
  await create();
  const rotated = { ...node.client, close: () => undefined };
  rotated.rotateKeys = async () => [{ name: "cluster.key", done: true, nodes: [] }];
  expect((await runWith(rotated, ["keys", "rotate"])).exit).toBe(0);
  expect((await run("token", "list")).out).toContain("no join tokens");
});
