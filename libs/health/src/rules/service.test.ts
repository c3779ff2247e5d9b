/**
 * Tests which conditions the scheduler reports as problems (findings). A state that an
 * administrator requested is not a problem.
 */
import { parseCib } from "@quorate/cib";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { ACCEPTED_DOCUMENT } from "../acceptance.ts";
import { blocksWork, healthReport, verdictOf } from "../report.ts";
import { decisionFindings, unmonitoredFindings } from "./service.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

interface Sketch {
  /** Node names, such as `n1 n2- n3! n4~`. `-` means offline, `!` standby, and `~` joining. */
  readonly nodes?: string;
  readonly resources: string;
  readonly constraints?: string;
  readonly options?: string;
  /** History entries, each in the form `task resource node rc`. */
  readonly history?: readonly string[];
  /** Transient attributes of n1. */
  readonly attributes?: Readonly<Record<string, string>>;
}

function pairs(id: string, values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value], at) => `<nvpair id="${id}${at}" name="${name}" value="${value}"/>`)
    .join("");
}

function primitive(id: string, meta: Readonly<Record<string, string>> = {}, more = ""): string {
  const attributes = `<meta_attributes id="${id}-m">${pairs(`${id}-m`, meta)}</meta_attributes>`;
  return `<primitive id="${id}" class="ocf" provider="t" type="Dummy">${attributes}${more}</primitive>`;
}

function entryOf(line: string): {
  readonly node: string;
  readonly resource: string;
  readonly xml: string;
} {
  const [task = "", resource = "", node = "", rc = "0"] = line.split(" ");
  const xml = `<lrm_rsc_op id="${resource}_last_0" operation_key="${resource}_${task}_0" operation="${task}" interval="0"
    call-id="5" rc-code="${rc}" op-status="${rc === "0" || rc === "7" ? 0 : 4}" transition-key="1:1:${task === "monitor" ? 7 : 0}:x" last-rc-change="${NOW_MS / 1_000 - 60}"/>`;
  return { node, resource, xml };
}

