/** Tests the status that one node builds from its replica and its membership report. */
import { parseCib } from "@quorate/cib";
import { type Command, applyCommand } from "@quorate/replica";
import { type DiskStall, Engine, type TwoNodeStatus } from "@quorate/policy-engine";
import { LOWEST_LEVEL, runAtOnce, FEATURE_LEVEL, type Problem } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { type MachineFacts, fromOlderProblem } from "@quorate/health";
import type { PeerReport } from "@quorate/membership";
import { expect, test } from "vitest";
import { logCodec } from "../store/log-codec.ts";
import { clusterStatus } from "./status-view.ts";

const BUS = { connected: true, usesOwn: true, ownServer: "nats://a:4222" };
const PDU = `<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
  <nvpair id="i1" name="pcmk_host_list" value="a b c"/></instance_attributes></primitive>`;

function peer(node: string, change: Partial<PeerReport> = {}): PeerReport {
  return {
    node,
    state: "alive",
    bootId: `${node}1`,
    session: node,
    suspectedBy: [],
    majoritySuspects: false,
    mutual: true,
    progress: null,
    links: [{ link: "nats", silentMs: 20, up: true }],
    ...change,
  };
}

const SILENT = {
  state: "suspected",
  mutual: false,
  links: [{ link: "nats", silentMs: 12_000, up: false }],
} as const;

function result(resource: string, task: string, callId: number, rc: number): OperationResult {
  const agent = { class: "ocf", provider: "test", type: "Dummy" };
  const operation = {
    resource,
    task,
    intervalMs: 0,
    timeoutMs: 1,
    agent,
    parameters: {},
    meta: {},
    targetRc: 0,
    transitionKey: "1:1:0:k",
  };
  return {
    operation,
    callId,
    status: "done",
    rc,
    exitReason: "",
    startedAtMs: 0,
    rcChangedAtMs: 0,
    execMs: 1,
    queueMs: 0,
  } as OperationResult;
}

interface Given {
  readonly devices?: string;
  readonly peers?: readonly PeerReport[];
  readonly connectedQuorum?: boolean;
  readonly members?: readonly string[];
  readonly history?: readonly OperationResult[];
  readonly own?: readonly OperationResult[];
  readonly bus?: typeof BUS;
  readonly configErrors?: MachineFacts["configErrors"];
  readonly closedAddress?: string | null;
  /** The node names in quorate.yaml. The actual members are a, b and c. */
  readonly listed?: readonly string[];
  readonly problems?: readonly Problem[];
  readonly version?: string;
  /** The value of the `pause-tolerance` cluster option. */
  readonly tolerance?: string;
  /** Commands to apply after all nodes have joined. */
  readonly more?: readonly Command[];
  readonly stalls?: readonly DiskStall[];
  readonly witnesses?: readonly string[];
  /** Further cluster options. */
  readonly properties?: Readonly<Record<string, string>>;
  /** The member list. Default: a, b and c. */
  readonly names?: readonly string[];
  /** The members without a vote. */
  readonly learners?: readonly string[];
  /** Replaces the engine's state of two-node mode, which only a running cluster reaches. */
  readonly twoNodes?: TwoNodeStatus;
}

