/**
 * Tests that the current version can open and continue a store of version 0.1.0.
 *
 * testdata/stored-0.1.0.tar.gz holds the data directories of two of three test nodes after a power
 * cut. node1 was the DC and stored the decisions. Before the power cut, the initial CIB was loaded,
 * changed and replaced, a change was refused, and a resource failed and was cleaned up. node3 was
 * fenced, rejoined, was lost again, and was confirmed off by hand when its device failed.
 *
 * stored-0.1.0.json and stored-0.1.0.cib.xml hold the state that 0.1.0 derived from this log. Later
 * versions may add fields, but must not change existing ones.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inflateSync } from "node:zlib";
import { type XmlElement, child, emptyCib, findById, parseCib, parseXml } from "@quorate/cib";
import {
  type Replica,
  type ReplicaState,
  applyCommand,
  createReplica,
  replicaDigest,
  restoreReplica,
  stateOf as stateOfReplica,
} from "@quorate/replica";
import type { Entry } from "@quorate/raft";
import {
  type QuorateConfig,
  createRpcClient,
  openStore,
  parseConfig,
  silentLogger,
  systemClock,
  unaryCall,
} from "@quorate/runtime";
import { schedule } from "@quorate/scheduler";
import {
  CibServiceClient,
  PolicyServiceClient,
  cibOperationToProto,
  decodeCommand,
} from "@quorate/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import type { DecisionDocument } from "./decision-record.ts";
import { openDecisionStore } from "./decision-store.ts";
import { createLogStore } from "./log-store.ts";
import { createPolicyEngine } from "../service.ts";

interface Expected {
  /** Ordered by start time. */
  readonly fences: readonly { readonly fenceId: string }[];
}

const NODES = ["node1", "node2", "node3"];
/** The nodes whose stores are in the archive. */
const STORED = ["node1", "node2"];
const testdata = join(import.meta.dirname, "../../testdata");
const expected = JSON.parse(readFileSync(join(testdata, "stored-0.1.0.json"), "utf8")) as Expected;
const expectedCib = parseXml(readFileSync(join(testdata, "stored-0.1.0.cib.xml"), "utf8"));

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
  execFileSync("tar", ["-xzf", join(testdata, "stored-0.1.0.tar.gz"), "-C", folder]);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

async function readLog(node: string): ReturnType<ReturnType<typeof createLogStore>["load"]> {
  const store = openStore(join(folder, node, "policy-engine"));
  try {
    return await createLogStore(store).load();
  } finally {
    await store.close();
  }
}

function replay(entries: readonly Entry[]): {
  readonly replica: Replica;
  readonly kinds: readonly string[];
} {
  const replica = createReplica(NODES, emptyCib());
  const kinds = new Set<string>();
  for (const { index, data } of entries) {
    if (data.length === 0) continue;
    const command = decodeCommand(data);
    kinds.add(command.kind);
    applyCommand(replica, index, command);
  }
  return { replica, kinds: [...kinds].toSorted() };
}

/** Returns the replicated state without the CIB, as plain JSON. */
function stateOf({ cib: _cib, index: _index, ledger, ...rest }: Replica): object {
  // At this feature level no snapshot has the ledger, so it is rebuilt from the history
  const holders = [...ledger.holders.values()]
    .flat()
    .map(({ resource, node, role }) => `${resource} ${node} ${role}`)
    .toSorted();
  const plain = (_key: string, value: unknown): unknown =>
    value instanceof Map || value instanceof Set ? [...value] : value;
  return JSON.parse(JSON.stringify({ ...rest, holders }, plain)) as object;
}

/** Drops source positions, which depend on the text that an element was parsed from. */
function treeOf({ name, attributes, children }: XmlElement): object {
  return { name, attributes, children: children.map(treeOf) };
}

test.each(STORED)(
  "the log of %s gives the same CIB, roster, ledger, outbox, cursors, history and outcomes",
  async (node) => {
    const { identity, hardState, entries } = await readLog(node);
    const { storeId, ...cluster } = identity;
    expect([cluster.roster?.[node], hardState.term]).toEqual([storeId, 1]);
    const { replica, kinds } = replay(entries);
    // Current versions also store the node name after each boot id
    const fencedBootIds = [...replica.fencedBootIds].map((life) => life.split(" ")[0]);
    expect({ cluster, kinds, ...stateOf(replica), fencedBootIds }).toMatchObject(expected);
    if (!expectedCib.ok) throw new Error("stored-0.1.0.cib.xml is no XML");
    expect(treeOf(replica.cib.root)).toMatchObject(treeOf(expectedCib.value));
  },
);

