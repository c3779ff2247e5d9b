import {
  type Cib,
  applyOperation,
  makeElement,
  parseCib,
  serializeCib,
  withClusterStop,
} from "@quorate/cib";
import {
  DEVICE_CHECK_ATTRIBUTE,
  TARGET_REBOOTED,
  formatDeviceCheck,
} from "@quorate/fencing-gateway";
import { finding } from "@quorate/health";
import {
  type FenceRecord,
  changeNodeState,
  historyOf,
  setNodeStatus,
  withHistory,
} from "@quorate/replica";
import { schedule, simulateGraph, withoutNegativeProbes } from "@quorate/scheduler";
import { expect, test } from "vitest";
import type { DrillResults } from "../fence-state/drill-results.ts";
import { budgetOf } from "./configured-budget.ts";
import { obstaclesToSpare } from "./readiness-report.ts";
import type { ReadinessInput } from "./readiness-input.ts";
import { evaluateReadiness } from "./readiness.ts";

const NODES = ["n1", "n2", "n3"];
const NOW_MS = 1_700_000_000_000;
const pairs = (kind: string, id: string, values: Record<string, string>): string =>
  `<${kind} id="${id}">${Object.entries(values)
    .map(([name, value], at) => `<nvpair id="${id}-${at}" name="${name}" value="${value}"/>`)
    .join("")}</${kind}>`;