/** Returns the status that node `a` reports. `history` is that node's operation history. */
function statusWith({
  devices = PDU,
  peers = [peer("b"), peer("c")],
  connectedQuorum = true,
  names = ["a", "b", "c"],
  members = names,
  learners = [],
  twoNodes,
  history = [],
  own = [],
  bus = BUS,
  closedAddress = null,
  configErrors = [],
  listed = names,
  problems = [],
  version = "2.0.0",
  tolerance = "0",
  more = [],
  stalls = [],
  properties = {},
  witnesses = [],
  meanwhile,
}: Given) {
  const pairs = Object.entries(properties).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  const options = `<cluster_property_set id="o"><nvpair id="t" name="pause-tolerance" value="${tolerance}"/>${pairs.join("")}</cluster_property_set>`;
  const parsed =
    parseCib(`<cib crm_feature_set="3.19.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>${options}</crm_config><nodes/>
    <resources><primitive id="db" class="ocf" provider="test" type="Dummy"/>${devices}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  const storesOf = (nodes: readonly string[]) => Object.fromEntries(nodes.map((one) => [one, one]));
  const engine = new Engine({
    config: {
      cluster: "c",
      node: "a",
      session: "s",
      voters: listed,
      configHash: "h",
      electionTicks: 20,
      heartbeatTicks: 2,
      tickMs: 50,
      campaignStaggerMs: 60,
      helloIntervalMs: 200,
      requestTimeoutMs: 1,
      noQuorumGraceMs: 1,
      initialCib: null,
      commandDeadTimeMs: 5_000,
      admitProgressMs: 2_000,
      initialDeadTimeMs: 60_000,
      claimTimeoutMs: 5_000,
      deadTimeMs: 600,
      beatIntervalMs: 100,
      nodeActionLimit: 4,
    },
    codec: logCodec,
    emptyCib: parsed.value.cib,
    seed: 1,
    hash: (text) => text,
    time: { nowMs: 0, wallMs: 0 },
    stored: {
      hardState: { term: 0, votedFor: null, commit: 0 },
      entries: [],
      identity: {
        storeId: "a",
        clusterUuid: "u",
        roster: storesOf(names.filter((name) => !learners.includes(name))),
        ...(learners.length === 0 ? {} : { learners: storesOf(learners) }),
      },
    },
  });
  const life = (node: string) => ({ node, bootId: `${node}1` });
  const log: Command[] = [
    { kind: "view", atMs: 1, dc: "a", members: names.map(life), gone: [] },
    ...names.map((node): Command => ({
      kind: "joined",
      atMs: 2,
      ...life(node),
      session: node,
      history: node === "a" ? history : [],
    })),
    ...(members.length === names.length
      ? []
      : [{ kind: "view", atMs: 3, dc: "a", members: members.map(life), gone: [] } as Command]),
    ...more,
  ];
  log.forEach((command, at) =>
    expect(applyCommand(engine.replica, at + 1, command).error).toBeNull(),
  );
  const time = { nowMs: 10, wallMs: 1_000_000 };
  engine.step(
    [
      {
        kind: "membership",
        report: {
          node: "a",
          bootId: "a1",
          session: "a",
          sequence: 1,
          connectedQuorum,
          peers,
          version,
        },
      },
    ],
    time,
  );
  engine.step(
    own.map((one) => ({ kind: "localResult" as const, result: one })),
    time,
  );
  if (twoNodes !== undefined) {
    engine.replica.featureLevel = FEATURE_LEVEL;
    Object.defineProperty(engine, "twoNodes", { value: twoNodes });
  }
  const about = {
    cluster: "c",
    node: "a",
    witnesses: () => witnesses,
    initialDeadTimeMs: 60_000,
    startedAtMs: 0,
  };
  const steps = clusterStatus(
    {
      engine,
      ...about,
      machine: () => ({
        bus,
        closedAddress,
        configErrors,
        disk: { path: "/data", freeBytes: null },
      }),
      problems: () => problems.map((one) => ({ ...fromOlderProblem(one), ...one })),
      stalls: () => stalls,
      proofIntervalMs: 0,
    },
    time,
  );
  if (meanwhile !== undefined) {
    expect(steps.next().done).toBe(false);
    applyCommand(engine.replica, log.length + 1, meanwhile);
  }
  return runAtOnce(steps);
}

const states = (given: Given): string[] =>
  statusWith(given).nodes.map(({ name, state }) => `${name} ${state}`);

test("shows the version of each reachable node", () => {
  const peers = [peer("b", { version: "1.0.0" }), peer("c")];
  const { nodes, featureLevelKnown } = statusWith({ peers });
  expect(nodes.map(({ version }) => version)).toEqual(["2.0.0", "1.0.0", undefined]);
  expect(featureLevelKnown).toBe(FEATURE_LEVEL);
  const lost = statusWith({ peers: [peer("b", { ...SILENT, version: "1.0.0" }), peer("c")] });
  expect(lost.nodes[1]).not.toHaveProperty("version");
});

test("a large status shows a node that is lost while it is being read", () => {
  const devices = Array.from(
    { length: 500 },
    (_, at) => `<primitive id="r${at}" class="ocf" provider="test" type="Dummy"/>`,
  ).join("");
  const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
  const meanwhile = { kind: "view", atMs: 3, dc: "a", members, gone: [] };
  expect(states({ devices, meanwhile })).toEqual(["a online", "b online", "c UNCLEAN (offline)"]);
});

test("reachable nodes are online", () =>
  expect(states({})).toEqual(["a online", "b online", "c online"]));

test("without quorum, an unreachable node is unclean, with a warning", () => {
  const status = statusWith({
    connectedQuorum: false,
    peers: [peer("b", SILENT), peer("c", SILENT)],
  });
  expect(status.nodes.map(({ name, state }) => `${name} ${state}`)).toEqual([
    "a online",
    "b UNCLEAN (offline)",
    "c UNCLEAN (offline)",
  ]);
  expect(status.nodes[1]).toMatchObject({
    online: false,
    unclean: true,
    reason: "no heartbeat for 12 s",
  });
  expect(status.warnings.join()).toContain("Cannot reach b, c: showing the last known state");
});

test("with quorum, a node's state follows the majority, not the local view", () => {
  expect(states({ peers: [peer("b", SILENT), peer("c")] })).toContain("b online");
  expect(states({ peers: [peer("b", { majoritySuspects: true }), peer("c")] })).toContain(
    "b UNCLEAN (offline)",
  );
});

test("a node that a cold start waits for is pending, not online", () => {
  const status = statusWith({ members: ["a", "b"] });
  expect(status.nodes[2]).toMatchObject({
    state: "UNCLEAN (offline)",
    reason: "not seen since the cluster started",
  });
  expect(status.pendingNodes).toEqual([{ node: "c", secondsLeft: 60 }]);
  expect(status.warnings.join()).toContain("waiting for c (cold start)");
});

test("shows a resource stopped without quorum as stopped, although the log lacks the stop", () => {
  const given = {
    connectedQuorum: false,
    peers: [peer("b", SILENT), peer("c", SILENT)],
    history: [result("db", "start", 1, 0)],
  };
  const db = (own: readonly OperationResult[]) => statusWith({ ...given, own }).resources[0];
  expect(db([])).toMatchObject({ role: "Started", nodes: ["a"] });
  expect(db([result("db", "stop", 2, 0)])).toMatchObject({ role: "Stopped", nodes: [] });
});

test("a start that failed does not count as started", () => {
  expect(statusWith({ history: [result("db", "start", 1, 0)] }).resources[0]).toMatchObject({
    role: "Started",
    failed: false,
  });
  expect(statusWith({ history: [result("db", "start", 1, 1)] }).resources[0]).toMatchObject({
    role: "Unknown",
    failed: true,
    nodes: ["a"],
  });
});

test("lists another node's problem as a warning, without repeating a local one", () => {
  const full = (node: string): Problem => {
    const about = { kind: "disk", severity: "critical", resource: null, sinceMs: 1 } as const;
    return { ...about, node, text: `${node}: THE DISK IS FULL` };
  };
  const { warnings, problems } = statusWith({ problems: [full("a"), full("b")] });
  expect(warnings.filter((text) => text.includes("DISK"))).toEqual(["b: THE DISK IS FULL"]);
  expect(problems?.map(({ node }) => node)).toEqual(["a", "b"]);
});

test("counts the votes of the cluster's members, not of the configured list", () => {
  const { votes, warnings } = statusWith({ listed: ["a", "d"] });
  expect(votes).toEqual({ present: 3, expected: 3, needed: 2 });
  expect(warnings.join("\n")).toContain("of a lacks b, c and lists non-members (d)");
});

test.each([
  {
    name: "no fence device",
    given: { devices: "" },
    want: /NOTHING IS STARTED: .*no fence device/,
  },
  {
    name: "a device that is never used",
    given: { devices: PDU.replaceAll("pdu", "x").replace(/value="[^"]*"/, `value="nobody"`) },
    want: /^Fence device x is never used/m,
  },
  {
    name: "an unusable configuration, once for all services",
    given: {
      configErrors: [
        { service: "executor", problems: ["a typo", "more"] },
        { service: "membership", problems: ["a typo"] },
      ],
    },
    want: /CANNOT BE USED: executor, membership fell back .* a typo \(and 1 more\)/,
  },
  { name: "no bus", given: { bus: { ...BUS, connected: false } }, want: /BUS IS DOWN/ },
  {
    name: "an unprotected control address",
    given: { closedAddress: "0.0.0.0:7421" },
    want: /NOT OPEN on 0\.0\.0\.0:7421: without rpc\.tls/,
  },
  {
    name: "the use of another node's nats-server",
    given: { bus: { ...BUS, usesOwn: false } },
    want: /nats:\/\/a:4222.* does not answer/,
  },
])("warns about $name", ({ given, want }) => {
  expect(statusWith(given).warnings.join("\n")).toMatch(want);
  expect(statusWith({}).warnings.join("\n")).not.toMatch(want);
});

const SUSPECTED = { ...SILENT, majoritySuspects: true, suspectedBy: ["a", "b"] };

test("a silent node is a suspect with the time left, and not unclean", () => {
  const { nodes } = statusWith({ tolerance: "10s", peers: [peer("b"), peer("c", SUSPECTED)] });
  expect(nodes[2]).toMatchObject({
    state: "suspect",
    unclean: false,
    suspect: { leftMs: 9_600 },
    reason: "silent for 0.6 s; 9.6 s left until it is declared lost",
  });
});

test("without quorum the status says how long this node still waits", () => {
  const peers = [peer("b", SILENT), peer("c", SILENT)];
  expect(statusWith({ tolerance: "10s", connectedQuorum: false, peers }).warnings).toContain(
    "This node waits another 9.6 s for quorum before it applies no-quorum-policy=stop",
  );
});

test.each([
  { reason: "in any wording", silentMs: 9_000 },
  // The DC has never had a heartbeat, so it has measured no silence
  { reason: "silent on nats" },
])(
  "$reason: a lost node that is reachable again is not called silent",
  ({ reason, ...silence }) => {
    const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
    const gone = [{ node: "c", how: "lost", reason, ...silence }] as const;
    const more: Command[] = [
      { kind: "featureLevel", atMs: 2, requestId: "level", by: "root", level: LOWEST_LEVEL },
      { kind: "view", atMs: 3, dc: "a", members, gone },
    ];
    const reasonWith = (c: PeerReport) =>
      statusWith({ more, peers: [peer("b"), c] }).nodes[2]?.reason;
    expect(reasonWith(peer("c"))).toBe("reachable again, still to be fenced");
    expect(reasonWith(peer("c", SUSPECTED))).toBe(reason);
  },
);

test("lists stalled disks first", () => {
  const stalls = [
    { node: "a", waitMs: 12_000 },
    { node: "c", waitMs: 3_000 },
  ];
  expect(statusWith({ stalls }).warnings.slice(0, 3)).toEqual([
    "a: the data disk has not completed a write for 12 s (/data). This status comes from memory and may be out of date",
    "c: the data disk has not completed a write for 3 s. Its resources stay where they are",
    "No DC can be elected until the disks are back: nothing is started or stopped",
  ]);
});

const problemOf = (kind: string, text: string, node: string | null = null): Problem => ({
  kind,
  severity: "critical",
  node,
  resource: "db",
  text,
  sinceMs: 0,
});
const STARTED = [result("db", "start", 1, 0)];

test.each([
  problemOf("resource-stopped", "db is stopped though it should run"),
  problemOf("resource-blocked", "db is blocked"),
  problemOf("resource-failed", "db has failed"),
  problemOf("resource-multiple-active", "db is active on several nodes"),
  problemOf("resource-banned", "db may not run on b any more", "b"),
])("$kind is not shown above a resource that is started and has no failures", (problem) => {
  const { warnings, problems } = statusWith({ history: STARTED, problems: [problem] });
  expect([warnings.filter((line) => line.includes("db")), problems]).toEqual([[], []]);
});

test("a resource that is stopped is reported as stopped", () => {
  const problem = problemOf("resource-stopped", "db is stopped though it should run");
  expect(statusWith({ problems: [problem] }).warnings).toContain(problem.text);
});

test("a resource that keeps stopping is reported as unstable while it runs", () => {
  const problems = [{ ...problemOf("resource-stopped", "db is stopped"), isFlapping: true }];
  const { warnings } = statusWith({ history: STARTED, problems });
  expect(warnings.filter((line) => line.includes("db"))).toEqual([
    "db has recovered for now, but keeps failing. `quorate events` shows the failures",
  ]);
});

test("the fail count of a clone is listed once, not once per instance", () => {
  const devices = `${PDU}<clone id="all"><primitive id="ping" class="ocf" provider="test" type="Dummy"/></clone>`;
  const results = [result("ping", "start", 1, 1)];
  const more: Command[] = [
    { kind: "results", atMs: 5_000, node: "a", session: "a", reportSequence: 1, results },
  ];
  const { failCounts } = statusWith({ devices, more });
  expect(failCounts.map(({ node, resource }) => `${resource} ${node}`)).toEqual(["ping a"]);
});

const WATCHED = { "stonith-watchdog-timeout": "-1" };
const armed = (node: string): Command => {
  const notice = { name: "quorate-watchdog", value: `20000ms/${node}1` };
  return { kind: "attribute", atMs: 4, requestId: `armed/${node}`, node, ...notice };
};

test.each<{ name: string; given: Given; want: RegExp[] }>([
  {
    name: "all nodes have a watchdog",
    given: { properties: WATCHED, more: ["a", "b", "c"].map(armed) },
    want: [],
  },
  {
    name: "one node lacks a watchdog",
    given: { properties: WATCHED, more: ["a", "b"].map(armed) },
    want: [/^c CANNOT BE FENCED: .*quorate-watchdog/],
  },
  {
    name: "no watchdog is armed, and a resource still runs",
    given: { properties: WATCHED, history: [result("db", "start", 1, 0)] },
    want: [/^RESOURCES ARE NOT MANAGED: .*no node has an armed watchdog/],
  },
  {
    name: "the watchdogs are not enabled in the CIB",
    given: { more: ["a", "b", "c"].map(armed) },
    want: [/^NOTHING IS STARTED: .*property set stonith-watchdog-timeout=-1/],
  },
  {
    name: "have-watchdog lets resources start without one",
    given: { properties: { "have-watchdog": "true" } },
    want: [/^NO NODE CAN BE FENCED: /],
  },
])("without a fence device, the warning fits the facts: $name", ({ given, want }) => {
  const { warnings } = statusWith({ devices: "", ...given });
  const ofFencing = warnings.filter((text) => /fenc/i.test(text));
  expect(ofFencing).toEqual(want.map((pattern) => expect.stringMatching(pattern)));
});

test("a disabled fence device is reported for each node, and resources still start", () => {
  const disabled = `<meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/>
    </meta_attributes></primitive>`;
  const text = statusWith({ devices: PDU.replace("</primitive>", disabled) }).warnings.join("\n");
  expect(text.match(/No fence device can fence .: pdu is disabled/g)).toHaveLength(3);
  expect(text).not.toContain("NOTHING IS STARTED");
});

test("a witness is listed as soon as it is added, although no new view follows", () => {
  const voter = (storeId: string) => [storeId, { storeId, votes: true }];
  const members = {
    ...Object.fromEntries(["a", "b", "c"].map(voter)),
    w: { storeId: "w", votes: false },
  };
  const added = {
    kind: "members",
    atMs: 4,
    requestId: "w",
    change: "add",
    node: "w",
    by: "root",
    members,
  };
  const given = { witnesses: ["w"], more: [added as Command] };
  expect(states(given).at(-1)).toBe("w OFFLINE (witness)");
  expect(states({ ...given, peers: ["b", "c", "w"].map((name) => peer(name)) }).at(-1)).toBe(
    "w witness (no vote)",
  );
});

const PAIR = { names: ["a", "b"], peers: [peer("b")], devices: PDU.replace("a b c", "a b") };

function pairIn(phase: TwoNodeStatus["phase"], given: Given = {}) {
  const twoNodes = { peer: "b", phase, message: `the message of ${phase}`, leftMs: 1_500.4 };
  return statusWith({ ...PAIR, properties: { "two-node": "true" }, twoNodes, ...given });
}

test("only a cluster of two has a two-node status, which warns while the mode is off", () => {
  expect(statusWith({}).twoNodes).toBeUndefined();
  expect(statusWith({ ...PAIR, witnesses: ["b"] }).twoNodes).toBeUndefined();
  const { twoNodes, warnings } = statusWith(PAIR);
  expect(twoNodes).toMatchObject({ peer: "b", phase: "off", failoverReady: false });
  expect(warnings).toContainEqual(expect.stringMatching(/^NO FAILOVER: two-node mode is off/));
});

test("failover is ready only if both nodes vote and can be fenced", () => {
  expect(pairIn("ready").twoNodes).toMatchObject({ failoverReady: true, gaps: [] });
  expect(pairIn("joining").twoNodes?.failoverReady).toBe(false);
  expect(pairIn("ready", { devices: PDU.replace("a b c", "a") }).twoNodes).toMatchObject({
    failoverReady: false,
    message: "both nodes vote, but there is no failover",
    gaps: [{ kind: "no-device" }],
  });
});

const PEER_SILENT = { peers: [peer("b", SILENT)], connectedQuorum: false, tolerance: "10s" };

test.each(["suspecting", "fencing", "fence-failed"] as const)(
  "a node that is %s does not announce no-quorum-policy or a recovery",
  (phase) => {
    const { warnings, twoNodes } = pairIn(phase, PEER_SILENT);
    expect(warnings).toEqual([
      expect.stringContaining(`the message of ${phase}`),
      expect.stringContaining("leaves its resources running"),
    ]);
    expect(twoNodes?.leftMs).toBe(1_500);
  },
);

test("a node that cannot fence its peer announces no-quorum-policy", () => {
  expect(pairIn("cannot-fence", PEER_SILENT).warnings).toEqual([
    "the message of cannot-fence",
    expect.stringContaining("follows no-quorum-policy"),
    expect.stringContaining("before it applies no-quorum-policy=stop"),
  ]);
});

test("a learner does not count its own vote", () => {
  const { votes } = pairIn("learner", { learners: ["a"] });
  expect(votes).toEqual({ present: 1, expected: 1, needed: 1 });
});

const monitor = (more: string): string =>
  `<operations id="ops"><op id="m" name="monitor" ${more}/></operations>`;
const meta = (name: string, value: string): string =>
  `<meta_attributes id="wm"><nvpair id="wm1" name="${name}" value="${value}"/></meta_attributes>`;

test.each([
  ["no operation", "", "db, web"],
  ["only a probe", monitor('interval="0"'), "db, web"],
  ["a disabled monitor", monitor('interval="10s" enabled="false"'), "db, web"],
  ["a monitor of another role", monitor('interval="10s" role="Promoted"'), "db, web"],
  ["a monitor", monitor('interval="10s"'), "db"],
  ["is-managed=false", meta("is-managed", "false"), "db"],
  ["target-role=Stopped", meta("target-role", "Stopped"), "db"],
])("lists the unmonitored services, if the template of web has %s", (_, inner, ids) => {
  const devices = `${PDU}<template id="base" class="ocf" provider="test" type="Dummy">${inner}
    </template><primitive id="web" template="base"/>`;
  const { conditions } = statusWith({ devices, history: [result("web", "start", 1, 0)] });
  expect(conditions.filter(({ kind }) => kind === "unmonitored")).toMatchObject(
    ids.split(", ").map((resource) => ({ severity: "warning", resource })),
  );
});