test("a replica restored from a snapshot matches the original, also after more entries", async () => {
  const { entries } = await readLog("node1");
  const { replica } = replay(entries);
  const copy = createReplica(["node9"], emptyCib());
  restoreReplica(copy, JSON.parse(JSON.stringify(stateOfReplica(replica))) as ReplicaState);
  expect(stateOf(copy)).toEqual(stateOf(replica));
  expect(treeOf(copy.cib.root)).toEqual(treeOf(replica.cib.root));
  expect(replicaDigest(copy)).toBe(replicaDigest(replica));
  for (const each of [replica, copy]) {
    for (const { data } of entries.filter(({ data }) => data.length > 0)) {
      applyCommand(each, each.applied + 1, decodeCommand(data));
    }
  }
  expect(stateOf(copy)).toEqual(stateOf(replica));
  expect(replicaDigest(copy)).toBe(replicaDigest(replica));
});

test("lists the stored decisions, and can replay each one", async () => {
  const decisions = await openDecisionStore({
    folder: join(folder, "node1", "decisions"),
    log: silentLogger,
  });
  const kept = decisions.list();
  expect(kept.map(({ id }) => id)).toEqual([14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1]);
  expect(new Set(kept.flatMap(({ fencing }) => fencing))).toEqual(new Set(["node3"]));
  for (const { id, atMs } of kept) {
    const { cib, outline } = JSON.parse(
      inflateSync(await decisions.read(id)).toString(),
    ) as DecisionDocument;
    const parsed = parseCib(cib);
    expect(parsed.ok && schedule(parsed.value.cib, atMs).graph).toEqual(expect.anything());
    expect(Object.keys(outline).toSorted()).toEqual([
      "actions",
      "fencing",
      "graph",
      "places",
      "warnings",
    ]);
  }
});

test("two of three nodes elect a leader, and commit a change that survives a restart", async () => {
  const ports = await freePorts(1);
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const nats = await startNatsServer({
    name: "n",
    cluster: "recorded",
    listen: `127.0.0.1:${ports[0]}`,
    clusterListen: null,
    routes: [],
    storeDir: join(folder, "js"),
    jetStream: false,
    binary,
    dir: join(folder, "nats"),
  });
  const engines = STORED.map((node) =>
    createPolicyEngine({
      config: configOf(node, `nats://127.0.0.1:${ports[0]}`),
      log: silentLogger,
      clock: systemClock,
    }),
  );
  for (const engine of engines) await engine.start();
  const address = `unix:${join(folder, "node2", "run", "policy-engine.sock")}`;
  const [cib, policy] = [
    createRpcClient(CibServiceClient, address),
    createRpcClient(PolicyServiceClient, address),
  ];
  try {
    const operation = cibOperationToProto({
      kind: "delete",
      section: "resources",
      xml: '<primitive id="mail"/>',
    });
    await unaryCall(cib, "apply", { operation, by: "root" }, 60_000);
    const { records } = await unaryCall(policy, "fenceHistory", {}, 60_000);
    expect(records.map(({ fenceId }) => fenceId)).toEqual(
      expected.fences.toReversed().map(({ fenceId }) => fenceId),
    );
    const { decisions } = await unaryCall(policy, "listDecisions", { limit: 0 }, 60_000);
    expect(decisions).toEqual([]); // node2 was not the DC
  } finally {
    for (const client of [cib, policy]) client.close();
    for (const engine of engines) await engine.stopIntake();
    for (const engine of engines) await engine.close();
    await nats.stop();
  }
  for (const node of STORED) {
    const { replica } = replay((await readLog(node)).entries);
    const configuration = child(replica.cib.root, "configuration") ?? replica.cib.root;
    expect([findById(configuration, "mail"), findById(configuration, "web")?.name]).toEqual([
      null,
      "group",
    ]);
    expect(stateOf(replica)).toMatchObject({ fences: expected.fences });
  }
});

function configOf(node: string, server: string): QuorateConfig {
  const dir = join(folder, node);
  mkdirSync(join(dir, "run"));
  writeFileSync(join(dir, "key"), "only-for-this-test", { mode: 0o600 });
  const config = {
    cluster: "recorded",
    node,
    nodes: NODES.map((name, index) => ({ name, address: `127.0.0.${index + 1}` })),
    paths: { data: dir, run: join(dir, "run"), keyFile: join(dir, "key") },
    nats: { servers: [server] },
    policyEngine: { tickMs: 10 },
  };
  return parseConfig({ file: "quorate.yaml", text: JSON.stringify(config), env: {} });
}