const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="A">${inner}</primitive>`;
const ban = (node: string): string =>
  `<rsc_location id="cli-ban-web-on-${node}" rsc="web" node="${node}" score="-INFINITY"/>`;

interface Setup {
  readonly resources?: string;
  readonly constraints?: string;
  readonly options?: Record<string, string>;
  readonly hosts?: string;
  readonly map?: string;
  readonly capacity?: Record<string, string>;
  readonly attributes?: Record<string, Record<string, string>>;
}

/** Three nodes, with `web` running on n1. */
function running({
  resources = primitive("web"),
  constraints = "",
  options = {},
  hosts = "n1 n2 n3",
  map,
  capacity = {},
  attributes = {},
}: Setup): Cib {
  const nodes = NODES.map(
    (name) =>
      `<node id="${name}" uname="${name}">${name in capacity ? pairs("utilization", `u-${name}`, { memory: capacity[name]! }) : ""}</node>`,
  );
  const states = NODES.map(
    (name) =>
      `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="${name}">${pairs("instance_attributes", `s-${name}`, attributes[name] ?? {})}</transient_attributes></node_state>`,
  );
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config>${pairs("cluster_property_set", "o", options)}</crm_config><nodes>${nodes.join("")}</nodes>
    <resources>${resources}<primitive id="pdu" class="stonith" type="fence_any">${pairs("instance_attributes", "d", map === undefined ? { pcmk_host_list: hosts } : { pcmk_host_map: map })}</primitive></resources>
    <constraints><rsc_location id="home" rsc="web" node="n1" score="100"/>${constraints}</constraints>
    </configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const settle = (cib: Cib): Cib => simulateGraph(cib, schedule(cib, NOW_MS), NOW_MS).after;
  return settle(settle(parsed.value.cib));
}

const SETTINGS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };
const VOTES = { voters: NODES, present: NODES, mayContinueAlone: false, twoNodeGaps: [] };
const readinessOf = (setup: Setup, input: Partial<ReadinessInput> = {}) =>
  evaluateReadiness({
    cib: running(setup),
    nowMs: NOW_MS,
    settings: SETTINGS,
    votes: VOTES,
    lacks: [],
    unchecked: [],
    ...input,
  });
const lossOfN1 = (setup: Setup, input: Partial<ReadinessInput> = {}) =>
  readinessOf(setup, input).nodes[0]!;

const lack = (node: string) => ({
  node,
  resources: ["web"],
  cause: "the agent is missing",
  remedy: "install it",
  isFatal: false,
  atMs: NOW_MS - 5,
});
const noSecret = (node: string) => ({ ...lack(node), resources: ["pdu"], cause: "no secret" });
const attempt = (target: string, outcome: FenceRecord["outcome"], ageMs = 1_000): FenceRecord => ({
  fenceId: "f",
  target,
  bootId: null,
  action: "reboot",
  gateway: "n2",
  devices: ["pdu"],
  reason: "",
  startedAtMs: NOW_MS - ageMs,
  outcome,
  device: "pdu",
  detail: "access denied",
  endedAtMs: NOW_MS - ageMs,
});
const twice = (target: string, ageMs?: number) =>
  [1, 2].map(() => attempt(target, "failed", ageMs));
const drilled = (results: Partial<DrillResults>) => ({
  drills: { fencings: [], starts: [], failedStarts: [], miswired: [], ...results },
});
const REACHABLE = {
  [DEVICE_CHECK_ATTRIBUTE]: formatDeviceCheck({
    provenAtMs: NOW_MS - 60_000,
    failedSinceMs: null,
    detail: "",
  }),
};
const FAILED = { "fail-count-web#monitor_10000": "3" };
const SCORE = { "master-db": "10" };
const PROMOTABLE = `<clone id="web">${pairs("meta_attributes", "m", { promotable: "true" })}${primitive("db")}</clone>`;

test("a healthy cluster moves the resource within its failover budget", () => {
  expect(lossOfN1({})).toMatchObject({
    node: "n1",
    verdict: "yes",
    moves: [{ resource: "web", to: [expect.stringMatching(/n[23]/)], isPromotion: false }],
    maxMs: budgetOf(running({}), SETTINGS, NOW_MS).groups[0]!.maxMs,
    staysDown: [],
    obstacles: [],
  });
});

test.each<{
  name: string;
  setup: Setup;
  input?: Partial<ReadinessInput>;
  cause: RegExp;
  remedy: RegExp;
}>([
  {
    name: "forgotten bans",
    setup: { constraints: ban("n2") + ban("n3") },
    cause: /cli-ban-web-on-n2/,
    remedy: /quorate resource clear web/,
  },
  {
    name: "too little capacity",
    setup: {
      resources: primitive("web", pairs("utilization", "u", { memory: "8" })),
      options: { "placement-strategy": "utilization" },
      capacity: { n1: "8", n2: "4", n3: "4" },
    },
    cause: /memory/,
    remedy: /memory/,
  },
  {
    name: "fail counts at the threshold",
    setup: {
      resources: primitive("web", pairs("meta_attributes", "m", { "migration-threshold": "3" })),
      attributes: { n2: FAILED, n3: FAILED },
    },
    cause: /migration-threshold/,
    remedy: /quorate resource cleanup web/,
  },
  {
    name: "a missing agent",
    setup: {},
    input: { lacks: NODES.map(lack) },
    cause: /^on n2, n3: the agent is missing$/,
    remedy: /^On n2, n3: install it$/,
  },
  {
    name: "two nodes on one outlet",
    setup: { map: "n1:1;n2:1;n3:3" },
    cause: /^pdu switches plug 1 for n1 and for n2/,
    remedy: /^Correct the plugs/,
  },
  {
    name: "a fence secret that no other node has",
    setup: {},
    input: { fenceFaults: ["n2", "n3"].map(noSecret) },
    cause: /^on n2, n3: no secret$/,
    remedy: /On n2, n3/,
  },
  {
    name: "failed fencings of another node by a device that answers queries",
    setup: { attributes: { n1: REACHABLE } },
    input: { fences: twice("n3") },
    cause: /^pdu failed 2 real attempts, the last to fence n3: access denied$/,
    remedy: /quorate drill/,
  },
  {
    name: "attempts that one of two nodes made without quorum",
    setup: {},
    input: { peerFailures: [{ ...attempt("n1", "failed"), count: 12 }] },
    cause: /^pdu failed 12 real attempts, the last to fence n1: access denied$/,
    remedy: /quorate drill/,
  },
  {
    name: "a plug in quarantine",
    setup: {},
    input: drilled({
      miswired: [{ node: "n1", device: "pdu", detail: "swapped", remedy: "Rewire" }],
    }),
    cause: /^swapped$/,
    remedy: /^Rewire$/,
  },
  {
    name: "starts that failed in a drill",
    setup: {},
    input: drilled({
      failedStarts: ["n2", "n3"].map((node) => ({
        resource: "web",
        node,
        atMs: 1,
        detail: "port",
      })),
    }),
    cause: /^on n2, n3: web did not start in the last drill: port$/,
    remedy: /quorate drill/,
  },
  {
    name: "no fence device",
    setup: { hosts: "n2 n3" },
    cause: /no fence device can fence n1/,
    remedy: /quorate fence create/,
  },
  {
    name: "a broken fence device",
    setup: {
      attributes: {
        n1: {
          [DEVICE_CHECK_ATTRIBUTE]: formatDeviceCheck({
            provenAtMs: null,
            failedSinceMs: NOW_MS,
            detail: "no answer",
          }),
        },
      },
    },
    cause: /failed its last check: no answer/,
    remedy: /quorate fence rehearse/,
  },
  {
    name: "a missing vote",
    setup: {},
    input: { votes: { ...VOTES, present: ["n1", "n2"] } },
    cause: /only 1 of 3 votes/,
    remedy: /Bring back n3/,
  },
  {
    name: "maintenance mode",
    setup: {},
    input: { cib: withMaintenance() },
    cause: /maintenance/,
    remedy: /maintenance/,
  },
  {
    name: "no other instance that may be promoted",
    setup: { resources: PROMOTABLE, attributes: { n1: SCORE } },
    cause: /promot/,
    remedy: /^Check that .* quorate why web$/,
  },
])("$name: the resource would stay down", ({ setup, input, cause, remedy }) => {
  const { verdict, staysDown, obstacles } = lossOfN1(setup, input);
  expect([verdict, staysDown]).toEqual(["no", ["web"]]);
  expect(obstacles[0]).toMatchObject({
    cause: expect.stringMatching(cause),
    remedy: expect.stringMatching(remedy),
  });
  expect(obstacles[0]!.remedy).not.toMatch(/Start the cluster services on n1/);
});

function withMaintenance(): Cib {
  const cib = running({ options: { "maintenance-mode": "false" } });
  return JSON.parse(
    JSON.stringify(cib).replace(
      '"maintenance-mode","value":"false"',
      '"maintenance-mode","value":"true"',
    ),
  );
}

test("dropping the probes that found nothing does not change the answer", () => {
  const setup = { resources: `${primitive("web")}<clone id="c">${primitive("ping")}</clone>` };
  const historiesOfWeb = (cib: Cib) => serializeCib(cib).match(/<lrm_resource id="web"/g);
  const cib = withoutNegativeProbes(running(setup));
  expect(historiesOfWeb(running(setup))).toHaveLength(3);
  expect(historiesOfWeb(cib)).toHaveLength(1);
  expect(lossOfN1({}, { cib })).toStrictEqual(lossOfN1(setup));
});

test("a resource skips a node that lacks its agent", () => {
  expect(lossOfN1({}, { lacks: [lack("n2")] }).moves).toMatchObject([{ to: ["n3"] }]);
  expect(lossOfN1({}, { lacks: [lack("n3")] }).moves).toMatchObject([{ to: ["n2"] }]);
});

test("the resources of a node in maintenance fail over once it is fenced", () => {
  const xml = `<node id="n1">${pairs("instance_attributes", "m", { maintenance: "true" })}</node>`;
  const changed = applyOperation(running({}), {
    kind: "modify",
    section: "nodes",
    xml,
    allowCreate: false,
  });
  if (!changed.ok) throw new Error(JSON.stringify(changed.error));
  const cib = changed.value;
  expect(lossOfN1({}, { cib })).toMatchObject({ verdict: "yes", moves: [{ resource: "web" }] });
});

test("another instance of a promotable clone is promoted", () => {
  const { moves } = lossOfN1({
    resources: PROMOTABLE,
    attributes: { n1: SCORE, n3: { "master-db": "5" } },
  });
  expect(moves).toMatchObject([{ resource: "web", to: ["n3"], isPromotion: true }]);
});

test("a target that could not be checked makes the verdict unknown", () => {
  expect(lossOfN1({}, { unchecked: ["n2", "n3"] }).verdict).toBe("unknown");
  expect(lossOfN1({}, { unchecked: ["n1"] }).verdict).toBe("yes");
});

test("a resource with expect-failover=false may stay down", () => {
  const resources = primitive("web", pairs("meta_attributes", "m", { "expect-failover": "false" }));
  expect(lossOfN1({ resources, constraints: ban("n2") + ban("n3") }).verdict).toBe("yes");
});

test("one of two nodes continues alone unless its fencing has a gap", () => {
  const votes = {
    voters: ["n1", "n2"],
    present: ["n1", "n2"],
    mayContinueAlone: true,
    twoNodeGaps: [],
  };
  expect(lossOfN1({}, { votes }).verdict).toBe("yes");
  const twoNodeGaps = [{ text: "only a BMC fences n1", remedy: "Add a PDU" }];
  expect(lossOfN1({}, { votes: { ...votes, twoNodeGaps } }).obstacles).toMatchObject([
    { remedy: "Add a PDU" },
  ]);
});

test("a credential in a rule is masked in the cause", () => {
  const expression =
    '<expression id="e" attribute="dsn" operation="ne" value="pg://app:s3cret@db"/>';
  const constraints = `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">${expression}</rule></rsc_location>`;
  const { obstacles } = lossOfN1({
    constraints,
    attributes: { n1: { dsn: "pg://app:s3cret@db" } },
  });
  expect(obstacles[0]?.cause).toContain("pg://app:********@db");
  expect(JSON.stringify(obstacles)).not.toContain("s3cret");
});

