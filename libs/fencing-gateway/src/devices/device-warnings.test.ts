import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { fenceDevices } from "./configured-devices.ts";
import { fencingWarnings } from "./device-warnings.ts";

const NODES = ["node1", "node2"];

interface Given {
  readonly options?: string;
  readonly nodes?: readonly string[];
  readonly constraints?: string;
  readonly tags?: string;
}

/** Builds an instance_attributes element from space-separated `name=value` pairs. */
function sets(id: string, parameters: string): string {
  const pairs = parameters.split(" ").map((pair, at) => {
    const [name = "", ...value] = pair.split("=");
    return `<nvpair id="${id}-${at}" name="${name}" value="${value.join("=")}"/>`;
  });
  return `<instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes>`;
}

function pdu(parameters: string, id = "pdu"): string {
  return `<primitive id="${id}" class="stonith" type="fence_x">${sets(id, parameters)}</primitive>`;
}

function rootOf(
  resources: string,
  { options = "stonith-enabled=true", nodes = NODES, constraints = "", tags = "" }: Given = {},
) {
  const [name, value] = options.split("=");
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration>
      <crm_config><cluster_property_set id="o">
        <nvpair id="o1" name="${name}" value="${value}"/>
      </cluster_property_set></crm_config>
      <nodes>${nodes.map((node) => `<node id="${node}" uname="${node}"/>`).join("")}</nodes>
      <resources>${resources}</resources><constraints>${constraints}</constraints>${tags}
    </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return parsed.value.cib.root;
}

const messages = (resources: string, given?: Given): string[] =>
  fencingWarnings(rootOf(resources, given)).map(({ message }) => message);

test.each([
  { name: "a map of all nodes", resources: pdu("pcmk_host_map=node1:1;node2:2") },
  {
    name: "a device for each node",
    resources: pdu("port=1 pcmk_host_list=node1", "a") + pdu("port=2 pcmk_host_list=node2", "b"),
  },
  { name: "a device that covers every node", resources: pdu("pcmk_host_check=none") },
  { name: "a device with a dynamic host list", resources: pdu("ip=x") },
  {
    name: "a dynamic host list together with pcmk_host_list",
    resources: pdu("pcmk_host_check=dynamic-list pcmk_host_list=node1"),
  },
  { name: "no devices at all", resources: "" },
  {
    name: "fencing is disabled",
    resources: pdu("ip=x"),
    given: { options: "stonith-enabled=false" },
  },
  { name: "no node is known yet", resources: pdu("pcmk_host_list=node9"), given: { nodes: [] } },
])("no warning: $name", ({ resources, given }) => expect(messages(resources, given)).toEqual([]));

test.each([
  {
    name: "no hosts for a static list",
    parameters: "pcmk_host_check=static-list",
    want: /^fence device pdu is never used: pcmk_host_check=static-list, and neither/,
  },
  {
    name: "hosts that are not cluster nodes",
    parameters: "pcmk_host_list=node7,node8",
    want: /is never used: it lists node7, node8/,
  },
  {
    name: "one plug for two nodes",
    parameters: "port=7 pcmk_host_list=node1,node2",
    want: /is never used: it always switches plug 7, which could be any of node1, node2/,
  },
  {
    name: "one plug for every node",
    parameters: "plug=7 pcmk_host_check=none",
    want: /is never used: it always switches plug 7, which could be any of node1, node2/,
  },
  {
    name: "the plug of one node for another",
    parameters: "port=node1 pcmk_host_list=node2",
    want: /is never used: its fixed plug is the node node1, but it lists node2/,
  },
  {
    name: "one plug, and a map",
    parameters: "port=7 pcmk_host_map=node1:1;node2:2",
    want: /always switches plug 7/,
  },
])("one warning: $name", ({ parameters, want }) => {
  const ofDevice = messages(pdu(parameters)).filter((text) => text.startsWith("fence device"));
  expect(ofDevice).toEqual([expect.stringMatching(want)]);
});

test("warns about a plug-in that cannot read the power state", () => {
  const plugin = pdu("pcmk_host_list=node1,node2").replace("fence_x", "external/ssh");
  expect(messages(plugin)).toEqual([
    expect.stringMatching(/^fence device pdu cannot read the power state/),
  ]);
});

