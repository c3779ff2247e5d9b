import { describe, expect, test } from "vitest";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { parseCib } from "@quorate/cib";
import { type NodeRecord, type Replica, createReplica } from "@quorate/replica";
import { proposeView, viewDiffers } from "./view-policy.ts";

const RULES = { commandDeadTimeMs: 5_000, admitProgressMs: 2_000, initialDeadTimeMs: 60_000 };
const ME = "a";

/** A replica with `a` (this node) and `b`. By default b is a member with boot id b1. */
function known(b: Partial<NodeRecord> = {}, inView = true): Replica {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const record = (bootId: string): NodeRecord => ({
    condition: "member",
    bootId,
    session: "s",
    reportSequence: 0,
    reason: "",
    sinceMs: 0,
  });
  replica.nodes.set("a", record("a1"));
  replica.nodes.set("b", { ...record("b1"), ...b });
  replica.view = {
    id: 7,
    dc: ME,
    members: [{ node: "a", bootId: "a1" }, ...(inView ? [{ node: "b", bootId: "b1" }] : [])],
    atMs: 0,
  };
  return replica;
}

function peer(change: Partial<PeerReport> = {}): PeerReport {
  return {
    node: "b",
    state: "alive",
    bootId: "b1",
    session: "mb",
    suspectedBy: [],
    majoritySuspects: false,
    mutual: true,
    progress: { policyEngineAgeMs: 10, executorAgeMs: 10 },
    links: [{ link: "nats", silentMs: 612.4, up: true }],
    ...change,
  };
}

interface Given {
  readonly replica?: Replica;
  readonly peers?: readonly PeerReport[];
  readonly nowMs?: number;
  readonly uncommandable?: Readonly<Record<string, string>>;
  /** True if this DC committed the current view. Default: false. */
  readonly ownView?: boolean;
  readonly leadingSinceMs?: number;
  readonly reachableSinceMs?: (node: string) => number;
  readonly addedAtMs?: (node: string) => number;
  readonly storeOf?: () => "known" | "other" | null;
  readonly allowances?: NonNullable<Parameters<typeof proposeView>[0]["allowances"]>;
  readonly reportedAtMs?: number;
  readonly hasSentSinceReport?: () => boolean;
}

/** Returns the verdict for b: "member BOOT", "lost: REASON", "awaited" or "out". */
function verdict({
  replica = known(),
  peers = [peer()],
  nowMs = 1_000,
  uncommandable = {},
  ownView = false,
  ...since
}: Given): string {
  const report: MembershipReport = {
    node: ME,
    bootId: "a1",
    session: "ma",
    sequence: 1,
    connectedQuorum: true,
    peers,
  };
  const { members, gone, awaited } = proposeView({
    replica,
    report,
    nowMs,
    startedAtMs: 0,
    ownView,
    uncommandable: new Map(Object.entries(uncommandable)),
    rules: RULES,
    ...since,
  });
  expect(members[0]).toEqual({ node: "a", bootId: "a1" });
  const member = members.find(({ node }) => node === "b");
  if (member !== undefined) return `member ${member.bootId}`;
  if (gone[0] !== undefined) return `${gone[0].how}: ${gone[0].reason}`;
  return awaited.includes("b") ? "awaited" : "out";
}

const SILENT = { state: "suspected", majoritySuspects: true, suspectedBy: ["a", "c"] } as const;
const HEARD = [
  { link: "nats", silentMs: 80, up: true },
  { link: "udp:san", silentMs: 3, up: true },
];
const UNSEEN = "lost: not seen within 60000 ms of the start (initial-dead-time)";
const SILENCE = "lost: silent on nats for 612 ms; suspected by a, c";

