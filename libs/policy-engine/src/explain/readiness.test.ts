import { type Cib, applyOperation, parseCib, serializeCib } from "@quorate/cib";
import { DEVICE_CHECK_ATTRIBUTE, formatDeviceCheck } from "@quorate/fencing-gateway";
import { schedule, simulateGraph, withoutNegativeProbes } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { budgetOf } from "./configured-budget.ts";
import { type ReadinessInput, evaluateReadiness } from "./readiness.ts";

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
  readonly capacity?: Record<string, string>;
  readonly attributes?: Record<string, Record<string, string>>;
}

/** Three nodes, with `web` running on n1. */
function running({
  resources = primitive("web"),
  constraints = "",
  options = {},
  hosts = "n1 n2 n3",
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
    <resources>${resources}<primitive id="pdu" class="stonith" type="fence_any">${pairs("instance_attributes", "d", { pcmk_host_list: hosts })}</primitive></resources>
    <constraints><rsc_location id="home" rsc="web" node="n1" score="100"/>${constraints}</constraints>
    </configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const settle = (cib: Cib): Cib => simulateGraph(cib, schedule(cib, NOW_MS), NOW_MS).after;
  return settle(settle(parsed.value.cib));
}

const SETTINGS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };
const VOTES = { voters: NODES, present: NODES, mayTakeOver: false, twoNodeGaps: [] };
const lossOfN1 = (setup: Setup, input: Partial<ReadinessInput> = {}) =>
  evaluateReadiness({
    cib: running(setup),
    nowMs: NOW_MS,
    settings: SETTINGS,
    votes: VOTES,
    lacks: [],
    unchecked: [],
    ...input,
  }).nodes[0]!;

const lack = (node: string) => ({
  node,
  resources: ["web"],
  cause: `${node} lacks the agent`,
  remedy: `Install it on ${node}`,
});
const FAILED = { "fail-count-web#monitor_10000": "3" };
const SCORE = { "master-db": "10" };
const PROMOTABLE = `<clone id="web">${pairs("meta_attributes", "m", { promotable: "true" })}${primitive("db")}</clone>`;

test("a healthy cluster moves the resource within its failover budget", () => {
  expect(lossOfN1({})).toEqual({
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
    cause: /^n2 lacks the agent$/,
    remedy: /on n2/,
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
  expect(moves).toEqual([{ resource: "web", to: ["n3"], isPromotion: true }]);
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
  const votes = { voters: ["n1", "n2"], present: ["n1", "n2"], mayTakeOver: true, twoNodeGaps: [] };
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
