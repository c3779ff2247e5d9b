/** Tests the fallback when the configuration file, or a file that it names, is unusable. */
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
import { LastGood } from "./last-good-config.ts";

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

function choose(text: string | Buffer | null, env: Env = {}) {
  const file = join(dir, "q.yaml");
  if (text === null) rmSync(file);
  else writeFileSync(file, text);
  const options = { service: "membership", file, env } as const;
  const lastGood = new LastGood(options);
  try {
    const { config, fallbackReasons, source } = chooseConfig(options, lastGood);
    const messages = fallbackReasons.map((reason) => reason.replaceAll(`${dir}/`, ""));
    return { config, messages, source, lastGood };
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

test("rejects an invalid file if there is no last good configuration", () => {
  const { refused } = choose(`${good()}qourum: 2\n`);
  expect(refused).toMatch(/^q.yaml:10: qourum: unknown key/);
});

test.each([
  { name: "a misspelt key", broken: () => good().replace(/membership.*/, TYPO), why: "q.yaml:9: " },
  { name: "invalid YAML", broken: () => `${good()}log: [\n`, why: "q.yaml:11: " },
  { name: "an empty file", broken: () => "", why: "q.yaml: cluster: is missing" },
  { name: "no file", broken: () => null, why: "q.yaml: cannot be read (ENOENT)" },
  {
    name: "a missing key file",
    broken: () => good().replace("/key", "/kee"),
    why: "q.yaml:6: paths.keyFile: kee cannot be read: there is no such file",
  },
  {
    name: "a misspelt node name",
    broken: () => good().replace("node: n1", "node: n3"),
    why: 'q.yaml:2: node: "n3" is not among nodes',
  },
])("$name: falls back to the last good configuration", async ({ broken, why }) => {
  await startWith(good());
  const { config, messages, source } = choose(broken());
  expect(config).toMatchObject({ node: "n1", membership: { deadTimeMs: 900 } });
  expect(messages?.[0]).toContain(why);
  expect(source).toBeNull(); // the invalid file is not saved
});

test("an invalid environment variable falls back to the saved variables", async () => {
  await startWith(good(), { QUORATE_MEMBERSHIP_DEAD_TIME_MS: "700", HOME: "/root" });
  const { config, messages } = choose(good(), { QUORATE_MEMBERSHIP_DEAD_TIME_MS: "7" });
  expect(config).toMatchObject({ membership: { deadTimeMs: 700 } });
  expect(messages?.[0]).toMatch(
    /^QUORATE_MEMBERSHIP_DEAD_TIME_MS: membership.deadTimeMs: expected/,
  );
});

test.each([
  { what: "node", from: "node: n1", to: "node: n2" },
  { what: "cluster", from: "cluster: c", to: "cluster: d" },
])("does not fall back if the file names a different $what", async ({ from, to }) => {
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
  { name: "truncated", harm: () => writeFileSync(join(dir, "key"), "first-k") },
])("a cluster key that was $name is replaced by its copy, which is private", async ({ harm }) => {
  await startWith(good());
  harm();
  const { config, messages, source } = choose(good().replace("900", "800"));
  const copy = config?.paths.keyFile ?? "";
  expect(readFileSync(copy, "utf8")).toBe(KEY);
  expect([statSync(copy).mode & 0o777, statSync(join(copy, "..")).mode & 0o777]).toEqual([
    0o600, 0o700,
  ]);
  expect(config).toMatchObject({ membership: { deadTimeMs: 800 } });
  expect(messages).toEqual([expect.stringMatching(/^q.yaml:6: paths.keyFile: key.*copy is used$/)]);
  expect(source).toBeNull();
});

test("a valid new key is used even with the last good file", async () => {
  await startWith(good());
  writeFileSync(join(dir, "key"), "second-key-of-the-cluster");
  const { config } = choose("");
  expect(config?.paths.keyFile).toBe(join(dir, "key"));
});

test("a configuration that failed to start is retried on every second start", async () => {
  const lastGood = await startWith(good());
  const other = { text: good().replace("900", "800"), env: {}, network: null };
  lastGood.refuse(other, "rpc 127.0.0.1:1: another process listens on this address");
  const next = choose(other.text);
  expect(next.config).toMatchObject({ membership: { deadTimeMs: 900 } });
  expect(next.messages).toEqual([expect.stringMatching(/^q.yaml: .* another process listens/)]);
  expect(choose(other.text).config).toMatchObject({ membership: { deadTimeMs: 800 } });
});

test("falls back after an invalid byte, unless the file is for another cluster", async () => {
  await startWith(good());
  const text = good().replace("/key", "/schlüssel");
  expect(choose(Buffer.from(text, "latin1")).messages).toEqual([
    expect.stringMatching(/^q.yaml:6: .* save the file as UTF-8$/),
  ]);
  const other = Buffer.from(text.replace("cluster: c", "cluster: d"), "latin1");
  expect(choose(other)).toHaveProperty("refused");
});

test("falls back if paths.data was changed to an empty directory", async () => {
  const at = (folder: string): string =>
    good().replace("paths: {", `paths: { data: ${dir}/${folder},`);
  mkdirSync(join(dir, "data", "policy-engine"), { recursive: true });
  await startWith(at("data"));
  const typo = choose(at("dota"));
  expect(typo.config?.paths.data).toBe(join(dir, "data"));
  expect(typo.messages).toEqual([
    expect.stringMatching(/^q.yaml: paths.data: dota is empty, and this/),
  ]);
  renameSync(join(dir, "data"), join(dir, "dota"));
  expect(choose(at("dota"))).toMatchObject({
    messages: [],
    config: { paths: { data: join(dir, "dota") } },
  });
});

const NETWORK = `{ "nodes": [
  { "name": "n1", "address": "127.0.0.1" }, { "name": "n2", "address": "127.0.0.2" } ] }`;

/** A configuration that takes its addresses from network.json. */
const short = (): string => `cluster: c
node: n1
paths: { data: ${dir}, keyFile: ${dir}/key }
`;

test.each([
  { name: "lost", harm: () => rmSync(join(dir, "network.json")), why: "does not exist" },
  {
    name: "damaged",
    harm: () => writeFileSync(join(dir, "network.json"), NETWORK.slice(0, 40)),
    why: "is not valid JSON: .*",
  },
])("a network.json that was $name is replaced by its copy", async ({ harm, why }) => {
  writeFileSync(join(dir, "network.json"), NETWORK);
  await startWith(short());
  harm();
  const { config, messages, source } = choose(short());
  expect(config?.nodes.map(({ address }) => address)).toEqual(["127.0.0.1", "127.0.0.2"]);
  expect(messages).toEqual([
    expect.stringMatching(new RegExp(`^network.json: ${why}; its last good copy is used$`)),
  ]);
  expect(source).toBeNull();
  // The saved network.json is also used with the last good quorate.yaml, but not for another
  // cluster.
  expect(choose(`${short()}qourum: 2\n`).config?.nodes).toHaveLength(2);
  expect(choose(short().replace("cluster: c", "cluster: d"))).toHaveProperty("refused");
});

test("the last good file is combined with the current addresses", async () => {
  writeFileSync(join(dir, "network.json"), NETWORK);
  await startWith(short());
  writeFileSync(join(dir, "network.json"), NETWORK.replace("127.0.0.2", "127.0.0.9"));
  const { config, messages } = choose(`${short()}qourum: 2\n`);
  expect(config?.nodes.map(({ address }) => address)).toEqual(["127.0.0.1", "127.0.0.9"]);
  expect(messages?.[0]).toContain("qourum: unknown key");
});

test("ignores a last good configuration that is from another machine or half written", async () => {
  const { savedPath } = await startWith(good());
  const context = join(savedPath, "..", "context.json");
  const whole = readFileSync(context, "utf8");
  writeFileSync(context, whole.replace(/"machine":"[^"]*"/, '"machine":"other"'));
  expect(choose("")).toHaveProperty("refused");
  writeFileSync(context, whole);
  expect(choose("")).toHaveProperty("config");
  writeFileSync(savedPath, good().replace("900", "800"));
  expect(choose("")).toHaveProperty("refused");
});

test("the copy is stored in the service's systemd state directory", async () => {
  const state = mkdtempSync(join(dir, "state-"));
  const { savedPath } = await startWith(good(), { STATE_DIRECTORY: state });
  expect(savedPath).toBe(join(state, "q.yaml.last-good", "membership", "q.yaml"));
});
