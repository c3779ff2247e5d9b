/** What a service starts with when its file, or one that it names, cannot be used any more. */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { chooseConfig } from "./choose-config.ts";
import { LastGood } from "./last-good.ts";

let dir = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-good-"));
  writeFileSync(join(dir, "key"), KEY, { mode: 0o600 });
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const KEY = "first-key-of-the-cluster";

const good = (): string => `cluster: c
node: n1
nodes:
  - { name: n1, address: 127.0.0.1 }
  - { name: n2, address: 127.0.0.2 }
paths: { keyFile: ${dir}/key }
nats:
  servers: [ "nats://127.0.0.1:4222" ]
membership: { deadTimeMs: 900 }
`;

type Env = Record<string, string>;

function choose(text: string | null, env: Env = {}) {
  const file = join(dir, "q.yaml");
  if (text === null) rmSync(file);
  else writeFileSync(file, text);
  const options = { service: "membership", file, env } as const;
  const lastGood = new LastGood(options);
  try {
    const { config, troubles, source } = chooseConfig(options, lastGood);
    const said = troubles.map((trouble) => trouble.replaceAll(`${dir}/`, ""));
    return { config, said, source, lastGood };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return { refused: error.message.replaceAll(`${dir}/`, "") };
  }
}

async function startWith(text: string, env: Env = {}): Promise<LastGood> {
  const { source, lastGood } = choose(text, env);
  if (source === undefined || source === null) throw new Error("the file is good");
  await lastGood.keep(source, [join(dir, "key")]);
  return lastGood;
}

const TYPO = "membership: { deadtme: 900 }";

test("without a last good one a file with a problem is refused, as ever", () => {
  const { refused } = choose(`${good()}qourum: 2\n`);
  expect(refused).toMatch(/^q.yaml:10: qourum: unknown key/);
});

test.each([
  { name: "a misspelt key", broken: () => good().replace(/membership.*/, TYPO), why: "q.yaml:9: " },
  { name: "no YAML", broken: () => `${good()}log: [\n`, why: "q.yaml:11: " },
  { name: "an empty file", broken: () => "", why: "q.yaml: cluster: is missing" },
  { name: "no file", broken: () => null, why: "q.yaml: cannot be read (ENOENT)" },
  {
    name: "another key file, which is not there",
    broken: () => good().replace("/key", "/kee"),
    why: "q.yaml:6: paths.keyFile: kee cannot be read: there is no such file",
  },
  {
    name: "a misspelt name of the node",
    broken: () => good().replace("node: n1", "node: n3"),
    why: 'q.yaml:2: node: "n3" is not among nodes',
  },
])("$name: the last good one goes on", async ({ broken, why }) => {
  await startWith(good());
  const { config, said, source } = choose(broken());
  expect(config).toMatchObject({ node: "n1", membership: { deadTimeMs: 900 } });
  expect(said?.[0]).toContain(why);
  expect(source).toBeNull(); // and is not kept for good
});

test("a variable may be what is wrong, and those of then go on", async () => {
  await startWith(good(), { QUORATE_MEMBERSHIP_DEAD_TIME_MS: "700", HOME: "/root" });
  const { config, said } = choose(good(), { QUORATE_MEMBERSHIP_DEAD_TIME_MS: "7" });
  expect(config).toMatchObject({ membership: { deadTimeMs: 700 } });
  expect(said?.[0]).toMatch(/^QUORATE_MEMBERSHIP_DEAD_TIME_MS: membership.deadTimeMs: expected/);
});

test.each([
  { what: "node", from: "node: n1", to: "node: n2" },
  { what: "cluster", from: "cluster: c", to: "cluster: d" },
])("a file that names another $what does not bring back the old one", async ({ from, to }) => {
  await startWith(good());
  const { refused } = choose(
    good()
      .replace(from, to)
      .replace(/membership.*/, TYPO),
  );
  expect(refused).toContain("q.yaml:9: membership.deadtme: unknown key");
});

test.each([
  { name: "lost", harm: () => rmSync(join(dir, "key")) },
  { name: "emptied", harm: () => writeFileSync(join(dir, "key"), "") },
  { name: "cut off", harm: () => writeFileSync(join(dir, "key"), "first-k") },
])("a cluster key that was $name: its copy stands in, and is private", async ({ harm }) => {
  await startWith(good());
  harm();
  const { config, said, source } = choose(good().replace("900", "800"));
  const copy = config?.paths.keyFile ?? "";
  expect(readFileSync(copy, "utf8")).toBe(KEY);
  expect([statSync(copy).mode & 0o777, statSync(join(copy, "..")).mode & 0o777]).toEqual([
    0o600, 0o700,
  ]);
  expect(config).toMatchObject({ membership: { deadTimeMs: 800 } });
  expect(said).toEqual([expect.stringMatching(/^q.yaml:6: paths.keyFile: key.*copy is used$/)]);
  expect(source).toBeNull();
});