const PREFER_N2 = '<rsc_location id="next" rsc="web" node="n2" score="50"/>';

test("a fatal fault keeps the resource down if, and only if, its node would be chosen", () => {
  const withFatal = (node: string) =>
    readinessOf({ constraints: PREFER_N2 }, { lacks: [{ ...lack(node), isFatal: true }] });
  expect(withFatal("n2").nodes[0]).toMatchObject({ verdict: "no", staysDown: ["web"] });
  expect(withFatal("n3")).toMatchObject({
    verdict: "yes",
    warnings: ["on n3: the agent is missing. On n3: install it"],
  });
});

test("node-checks=false ignores the faults that nodes report", () => {
  const resources = primitive("web", pairs("meta_attributes", "m", { "node-checks": "false" }));
  expect(lossOfN1({ resources }, { lacks: NODES.map(lack) }).verdict).toBe("yes");
});

test("one node that can use the fence device is enough", () => {
  expect(lossOfN1({}, { fenceFaults: ["n1", "n2"].map(noSecret) }).verdict).toBe("yes");
});

test.each<[string, Partial<ReadinessInput>, string]>([
  ["a single failure", { fences: [attempt("n1", "failed")] }, "yes"],
  ["old failures", { fences: twice("n1", 31 * 86_400_000) }, "yes"],
  ["a later success", { fences: [...twice("n1"), attempt("n1", "succeeded", 9)] }, "yes"],
  ["an earlier success", { fences: [attempt("n1", "succeeded", 9_000), ...twice("n1")] }, "no"],
  [
    "a success on another outlet",
    { fences: [...twice("n1"), attempt("n3", "succeeded", 9)] },
    "no",
  ],
  ["another outlet only", { fences: [...twice("n2"), attempt("n3", "succeeded", 9)] }, "yes"],
  [
    "a later drill",
    {
      fences: twice("n1"),
      ...drilled({ fencings: [{ node: "n1", devices: ["pdu"], atMs: NOW_MS }] }),
    },
    "yes",
  ],
])("the ledger: %s", (_, input, verdict) => expect(lossOfN1({}, input).verdict).toBe(verdict));