test.each(["external/sbd", "fence_sbd"])("%s covers all nodes, and needs usable paths", (agent) => {
  const sbd = (parameters: string): string => pdu(parameters).replace("fence_x", agent);
  expect(messages(sbd("sbd_device=/dev/a;/dev/b"))).toEqual([]);
  expect(messages(sbd("devices=/a,/b,/c,/d"))).toEqual([expect.stringMatching(/names 4 disks/)]);
  expect(messages(sbd("devices=sdb"))).toEqual([expect.stringMatching(/the disk "sdb"/)]);
});

test("warns about fence_scsi unless it has its keys without Corosync", () => {
  const warnings = (agent: string, parameters: string): readonly string[] =>
    messages(pdu(`pcmk_host_list=node1 ${parameters}`.trim()).replace("fence_x", agent), {
      nodes: ["node1"],
    });
  expect(warnings("fence_scsi", "")).toEqual([expect.stringMatching(/corosync-cmapctl.*key=KEY/)]);
  expect(warnings("fence_scsi", "key=1a devices=/dev/a")).toEqual([]);
  expect(warnings("fence_scsi", "key=1a")).toEqual([expect.stringMatching(/Set devices/)]);
  expect(warnings("fence_scsi", "corosync_cmap_path=/opt/keys devices=/dev/a")).toEqual([]);
  expect(warnings("fence_mpath", "")).toEqual([]);
});

test("warns that a fixed plug overrides the host map", () => {
  const warnings = messages(pdu("port=7 pcmk_host_map=node1:1"), { nodes: ["node1"] });
  expect(warnings).toEqual([
    "fence device pdu switches the fixed plug 7 and ignores plug 1 in pcmk_host_map",
  ]);
});

test("warns about a node that no device covers, with its line number", () => {
  const [issue, ...rest] = fencingWarnings(rootOf(pdu("pcmk_host_list=node1")));
  expect(rest).toEqual([]);
  expect(issue).toMatchObject({
    severity: "warning",
    path: `/cib/configuration/nodes/node[@id="node2"]`,
    place: { line: 6 },
  });
  expect(issue?.message).toMatch(/^no fence device can fence node2/);
});

const board = (id: string, parameters: string): string => pduOf(parameters, id, "fence_ipmilan");
const UNCOVERED = (node: string): RegExp => new RegExp(`^no fence device can fence ${node}\\. `);
const NEVER = (id: string): RegExp =>
  new RegExp(`^fence device ${id} is never used: it controls a single machine, .* pcmk_host_list$`);

/**
 * A BMC's status would report "on" for any node name, so the configuration must name the node that
 * it controls.
 */
test.each([
  {
    name: "it could be a second device for the other node",
    resources: board("a", "ip=1") + board("b", "ip=2 pcmk_host_list=node2"),
    want: [UNCOVERED("node1"), NEVER("a")],
    hosts: " node2",
  },
  {
    name: "two such devices",
    resources: board("a", "ip=1") + board("b", "ip=2"),
    want: [UNCOVERED("node1"), UNCOVERED("node2"), NEVER("a"), NEVER("b")],
  },
  {
    name: "pcmk_host_check=status does not help",
    resources: board("a", "ip=1 pcmk_host_check=status"),
    want: [UNCOVERED("node1"), UNCOVERED("node2"), NEVER("a")],
  },
  {
    name: "it has the address of the other node's BMC",
    resources: board("a", "ip=2") + board("b", "ip=2 pcmk_host_list=node2"),
    want: [UNCOVERED("node1"), NEVER("a")],
    hosts: " node2",
  },
])("warns about a BMC device without hosts: $name", ({ resources, want, hosts = "" }) => {
  expect(messages(resources)).toEqual(want.map((text) => expect.stringMatching(text)));
  const lists = fenceDevices(rootOf(resources)).map((one) => one.parameters["pcmk_host_list"]);
  expect(lists.join(" ").trimEnd()).toBe(hosts);
});

test("finds devices in groups, clones and templates; the last attribute set wins", () => {
  const resources = `
    <template id="t" class="stonith" type="fence_t">${sets("t", "ip=t port=1")}</template>
    <clone id="c">${pdu("ip=c", "one")}</clone>
    <primitive id="two" template="t">${sets("two", "port=2")}</primitive>
    <primitive id="three" class="stonith" type="fence_x">
      <instance_attributes id-ref="t-i"/>
    </primitive>
    <primitive id="r" class="ocf" provider="test" type="Dummy"/>`;
  expect(fenceDevices(rootOf(resources))).toEqual([
    { id: "one", agent: "fence_x", parameters: { ip: "c" } },
    { id: "two", agent: "fence_t", parameters: { ip: "t", port: "2" } },
    { id: "three", agent: "fence_x", parameters: { ip: "t", port: "1" } },
  ]);
});