test("a new key that can be used is used, also with the last good file", async () => {
  await startWith(good());
  writeFileSync(join(dir, "key"), "second-key-of-the-cluster");
  const { config } = choose("");
  expect(config?.paths.keyFile).toBe(join(dir, "key"));
});

test("a configuration that the service cannot start with is tried every other time", async () => {
  const lastGood = await startWith(good());
  const other = { text: good().replace("900", "800"), env: {}, network: null };
  lastGood.refuse(other, "rpc 127.0.0.1:1: another process listens on this address");
  const next = choose(other.text);
  expect(next.config).toMatchObject({ membership: { deadTimeMs: 900 } });
  expect(next.said).toEqual([expect.stringMatching(/^q.yaml: .* another process listens/)]);
  expect(choose(other.text).config).toMatchObject({ membership: { deadTimeMs: 800 } });
});

test("a path of the data where none are does not make the node a stranger", async () => {
  const at = (folder: string): string =>
    good().replace("paths: {", `paths: { data: ${dir}/${folder},`);
  mkdirSync(join(dir, "data", "policy-engine"), { recursive: true });
  await startWith(at("data"));
  const typo = choose(at("dota"));
  expect(typo.config?.paths.data).toBe(join(dir, "data"));
  expect(typo.said).toEqual([
    expect.stringMatching(/^q.yaml: paths.data: dota is empty, and this/),
  ]);
  renameSync(join(dir, "data"), join(dir, "dota"));
  expect(choose(at("dota"))).toMatchObject({
    said: [],
    config: { paths: { data: join(dir, "dota") } },
  });
});

const NETWORK = `{ "nodes": [
  { "name": "n1", "address": "127.0.0.1" }, { "name": "n2", "address": "127.0.0.2" } ] }`;

/** Leaves the addresses to the cluster's network. */
const short = (): string => `cluster: c
node: n1
paths: { data: ${dir}, keyFile: ${dir}/key }
`;

test.each([
  { name: "lost", harm: () => rmSync(join(dir, "network.json")), why: "is not there" },
  {
    name: "damaged",
    harm: () => writeFileSync(join(dir, "network.json"), NETWORK.slice(0, 40)),
    why: "is no JSON: .*",
  },
])("a network of the cluster that was $name: its copy stands in", async ({ harm, why }) => {
  writeFileSync(join(dir, "network.json"), NETWORK);
  await startWith(short());
  harm();
  const { config, said, source } = choose(short());
  expect(config?.nodes.map(({ address }) => address)).toEqual(["127.0.0.1", "127.0.0.2"]);
  expect(said).toEqual([
    expect.stringMatching(new RegExp(`^network.json: ${why}; its last good copy is used$`)),
  ]);
  expect(source).toBeNull();
  // Also for the last good file, and for nobody else
  expect(choose(`${short()}qourum: 2\n`).config?.nodes).toHaveLength(2);
  expect(choose(short().replace("cluster: c", "cluster: d"))).toHaveProperty("refused");
});

test("the last good file goes on with the addresses of today", async () => {
  writeFileSync(join(dir, "network.json"), NETWORK);
  await startWith(short());
  writeFileSync(join(dir, "network.json"), NETWORK.replace("127.0.0.2", "127.0.0.9"));
  const { config, said } = choose(`${short()}qourum: 2\n`);
  expect(config?.nodes.map(({ address }) => address)).toEqual(["127.0.0.1", "127.0.0.9"]);
  expect(said?.[0]).toContain("qourum: unknown key");
});

test("one of another machine, or half written, is none", async () => {
  const { place } = await startWith(good());
  const context = join(place, "..", "context.json");
  const whole = readFileSync(context, "utf8");
  writeFileSync(context, whole.replace(/"machine":"[^"]*"/, '"machine":"other"'));
  expect(choose("")).toHaveProperty("refused");
  writeFileSync(context, whole);
  expect(choose("")).toHaveProperty("config");
  writeFileSync(place, good().replace("900", "800"));
  expect(choose("")).toHaveProperty("refused");
});

test("the copy lies where systemd keeps the state of the service", async () => {
  const state = mkdtempSync(join(dir, "state-"));
  const { place } = await startWith(good(), { STATE_DIRECTORY: state });
  expect(place).toBe(join(state, "q.yaml.last-good", "membership", "q.yaml"));
});