describe("a member of the view", () => {
  test.each<{ name: string; given: Given; want: string }>([
    { name: "that is reachable stays", given: {}, want: "member b1" },
    {
      name: "that a majority suspects is lost, with the evidence",
      given: { peers: [peer(SILENT)] },
      want: SILENCE,
    },
    {
      name: "that a majority cannot reach is lost, even if the DC can",
      given: { peers: [peer({ majoritySuspects: true, suspectedBy: ["c", "d"], links: HEARD })] },
      want: "lost: not heard by a majority (c, d); a received a heartbeat 3 ms ago on udp:san",
    },
    {
      name: "that never sent this DC a heartbeat is lost when a majority suspects it",
      given: { peers: [peer({ ...SILENT, links: [{ link: "nats", silentMs: null, up: false }] })] },
      want: "lost: silent on nats since a started listening; suspected by a, c",
    },
    {
      name: "that only this node suspects stays",
      given: { peers: [peer({ state: "suspected", suspectedBy: ["a"] })] },
      want: "member b1",
    },
    {
      name: "that is reachable one way only stays until a majority suspects it",
      given: { peers: [peer({ mutual: false })] },
      want: "member b1",
    },
    {
      name: "whose executor does not answer is lost, with the given reason",
      given: { uncommandable: { b: "no answer for 5001 ms" } },
      want: "lost: no answer for 5001 ms",
    },
    {
      name: "whose executor shows no progress for the command dead time is lost",
      given: { peers: [peer({ progress: { policyEngineAgeMs: 1, executorAgeMs: 5_001 } })] },
      want: "lost: its executor shows no progress for 5001 ms",
    },
    {
      name: "whose executor is late within that time stays",
      given: { peers: [peer({ progress: { policyEngineAgeMs: 1, executorAgeMs: 5_000 } })] },
      want: "member b1",
    },
    {
      name: "whose policy-engine alone is late stays",
      given: { peers: [peer({ progress: { policyEngineAgeMs: 9_000, executorAgeMs: 1 } })] },
      want: "member b1",
    },
    {
      name: "whose executor has not reported yet stays",
      given: { peers: [peer({ progress: { policyEngineAgeMs: 1, executorAgeMs: null } })] },
      want: "member b1",
    },
    {
      name: "that is leaving stays until it has left",
      given: { peers: [peer({ state: "leaving", bootId: "b2" })] },
      want: "member b1",
    },
    {
      name: "that has rebooted and is ready is admitted with its new boot id",
      given: { peers: [peer({ bootId: "b2" })] },
      want: "member b2",
    },
    {
      name: "that has rebooted and is not ready keeps its old entry",
      given: { ownView: true, peers: [peer({ bootId: "b2", mutual: false })] },
      want: "member b1",
    },
    {
      name: "that has rebooted and is not ready is awaited at a cold start",
      given: { peers: [peer({ bootId: "b2", progress: null })], nowMs: 64_999 },
      want: "awaited",
    },
    {
      name: "that has rebooted and is not ready keeps its old entry after the cold start",
      given: { peers: [peer({ bootId: "b2", mutual: false })], nowMs: 65_000 },
      want: "member b1",
    },
    {
      name: "of this DC, unseen since the membership service restarted, stays",
      given: { ownView: true, peers: [peer({ state: "pending", bootId: null })], nowMs: 60_000 },
      want: "member b1",
    },
    {
      name: "of this DC, missing from the membership report, stays",
      given: { ownView: true, peers: [], nowMs: 60_000 },
      want: "member b1",
    },
    {
      name: "of this DC, unseen and suspected by a majority, is lost",
      given: { ownView: true, peers: [peer({ ...SILENT, state: "pending", bootId: null })] },
      want: SILENCE,
    },
    {
      name: "of this DC, unseen and with a silent executor, is lost",
      given: { ownView: true, peers: [], uncommandable: { b: "no answer for 5001 ms" } },
      want: "lost: no answer for 5001 ms",
    },
    {
      name: "unseen since this process started is awaited",
      given: { peers: [peer({ state: "pending", bootId: null })], nowMs: 59_999 },
      want: "awaited",
    },
    {
      name: "unseen within initial-dead-time is lost",
      given: { peers: [peer({ state: "pending", bootId: null })], nowMs: 60_000 },
      want: "lost: not seen within 60000 ms of the start (initial-dead-time)",
    },
    ...[
      { heardBy: ["c"], leadingSinceMs: 89_990, want: "awaited" },
      { heardBy: ["c"], leadingSinceMs: 30_000, want: UNSEEN },
      { heardBy: [], leadingSinceMs: 89_990, want: UNSEEN },
    ].map(({ heardBy, leadingSinceMs, want }) => ({
      name: `unseen at 90 s, heard by [${heardBy.join()}], with a DC since ${leadingSinceMs} ms`,
      given: {
        peers: [peer({ state: "pending", bootId: null, heardBy })],
        nowMs: 90_000,
        leadingSinceMs,
      },
      want,
    })),
    { name: "that membership does not know is awaited", given: { peers: [] }, want: "awaited" },
    {
      name: "that was just added and has sent no heartbeat yet stays",
      given: { peers: [], nowMs: 90_000, addedAtMs: () => 89_600 },
      want: "member b1",
    },
    {
      name: "whose addition is replayed at a cold start is awaited",
      given: {
        peers: [peer({ state: "pending", bootId: null })],
        nowMs: 5_000,
        addedAtMs: () => 4_600,
      },
      want: "awaited",
    },
    {
      name: "that was added a moment ago, and that a majority suspects, is lost",
      given: {
        peers: [peer({ ...SILENT, state: "pending", bootId: null })],
        nowMs: 90_000,
        addedAtMs: () => 89_600,
      },
      want: SILENCE,
    },
  ])("$name", ({ given, want }) => expect(verdict(given)).toBe(want));

  test("is not affected by a fence intent for another node with the same boot id", () => {
    const replica = known();
    replica.fencedBootIds.add("b1 c");
    expect(verdict({ replica })).toBe("member b1");
  });

  test("is removed at once after a fence intent, and stays out", () => {
    const replica = known();
    replica.fencedBootIds.add("b1 b");
    expect(verdict({ replica })).toBe("lost: it is being fenced");
    replica.view = { ...replica.view, members: [{ node: "a", bootId: "a1" }] };
    expect(verdict({ replica })).toBe("out");
  });

  test.each([
    { name: "stays", change: { suspectedBy: ["a"] }, want: "member b2" },
    { name: "is lost when a majority suspects it", change: SILENT, want: SILENCE },
  ])(
    "with a new boot, while this DC has seen only the previous fenced boot, $name",
    ({ change, want }) => {
      const replica = known({ bootId: "b2" });
      replica.fencedBootIds.add("b1 b");
      replica.view = {
        ...replica.view,
        members: [
          { node: "a", bootId: "a1" },
          { node: "b", bootId: "b2" },
        ],
      };
      expect(verdict({ replica, peers: [peer({ state: "suspected", ...change })] })).toBe(want);
    },
  );
});