function pduOf(parameters: string, id: string, agent: string): string {
  return pdu(parameters, id).replace("fence_x", agent);
}

test.each([
  {
    name: "in one map",
    resources: pdu("pcmk_host_map=node1:3;node2:3"),
    want: /^fence device pdu switches plug 3 for node1 and for node2: .* Correct the plugs/,
  },
  {
    name: "one of two supplies",
    resources: pdu("pcmk_host_map=node1:1,2;node2:2,3"),
    want: /switches plug 2 for node1 and for node2/,
  },
  {
    name: "by two devices at one address",
    resources:
      pdu("ip=10.0.0.9 port=4 pcmk_host_list=node1", "a") +
      pdu("ipaddr=10.0.0.9 port=4 pcmk_host_list=node2", "b"),
    want: /^fence device b switches the same plug 4 for node2 as a does for node1: /,
  },
  {
    name: "two devices with the address of one management board",
    resources:
      pduOf("ip=10.0.0.9 pcmk_host_list=node1", "a", "fence_ipmilan") +
      pduOf("ip=10.0.0.9 pcmk_host_list=node2", "b", "fence_ipmilan"),
    want: /^fence device b switches the same machine for node2 as a does for node1: /,
  },
])("warns about two nodes on one outlet: $name", ({ resources, want }) => {
  expect(messages(resources)).toEqual([expect.stringMatching(want)]);
});

test.each([
  {
    name: "two names of one node",
    resources: pdu("pcmk_host_map=node1:1;node1.example:1;node2:2"),
  },
  {
    name: "two devices for the same node",
    resources:
      pdu("ip=a pcmk_host_map=node1:1;node2:2", "a") + pdu("ip=a port=1 pcmk_host_list=node1", "b"),
  },
  {
    name: "the same plug number on different PDUs",
    resources:
      pdu("ip=a port=1 pcmk_host_list=node1", "a") + pdu("ip=b port=1 pcmk_host_list=node2", "b"),
  },
  {
    name: "boards whose addresses are the plugs",
    resources: pduOf(
      "port_as_ip=1 pcmk_host_map=node1:10.0.0.1;node2:10.0.0.2",
      "a",
      "fence_ipmilan",
    ),
  },
])("no shared-outlet warning: $name", ({ resources }) => expect(messages(resources)).toEqual([]));

const location = (text: string, inner = ""): string =>
  `<rsc_location id="l" ${text}>${inner}</rsc_location>`;
const rule = (score: string, operation: string): string =>
  `<rule id="r" score="${score}"><expression id="e" attribute="#uname" operation="${operation}" value="node2"/></rule>`;
const BOTH = pdu("port=1 pcmk_host_list=node1", "a") + pdu("port=2 pcmk_host_list=node2", "b");
const ONLY_NODE2 =
  /^fence device b may run only on node2 \(l\), which it is supposed to fence\. .* Allow/;
const NOWHERE = /^fence device b may run on no node.*, so it is not monitored/;

test.each([
  {
    name: "banned from the other node",
    constraints: location(`rsc="b" node="node1" score="-INFINITY"`),
    want: ONLY_NODE2,
  },
  {
    name: "by a rule",
    constraints: location(`rsc="b"`, rule("-INFINITY", "ne")),
    want: ONLY_NODE2,
  },
  {
    name: "by a pattern",
    constraints: location(`rsc-pattern="^b$" node="node1" score="-1"`),
    want: ONLY_NODE2,
  },
  {
    name: "by a set",
    constraints: location(
      `node="node1" score="-INFINITY"`,
      `<resource_set id="s"><resource_ref id="b"/></resource_set>`,
    ),
    want: ONLY_NODE2,
  },
  {
    name: "by a tag",
    constraints: location(`rsc="t" node="node1" score="-INFINITY"`),
    tags: `<tags><tag id="t"><obj_ref id="b"/></tag></tags>`,
    want: ONLY_NODE2,
  },
  {
    name: "nowhere",
    constraints:
      location(`rsc="b"`, rule("-INFINITY", "ne")) +
      location(`rsc="b"`, rule("-INFINITY", "eq")).replaceAll(/id="(.)"/g, `id="$12"`),
    want: NOWHERE,
  },
])("warns about a device that no surviving node may run: $name", ({ want, ...given }) => {
  const banned = /^no fence device can fence node2: a score of -INFINITY bans .* from b\./;
  const all = given.constraints.includes("-INFINITY") ? [banned, want] : [want];
  expect(messages(BOTH, given)).toEqual(all.map((one) => expect.stringMatching(one)));
});