function findings({
  nodes = "n1 n2",
  resources,
  constraints = "",
  options = "",
  history = [],
  attributes = {},
}: Sketch): string[] {
  const entries = history.map(entryOf);
  const names = nodes.split(" ").map((word) => ({ name: word.slice(0, 2), mark: word.slice(2) }));
  const states = names.map(({ name, mark }) => {
    const joining = 'in_ccm="true" crmd="online" join="down" expected="down"';
    const state =
      mark === "~"
        ? joining
        : mark === "-"
          ? 'in_ccm="false" crmd="offline" join="down" expected="down"'
          : 'in_ccm="true" crmd="online" join="member" expected="member"';
    const known = entries
      .filter(({ node }) => node === name)
      .map(
        ({ resource, xml }) =>
          `<lrm_resource id="${resource}" class="ocf" provider="t" type="Dummy">${xml}</lrm_resource>`,
      );
    const transient =
      name === "n1"
        ? `<transient_attributes id="n1"><instance_attributes id="t">${pairs("t", attributes)}</instance_attributes></transient_attributes>`
        : "";
    return `<node_state id="${name}" uname="${name}" ${state}>${transient}<lrm id="${name}"><lrm_resources>${known.join("")}</lrm_resources></lrm></node_state>`;
  });
  const listed = names.map(
    ({ name, mark }) =>
      `<node id="${name}" uname="${name}">${mark === "!" ? `<instance_attributes id="${name}-a">${pairs(`${name}-a`, { standby: "on" })}</instance_attributes>` : ""}</node>`,
  );
  const cib =
    parseCib(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config><cluster_property_set id="o">${pairs("o", { "stonith-enabled": String(nodes.includes("~")) })}${options}</cluster_property_set></crm_config>
    <nodes>${listed.join("")}</nodes><resources>${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status>${states.join("")}</status></cib>`);
  if (!cib.ok) throw new Error(JSON.stringify(cib.error));
  const found = decisionFindings(schedule(cib.value.cib, NOW_MS, "acted"));
  return found.map(
    ({ kind, severity, text, delayMs }) =>
      `${severity} ${kind}${delayMs === undefined ? "" : ` after ${delayMs} ms`}: ${text}`,
  );
}

const FAILED = {
  history: ["start web n1 1"],
  attributes: { "fail-count-web#start_0": "INFINITY", "last-failure-web#start_0": "1" },
};
const ban = (id: string, rsc: string, node: string): string =>
  `<rsc_location id="${id}" rsc="${rsc}" node="${node}" score="-INFINITY"/>`;
const DEVICE_FOR_N2 = {
  resources: '<primitive id="bmc" class="stonith" type="t"/>',
  constraints: ban("a", "bmc", "n2"),
};
const LEAVING = { shutdown: "1" };
const promotable = (operations = ""): string =>
  `<clone id="c"><meta_attributes id="cm">${pairs("cm", { promotable: "true" })}</meta_attributes>${primitive("db", {}, operations)}</clone>`;

const STOPPED = expect.stringMatching(/^critical resource-stopped: web /);
const rule = (test: string, { id = "l", rsc = "web", more = 'score="-INFINITY"' } = {}): string =>
  `<rsc_location id="${id}" rsc="${rsc}"><rule id="r" ${more}>${test}</rule></rsc_location>`;
const NO_PING = '<expression id="e" attribute="pingd" operation="not_defined"/>';
const ELSEWHERE = '<expression id="e" attribute="#uname" operation="ne" value="n9"/>';
const SINCE = '<date_expression id="e" operation="gt" start="2020-01-01"/>';
const OF_ROLE = { rsc: "c", more: 'score="-INFINITY" role="Promoted"' };
const WEB = { resources: primitive("web") };
const PAIR = {
  resources: promotable(),
  history: ["start db n1", "start db n2"],
  attributes: { "master-db": "10" },
};
const UNIQUE = {
  resources: `<clone id="c"><meta_attributes id="cm">${pairs("cm", { "globally-unique": "true" })}</meta_attributes>${primitive("queue")}</clone>`,
  history: ["start queue:0 n1"],
};
const option = (name: string, value: string): string => pairs("x", { [name]: value });
const order = (first: string, next: string): string =>
  `<rsc_order id="then" first="${first}" then="${next}"/>`;
const LOST_PING = '<expression id="e" attribute="pingd" operation="eq" value="0"/>';
const CUT_OFF = { constraints: rule(LOST_PING), attributes: { pingd: "0" } };
const REPORTS_ONLY = '<rsc_location id="a" rsc="c" role="Promoted" node="n2" score="-INFINITY"/>';
const UNPROMOTED = expect.stringMatching(/^critical resource-unpromoted/);
const barred = (ids: string) =>
  expect.stringMatching(`^warning redundancy: n. cannot take ${ids}: .* l .*pingd`);
const hana = (score: string): Sketch => ({
  resources: promotable().replace("Dummy", "SAPHanaController"),
  constraints: REPORTS_ONLY.replace("-INFINITY", "150"),
  attributes: { "master-db": score },
});

test.each<{ name: string; given: Sketch; want: readonly unknown[] }>([
  {
    name: "a resource that is about to start is not a problem",
    given: { resources: primitive("web") },
    want: [],
  },
  {
    name: "on-fail=stop keeps it stopped",
    given: {
      resources: primitive(
        "web",
        {},
        '<operations><op id="s" name="start" interval="0" on-fail="stop"/></operations>',
      ),
      ...FAILED,
    },
    want: [expect.stringMatching(/^critical resource-stopped: .*on-fail is stop.*cleanup web$/)],
  },
  {
    name: "it failed on the only node that is left",
    given: { nodes: "n1 n2-", resources: primitive("web"), ...FAILED },
    want: [
      expect.stringMatching(
        /^critical resource-stopped: web should be running but is stopped: no node can run it: .*n1: .*quorate why web$/,
      ),
    ],
  },
  {
    name: "it failed on one node, and runs on the other",
    given: { resources: primitive("web"), ...FAILED },
    want: [
      expect.stringMatching(
        /^warning resource-banned: web is banned from n1: .*quorate resource cleanup web$/,
      ),
    ],
  },
  {
    name: "it is active on two nodes",
    given: { resources: primitive("web"), history: ["start web n1 0", "start web n2 0"] },
    want: [
      expect.stringMatching(
        /^critical resource-multiple-active: web is active on several nodes \(n1, n2\).*quorate preflight/,
      ),
    ],
  },
  {
    name: "it is active on two nodes, and multiple-active is block",
    given: {
      resources: primitive("web", { "multiple-active": "block" }),
      history: ["start web n1 0", "start web n2 0"],
    },
    want: [expect.stringMatching(/^critical resource-blocked: web is active on several nodes/)],
  },
  {
    name: "intended: a clone is active on two nodes",
    given: {
      resources: `<clone id="all">${primitive("web")}</clone>`,
      history: ["start web n1 0", "start web n2 0"],
    },
    want: [],
  },
  {
    name: "a stop failed, and nothing can fence",
    given: { resources: primitive("web"), history: ["stop web n1 1"] },
    want: [
      expect.stringMatching(/^critical resource-blocked: web is blocked: stop of web on n1 failed/),
    ],
  },
  {
    name: "all nodes are gone but one in standby",
    given: { nodes: "n1! n2-", resources: primitive("web") },
    want: [expect.stringMatching(/^critical resource-stopped/)],
  },
  {
    name: "a node is joining that may take it",
    given: {
      nodes: "n1 n2~",
      resources: `${primitive("web")}<primitive id="pdu" class="stonith" type="t"/>`,
      ...FAILED,
    },
    // The DC reports the first only if the node does not take it
    want: [STOPPED, expect.stringMatching(/^warning resource-banned/)],
  },
  {
    name: "intended: target-role",
    given: { resources: primitive("web", { "target-role": "Stopped" }) },
    want: [],
  },
  {
    name: "intended: all nodes in standby",
    given: { nodes: "n1! n2!", resources: primitive("web") },
    want: [],
  },
  {
    name: "it is banned from all nodes",
    given: {
      resources: primitive("web"),
      constraints: ban("a", "web", "n1") + ban("b", "web", "n2"),
    },
    want: [STOPPED],
  },
  {
    name: "a forgotten ban and a standby leave it no node",
    given: { ...WEB, nodes: "n1 n2!", constraints: ban("cli-ban-web-on-n1", "web", "n1") },
    want: [expect.stringMatching(/^critical resource-stopped: web .*cli-ban-web-on-n1/)],
  },
  {
    name: "one node is in standby, and the ban of the other will expire",
    given: { ...WEB, nodes: "n1 n2!", constraints: rule(SINCE, { id: "cli-ban-web-on-n1" }) },
    want: [STOPPED],
  },
  {
    name: "a schedule keeps it off one node, and a forgotten ban off the other",
    given: {
      ...WEB,
      constraints:
        rule(SINCE + '<expression id="u" attribute="#uname" operation="eq" value="n2"/>') +
        ban("cli-ban-web-on-n1", "web", "n1"),
    },
    want: [STOPPED],
  },
  {
    name: "intended: a schedule keeps it off all nodes, whatever else bans it",
    given: { ...WEB, constraints: rule(SINCE) + ban("cli-ban-web-on-n1", "web", "n1") },
    want: [],
  },
  {
    name: "intended: it expects no failover, and its only node is in standby",
    given: {
      nodes: "n1 n2!",
      resources: primitive("web", { "expect-failover": "false" }),
      constraints: ban("a", "web", "n1"),
    },
    want: [],
  },
  {
    name: "intended: its ticket is not granted",
    given: { ...WEB, constraints: '<rsc_ticket id="k" rsc="web" ticket="site"/>' },
    want: [],
  },
  {
    name: "intended: a date rule admits it nowhere in an opt-in cluster",
    given: {
      ...WEB,
      options: option("symmetric-cluster", "false"),
      constraints: rule(SINCE.replace("2020", "2030"), { more: 'score="1"' }),
    },
    want: [],
  },
  {
    name: "intended: a date rule bans the promotion",
    given: { ...PAIR, constraints: rule(SINCE, OF_ROLE) },
    want: [],
  },
  {
    name: "intended: not managed",
    given: { nodes: "n1-", resources: primitive("web", { "is-managed": "false" }) },
    want: [],
  },
  {
    name: "intended: its colocation primary is disabled",
    given: {
      resources: primitive("db", { "target-role": "Stopped" }) + primitive("web"),
      constraints: '<rsc_colocation id="c" rsc="web" with-rsc="db" score="INFINITY"/>',
    },
    want: [],
  },
  {
    name: "a group member is disabled, so later members stay stopped",
    given: {
      resources: `<group id="g">${primitive("ip", { "target-role": "Stopped" })}${primitive("web")}</group>`,
    },
    want: [],
  },
  {
    name: "a group is reported once, naming the failed member",
    given: {
      nodes: "n1 n2-",
      resources: `<group id="g">${primitive("ip")}${primitive("web")}${primitive("mail")}</group>`,
      ...FAILED,
    },
    want: [
      expect.stringMatching(/^critical resource-stopped: web should be running but is stopped/),
    ],
  },
  {
    name: "a clone instance is missing because its node is offline",
    given: { nodes: "n1 n2-", resources: `<clone id="c">${primitive("web")}</clone>` },
    want: [],
  },
  {
    name: "an instance of a unique clone is missing because its node is offline",
    given: { ...UNIQUE, nodes: "n1 n2-" },
    want: [expect.stringMatching(/^critical resource-stopped: queue:1 /)],
  },
  {
    name: "intended: standby and a ban leave no room for instances of a unique clone",
    given: { ...UNIQUE, nodes: "n1 n2! n3", constraints: ban("a", "c", "n3") },
    want: [],
  },
  {
    name: "a unique clone that lacks room does not excuse its dependent",
    given: {
      ...UNIQUE,
      nodes: "n1 n2!",
      resources: UNIQUE.resources + primitive("web"),
      constraints: rule(NO_PING) + order("c", "web"),
    },
    want: [STOPPED],
  },
  {
    name: "no instance is promoted",
    given: {
      resources: promotable(),
      history: ["start db n1", "start db n2"],
      attributes: { "master-db": "-1" },
    },
    want: [
      expect.stringMatching(
        /^critical resource-unpromoted: c is running, but no instance is promoted: /,
      ),
    ],
  },
  {
    name: "a clone that starts gets the time for its start and four monitors to be promoted",
    given: {
      resources: promotable(`<operations><op id="s" name="start" interval="0" timeout="60s"/>
        <op id="m" name="monitor" interval="10s"/></operations>`),
    },
    want: [expect.stringMatching(/^critical resource-unpromoted after 100000 ms: /)],
  },
  {
    name: "a clone that starts after a failure gets no time",
    given: { resources: promotable(), history: ["start db n1 1"] },
    want: [expect.stringMatching(/^critical resource-unpromoted: /)],
  },
  {
    name: "the address of the promoted instance is not reported beside its clone",
    given: {
      resources: promotable() + primitive("ip"),
      constraints:
        '<rsc_colocation id="at" rsc="ip" with-rsc="c" with-rsc-role="Promoted" score="INFINITY"/>',
    },
    want: [expect.stringMatching(/^critical resource-unpromoted after /)],
  },
  {
    name: "intended: the only node that may run a fence device is leaving",
    given: { ...DEVICE_FOR_N2, attributes: LEAVING },
    want: [],
  },
  {
    name: "intended: the only node that may run a fence device has left",
    given: { ...DEVICE_FOR_N2, nodes: "n1- n2", attributes: LEAVING },
    want: [],
  },
  {
    name: "the only node that may run a fence device was fenced",
    given: { ...DEVICE_FOR_N2, nodes: "n1- n2" },
    want: [expect.stringMatching(/^critical resource-stopped: bmc /)],
  },
  {
    name: "the only node that may run a service has left",
    given: {
      nodes: "n1- n2",
      resources: primitive("web"),
      constraints: ban("a", "web", "n2"),
      attributes: LEAVING,
    },
    want: [expect.stringMatching(/^critical resource-stopped: web /)],
  },
  {
    name: "a ping rule bans it everywhere",
    given: { ...WEB, constraints: rule(NO_PING) },
    want: [STOPPED],
  },
  {
    name: "a ping rule admits it nowhere in an opt-in cluster",
    given: {
      ...WEB,
      options: option("symmetric-cluster", "false"),
      constraints: rule(NO_PING.replace("not_", ""), { more: 'score="1"' }),
    },
    want: [STOPPED],
  },
  {
    name: "its only constraint in an opt-in cluster names an unknown node",
    given: {
      ...WEB,
      options: option("symmetric-cluster", "false"),
      constraints: '<rsc_location id="home" rsc="web" node="nn1" score="100"/>',
    },
    want: [expect.stringMatching(/^critical resource-stopped: web /)],
  },
  {
    name: "its only node is unhealthy",
    given: {
      ...WEB,
      nodes: "n1",
      options: option("node-health-strategy", "migrate-on-red"),
      attributes: { "#health-disk": "red" },
    },
    want: [STOPPED, expect.stringMatching(/^warning node-health/)],
  },
  {
    name: "only the root of an outage is reported",
    given: {
      resources: primitive("web") + primitive("proxy"),
      constraints: rule(NO_PING) + order("web", "proxy"),
    },
    want: [STOPPED],
  },
  {
    name: "DRBD's handler bans the promotion",
    given: {
      ...PAIR,
      constraints: rule(ELSEWHERE, { ...OF_ROLE, id: "drbd-fence-by-handler-r0" }),
    },
    want: [expect.stringMatching(/^critical resource-unpromoted: .*drbd-fence/)],
  },
  {
    name: "an administrator bans the promotion everywhere",
    given: { ...PAIR, constraints: rule(ELSEWHERE, OF_ROLE) },
    want: [UNPROMOTED],
  },
  {
    name: "intended: a date rule",
    given: {
      ...WEB,
      constraints: rule('<date_expression id="e" operation="gt" start="2020-01-01"/>'),
    },
    want: [],
  },
  {
    name: "intended: stop-all-resources",
    given: { ...WEB, options: option("stop-all-resources", "true") },
    want: [],
  },
  {
    name: "one node is in standby, and a ping rule bans the other",
    given: { ...WEB, nodes: "n1! n2", constraints: rule(NO_PING), attributes: { pingd: "1" } },
    want: [STOPPED],
  },
  {
    name: "the only node with the configured attribute of its rule is in standby",
    given: { ...WEB, nodes: "n1! n2", constraints: rule(NO_PING.replace("pingd", "standby")) },
    want: [STOPPED],
  },
  {
    name: "a preference against a standby does not hide its negative score",
    given: {
      ...PAIR,
      attributes: { "master-db": "-1000" },
      constraints: `
      <rsc_location id="a" rsc="c" role="Promoted" node="n1" score="-50"/>
      <rsc_location id="b" rsc="c" role="Promoted" node="n2" score="50"/>`,
    },
    want: [expect.stringMatching(/^warning redundancy .* on n1 cannot be promoted/)],
  },
  {
    name: "intended: it is ordered after a disabled resource",
    given: {
      resources: primitive("web") + primitive("db", { "target-role": "Stopped" }),
      constraints: order("db", "web"),
    },
    want: [],
  },
  {
    name: "intended: a promotable clone is disabled, and its address follows",
    given: {
      ...PAIR,
      resources:
        promotable().replace("<nvpair", `${option("target-role", "Stopped")}$&`) + primitive("ip"),
      constraints:
        '<rsc_colocation id="at" rsc="ip" with-rsc="c" with-rsc-role="Promoted" score="INFINITY"/>',
    },
    want: [],
  },
  {
    name: "a standby has no promotion score",
    given: PAIR,
    want: [expect.stringMatching(/^warning redundancy after 60000 ms: c on n2 cannot be promoted/)],
  },
  {
    name: "intended: a standby is banned from the promoted role",
    given: { ...PAIR, constraints: rule(ELSEWHERE.replace("n9", "n1"), OF_ROLE) },
    want: [],
  },
  {
    name: "a negative score is named once",
    given: { ...PAIR, nodes: "n1", attributes: { "master-db": "-1000" } },
    want: [expect.stringContaining("no instance is promoted: its promotion score is -1000. For")],
  },
  {
    name: "a ping rule stops the primary, and the other copy is never promoted",
    given: {
      ...PAIR,
      constraints: REPORTS_ONLY + rule(LOST_PING, { rsc: "c" }),
      attributes: { pingd: "0" },
    },
    want: [UNPROMOTED],
  },
  {
    name: "the primary's node is lost, and the other copy is never promoted",
    given: { resources: promotable(), nodes: "n1- n2", constraints: REPORTS_ONLY },
    want: [UNPROMOTED],
  },
  {
    name: "the primary's node is in standby, and the other copy is never promoted",
    given: { ...PAIR, nodes: "n1! n2", constraints: REPORTS_ONLY },
    want: [UNPROMOTED],
  },
  {
    name: "the promotion is banned on a lost node too",
    given: { ...PAIR, nodes: "n1 n2 n3-", constraints: rule(ELSEWHERE, OF_ROLE) },
    want: [UNPROMOTED],
  },
  {
    name: "an unmanaged resource that has stopped does not excuse its dependent",
    given: {
      resources: `<group id="g">${primitive("fs", { "is-managed": "false" })}${WEB.resources}</group>`,
    },
    want: [STOPPED],
  },
  {
    name: "intended: it follows an unmanaged resource that is disabled",
    given: {
      resources:
        primitive("fs", { "is-managed": "false", "target-role": "Stopped" }) + WEB.resources,
      constraints: order("fs", "web"),
    },
    want: [],
  },
  {
    name: "a date does not turn a ping rule into a request",
    given: {
      ...WEB,
      constraints: rule(`${NO_PING}<date_expression id="d" operation="gt" start="2020-01-01"/>`),
    },
    want: [STOPPED],
  },
  { name: "a ping rule bars the spare", given: { ...WEB, ...CUT_OFF }, want: [barred("web")] },
  {
    name: "a ping rule stops half of a clone",
    given: { ...CUT_OFF, resources: `<clone id="web">${primitive("httpd")}</clone>` },
    want: [barred("web")],
  },
  {
    name: "a ping rule bars the promotion of the standby",
    given: {
      ...PAIR,
      attributes: { "master-db": "10", pingd: "1" },
      constraints: rule(NO_PING, OF_ROLE),
    },
    want: [barred("c")],
  },
  {
    name: "one rule that bars several services is one warning",
    given: {
      ...CUT_OFF,
      resources: WEB.resources + primitive("web2"),
      constraints: rule(LOST_PING).replace("rsc=", "rsc-pattern="),
    },
    want: [barred("web, web2")],
  },
  {
    name: "intended: the barred node is banned for the service's disk anyway",
    given: {
      ...CUT_OFF,
      resources: primitive("fs") + WEB.resources,
      constraints: `${rule(LOST_PING)}${ban("a", "fs", "n1")}
        <rsc_colocation id="c" rsc="web" with-rsc="fs" score="INFINITY"/>`,
    },
    want: [],
  },
  {
    name: "intended: a rule follows the role that a database publishes",
    given: {
      ...WEB,
      constraints: rule(LOST_PING.replace("pingd", "readable")),
      attributes: { readable: "0" },
    },
    want: [],
  },
  { name: "intended: a worker of SAP HANA's primary site", given: hana("-10000"), want: [] },
  { name: "intended: a worker of SAP HANA's secondary site", given: hana("-12200"), want: [] },
  {
    name: "a worker of SAP HANA whose replication has failed",
    given: hana("-22200"),
    want: [expect.stringMatching(/^warning redundancy/)],
  },
  {
    name: "a disabled alternative excuses nothing",
    given: {
      resources: primitive("a", { "target-role": "Stopped" }) + primitive("b") + WEB.resources,
      constraints: `${rule(NO_PING)}<rsc_order id="any">
        <resource_set id="s1" sequential="false" require-all="false">
        <resource_ref id="a"/><resource_ref id="b"/></resource_set>
        <resource_set id="s2"><resource_ref id="web"/></resource_set></rsc_order>`,
    },
    want: [STOPPED],
  },
  {
    name: "a resource that cannot stop does not stand for the outage of its dependent",
    given: {
      resources: `<group id="g">${primitive("fs")}${primitive("app", { "is-managed": "false" })}</group>${WEB.resources}`,
      constraints: rule(NO_PING, { rsc: "fs" }) + order("fs", "web"),
      history: ["start fs n1", "start app n1"],
    },
    want: [STOPPED],
  },
  {
    name: "a clone that cannot stop under an unmanaged user still lacks its primary",
    given: {
      resources: `${promotable()}<group id="g">${primitive("fs")}${primitive("app", { "is-managed": "false" })}</group>`,
      constraints: rule(NO_PING, { rsc: "c" }) + order("c", "g"),
      history: ["start db n1", "start fs n2", "start app n2"],
    },
    want: [expect.stringMatching(/^critical resource-unpromoted: c /)],
  },
  {
    name: "a disabled alternative does not excuse the loss of an unmanaged one",
    given: {
      resources:
        primitive("a", { "target-role": "Stopped" }) +
        primitive("b", { "is-managed": "false" }) +
        WEB.resources,
      constraints: `<rsc_order id="any">
        <resource_set id="s1" sequential="false" require-all="false">
        <resource_ref id="a"/><resource_ref id="b"/></resource_set>
        <resource_set id="s2"><resource_ref id="web"/></resource_set></rsc_order>`,
    },
    want: [STOPPED],
  },
  {
    name: "a configured attribute counts as measured once a transient one overrides it",
    given: {
      ...WEB,
      nodes: "n1 n2 n3!",
      constraints: rule(LOST_PING.replace("pingd", "standby")),
      attributes: { standby: "0" },
    },
    want: [expect.stringMatching(/^warning redundancy: n1 cannot take web/)],
  },
])("$name", ({ given, want }) => {
  expect(findings(given)).toEqual(want);
});

test.each([
  { count: 2, accepted: [], want: "warning" },
  { count: 2, accepted: ["r0"], want: "warning" },
  { count: 2, accepted: ["r0", "r1"], want: "ok" },
  { count: 21, accepted: Array.from({ length: 20 }, (_, at) => `r${at}`), want: "warning" },
  { count: 21, accepted: Array.from({ length: 21 }, (_, at) => `r${at}`), want: "ok" },
  { count: 4_000, accepted: [], want: "warning" },
  { count: 4_000, accepted: [null], want: "ok" },
])("$count unmonitored resources hold no work, and are $want (%#)", ({ count, accepted, want }) => {
  const entries = accepted.map((subject) => ({
    kind: "unmonitored",
    subject,
    by: "root",
    untilMs: null,
  }));
  const replica = {
    documents: new Map([[ACCEPTED_DOCUMENT, { version: 1, text: JSON.stringify(entries) }]]),
  };
  const ids = Array.from({ length: count }, (_, at) => `r${at}`);
  const found = unmonitoredFindings(ids, replica, NOW_MS);
  const { conditions } = healthReport({ node: "n1", found, recorded: [], replica, wallMs: NOW_MS });
  expect([verdictOf(conditions), conditions.some(blocksWork)]).toEqual([want, false]);
  expect(conditions).toHaveLength(Math.min(count, 21));
});