/** Each report is `NODE OPERATION RC SECONDS_AGO`. The check of n1 passed 60 s ago. */
function withDeviceHistory(reports: readonly string[], setup: Setup = {}): Cib {
  const entries = reports.map((report, at) => {
    const [node, operation = "", rc = "", ago] = report.split(" ");
    const interval = operation === "monitor" ? "60000" : "0";
    const time = String(NOW_MS / 1_000 - Number(ago));
    const result = { "rc-code": rc, "op-status": "0", "exit-reason": rc === "0" ? "" : "refused" };
    const call = { id: `op${at}`, "call-id": String(100 + at), "last-rc-change": time };
    return { node, entry: makeElement("lrm_rsc_op", { ...call, operation, interval, ...result }) };
  });
  return NODES.reduce(
    (cib, node) =>
      changeNodeState(cib, node, (state) => {
        const own = entries.filter((one) => one.node === node).map(({ entry }) => entry);
        const pdu = makeElement(
          "lrm_resource",
          { id: "pdu", class: "stonith", type: "fence_any" },
          own,
        );
        const others = historyOf(state).filter(({ attributes }) => attributes["id"] !== "pdu");
        return withHistory(state, [...others, pdu]);
      }),
    running({ ...setup, attributes: { n1: REACHABLE } }),
  );
}

