import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { evaluatePreflight } from "./evaluate-preflight.ts";
import { preflightNeeds } from "./resource-needs.ts";
import { type TwoNodeCluster, twoNodeGapText, twoNodeGaps } from "./two-node-gaps.ts";

interface Given {
  /** Each device as `id agent hosts`. */
  readonly devices?: readonly string[];
  /** Each topology level as `target devices`. */
  readonly levels?: readonly string[];
  readonly properties?: Readonly<Record<string, string>>;
  readonly hasWatchdogs?: boolean;
}

const PDU = "pdu apc-pdu-snmp a,b";
const BMCS = ["bmc-a fence_ipmilan a", "bmc-b fence_redfish b"];
const OFF = { "two-node": "false" };

function clusterOf(given: Given): TwoNodeCluster {
  const { devices = [], levels = [], hasWatchdogs = false } = given;
  const pairs = Object.entries({ "two-node": "true", ...given.properties }).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  const primitives = devices.map((device) => {
    const [id, agent, hosts] = device.split(" ");
    return `<primitive id="${id}" class="stonith" type="${agent}"><instance_attributes id="${id}-i">
      <nvpair id="${id}-h" name="pcmk_host_list" value="${hosts}"/>
      </instance_attributes></primitive>`;
  });
  const topology = levels.map((level, at) => {
    const [target, ids] = level.split(" ");
    return `<fencing-level id="l${at}" target="${target}" index="${at + 1}" devices="${ids}"/>`;
  });
  const states = (hasWatchdogs ? ["a", "b"] : []).map(
    (node) => `<node_state id="${node}" uname="${node}"><transient_attributes id="${node}">
      <instance_attributes id="status-${node}">
      <nvpair id="w${node}" name="quorate-watchdog" value="20000ms/boot"/>
      </instance_attributes></transient_attributes></node_state>`,
  );
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">${pairs.join("")}</cluster_property_set></crm_config>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes>
    <resources>${primitives.join("")}</resources><constraints/>
    ${levels.length === 0 ? "" : `<fencing-topology>${topology.join("")}</fencing-topology>`}
    </configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const nodes = ["b", "a"].map((name) => ({ name, isWitness: false }));
  return { cib: parsed.value.cib, nodes };
}

test.each<{ name: string; given: Given; want: readonly RegExp[] }>([
  { name: "a PDU", given: { devices: [PDU] }, want: [] },
  {
    name: "the mode is off",
    given: { devices: [PDU], properties: OFF },
    want: [/^NO FAILOVER: two-node mode is off.* run `quorate property set two-node=true`$/],
  },
  {
    name: "fencing is disabled",
    given: { devices: [PDU], properties: { "stonith-enabled": "false" } },
    want: [/^NO FAILOVER: fencing is disabled.*stonith-enabled=true/],
  },
  { name: "no device", given: {}, want: [/no fence device can cut the power of a and b\./] },
  {
    name: "only watchdogs",
    given: { hasWatchdogs: true, properties: { "stonith-watchdog-timeout": "-1" } },
    want: [/^NO FAILOVER: only a watchdog fences a and b/],
  },
  {
    name: "only storage fencing",
    given: { devices: ["san fence_brocade a,b"] },
    want: [/^NO FAILOVER: the fence devices of a and b cut only storage/],
  },
  {
    name: "a different gap for each node",
    given: { devices: [BMCS[0]!] },
    want: [/^NO FAILOVER AFTER A POWER LOSS: only a BMC fences a,/, /cut the power of b\./],
  },
  { name: "BMCs, and a PDU as an alternative", given: { devices: [...BMCS, PDU] }, want: [] },
  {
    name: "a PDU counts as a second level, but not in the level of a BMC",
    given: { devices: [...BMCS, PDU], levels: ["a bmc-a", "a pdu", "b bmc-b,pdu"] },
    want: [/only a BMC fences b,/],
  },
])("$name", ({ given, want }) => {
  expect(twoNodeGaps(clusterOf(given))?.map(twoNodeGapText)).toEqual(
    want.map((pattern) => expect.stringMatching(pattern)),
  );
});

test.each(["a", "a b c", "a b witness", "a witness"])(
  "nothing applies to the nodes %s",
  (names) => {
    const nodes = names.split(" ").map((name) => ({ name, isWitness: name === "witness" }));
    expect(twoNodeGaps({ ...clusterOf({}), nodes })).toBeNull();
  },
);

test.each<{ name: string; given: Given; want: readonly string[] }>([
  { name: "an error in two-node mode", given: {}, want: ["error"] },
  { name: "notes while the mode is off", given: { properties: OFF }, want: ["ok", "ok"] },
  { name: "a note for BMCs", given: { devices: BMCS }, want: ["ok"] },
])("preflight reports $name", ({ given, want }) => {
  const cluster = clusterOf(given);
  const needs = preflightNeeds(cluster.cib, []);
  const rows = evaluatePreflight({ needs, nodes: [], twoNodeGaps: twoNodeGaps(cluster)! });
  expect(rows).toEqual(
    want.map((level) => ({
      check: "failover",
      node: null,
      level,
      text: expect.stringMatching(/^there is no failover/),
      remedy: expect.stringMatching(/^add a /),
    })),
  );
});
