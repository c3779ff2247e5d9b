import { type Cib, WATCHDOG_ATTRIBUTE, checkCib, parseCib } from "@quorate/cib";
import type { Copy } from "@quorate/health";
import { schedule, simulateGraph } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { readinessFindings } from "./readiness-findings.ts";
import type { ReadinessInput } from "./readiness-input.ts";
import type { LossReadiness } from "./readiness-report.ts";
import { evaluateLoss, evaluateReadiness } from "./readiness.ts";

type Pairs = Readonly<Record<string, string>>;

const NOW_MS = 1_700_000_000_000;
const ROOMS = { a1: "room-a", a2: "room-a", b1: "room-b", b2: "room-b" };
const WORKERS = Object.keys(ROOMS);
const pairs = (kind: string, id: string, values: Pairs): string =>
  `<${kind} id="${id}-${kind}">${Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("")}</${kind}>`;
const at = (domains: string): Pairs => ({ "failure-domains": domains });
const device = (id: string, type: string, hosts: string, meta: Pairs = {}): string =>
  `<primitive id="${id}" class="stonith" type="fence_${type}">` +
  pairs("instance_attributes", id, hosts === "" ? {} : { ip: id, pcmk_host_list: hosts }) +
  `${pairs("meta_attributes", id, meta)}</primitive>`;
const bmcs = (type = "ipmilan", meta: Pairs = {}): string =>
  WORKERS.map((node) => device(`bmc-${node}`, type, node, meta)).join("");
const pdu = (domains: string, id = "pdu"): string => device(id, "apc", "a1 a2", at(domains));
const bans = (id: string): string =>
  ["b1", "b2"]
    .map((node) => `<rsc_location id="no-${node}" rsc="${id}" node="${node}" score="-INFINITY"/>`)
    .join("");
const STOPPED = WORKERS.map(
  (node) => `<rsc_location id="not-${node}" rsc="pdu" node="${node}" score="-1"/>`,
).join("");
const FENCED = { devices: bmcs() + pdu("none") };

interface Site {
  readonly labels?: Pairs;
  /** The witness's label, or null for no witness. */
  readonly witness?: string | null;
  readonly devices?: string;
  readonly web?: Pairs;
  readonly constraints?: string;
  readonly topology?: string;
  readonly options?: Pairs;
  readonly watchdog?: "hardware" | "softdog" | "virtual" | "unknown";
  readonly copies?: readonly Copy[];
}

