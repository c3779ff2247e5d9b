/**
 * Tests key rotation on three nodes with real key files. A fake membership service reports the key
 * that is in each node's file.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { busSubjects } from "@quorate/core";
import {
  type LiveRing,
  encryptSecret,
  importedSecrets,
  keepCommonKey,
  keyId,
  openKeyRing,
  silentLogger,
} from "@quorate/runtime";
import { type KeyProgress, encodeKeyBoxes, encodeKeyOrder } from "@quorate/wire";
import { afterAll, expect, test } from "vitest";
import type { BusKeyStatus } from "./bus-config-sync.ts";
import { type KeyExchange, createKeyExchange } from "./key-exchange.ts";

const OLD = "the key that all nodes have";
const NAMES = ["a", "b", "c"];
const root = mkdtempSync(join(tmpdir(), "quorate-keys-"));
const closers: (() => void)[] = [];
afterAll(() => {
  for (const close of closers) close();
  rmSync(root, { recursive: true, force: true });
});

const LOADED: BusKeyStatus = { isLoaded: true, acceptsFormer: false, fault: null };

class Nodes {
  readonly buses = new Map<string, BusKeyStatus>();
  readonly away = new Set<string>();
  /** Every payload that an eavesdropper on the bus could read. */
  readonly heard: Uint8Array[] = [];
  readonly #dir: string;
  readonly #rings = new Map<string, LiveRing>();
  readonly #exchanges = new Map<string, KeyExchange>();

  constructor(name: string) {
    this.#dir = join(root, name);
  }

  pathsOf(node: string) {
    const data = join(this.#dir, node);
    return { data, keyFile: join(data, "cluster.key") };
  }

  keyOf(node: string): string {
    return readFileSync(this.pathsOf(node).keyFile, "utf8").trim();
  }

  async start(keys: Readonly<Record<string, string>> = {}, old = OLD): Promise<void> {
    const subjects = busSubjects("t");
    for (const node of NAMES) {
      const paths = this.pathsOf(node);
      mkdirSync(paths.data, { recursive: true });
      writeFileSync(paths.keyFile, `${keys[node] ?? old}\n`);
      if (keys[node] === undefined) await keepCommonKey(paths, old);
      const ring = await openKeyRing({ paths: paths as never, log: silentLogger });
      closers.push(() => ring.close());
      this.#rings.set(node, ring);
      const report = {
        peers: [],
        key: {
          get id() {
            return keyId(ring.ring.key);
          },
        },
      };
      const request = async (subject: string, payload: Uint8Array): Promise<Uint8Array> => {
        const to = NAMES.find((name) => subjects.keys(name) === subject)!;
        if (this.away.has(to)) throw new Error("nobody listens");
        const answer = await this.#exchanges.get(to)!.answer(payload);
        this.heard.push(payload, answer);
        return answer;
      };
      this.#exchanges.set(
        node,
        createKeyExchange({
          config: { cluster: "t", node, paths: paths as never },
          engine: { electorate: { voters: NAMES, learners: [] }, report } as never,
          ring,
          busConfig: { keyStatus: () => this.buses.get(node) ?? LOADED },
          fallbackRoutes: { busTo: () => ({ request }) },
          subjects,
          log: silentLogger,
        }),
      );
    }
  }

  rotate(node: string, begin: boolean): Promise<KeyProgress> {
    return this.#exchanges.get(node)!.rotate(begin);
  }

  /** Asks a node for its key, as `keys rotate` of 0.8.0 does with any valid key. */
  ask(node: string, key: string): Promise<Uint8Array> {
    const order = encodeKeyOrder({ name: "cluster.key", take: undefined });
    const box = encryptSecret(key, `keys of t, to ${node}`, order);
    return this.#exchanges.get(node)!.answer(encodeKeyBoxes([box]));
  }

  /**
   * Ends the key rotation, as the membership service does once all nodes send heartbeats with the
   * new key.
   */
  async settle(): Promise<void> {
    for (const [node, ring] of this.#rings) {
      await keepCommonKey(this.pathsOf(node), this.keyOf(node));
      await ring.reload();
    }
  }
}

function standings({ nodes }: KeyProgress): string {
  return nodes.map(({ node, standing }) => `${node} ${standing}`).join(", ");
}

