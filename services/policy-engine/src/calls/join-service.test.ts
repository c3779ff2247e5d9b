/** Tests the join calls, which an unauthenticated machine makes with only a token. */
import { type Cib, type CibOperation, applyOperation, clusterOption, parseCib } from "@quorate/cib";
import { LOWEST_LEVEL, DEFAULT_PORTS, QuorateError, networkText } from "@quorate/core";
import { makeToken, silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type JoinParts, createJoinService } from "./join-service.ts";

const KEY = "a".repeat(64);
const NOW_MS = Date.UTC(2027, 0, 1);
const NETWORK = {
  nodes: [{ name: "node1", address: "10.0.0.1", witness: false }],
  links: [{ name: "udp:lan", port: 7_694, addresses: { node1: "10.0.0.1" } }],
  ports: DEFAULT_PORTS,
};
const PLACE = {
  node: "node2",
  address: "10.0.0.2",
  links: new Map(),
  hasStore: false,
  replaces: false,
  witness: false,
  abandoned: [],
};

function tokenOf(key: string, hours = 1, purpose: "join" | "login" = "join"): string {
  const expiresAt = new Date(NOW_MS + hours * 3_600_000);
  return makeToken({ ring: { key, former: null }, purpose, expiresAt });
}

function cibWith(pairs: string): Cib {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">${pairs}</cluster_property_set></crm_config>
    <nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

/** `busy` is the number of writes that fail because of a concurrent change. */
function serve({
  busy = 0,
  text = networkText(NETWORK) as string | null,
  peers = [] as object[],
  hasQuorum = true,
  cib = cibWith(""),
  voters = ["node1"],
} = {}) {
  const written: Record<string, unknown>[] = [];
  const documents = new Map(text === null ? [] : [["network", { version: 7, text }]]);
  let left = busy;
  const parts = {
    config: { cluster: "web", node: "node1" },
    engine: {
      replica: { cib, documents, featureLevel: LOWEST_LEVEL, nodes: new Map() },
      electorate: { voters, learners: [] },
      report: { peers },
    },
    requests: {
      ask: () =>
        hasQuorum
          ? Promise.resolve({})
          : Promise.reject(new QuorateError("QUORATE_NO_QUORUM", "no quorum")),
      submit: (make: (id: string) => Record<string, unknown>) => {
        left -= 1;
        if (left >= 0)
          return Promise.reject(Object.assign(new Error("late"), { code: "QUORATE_CIB_STALE" }));
        written.push(make("r"));
        return Promise.resolve({ index: 1, error: null, events: [] });
      },
    },
    ring: { ring: { key: KEY, former: null } },
    preflight: { needs: () => ({ nodes: [] }) },
    askServers: async () => [],
    clock: { wallMs: () => NOW_MS },
    log: silentLogger,
  } as unknown as JoinParts;
  const { implementation } = createJoinService(parts);
  const call = (
    name: "describe" | "inspect" | "enter" | "admit",
    request: unknown,
  ): Promise<Record<string, unknown>> =>
    new Promise((resolve, reject) => {
      implementation[name](
        { request, getPath: () => name } as never,
        ((error: unknown, answer: never) => {
          if (error === null) resolve(answer);
          else reject(new Error((error as { details: string }).details));
        }) as never,
      );
    });
  return { call, written };
}

test("a machine with a token gets its network entry, the cluster key and membership", async () => {
  const { call, written } = serve({ busy: 2 });
  const token = tokenOf(KEY);
  expect(await call("describe", { token })).toMatchObject({ cluster: "web", wallMs: NOW_MS });
  const { clusterKey, network } = await call("enter", { ...PLACE, token });
  expect([clusterKey, JSON.parse(String(network)).nodes.length]).toEqual([KEY, 2]);
  await call("admit", { token, node: "node2" });
  expect(written).toMatchObject([
    { kind: "document", name: "join-tokens", expected: 0 },
    { kind: "document", name: "network", expected: 7, text: network },
    { kind: "members", change: "add", node: "node2" },
  ]);
});

test.each([
  { token: tokenOf("b".repeat(64)), want: /issued by another cluster/ },
  { token: tokenOf(KEY, -1), want: /expired/ },
  { token: tokenOf(KEY, 1, "login"), want: /is for `quorate login`/ },
  { token: tokenOf(KEY).slice(0, -1), want: /mistyped or incomplete/ },
  { token: "", want: /mistyped or incomplete/ },
])("refuses every call without a valid token: $want", async ({ token, want }) => {
  const { call, written } = serve();
  await expect(call("describe", { token })).rejects.toThrow(want);
  await expect(call("inspect", { token, facts: "{}" })).rejects.toThrow(want);
  await expect(call("enter", { ...PLACE, token })).rejects.toThrow(want);
  await expect(call("admit", { token, node: "node2" })).rejects.toThrow(want);
  expect(written).toEqual([]);
});

test("a node without quorum may have missed a revocation, and accepts no token", async () => {
  const { call, written } = serve({ hasQuorum: false });
  const token = tokenOf(KEY);
  await expect(call("describe", { token })).rejects.toThrow(/no quorum/);
  await expect(call("enter", { ...PLACE, token })).rejects.toThrow(/no quorum/);
  expect(written).toEqual([]);
});

test("refuses the name of the node that answers the call", async () => {
  const { call, written } = serve();
  const machine = { ...PLACE, node: "node1", replaces: true, token: tokenOf(KEY) };
  await expect(call("enter", machine)).rejects.toThrow(/needs a name of its own/);
  expect(written).toEqual([]);
});

test("a machine may replace an unreachable node, but not a reachable one", async () => {
  const network = {
    ...NETWORK,
    nodes: [...NETWORK.nodes, { name: "node2", address: "10.0.0.9", witness: false }],
  };
  const enter = (up: boolean): Promise<unknown> => {
    const peers = [{ node: "node2", state: "alive", links: [{ link: "nats", up }] }];
    const { call } = serve({ text: networkText(network), peers });
    return call("enter", { ...PLACE, replaces: true, token: tokenOf(KEY) });
  };
  await expect(enter(true)).rejects.toThrow(/needs a name of its own/);
  expect(await enter(false)).toMatchObject({ clusterKey: KEY });
});

test.each([
  { name: "has its addresses in files", text: null, want: /init --adopt` on all/ },
  {
    name: "is being taken over",
    text: JSON.stringify({ nodes: [{ name: "n1", address: "10.0.0.1" }], former: ["n1"] }),
    want: /init --adopt` on n1 first/,
  },
])("a cluster that $name says what to do first", async ({ text, want }) => {
  const { call } = serve({ text });
  await expect(call("enter", { ...PLACE, token: tokenOf(KEY) })).rejects.toThrow(want);
});

/** Admits node2. `others` are the machines beside node1 that have an address in the cluster. */
async function admit(given: Parameters<typeof serve>[0], others = ["node2"], witness = false) {
  const more = others.map((name, at) => ({ name, address: `10.0.0.${at + 2}`, witness }));
  const text = networkText({ ...NETWORK, nodes: [...NETWORK.nodes, ...more] });
  const { call, written } = serve({ text, ...given });
  await call("admit", { token: tokenOf(KEY), node: "node2" });
  return written.filter(({ kind }) => kind !== "document");
}

test("the second node turns two-node mode on, before it is added", async () => {
  const written = await admit({});
  expect(written.map(({ kind }) => kind)).toEqual(["cib", "members"]);
  const changed = applyOperation(cibWith(""), written[0]!["operation"] as CibOperation);
  expect(changed.ok && clusterOption(changed.value, "two-node")).toBe("true");
});

test.each([
  {
    name: "an explicit value",
    join: () => admit({ cib: cibWith('<nvpair id="t" name="two-node" value="false"/>') }),
  },
  { name: "a witness", join: () => admit({}, ["node2"], true) },
  { name: "a third machine that is joining", join: () => admit({}, ["node2", "node3"]) },
  { name: "the replacement of one of two", join: () => admit({ voters: ["node1", "node2"] }) },
])("a join does not set two-node: $name", async ({ join }) => {
  expect((await join()).map(({ kind }) => kind)).toEqual(["members"]);
});