describe("a node that is not in the view", () => {
  test.each<{ name: string; given: Given; want: string }>([
    {
      name: "lost, and reachable again with the same boot id, is admitted",
      given: { replica: known({ condition: "lost" }, false) },
      want: "member b1",
    },
    {
      name: "fenced and rebooted is admitted",
      given: { replica: known({ condition: "fenced" }, false), peers: [peer({ bootId: "b2" })] },
      want: "member b2",
    },
    {
      name: "lost, and reachable for the DC but not for a majority, stays out",
      given: {
        replica: known({ condition: "lost" }, false),
        peers: [peer({ majoritySuspects: true, suspectedBy: ["c", "d"], links: HEARD })],
      },
      want: "out",
    },
    {
      name: "reachable one way only stays out",
      given: { replica: known({ condition: "fenced" }, false), peers: [peer({ mutual: false })] },
      want: "out",
    },
    {
      name: "without progress of its executor stays out",
      given: {
        replica: known({ condition: "fenced" }, false),
        peers: [peer({ progress: { policyEngineAgeMs: 1, executorAgeMs: 2_001 } })],
      },
      want: "out",
    },
    {
      name: "without progress of its policy-engine stays out",
      given: {
        replica: known({ condition: "fenced" }, false),
        peers: [peer({ progress: { policyEngineAgeMs: null, executorAgeMs: 1 } })],
      },
      want: "out",
    },
    {
      name: "without any progress report stays out",
      given: { replica: known({ condition: "left" }, false), peers: [peer({ progress: null })] },
      want: "out",
    },
    {
      name: "pending and half ready is awaited",
      given: {
        replica: known({ condition: "pending", bootId: null }, false),
        peers: [peer({ mutual: false })],
      },
      want: "awaited",
    },
    {
      name: "pending and never seen is awaited",
      given: {
        replica: known({ condition: "pending", bootId: null }, false),
        peers: [peer({ state: "pending", bootId: null })],
      },
      want: "awaited",
    },
    {
      name: "pending and never seen is lost after initial-dead-time",
      given: {
        replica: known({ condition: "pending", bootId: null }, false),
        peers: [peer({ state: "pending", bootId: null })],
        nowMs: 60_000,
      },
      want: "lost: not seen within 60000 ms of the start (initial-dead-time)",
    },
    {
      name: "fenced and silent stays out",
      given: {
        replica: known({ condition: "fenced" }, false),
        peers: [peer({ state: "pending", bootId: null })],
        nowMs: 90_000,
      },
      want: "out",
    },
    {
      name: "known as member (of the view before) and silent is lost",
      given: { replica: known({}, false), peers: [peer(SILENT)] },
      want: SILENCE,
    },
    {
      name: "lost and silent stays as it is",
      given: { replica: known({ condition: "lost" }, false), peers: [peer(SILENT)] },
      want: "out",
    },
  ])("$name", ({ given, want }) => expect(verdict(given)).toBe(want));
});