test("warns about a device without a constraint in an opt-in cluster", () => {
  const constraints = location(`rsc="a" node="node2" score="0"`);
  const given = { options: "symmetric-cluster=false", constraints };
  expect(messages(BOTH, given)).toEqual([expect.stringMatching(NOWHERE)]);
});

test.each([
  {
    name: "its target is banned, as is usual",
    constraints: location(`rsc="b" node="node2" score="-INFINITY"`),
  },
  {
    name: "it only prefers its target",
    constraints: location(`rsc="b" node="node2" score="INFINITY"`),
  },
  {
    name: "the rule depends on a node attribute, which may change",
    constraints: location(`rsc="b"`, rule("-INFINITY", "ne").replace("#uname", "site")),
  },
])("no placement warning: $name", ({ constraints }) => {
  expect(messages(BOTH, { constraints })).toEqual([]);
});

test("a BMC that lists two nodes fences neither", () => {
  const why = "it controls a single machine, which could be any of node1, node2";
  expect(messages(board("bmc", "ip=10.0.0.9 pcmk_host_list=node1,node2"))).toEqual([
    expect.stringContaining(`can fence node1: bmc is never used, because ${why}. If node1`),
    expect.stringContaining("can fence node2"),
    expect.stringContaining(`fence device bmc is never used: ${why}`),
  ]);
});

test("a device that only waits for a crash, or tests a condition, fences no running node", () => {
  const given = { nodes: ["node1"] };
  const passive = /^no fence device can fence node1 while it runs: k cannot switch anything/;
  expect(messages(pduOf("verbose=1", "k", "fence_kdump"), given)).toEqual([
    expect.stringMatching(passive),
  ]);
  expect(messages(pduOf("ping_targets=gw", "k", "fence_heuristics_ping"), given)).toEqual([
    expect.stringMatching(passive),
    expect.stringMatching(/^fence device k is never used: it only tests a condition/),
  ]);
});

test.each([
  { actions: "reboot status monitor", want: null },
  { actions: "reboot monitor", want: /can never fence a node: .* no action "status"/ },
  { actions: "reboot status", want: /cannot be started: .* "monitor"/ },
  { actions: "status monitor", want: /is taken to isolate a node/ },
])("warns about an unlisted agent with the actions $actions", ({ actions, want }) => {
  const readings = new Map([["fence_x", { actions: actions.split(" "), isOnAutomatic: false }]]);
  const issues = fencingWarnings(rootOf(pdu("pcmk_host_list=node1,node2")), readings);
  expect(issues.filter(({ message }) => message.startsWith("fence device"))).toMatchObject(
    want === null ? [] : [{ place: { line: 7 }, message: expect.stringMatching(want) }],
  );
});

test.each([
  { parameter: "method=cycle", want: /ignores method=cycle: .* set quorate_cycle=true$/ },
  { parameter: "pcmk_off_action=reboot", want: /ignores pcmk_off_action=reboot/ },
  { parameter: "quorate_cycle=true", want: /reboots with an unverified cycle/ },
])("says how a BMC with $parameter reboots", ({ parameter, want }) => {
  const resources = board("bmc", `pcmk_host_list=node1 ${parameter}`);
  expect(messages(resources, { nodes: ["node1"] })).toEqual([expect.stringMatching(want)]);
});

test("warns that a custom reboot action is not verified", () => {
  expect(messages(pdu("pcmk_host_list=node1,node2 pcmk_reboot_action=cycle"))).toEqual([
    expect.stringMatching(
      /is trusted without verifying the power state, because pcmk_reboot_action=cycle/,
    ),
  ]);
});