/** Two rooms of two nodes with BMCs, and a witness. `web` runs on a1. */
function inputOf(site: Site): ReadinessInput {
  const { witness = "annex", devices = bmcs(), constraints = "", watchdog, copies = [] } = site;
  const labels = { ...ROOMS, ...site.labels, ...(witness === null ? {} : { w: witness }) };
  const nodes = Object.entries(labels).map(
    ([id, label]) =>
      `<node id="${id}" uname="${id}">${pairs("instance_attributes", id, at(label))}</node>`,
  );
  const states = WORKERS.map(
    (id) => `<node_state id="${id}" uname="${id}" in_ccm="true" crmd="online" join="member"
      expected="member"><transient_attributes id="${id}">
      ${pairs("instance_attributes", `s-${id}`, { [WATCHDOG_ATTRIBUTE]: "15000ms/boot" })}
      </transient_attributes></node_state>`,
  );
  const options = { "stonith-watchdog-timeout": watchdog ? "-1" : "0", ...site.options };
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config>${pairs("cluster_property_set", "o", options)}</crm_config>
    <nodes>${nodes.join("")}</nodes><resources>${devices}
    <primitive id="web" class="ocf" provider="test" type="A">
    ${pairs("meta_attributes", "web", site.web ?? {})}</primitive></resources>
    <constraints><rsc_location id="home" rsc="web" node="a1" score="9"/>${constraints}</constraints>
    <fencing-topology>${site.topology ?? ""}</fencing-topology></configuration><status>
    <node_state id="w" uname="w" in_ccm="false" crmd="offline" join="down" expected="down"/>
    ${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const settle = (cib: Cib): Cib => simulateGraph(cib, schedule(cib, NOW_MS), NOW_MS).after;
  const voters = Object.keys(labels);
  const witnesses = witness === null ? [] : ["w"];
  return {
    cib: settle(settle(parsed.value.cib)),
    nowMs: NOW_MS,
    settings: { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 },
    votes: { voters, present: voters, witnesses, mayContinueAlone: false, twoNodeGaps: [] },
    watchdogs: new Map(WORKERS.map((node) => [node, watchdog ?? "unknown"])),
    copies,
  };
}

function lossOf(site: Site, names = "room-a"): LossReadiness {
  const answer = evaluateLoss(inputOf(site), names.split(" "));
  if (!answer.ok) throw new Error(answer.error);
  return answer.value.asked!;
}

const copyOn = (node: string) =>
  ({ node, resource: "web", primitive: "web", state: "current" }) as Copy;

test.each<[string, Site, RegExp]>([
  ["no witness", { witness: null }, /^no only 2 of 4 votes.*Add a witness/],
  ["the witness in it", { witness: "room-a" }, /^no only 2 of 5.*Move the witness w/],
  ["only BMCs", {}, /^no a1 could not be fenced without bmc-a1.*reset the survivors/s],
  ["its own PDU", { devices: bmcs() + pdu("room-a") }, /^no .*without bmc-a1, pdu/],
  ["a PDU elsewhere", FENCED, /^yes$/],
  ["a PDU that no survivor may use", { ...FENCED, constraints: bans("pdu") }, /^no .*a1/],
  [
    "half a fencing level",
    {
      devices: pdu("room-a") + pdu("none", "other"),
      topology: '<fencing-level id="l" target-pattern="a" index="1" devices="pdu,other"/>',
    },
    /^no .*without pdu/,
  ],
  ["powerman before BMCs", { devices: bmcs("powerman", { "powered-by-target": "1" }) }, /^no/],
  [
    "self-powered BMCs",
    { devices: bmcs("ilo4", { "powered-by-target": "0", ...at("x") }) },
    /^yes/,
  ],
  ["SBD that no node watches", { devices: device("sbd", "sbd", "", at("none")) }, /^no/],
  ["a stopped PDU", { ...FENCED, constraints: STOPPED }, /^unknown pdu is stopped/],
  ["hardware watchdogs", { watchdog: "hardware" }, /^yes$/],
  ["softdog", { watchdog: "softdog" }, /^unknown .*softdog/],
  ["virtual machines", { watchdog: "virtual" }, /^unknown .*virtual/],
  ["unreported watchdogs", { watchdog: "unknown" }, /^unknown .*not known to be hardware/],
  ["an unlabelled witness", { ...FENCED, witness: "" }, /^unknown the location of w /],
  ["an invalid label", { ...FENCED, labels: { b1: "room b" } }, /^unknown the location of b1 /],
  ["an unlabelled PDU", { devices: bmcs() + pdu("") }, /^unknown the location of pdu /],
  ["a needless unlabelled PDU", { devices: bmcs() + pdu(""), watchdog: "hardware" }, /^yes$/],
  ["a PDU without a map", { devices: bmcs() + device("p", "apc", "", at("x")) }, /^unknown .*map/],
  ["storage in it", { ...FENCED, web: at("rack-1,room-a") }, /^no the storage of web/],
  ["bans in the other room", { ...FENCED, constraints: bans("web") }, /^no .*no-b1/],
  ["all copies in it", { ...FENCED, copies: ["a1", "a2"].map(copyOn) }, /^no every copy of web/],
])("the loss of a room with %s", (_, site, want) => {
  const { verdict, obstacles, doubts } = lossOf(site);
  const reasons = [...obstacles, ...doubts].flatMap(({ cause, remedy }) => [cause, remedy]);
  expect([verdict, ...reasons].join(" ")).toMatch(want);
});

test("a PDU takes the nodes that have no other outlet, and they take their BMCs", () => {
  const devices = FENCED.devices + device("second", "apc", "a2");
  const topology = '<fencing-level id="l" target="a2" index="1" devices="pdu,second"/>';
  expect(lossOf({ devices }, "pdu").nodes).toEqual(["a1", "a2"]);
  const sameBox = devices.replace('value="second"', 'value="pdu"');
  expect(lossOf({ devices: sameBox }, "second").nodes).toEqual(["a1", "a2"]);
  expect(lossOf({ devices, topology }, "pdu")).toMatchObject({
    nodes: ["a1"],
    devices: ["bmc-a1", "pdu"],
  });
  expect(lossOf({ devices: device("api", "aws", "a1 a2") }, "api").nodes).toEqual([]);
});

test("the bound adds up the timeouts of dead devices if nodes are fenced one by one", () => {
  const boundMs = (value: string): number =>
    lossOf({ watchdog: "hardware", options: { "concurrent-fencing": value } }).maxMs!;
  expect(boundMs("false") - boundMs("true")).toBeGreaterThanOrEqual(60_000);
});

test("storage that is lost under a survivor leaves a doubt, even if its outage is accepted", () => {
  const site = { ...FENCED, web: { "expect-failover": "false" } };
  expect([lossOf(site, "web").verdict, lossOf(site, "web a1").verdict]).toEqual(["unknown", "yes"]);
});

test("an unknown name is an error that lists the known ones", () => {
  expect(() => lossOf({}, "a1 room-c")).toThrow(/"room-c". Failure domains: annex, room-a, room-b/);
});

test("declared domains count in the verdict, and the power loss of a node only warns", () => {
  const { verdict, domains } = evaluateReadiness(inputOf(FENCED));
  expect([verdict, ...domains.map((one) => one.verdict)]).toEqual(["no", "yes", "yes", "no"]);
  expect(evaluateReadiness({ ...inputOf(FENCED), skipsDomains: true })).toMatchObject({
    verdict: "yes",
    unfencedWithoutPower: ["b1", "b2"],
    warnings: [expect.stringContaining("No failover after a power loss of b1, b2")],
  });
  expect(evaluateReadiness(inputOf({ watchdog: "hardware" })).unfencedWithoutPower).toEqual([]);
});

test("labels change no decision", () => {
  const decide = (site: Site) => schedule(inputOf(site).cib, NOW_MS).assignments;
  expect(decide({ web: at("room-b"), labels: { a1: "x" } })).toEqual(decide({}));
});

test.each([
  ["room a", /expected "none", or a list/],
  [Array.from({ length: 31 }, (_, number) => `x${number}`).join(), /32 failure domains/],
])("an unusable label is reported, and the verdict is unknown (%#)", (witness, want) => {
  const input = inputOf({ witness, watchdog: "hardware" });
  const { verdict, warnings } = evaluateReadiness(input);
  expect([verdict, ...warnings]).toEqual(["unknown", expect.stringMatching(want)]);
  expect(
    checkCib(input.cib.root)
      .map(({ message }) => message)
      .join(),
  ).toMatch(want);
});

test.each<[string, Site, RegExp]>([
  ["hardware watchdogs", { watchdog: "hardware" }, /^$/],
  ["softdog", { watchdog: "softdog" }, /^power-loss: .* a1, a2, b1, b2 would rest on a watchdog/],
  [
    "softdog behind a PDU",
    { devices: bmcs() + device("pdu", "apc", WORKERS.join(" "), at("none")), watchdog: "softdog" },
    /^$/,
  ],
  ["only BMCs", {}, /^domain-loss: .*loss of room-a, room-b: a1 could not be fenced/],
  [
    "the witness in a room",
    { watchdog: "hardware", witness: "room-a" },
    /^domain-loss: The cluster would not survive the loss of room-a: only 2 of 5/,
  ],
  [
    "a service that is confined to a room",
    { watchdog: "hardware", constraints: bans("web") },
    /^no-failover: After the loss of room-a, web would stay down/,
  ],
])("the conditions with %s", (_, site, want) => {
  const input = inputOf(site);
  const found = readinessFindings(evaluateReadiness(input), input.cib);
  expect(found.map(({ kind, summary }) => `${kind}: ${summary}`).join("\n")).toMatch(want);
});