test.each([
  {
    name: "the same members under the same DC",
    members: "a:a1 b:b1",
    dc: "a",
    gone: false,
    want: false,
  },
  { name: "another DC", members: "a:a1 b:b1", dc: "b", gone: false, want: true },
  { name: "one member fewer", members: "a:a1", dc: "a", gone: false, want: true },
  { name: "a new boot id", members: "a:a1 b:b2", dc: "a", gone: false, want: true },
  {
    name: "a node to be declared lost that is out already",
    members: "a:a1 b:b1",
    dc: "a",
    gone: true,
    want: true,
  },
])("the view differs: $name: $want", ({ members, dc, gone, want }) => {
  const list = members
    .split(" ")
    .map((text) => ({ node: text.split(":")[0]!, bootId: text.split(":")[1]! }));
  expect(
    viewDiffers(
      { members: list, gone: gone ? [{ node: "c", reason: "x", how: "lost" }] : [], awaited: [] },
      known(),
      dc,
    ),
  ).toBe(want);
});

test.each([
  { name: "in the boot that the view records", boot: "c1", want: "member b1" },
  {
    name: "rebooted, as at a cold start",
    boot: "c2",
    want: "lost: not seen within 60000 ms of the start (initial-dead-time)",
  },
])("a member that cannot reach a new DC, but reaches a peer that is $name", ({ boot, want }) => {
  const replica = known();
  replica.nodes.set("c", { ...replica.nodes.get("b")!, bootId: "c1" });
  const members = [...replica.view.members, { node: "c", bootId: "c1" }];
  replica.view = { ...replica.view, members };
  const unseen = peer({ state: "suspected", bootId: null, suspectedBy: ["a"], heardBy: ["c"] });
  const peers = [unseen, peer({ node: "c", bootId: boot })];
  expect(verdict({ replica, peers, nowMs: 60_000 })).toBe(want);
});

test.each([
  {
    name: "arrives late and completes the quorum gets time to start",
    leadingSinceMs: 99_500,
    want: "awaited",
  },
  {
    name: "keeps rebooting does not block the start forever",
    leadingSinceMs: 34_000,
    want: "lost: it sent heartbeats, but was not ready for commands within 65000 ms of the start (initial-dead-time plus command-dead-time)",
  },
])("a node that $name", ({ leadingSinceMs, want }) => {
  const peers = [peer({ bootId: "b2", progress: null })];
  const reachableSinceMs = (): number => 99_400;
  const replica = known({}, false);
  expect(verdict({ replica, peers, nowMs: 100_000, leadingSinceMs, reachableSinceMs })).toBe(want);
});

// Seed 399065912: the DC's membership service died after its first report
test("a node that was not ready in an old report is still awaited", () => {
  const peers = [peer({ bootId: "b2", progress: null })];
  const given = { replica: known({}, false), peers, nowMs: 100_000 };
  expect(verdict({ ...given, reportedAtMs: 1_000 })).toBe("awaited");
  expect(verdict({ ...given, reportedAtMs: 99_000 })).toMatch(/^lost: it sent heartbeats/);
});