test.each<[string, string[], string, FenceRecord[]?]>([
  [
    "starts that failed after the check",
    ["n1 start 1 9", "n2 start 1 8", "n3 start 1 7"],
    "failed",
  ],
  ["a failed monitor, and its stop", ["n2 start 0 99", "n2 monitor 1 9", "n2 stop 0 8"], "failed"],
  ["a failure before the check", ["n2 start 1 61"], "reachable"],
  ["a restart in the same second", ["n2 monitor 1 9", "n2 start 0 9"], "reachable"],
  ["a failure in the second of the start", ["n2 start 0 9", "n2 monitor 1 9"], "failed"],
  ["a later start on another node", ["n2 start 1 9", "n3 start 0 9"], "reachable"],
  ["a later start only on the target", ["n2 start 1 9", "n1 start 0 8"], "failed"],
  ["a failure only on the target", ["n1 start 1 9"], "reachable"],
  ["a later fencing", ["n2 start 1 9"], "reachable", [attempt("n3", "succeeded")]],
  ["a failed fencing after the check", [], "failed", [attempt("n3", "failed")]],
  ["a cancelled fencing", [], "reachable", [{ ...attempt("n1", "unknown"), device: null }]],
  [
    "a reboot during a fencing",
    [],
    "reachable",
    [{ ...attempt("n1", "unknown"), detail: TARGET_REBOOTED }],
  ],
  ["a failed fencing before the check", [], "reachable", [attempt("n1", "failed", 61_000)]],
  [
    "a start after a failed fencing",
    ["n2 start 0 1"],
    "reachable",
    [attempt("n1", "failed", 9_000)],
  ],
])("the newest evidence about a device counts: %s", (_, reports, state, fences = []) => {
  const { fencing, verdict } = lossOfN1({}, { cib: withDeviceHistory(reports), fences });
  expect([fencing?.state, verdict]).toEqual([state, state === "failed" ? "no" : "yes"]);
});

test("a failed device is no obstacle while another can fence the node", () => {
  const spare = `<primitive id="bmc" class="stonith" type="fence_any">${pairs("instance_attributes", "b", { pcmk_host_list: "n1" })}</primitive>`;
  const cib = withDeviceHistory(["n2 start 1 9"], { resources: primitive("web") + spare });
  expect(lossOfN1({}, { cib }).verdict).toBe("yes");
});

