/** Editing the configured node list after bootstrap does not change who votes. */
import { emptyCib } from "@quorate/cib";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { FEATURE_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import type { StoredIdentity } from "../io/store-identity.ts";
import type { Command, ReplicaState } from "@quorate/replica";
import { Engine } from "../engine.ts";
import type { EngineEffect } from "../io/engine-io.ts";

const ROSTER = { a: "store-a", b: "store-b", c: "store-c" };
const MADE: StoredIdentity = { storeId: "store-c", clusterUuid: "u", roster: ROSTER };
const EMPTY: StoredIdentity = { storeId: "store-c", clusterUuid: null, roster: null };
const TICK_MS = 50;
const REPORT: MembershipReport = {
  node: "c",
  bootId: "b",
  session: "s",
  sequence: 1,
  connectedQuorum: true,
  peers: [],
};
const PEER: PeerReport = {
  node: "b",
  state: "suspected",
  bootId: "b1",
  session: "b",
  suspectedBy: ["c"],
  majoritySuspects: false,
  mutual: false,
  progress: null,
  links: [],
};

function engineOf(listed: readonly string[], identity: StoredIdentity): Engine {
  return new Engine({
    config: {
      cluster: "t",
      node: "c",
      session: "s",
      voters: listed,
      configHash: "h",
      bootstrapListenMs: 3_000,
      electionTicks: 20,
      heartbeatTicks: 2,
      tickMs: 50,
      campaignStaggerMs: 60,
      helloIntervalMs: 200,
      requestTimeoutMs: 10_000,
      noQuorumGraceMs: 10_000,
      initialCib: null,
      commandDeadTimeMs: 5_000,
      admitProgressMs: 2_000,
      initialDeadTimeMs: 60_000,
      claimTimeoutMs: 5_000,
      deadTimeMs: 600,
      beatIntervalMs: 100,
      nodeActionLimit: 4,
    },
    codec: {
      encode: (command) => new TextEncoder().encode(JSON.stringify(command)),
      decode: (data) => JSON.parse(new TextDecoder().decode(data)) as Command,
      encodeStateText: (text: string) => new TextEncoder().encode(text),
      decodeState: (data) => JSON.parse(new TextDecoder().decode(data)) as ReplicaState,
    },
    emptyCib: emptyCib(),
    seed: 1,
    hash: (text) => text,
    time: { nowMs: 0, wallMs: 0 },
    stored: { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [], identity },
  });
}

/** Runs the engine without peers, sending `report` at each tick, and returns all effects. */
function run(engine: Engine, { ms, report }: { ms: number; report: MembershipReport | null }) {
  const effects: EngineEffect[] = [];
  for (let nowMs = 0; nowMs <= ms; nowMs += TICK_MS) {
    const time = { nowMs, wallMs: nowMs };
    const heard = report === null ? [] : [{ kind: "membership" as const, report }];
    effects.push(...engine.step([...heard, { kind: "tick" }], time));
  }
  return effects;
}

const warnings = (effects: readonly EngineEffect[]): string[] =>
  effects.flatMap((effect) =>
    effect.kind === "log" && effect.level === "warn" ? effect.message : [],
  );

test("one of three voters does not lead even if it lists only itself, and logs a warning", () => {
  const engine = engineOf(["c"], MADE);
  const effects = run(engine, { ms: 20_000, report: REPORT });
  expect(engine.raftStatus.role).not.toBe("leader");
  expect([engine.electorate.voters, [...engine.replica.nodes.keys()]]).toEqual([
    ["a", "b", "c"],
    ["a", "b", "c"],
  ]);
  expect(warnings(effects)).toEqual([engine.electorate.listWarning]);
  expect(engine.electorate.listWarning).toContain("lacks a, b");
  // The node list can be corrected at runtime. A list from the cluster may name a node that is
  // still joining
  const list = (voters: string[], isOfCluster = false): string => {
    engine.setListedNodes({ voters, witnesses: [], isOfCluster });
    return engine.electorate.listWarning;
  };
  expect(list(["a", "b", "c", "d"])).toContain("lists non-members (d)");
  expect([list(["a", "b", "c", "d"], true), list(["c", "b", "a"])]).toEqual(["", ""]);
});

test("an empty store does not bootstrap near unlisted peers, or before it has listened for them", () => {
  const founded = (report: MembershipReport | null, ms: number): boolean => {
    const engine = engineOf(["c"], EMPTY);
    run(engine, { ms, report });
    return engine.clusterUuid !== null;
  };
  expect(founded({ ...REPORT, strangers: ["a", "b"] }, 60_000)).toBe(false);
  // The membership service still has the member list from before this node's store was lost
  expect(founded({ ...REPORT, peers: [PEER] }, 60_000)).toBe(false);
  expect(founded(null, 60_000)).toBe(false);
  expect(founded(REPORT, 2_500)).toBe(false);
  expect(founded(REPORT, 3_500)).toBe(true);
});

test("a rejected store cannot vote, and the membership service gets the real member list", () => {
  const engine = engineOf(["a", "b", "c"], EMPTY);
  const hello = {
    node: "a",
    storeId: "store-a",
    initialised: true,
    configHash: "h",
    clusterUuid: "u",
    roster: { a: "store-a", b: "store-b", c: "another" },
  };
  expect(engine.electorate.roster).toBeNull();
  engine.step(
    [
      {
        kind: "packet",
        packet: { clusterId: "t", featureLevel: FEATURE_LEVEL, kind: "hello", hello },
      },
    ],
    {
      nowMs: 1,
      wallMs: 1,
    },
  );
  const eventLog = run(engine, { ms: 500, report: REPORT }).filter(({ kind }) => kind === "roster");
  expect(eventLog).toEqual([{ kind: "roster", names: ["a", "b", "c"], learners: [] }]);
  expect(engine.clusterUuid).toBeNull();
  expect(engine.bootstrapWhy).toContain("a different store for c");
});