describe("a lost node that returns with a new boot id", () => {
  const lostNode = (): Replica => known({ condition: "lost" }, false);
  test.each<{ name: string; store: "known" | "other" | null; want: string }>([
    {
      name: "with the store that the cluster knows is admitted",
      store: "known",
      want: "member b2",
    },
    { name: "with another store may be another machine", store: "other", want: "out" },
    { name: "waits until its store is identified", store: null, want: "out" },
  ])("$name", ({ store, want }) =>
    expect(
      verdict({ replica: lostNode(), peers: [peer({ bootId: "b2" })], storeOf: () => store }),
    ).toBe(want),
  );

  test("is admitted with any store after its fencing", () => {
    const replica = known({ condition: "fenced" }, false);
    expect(verdict({ replica, peers: [peer({ bootId: "b2" })], storeOf: () => "other" })).toBe(
      "member b2",
    );
  });
});

test("a suspected member that has sent a packet since the report stays until the next report", () => {
  const peers = [peer({ state: "suspected", majoritySuspects: true, suspectedBy: ["a"] })];
  expect(verdict({ peers, hasSentSinceReport: () => true })).toBe("member b1");
  expect(verdict({ peers, hasSentSinceReport: () => false })).toMatch(/^lost: silent on nats/);
});

test("a member is not declared lost on a report that is more than three seconds old", () => {
  const peers = [peer({ state: "suspected", majoritySuspects: true, suspectedBy: ["a"] })];
  expect(verdict({ peers, nowMs: 5_000, reportedAtMs: 1_999 })).toBe("member b1");
  expect(verdict({ peers, nowMs: 5_000, reportedAtMs: 2_000 })).toMatch(/^lost: silent on nats/);
});

test.each([
  { nowMs: 89_000, endedBy: null, want: "awaited" },
  { nowMs: 90_000, endedBy: null, want: UNSEEN },
  { nowMs: 89_000, endedBy: "powered off", want: UNSEEN },
])(
  "with a tolerance of 90 s, a member unseen for $nowMs ms ($endedBy) is $want",
  ({ nowMs, endedBy, want }) => {
    const allowances = {
      suspect: () => null,
      endedBy: () => endedBy,
      toleratesExecutor: () => false,
      toleratesSilence: (_: string, silentMs: number) => silentMs < 90_000,
      awaitsReturn: () => false,
    };
    const peers = [peer({ state: "pending", bootId: null })];
    expect(verdict({ peers, nowMs, allowances })).toBe(want);
  },
);

test.each([
  { endedBy: null, want: "awaited" },
  { endedBy: "powered off", want: UNSEEN },
])("just after quorum returned, an unseen member ($endedBy) is $want", ({ endedBy, want }) => {
  const allowances = {
    suspect: () => null,
    endedBy: () => endedBy,
    toleratesExecutor: () => false,
    toleratesSilence: () => false,
    awaitsReturn: () => true,
  };
  const peers = [peer({ state: "pending", bootId: null })];
  expect(verdict({ peers, nowMs: 600_000, allowances })).toBe(want);
});

test("the reported silence includes the time since membership's report", () => {
  const given = { peers: [peer(SILENT)], nowMs: 5_000, reportedAtMs: 4_700 };
  expect(verdict(given)).toBe("lost: silent on nats for 912 ms; suspected by a, c");
});

// Seed 399471766: the other voters have just rebooted, and do not suspect b yet
test.each([
  { ledMs: 9_999, isAwaited: false, bootId: "b1", want: /^awaited/ },
  { ledMs: 10_000, isAwaited: true, bootId: "b1", want: /^awaited/ },
  { ledMs: 10_000, isAwaited: false, bootId: "b1", want: /^lost/ },
  { ledMs: 0, isAwaited: true, bootId: "b2", want: /^lost/ },
])("a silent member outside the view keeps its allowance: %o", (row) => {
  const { ledMs, isAwaited, bootId, want } = row;
  const allowances = {
    toleratesSilence: (_, silentMs) => silentMs < 10_000,
    awaitsReturn: () => isAwaited,
  };
  const peers = [peer({ state: "suspected", mutual: false, suspectedBy: ["a"], bootId })];
  const times = { leadingSinceMs: 600_000, nowMs: 600_000 + ledMs };
  expect(verdict({ replica: known({}, false), peers, allowances, ...times })).toMatch(want);
});