test("the evidence of a failover is that of its weakest part", () => {
  const setup = { constraints: PREFER_N2, attributes: { n1: REACHABLE } };
  const start = { node: "n2", resource: "web" };
  const startChecks = [{ ...start, skipped: null, atMs: NOW_MS - 5 }];
  const starts = [{ ...start, atMs: 7 }];
  const fencings = [{ node: "n1", devices: ["pdu"], atMs: 9 }];
  const of = (input: Partial<ReadinessInput>): unknown => {
    const { evidence, fencing } = lossOfN1(setup, input);
    return [evidence.level, evidence.atMs, fencing?.state];
  };
  expect(of({})).toEqual(["simulated", NOW_MS, "reachable"]);
  expect(of({ startChecks })).toEqual(["checked", NOW_MS - 60_000, "reachable"]);
  expect(of({ startChecks, ...drilled({ fencings }) })).toEqual(["checked", NOW_MS - 5, "proven"]);
  expect(of(drilled({ starts, fencings }))).toEqual(["drilled", 7, "proven"]);
});

test("the evidence says that a check could not show the permission to switch", () => {
  const attributes = { n1: { "fencing-proof": "proven=5 status-only" } };
  const want = { state: "reachable", atMs: 5_000, isStatusOnly: true };
  expect(lossOfN1({ attributes }, {}).fencing).toEqual(want);
});

test("a node is proven only if every plug that could be tried has passed a drill", () => {
  const bmc = `<primitive id="bmc" class="stonith" type="fence_any">${pairs("instance_attributes", "b", { pcmk_host_list: "n1" })}</primitive>`;
  const stateAfter = (...ids: string[]): unknown => {
    const fencings = ids.map((id) => ({ node: "n1", devices: [id], atMs: 9 }));
    return lossOfN1({ resources: primitive("web") + bmc }, drilled({ fencings })).fencing?.state;
  };
  expect([stateAfter("pdu"), stateAfter("pdu", "bmc")]).toEqual(["unchecked", "proven"]);
});

test("a gap of two nodes does not hide a quarantine", () => {
  const twoNodeGaps = [{ text: "only a BMC", remedy: "Add a PDU" }];
  const votes = { ...VOTES, voters: ["n1", "n2"], present: ["n1", "n2"], twoNodeGaps };
  const miswired = [{ node: "n1", device: "pdu", detail: "swapped", remedy: "Rewire" }];
  const { obstacles } = lossOfN1({}, { votes, ...drilled({ miswired }) });
  expect(obstacles.map(({ cause }) => cause)).toEqual(["only a BMC", "swapped"]);
});

test("a check that needs the shared disk is listed, and is no failure", () => {
  const startChecks = [{ node: "n2", resource: "web", skipped: "it needs the disk", atMs: 1 }];
  expect(readinessOf({ constraints: PREFER_N2 }, { startChecks })).toMatchObject({
    verdict: "yes",
    notChecked: [{ resources: ["web"], nodes: ["n2"], reason: "it needs the disk" }],
  });
});

const BROKEN = { "fail-count-web#start_0": "INFINITY" };

test.each<[string, Setup, RegExp]>([
  [
    "failed starts",
    { attributes: { n1: BROKEN, n2: BROKEN, n3: BROKEN } },
    /n1, n2, n3: it failed/,
  ],
  ["bans", { constraints: NODES.map(ban).join("") }, /cli-ban-web-on-n1/],
])("a resource that is down already, after %s, fails every row", (_, setup, cause) => {
  const { nodes } = readinessOf(setup);
  expect(nodes.map(({ verdict }) => verdict)).toEqual(["no", "no", "no"]);
  expect(nodes[2]!.obstacles).toMatchObject([
    {
      kind: "down",
      cause: expect.stringMatching(cause),
      remedy: "For a fix, run: quorate why web",
    },
  ]);
});

test("a disabled resource and its dependent are not down", () => {
  const disabled = primitive("db", pairs("meta_attributes", "m", { "target-role": "Stopped" }));
  const constraints = '<rsc_colocation id="c" rsc="web" with-rsc="db" score="INFINITY"/>';
  expect(readinessOf({ resources: primitive("web") + disabled, constraints }).verdict).toBe("yes");
});