test("sends one new key to all nodes encrypted, then retires the old key", async () => {
  const nodes = new Nodes("all");
  await nodes.start();
  expect(standings(await nodes.rotate("a", true))).toBe("a ready, b ready, c ready");
  const key = nodes.keyOf("a");
  expect(key).toMatch(/^[0-9a-f]{64}$/);
  expect(NAMES.map((name) => nodes.keyOf(name))).toEqual([key, key, key]);
  for (const bytes of nodes.heard) expect(Buffer.from(bytes).toString("latin1")).not.toContain(key);
  await nodes.settle();
  expect(await nodes.rotate("a", false)).toMatchObject({ done: true });
  expect(nodes.keyOf("a"), "a progress query generates no new key").toBe(key);
});

test("any node resumes a rotation that missed a node, with the same key", async () => {
  const nodes = new Nodes("away");
  await nodes.start();
  nodes.away.add("c");
  const first = await nodes.rotate("a", true);
  expect(standings(first)).toBe("a ready, b ready, c away");
  expect(first.nodes[2]?.detail).toContain("The previous key stays valid until it has the new one");
  const key = nodes.keyOf("a");
  nodes.away.clear();
  expect(standings(await nodes.rotate("c", true))).toBe("a ready, b ready, c ready");
  expect(NAMES.map((name) => nodes.keyOf(name))).toEqual([key, key, key]);
});

test("distributes a key that was copied to one node by hand", async () => {
  const nodes = new Nodes("hand");
  await nodes.start();
  const key = "copied to b by an administrator";
  writeFileSync(nodes.pathsOf("b").keyFile, key);
  await nodes.rotate("b", false);
  await nodes.rotate("a", true);
  expect(NAMES.map((name) => nodes.keyOf(name))).toEqual([key, key, key]);
});

test("reports a node with an unrelated key, and leaves that key in place", async () => {
  const nodes = new Nodes("foreign");
  await nodes.start({ c: "another key from the beginning" });
  const { nodes: holders } = await nodes.rotate("a", true);
  expect(holders[2]).toMatchObject({
    standing: "failed",
    detail: expect.stringContaining("it uses another cluster key"),
  });
  expect(nodes.keyOf("c")).toBe("another key from the beginning");
});

test("a rotation is not done until every nats-server refuses the previous key", async () => {
  const nodes = new Nodes("bus");
  await nodes.start();
  await nodes.rotate("a", true);
  await nodes.settle();
  const key = nodes.keyOf("a");
  nodes.buses.set("b", { ...LOADED, acceptsFormer: true });
  nodes.buses.set("c", { ...LOADED, isLoaded: false });
  expect(standings(await nodes.rotate("a", false))).toBe("a done, b ready, c waiting");
  nodes.buses.set("c", { isLoaded: false, acceptsFormer: true, fault: "it is stuck" });
  const { done, nodes: holders } = await nodes.rotate("a", true);
  expect([done, holders[2]]).toEqual([
    false,
    { node: "c", standing: "failed", detail: "it is stuck" },
  ]);
  expect(nodes.keyOf("a"), "the unfinished rotation continues").toBe(key);
  nodes.buses.clear();
  expect(await nodes.rotate("a", false)).toMatchObject({ done: true });
});

test("no key travels under a key that anyone can compute", async () => {
  const [weak, key] = [importedSecrets("", "t")("cluster key"), "copied by an administrator"];
  const nodes = new Nodes("weak");
  await nodes.start({}, weak);
  await expect(nodes.rotate("a", true)).rejects.toThrow(/anyone can compute.*openssl rand/);
  writeFileSync(nodes.pathsOf("b").keyFile, key);
  await expect(nodes.rotate("b", true)).rejects.toThrow(/still accepts.*to each other node/);
  expect(nodes.heard).toEqual([]);
  expect(NAMES.map((name) => nodes.keyOf(name))).toEqual([weak, key, weak]);
  expect(await nodes.ask("b", weak)).toHaveLength(0);
  expect(await nodes.ask("b", key)).not.toHaveLength(0);

  for (const name of NAMES) writeFileSync(nodes.pathsOf(name).keyFile, key);
  await nodes.settle();
  expect(standings(await nodes.rotate("a", true))).toBe("a ready, b ready, c ready");
});

test("a computable key that has returned to one node is replaced, and not spread", async () => {
  const nodes = new Nodes("returned");
  await nodes.start();
  writeFileSync(nodes.pathsOf("b").keyFile, importedSecrets("", "t")("cluster key"));
  await nodes.rotate("a", true);
  expect(NAMES.map((name) => nodes.keyOf(name))).toEqual([OLD, OLD, OLD]);
});