const roleSet = (id: string, value: string): string =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-r" name="target-role" value="${value}"/></meta_attributes>`;
const withRole = (primitive: string, value = "Stopped"): string =>
  primitive.replace("</primitive>", `${roleSet("own", value)}</primitive>`);
const SHARED_PDU = pdu("pcmk_host_list=node1,node2");
const DUMMY = '<primitive id="x" class="ocf" provider="test" type="Dummy">';

test.each([
  { name: "its own target-role", resources: withRole(SHARED_PDU, "stopped") },
  { name: "its group", resources: `<group id="g">${roleSet("g", "Stopped")}${SHARED_PDU}</group>` },
  { name: "its clone", resources: `<clone id="c">${roleSet("c", "Stopped")}${SHARED_PDU}</clone>` },
  {
    name: "its template",
    resources: `<template id="t" class="stonith" type="fence_x">${roleSet("t", "Stopped")}</template>
      <primitive id="pdu" template="t"/>`,
  },
  {
    name: "a referenced set",
    resources: `${DUMMY}${roleSet("x", "Stopped")}</primitive>
      ${SHARED_PDU.replace("</primitive>", '<meta_attributes id-ref="x-m"/></primitive>')}`,
  },
  {
    name: "a referenced pair",
    resources: `${DUMMY}${roleSet("x", "Stopped")}</primitive>
      ${SHARED_PDU.replace("</primitive>", '<meta_attributes id="m"><nvpair id-ref="x-r"/></meta_attributes></primitive>')}`,
  },
  {
    name: "rsc_defaults",
    resources: SHARED_PDU,
    tags: `<rsc_defaults>${roleSet("d", "Stopped")}</rsc_defaults>`,
  },
])("a device that is disabled by $name is not used", ({ resources, tags }) => {
  expect(fenceDevices(rootOf(resources, { tags }))).toEqual([]);
});

test("uses an enabled device inside a disabled group", () => {
  const group = `<group id="g">${roleSet("g", "Stopped")}${withRole(SHARED_PDU, "Started")}</group>`;
  expect(fenceDevices(rootOf(group)).map(({ id }) => id)).toEqual(["pdu"]);
});

test("a warning names each node that a disabled device leaves without fencing", () => {
  expect(messages(withRole(SHARED_PDU) + pdu("pcmk_host_list=node1", "ipmi"))).toEqual([
    "no fence device can fence node2: pdu is disabled. If node2 is lost, its resources do not " +
      "start elsewhere. Run `quorate resource enable pdu`",
  ]);
  expect(messages(withRole(SHARED_PDU) + pdu("pcmk_host_list=node1,node2", "ipmi"))).toEqual([]);
});

test("a disabled device makes its whole topology level unusable", () => {
  const tags = `<fencing-topology>
    <fencing-level id="l" target="node1" index="1" devices="pdu,second"/></fencing-topology>`;
  const resources = withRole(SHARED_PDU) + pdu("pcmk_host_list=node1,node2", "second");
  expect(messages(resources, { tags })).toEqual([
    expect.stringMatching(/^no fence device can fence node1: pdu is disabled/),
  ]);
});

test("the parameter switch tells equal outlet numbers apart", () => {
  const first = pdu("ip=10.0.0.9 pcmk_host_map=node1:2:3", "a");
  const second = (unit: number): string =>
    pdu(`ip=10.0.0.9 switch=${unit} pcmk_host_map=node2:3`, "b");
  expect(messages(first + second(1))).toEqual([]);
  expect(messages(first + second(2))).toEqual([expect.stringContaining("the same plug 3")]);
});

test("a redfish device fences one node at most, and systems_uri tells machines apart", () => {
  const bmc = (id: string, parameters: string): string =>
    pdu(`ip=10.0.0.9 ${parameters}`, id).replace("fence_x", "redfish");
  const both = fenceDevices(rootOf(bmc("a", "pcmk_host_list=node1,node2")));
  expect(both).toMatchObject([{ context: { soleTarget: { kind: "unclear" } } }]);

  const first = bmc("a", "pcmk_host_list=node1 systems_uri=/Systems/1");
  const second = (system: string): string => bmc("b", `pcmk_host_list=node2 systems_uri=${system}`);
  expect(messages(first + second("/Systems/2"))).toEqual([]);
  expect(messages(first + second("/Systems/1/"))).toEqual([
    expect.stringContaining("switches the same machine for node2"),
  ]);
});