test("a healthy resource that would move for lack of stickiness is reported", () => {
  const withStickiness = (value: string) => {
    const meta = pairs("meta_attributes", "m", { "resource-stickiness": value });
    return readinessOf({ resources: primitive("web") + primitive("db", meta) });
  };
  const { nodes, warnings, verdict } = withStickiness("0");
  expect(verdict).toBe("yes");
  expect(nodes[0]!.moves).toMatchObject([
    { isNeedless: false },
    { resource: "db", isNeedless: true },
  ]);
  expect(warnings).toEqual([expect.stringMatching(/loss of n1 would needlessly move db/)]);
  expect(withStickiness("1").warnings).toEqual([]);
});

test("a planned stop needs a working target and the votes, but no fencing", () => {
  const kinds = (setup: Setup, input: Partial<ReadinessInput>): readonly string[] =>
    obstaclesToSpare(readinessOf(setup, input), "n1").map(({ kind }) => kind);
  const pair = (kind: string): Partial<ReadinessInput> => {
    const twoNodeGaps = [{ kind, text: "", remedy: "" }];
    return {
      votes: { voters: ["n1", "n2"], present: ["n1", "n2"], mayContinueAlone: true, twoNodeGaps },
    };
  };
  expect(kinds({ hosts: "n2 n3" }, {})).toEqual([]);
  expect(kinds({ hosts: "n2 n3" }, { unchecked: ["n2", "n3"] })).toEqual(["placement"]);
  expect(kinds({}, pair("bmc-only"))).toEqual([]);
  expect(kinds({}, pair("mode-off"))).toEqual(["quorum"]);
  expect(kinds({}, { ...pair("bmc-only"), lacks: NODES.map(lack) })).toEqual(["placement"]);
});

test("nodes in standby and offline are named, and a witness only if it does not vote", () => {
  const withStandby = running({ attributes: { n2: { standby: "on" } } });
  const cib = changeNodeState(withStandby, "n3", (state) => setNodeStatus(state, "down"));
  const named = (votes: Partial<ReadinessInput["votes"]>): string[] =>
    readinessOf({}, { cib, votes: { ...VOTES, ...votes } }).unavailable.map(
      ({ node, state }) => `${node} ${state}`,
    );
  expect(readinessOf({}).unavailable).toEqual([]);
  expect(named({})).toEqual(["n2 in standby", "n3 offline"]);
  expect(named({ witnesses: ["n3"] })).toEqual(["n2 in standby"]);
  expect(named({ witnesses: ["n3"], present: ["n1", "n2"] })).toContain("n3 offline");
});

test("a drill that started an instance says nothing of its promotion", () => {
  const setup = { resources: PROMOTABLE, attributes: { n1: SCORE, n3: { "master-db": "5" } } };
  const { moves } = lossOfN1(
    setup,
    drilled({ starts: [{ node: "n3", resource: "web", atMs: 7 }] }),
  );
  expect(moves).toMatchObject([{ isPromotion: true, evidence: { level: "simulated" } }]);
});

test("a stopped cluster is not ready", () => {
  const { verdict, obstacles } = lossOfN1({}, { cib: withClusterStop(running({}), ["boot"]) });
  expect([verdict, obstacles[0]?.cause]).toEqual(["no", "The cluster is STOPPED"]);
});

test("a group whose order is contradicted would not fail over", () => {
  const before = running({
    resources: `<group id="web">${primitive("a")}${primitive("b")}</group>`,
  });
  const parsed = parseCib(
    serializeCib(before).replace("</constraints>", '<rsc_order id="back" first="b" then="a"/>$&'),
  );
  if (!parsed.ok) throw new Error("the document is valid");
  expect(lossOfN1({}, { cib: parsed.value.cib })).toMatchObject({
    verdict: "no",
    staysDown: ["web"],
  });
});

test("a DRBD copy whose fence handler lacks its tools does not survive the loss of a peer", () => {
  const setup = {
    resources: `<clone id="web">${primitive("drbd")}</clone>`,
    constraints: ban("n3"),
  };
  const fault = { node: "n1", resources: ["drbd"], cause: "no cibadmin", remedy: "install it" };
  const { nodes } = readinessOf(setup, { handlerFaults: [{ ...fault, isFatal: false, atMs: 1 }] });
  expect(nodes.map(({ verdict }) => verdict)).toEqual(["yes", "no", "yes"]);
  expect(nodes[1]!.obstacles).toMatchObject([{ cause: "on n1: no cibadmin", resources: ["web"] }]);
});

test("the budget does not count on a crash report, which a kernel may fail to send", () => {
  const cib = running({ options: { "crash-reports": "true", "pause-tolerance": "10s" } });
  expect(budgetOf(cib, SETTINGS, NOW_MS).noticeMs).toBeGreaterThan(10_000);
});

test.each([
  { states: "current current current", verdicts: "yes yes yes" },
  { states: "current stale current", verdicts: "no yes yes" },
  { states: "current current lagging", verdicts: "yes yes yes" },
  { states: "current failed current", verdicts: "unknown yes yes" },
  { states: "failed unchecked unchecked", verdicts: "unknown yes yes" },
  { states: "stale current client", verdicts: "yes no yes" },
])("copies that are $states give $verdicts, and refuse no run", ({ states, verdicts }) => {
  const meta = pairs("meta_attributes", "m", { promotable: "true" });
  const resources = `<clone id="web">${meta}${primitive("db")}</clone>`;
  const scores = NODES.map((node, at) => [node, { "master-db": String(30 - 10 * at) }]);
  const head = { resource: "web", primitive: "db", cause: "why" };
  const copies = states.split(" ").map((state, at) => ({ ...head, node: NODES[at], state }));
  const readiness = readinessOf({ resources, attributes: Object.fromEntries(scores) }, { copies });
  expect(readiness.nodes.map(({ verdict }) => verdict).join(" ")).toBe(verdicts);
  expect(NODES.flatMap((node) => obstaclesToSpare(readiness, node))).toEqual([]);
});

test.each([
  { nodes: ["n3"], kind: "access", verdicts: "no yes yes" },
  { nodes: NODES, kind: "settings", verdicts: "no yes yes" },
  { nodes: ["n1"], kind: "settings", verdicts: "yes yes yes" },
  { nodes: NODES, kind: "space", verdicts: "yes yes yes" },
])("the fault $kind on $nodes gives $verdicts", ({ nodes, kind, verdicts }) => {
  const meta = pairs("meta_attributes", "m", { promotable: "true" });
  const resources = `<clone id="web">${meta}${primitive("db")}</clone>`;
  const scores = NODES.map((node, at) => [node, { "master-db": String(30 - 10 * at) }]);
  const head = { resource: "web", primitive: "db", state: "current", cause: "" };
  const faults = [{ kind, cause: "FILE line 3" }];
  const copies = NODES.map((node) => ({ ...head, node, ...(nodes.includes(node) && { faults }) }));
  const readiness = readinessOf({ resources, attributes: Object.fromEntries(scores) }, { copies });
  expect(readiness.nodes.map(({ verdict }) => verdict).join(" ")).toBe(verdicts);
  expect(JSON.stringify(readiness).includes("FILE line 3")).toBe(kind !== "space");
});

test("a broken path for migrations fails the verdict, but no failover", () => {
  const broken = finding("guest-migration", { node: "n2", sources: "n1", cause: "denied" });
  const { verdict, nodes, warnings } = readinessOf({}, { setupFindings: [broken] });
  expect([verdict, warnings[0]]).toEqual(["no", broken.text]);
  expect(nodes.map((node) => node.verdict)).toEqual(["yes", "yes", "yes"]);
});
