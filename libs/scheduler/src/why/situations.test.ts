/**
 * Typical `quorate why` questions. The full answers are in testdata/why/<name>.txt. Each situation
 * also lists the phrases that its answer must contain to name the cause.
 */
import { join } from "node:path";
import { type Cib, parseCib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { explainResource } from "./explain-resource.ts";
import { explanationLines } from "./format-explanation.ts";

const TESTDATA = join(import.meta.dirname, "../../testdata/why");
const NOW_MS = Date.UTC(2026, 0, 1, 12);
const FAILED_AT = NOW_MS / 1000 - 3600;

interface Situation {
  readonly question: string;
  readonly resource: string;
  readonly node?: string;
  readonly cib: Cib;
  /** Phrases that the answer must contain. `change` is the expected first suggestion. */
  readonly cause: readonly string[];
  readonly change: string | null;
}

interface Sketch {
  /** Node names, such as `n1 n2! n3-`. The suffix `!` means lost, and `-` means offline. */
  readonly nodes: string;
  readonly resources: string;
  /** The running resources, such as `db@n1`. */
  readonly running: string;
  readonly options?: string;
  readonly constraints?: string;
  readonly defaults?: string;
  /** Extra history entries. */
  readonly entries?: readonly (readonly [node: string, resource: string, entry: string])[];
  /** Transient attributes, by node. */
  readonly attributes?: Readonly<Record<string, string>>;
  /** Permanent attributes, by node. */
  readonly nodeAttributes?: Readonly<Record<string, string>>;
  readonly capacity?: string;
  readonly tickets?: string;
  readonly quorum?: boolean;
}

const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${inner}</primitive>`;
const meta = (id: string, pairs: string): string =>
  `<meta_attributes id="${id}-meta">${nvpairs(pairs, `${id}-meta`)}</meta_attributes>`;
const cpu = (id: string, amount: number): string =>
  `<utilization id="${id}-u">${nvpairs(`cpu=${amount}`, `${id}-u`)}</utilization>`;

function nvpairs(text: string, prefix: string): string {
  return text
    .split(" ")
    .filter((item) => item !== "")
    .map((item) => {
      const [name = "", value = ""] = item.split("=");
      return `<nvpair id="${prefix}-${name.replaceAll(/[^\w-]/g, ".")}" name="${name}" value="${value}"/>`;
    })
    .join("");
}

/** Builds a last-operation history entry, or a last-failure entry if `failed` is true. */
function entry(
  id: string,
  task: string,
  {
    rc = 0,
    expected = 0,
    call = 2,
    failed = false,
    reason = "",
    interval = 0,
    status = 0,
  }: {
    rc?: number;
    expected?: number;
    call?: number;
    failed?: boolean;
    reason?: string;
    interval?: number;
    status?: number;
  },
): string {
  const since = failed ? ` last-rc-change="${FAILED_AT}"` : "";
  const digest = task === "start" ? ' op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"' : "";
  return `<lrm_rsc_op id="${id}_last_${failed ? "failure_" : ""}0" operation_key="${id}_${task}_${interval}" operation="${task}" interval="${interval}" call-id="${call}" rc-code="${rc}" op-status="${status}" transition-key="1:1:${expected}:x" exit-reason="${reason}"${since}${digest}/>`;
}

function sketch({
  nodes,
  resources,
  running,
  options = "",
  constraints = "",
  defaults = "",
  entries = [],
  attributes = {},
  nodeAttributes = {},
  capacity = "",
  tickets = "",
  quorum = true,
}: Sketch): Cib {
  const names = nodes
    .split(" ")
    .map((name) => ({ name: name.replace(/\W/, ""), mark: name.replace(/\w+/, "") }));
  const ids = [...resources.matchAll(/<primitive id="([\w-]+)" class="ocf"/g)].map(
    (match) => match[1] ?? "",
  );
  const places = new Set(running.split(" "));
  const states = names
    .map(({ name, mark }) => {
      const seen =
        {
          "!": 'in_ccm="false" crmd="offline" join="down" expected="member"',
          "-": 'in_ccm="false" crmd="offline" join="down" expected="down"',
        }[mark] ?? 'in_ccm="true" crmd="online" join="member" expected="member"';
      const history =
        mark === "-"
          ? ""
          : ids
              .map((id) => {
                const more = entries
                  .filter(([node, resource]) => node === name && resource === id)
                  .map(([, , text]) => text)
                  .join("");
                const last = more.includes(`id="${id}_last_0"`)
                  ? ""
                  : places.has(`${id}@${name}`)
                    ? entry(id, "start", {})
                    : entry(id, "monitor", { rc: 7, expected: 7, call: 1 });
                return `<lrm_resource id="${id}" class="ocf" provider="test" type="Dummy">${last}${more}</lrm_resource>`;
              })
              .join("");
      const transient =
        attributes[name] === undefined
          ? ""
          : `<transient_attributes id="${name}"><instance_attributes id="t-${name}">${nvpairs(attributes[name], `t-${name}`)}</instance_attributes></transient_attributes>`;
      return `<node_state id="${name}" uname="${name}" ${seen}>${transient}<lrm id="${name}"><lrm_resources>${history}</lrm_resources></lrm></node_state>`;
    })
    .join("");
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="${quorum ? 1 : 0}">
    <configuration><crm_config><cluster_property_set id="cib-bootstrap-options">${nvpairs(options, "o")}</cluster_property_set></crm_config>
    <nodes>${names.map(({ name }) => `<node id="${name}" uname="${name}">${nodeAttributes[name] === undefined ? "" : `<instance_attributes id="${name}-a">${nvpairs(nodeAttributes[name], `${name}-a`)}</instance_attributes>`}${capacity === "" ? "" : `<utilization id="${name}-u">${nvpairs(capacity, `${name}-u`)}</utilization>`}</node>`).join("")}</nodes>
    <resources>${resources}<primitive id="device" class="stonith" type="test">${meta("device", "target-role=Stopped")}</primitive></resources>
    <constraints>${constraints}</constraints><rsc_defaults><meta_attributes id="defaults">${nvpairs(defaults, "d")}</meta_attributes></rsc_defaults></configuration>
    <status>${states}${tickets}</status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return loaded.value.cib;
}

const GROUP = `<group id="web">${primitive("web_ip")}${primitive("web_fs")}${primitive("web_server")}</group>`;

const PROMOTABLE = `<clone id="pg">${meta("pg", "promotable=true")}${primitive("db")}</clone>`;

const SITUATIONS: Readonly<Record<string, Situation>> = {
  "will-not-start": {
    question: "It will not start: the start failed on every node.",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "",
      entries: ["n1", "n2"].map(
        (node) =>
          [
            node,
            "db",
            `${entry("db", "stop", { call: 3 })}${entry("db", "start", { rc: 5, call: 2, failed: true, reason: "no such binary" })}`,
          ] as const,
      ),
      attributes: { n1: "fail-count-db#start_0=INFINITY", n2: "fail-count-db#start_0=INFINITY" },
    }),
    cause: [
      "db: runs nowhere, because db cannot run on any node: start of db failed: no such binary (rc=5, not installed)",
      "db has failed permanently on n1",
    ],
    change: "Fix the cause, then clean up the failures of db on n1",
  },
  "moves-without-reason": {
    question: "It moves although nothing is wrong where it runs.",
    resource: "mail",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${primitive("mail", meta("mail", "priority=0"))}`,
      running: "mail@n1",
      constraints: '<rsc_location id="mail-likes-n2" rsc="mail" node="n2" score="10"/>',
    }),
    cause: [
      "Move mail n1 -> n2",
      "but will not stay, because n1 has a lower score for mail than n2: 0 versus 10",
      "Nothing keeps mail on n1: its resource-stickiness is 0",
      "n2 has the highest score, 10: location constraint mail-likes-n2",
    ],
    change: "Remove location constraint mail-likes-n2 (mail on n2, score 10)",
  },
  "sticks-to-the-wrong-node": {
    question: "It should be on n1, which it prefers, and stays on n2.",
    resource: "web",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: GROUP,
      running: "web_ip@n2 web_fs@n2 web_server@n2",
      defaults: "resource-stickiness=200",
      constraints: '<rsc_location id="web-likes-n1" rsc="web" node="n1" score="100"/>',
    }),
    cause: [
      "n1 has a lower score for web_ip than n2: 100 versus 600",
      "200 (resource-stickiness: it runs there)",
    ],
    change: "Raise the score of location constraint web-likes-n1 from 100 to 601",
  },
  "group-half-up": {
    question: "Half of the group is up.",
    resource: "web",
    cib: sketch({
      nodes: "n1 n2-",
      resources: `<group id="web">${primitive("web_ip")}${primitive("web_fs", meta("web_fs", "migration-threshold=3"))}${primitive("web_server")}</group>`,
      running: "web_ip@n1",
      entries: [
        [
          "n1",
          "web_fs",
          `${entry("web_fs", "stop", { call: 5 })}${entry("web_fs", "monitor", { rc: 1, call: 4, failed: true, interval: 10_000, reason: "mount is read-only" })}`,
        ],
      ],
      attributes: {
        n1: `fail-count-web_fs#monitor_10000=3 last-failure-web_fs#monitor_10000=${FAILED_AT}`,
      },
    }),
    cause: [
      "only 1 of 3 members running, on n1; stopped: web_fs, web_server, because web_fs cannot run on any node",
      "it failed there 3 times, migration-threshold is 3",
      "mount is read-only",
    ],
    change: "Fix the cause, then clean up the failures of web_fs on n1",
  },
  "ban-left-by-a-move": {
    question: "n1 is back, but the group does not return to it.",
    resource: "web",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: GROUP,
      running: "web_ip@n2 web_fs@n2 web_server@n2",
      constraints:
        '<rsc_location id="cli-ban-web-on-n1" rsc="web" role="Started" node="n1" score="-INFINITY"/><rsc_location id="home" rsc="web" node="n1" score="1000"/>',
    }),
    cause: [
      "web: runs on n2, not on n1, because web_ip cannot use n1: location constraint cli-ban-web-on-n1",
    ],
    change: "Remove the ban cli-ban-web-on-n1 left by a move of web",
  },
  "blocked-by-a-failed-stop": {
    question: "The stop failed, and nothing happens any more.",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "db@n1",
      options: "stonith-enabled=false",
      entries: [
        [
          "n1",
          "db",
          `${entry("db", "stop", { rc: 1, call: 3, reason: "device is busy" })}${entry("db", "stop", { rc: 1, call: 3, failed: true, reason: "device is busy" })}`,
        ],
      ],
      attributes: { n1: `fail-count-db#stop_0=INFINITY last-failure-db#stop_0=${FAILED_AT}` },
    }),
    cause: [
      "db is blocked: stop of db on n1 failed: device is busy (rc=1, error)",
      "it may still be active there",
    ],
    change: "Fix the cause, then clean up the failures of db on n1",
  },
  "waits-for-fencing": {
    question: "Its node is lost, and it does not start on the other.",
    resource: "db",
    node: "n1",
    cib: sketch({ nodes: "n1 n2! n3", resources: primitive("db"), running: "db@n2" }),
    cause: [
      "db may still run on n2: peer is no longer part of the cluster. n2 has to be fenced before db may start elsewhere",
    ],
    change: null,
  },
  "no-quorum": {
    question: "Two nodes of three are gone, and the last one stops everything.",
    resource: "db",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2! n3!",
      resources: primitive("db"),
      running: "db@n1",
      quorum: false,
    }),
    cause: [
      "db: runs on n1, but will not stay, because the cluster has no quorum",
      "all resources are stopped (no-quorum-policy is stop)",
    ],
    change: "Bring back enough nodes for quorum",
  },
  "ticket-revoked": {
    question: "The other site has the ticket now.",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "",
      constraints: '<rsc_ticket id="db-needs-paris" rsc="db" ticket="paris" loss-policy="stop"/>',
      tickets:
        '<tickets><ticket_state id="paris" granted="false" last-granted="1767000000"/></tickets>',
    }),
    cause: ["db: runs nowhere, because db cannot run on any node: ticket paris is not granted"],
    change: "Grant ticket paris to this site",
  },
  "utilization-full": {
    question: "There is a free node, and it does not start there.",
    resource: "report",
    node: "n2",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${primitive("db", cpu("db", 6))}${primitive("web", cpu("web", 5))}${primitive("report", cpu("report", 4))}`,
      running: "db@n1 web@n2",
      options: "placement-strategy=utilization",
      capacity: "cpu=8",
    }),
    cause: ["not enough cpu: it needs 4, n2 has 3 left"],
    change:
      "Give n2 1 more cpu, or free that much on it (it has 8 cpu, 3 free, and report needs 4)",
  },
  "promoted-nowhere": {
    question: "The database runs everywhere and is promoted nowhere.",
    resource: "pg",
    cib: sketch({ nodes: "n1 n2", resources: PROMOTABLE, running: "db@n1 db@n2" }),
    cause: ["pg: runs on n1, n2, none promoted, because its promotion score is -1"],
    change:
      "Pin the promoted instance of pg to n1 until cleared, but only if the data there is up to date",
  },
  "not-promoted-here": {
    question: "n1 was to be the primary.",
    resource: "pg",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: PROMOTABLE,
      running: "db@n1 db@n2",
      attributes: { n1: "master-db=10", n2: "master-db=5" },
      constraints:
        '<rsc_location id="rather-not" rsc="pg" role="Promoted" node="n1" score="-INFINITY"/>',
    }),
    cause: [
      "not promoted on n1, because its promotion score is -INFINITY: location constraint rather-not",
      "> n2  5 = 5 (master-db: its promotion score there is 5)",
    ],
    change: "Remove location constraint rather-not (pg on n1, score -INFINITY)",
  },
  "address-without-a-primary": {
    question: "The address of the primary is gone.",
    resource: "address",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${PROMOTABLE}${primitive("address")}`,
      running: "db@n1 db@n2",
      constraints:
        '<rsc_colocation id="with-primary" rsc="address" with-rsc="pg" with-rsc-role="Promoted" score="INFINITY"/>',
    }),
    cause: [
      "address: runs nowhere, because address needs a promoted instance of pg, and there is none",
    ],
    change:
      "Pin the promoted instance of pg to n1 until cleared, but only if the data there is up to date",
  },
  "follows-the-primary": {
    question: "The address should be on n2.",
    resource: "address",
    node: "n2",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${PROMOTABLE}${primitive("address")}`,
      running: "db@n1 db@n2 address@n1",
      attributes: { n1: "master-db=10", n2: "master-db=5" },
      constraints:
        '<rsc_colocation id="with-primary" rsc="address" with-rsc="pg" with-rsc-role="Promoted" score="INFINITY"/>',
    }),
    cause: [
      "not on n2, because address needs a promoted instance of pg, and there is none on n2: promoted-max is 1",
    ],
    change:
      "Pin the promoted instance of pg to n2 until cleared, but only if the data there is up to date",
  },
  "to-be-fenced-for-it": {
    question: "The stop failed. What now?",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "db@n1",
      entries: [
        [
          "n1",
          "db",
          `${entry("db", "stop", { rc: 1, call: 3, reason: "device is busy" })}${entry("db", "stop", { rc: 1, call: 3, failed: true, reason: "device is busy" })}`,
        ],
      ],
      attributes: { n1: "fail-count-db#stop_0=INFINITY" },
    }),
    cause: [
      "db: runs on n1, FAILED",
      "once fencing of n1 completes",
      "n1 has to be fenced before db may start elsewhere",
    ],
    change: null,
  },
  "third-member": {
    question: "Why is the server of the group down?",
    resource: "web_server",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<group id="web">${primitive("web_ip")}${primitive("web_fs", meta("web_fs", "target-role=Stopped"))}${primitive("web_server")}</group>`,
      running: "web_ip@n1",
    }),
    cause: [
      "web_server: runs nowhere, because web_fs, on which web_server depends, is disabled: its target-role is Stopped",
    ],
    change: "Enable web_fs (its target-role is Stopped)",
  },
  "root-of-a-chain": {
    question: "It waits for something that waits for something.",
    resource: "app",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${primitive("app")}${primitive("db")}${primitive("disk", meta("disk", "target-role=Stopped"))}`,
      running: "",
      constraints:
        '<rsc_order id="db-first" first="db" then="app"/><rsc_colocation id="on-its-disk" rsc="db" with-rsc="disk" score="INFINITY"/>',
    }),
    cause: ["app: runs nowhere, because disk, on which app depends, is disabled"],
    change: "Enable disk (its target-role is Stopped)",
  },
  "one-of-a-set": {
    question: "One of two gateways is enough for it.",
    resource: "mail",
    cib: sketch({
      nodes: "n1 n2",
      resources: `${primitive("gate1", meta("gate1", "target-role=Stopped"))}${primitive("gate2", meta("gate2", "target-role=Stopped"))}${primitive("mail")}`,
      running: "",
      constraints:
        '<rsc_order id="any-gate"><resource_set id="gates" require-all="false" sequential="false"><resource_ref id="gate1"/><resource_ref id="gate2"/></resource_set><resource_set id="users"><resource_ref id="mail"/></resource_set></rsc_order>',
    }),
    cause: [
      "gate1, on which mail depends, is disabled",
      "because no resource of set gates can start",
    ],
    change: "Enable gate1 (its target-role is Stopped)",
  },
  "two-things-in-its-way": {
    question: "It was enabled, and still does not come to n1.",
    resource: "db",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "db@n2",
      defaults: "resource-stickiness=100",
      nodeAttributes: { n1: "standby=on" },
    }),
    cause: [
      "db: runs on n2, not on n1, because db cannot use n1: it is in standby",
      "No single change would make it run on n1, but these changes together would",
    ],
    change: null,
  },
  "failure-soon-forgotten": {
    question: "When will it come back to n1?",
    resource: "db",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db", meta("db", "migration-threshold=2 failure-timeout=2h")),
      running: "db@n2",
      constraints: '<rsc_location id="home" rsc="db" node="n1" score="50"/>',
      entries: [
        [
          "n1",
          "db",
          `${entry("db", "stop", { call: 5 })}${entry("db", "monitor", { rc: 7, call: 4, failed: true, interval: 10_000 })}`,
        ],
      ],
      attributes: {
        n1: `fail-count-db#monitor_10000=2 last-failure-db#monitor_10000=${FAILED_AT}`,
      },
    }),
    cause: [
      "it failed there 2 times, migration-threshold is 2",
      "the fail count expires at 2026-01-01 13:00:00 UTC",
    ],
    change: "Wait until 2026-01-01 13:00:01 UTC, when a failure expires or a date rule changes",
  },
  "only-at-night": {
    question: "It is not allowed on n1, and no one knows why.",
    resource: "report",
    node: "n1",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("report"),
      running: "report@n2",
      constraints:
        '<rsc_location id="by-day" rsc="report"><rule id="r" score="-INFINITY"><expression id="e" attribute="#uname" operation="eq" value="n1"/><date_expression id="d" operation="lt" end="2026-01-01 18:00:00Z"/></rule></rsc_location><rsc_location id="home" rsc="report" node="n1" score="50"/>',
    }),
    cause: ["location constraint by-day (node = n1 and date before 2026-01-01 18:00:00Z)"],
    change: "Wait until 2026-01-01 18:00:00 UTC, when a failure expires or a date rule changes",
  },
  "clone-misses-a-node": {
    question: "Is it everywhere?",
    resource: "ping",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<clone id="ping">${primitive("pinger")}</clone>`,
      running: "pinger@n1",
      entries: [
        [
          "n2",
          "pinger",
          `${entry("pinger", "stop", { call: 3 })}${entry("pinger", "start", { rc: 1, call: 2, failed: true, reason: "no route", status: 2 })}`,
        ],
      ],
      attributes: { n2: "fail-count-pinger#start_0=INFINITY" },
    }),
    cause: [
      "ping: runs on n1",
      "pinger cannot use n2: start of pinger failed: no route (rc=1, Timed Out)",
      "start of pinger on n2 timed out: no route, at",
    ],
    change: null,
  },
  "clone-on-both-nodes": {
    question: "Why is an instance on n2, which nobody prefers?",
    resource: "ping",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<clone id="ping">${primitive("pinger")}</clone>`,
      running: "pinger@n1 pinger@n2",
      constraints:
        '<rsc_location id="home" rsc="ping" node="n1" score="10"/><rsc_location id="other" rsc="ping" node="n2" score="5"/>',
    }),
    cause: ["n2 is the only node it can run on (n1: an instance is there already)"],
    change: null,
  },
  "only-one-instance": {
    question: "Why is the second member of the cloned group not on n2, too?",
    resource: "web_fs",
    node: "n2",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<clone id="webs">${meta("webs", "clone-max=1")}<group id="web">${primitive("web_ip")}${primitive("web_fs")}</group></clone>`,
      running: "web_ip@n1 web_fs@n1",
    }),
    cause: [
      "web_fs: runs on n1, not on n2, because the only instance is assigned to n1 (clone-max is 1)",
    ],
    change: "Allow webs one more instance (its clone-max is 1)",
  },
  "more-instances-than-places": {
    question: "There are to be five queues.",
    resource: "queues",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<clone id="queues">${meta("queues", "globally-unique=true clone-max=5 clone-node-max=2")}${primitive("queue")}</clone>`,
      running: "",
    }),
    cause: [
      "1 of 5 instances of queues cannot run: on every node, 2 instances are there already (clone-node-max is 2)",
    ],
    change: null,
  },
  "clone-banned-as-a-whole": {
    question: "Why is no second member of the cloned group on n2?",
    resource: "web",
    cib: sketch({
      nodes: "n1 n2",
      resources: `<clone id="webs"><group id="web">${primitive("web_ip")}${primitive("web_fs")}</group></clone>`,
      running: "web_ip@n1 web_fs@n1",
      constraints: '<rsc_location id="not-there" rsc="webs" node="n2" score="-INFINITY"/>',
    }),
    cause: [
      "web_fs is assigned to n1: n1 is the only node it can run on (n2: webs must not run there: location constraint not-there)",
    ],
    change: null,
  },
  "less-against-it": {
    question: "Why is it on n2?",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "db@n2",
      constraints: `<rsc_location id="both" rsc="db"><rule id="r" score="50"><expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>
        <rsc_location id="rather-not" rsc="db" node="n1" score="-20"/>`,
    }),
    cause: ["n2 has the highest score, 50; n1 scores lower: location constraint rather-not"],
    change: null,
  },
  "an-instance": {
    question: "The second instance is missing.",
    resource: "pinger:1",
    cib: sketch({
      nodes: "n1 n2-",
      resources: `<clone id="ping">${primitive("pinger")}</clone>`,
      running: "pinger@n1",
    }),
    cause: ["pinger:1: runs nowhere, because pinger cannot use n2: it is offline"],
    change: "Start the cluster services on n2",
  },
  "left-alone": {
    question: "It is no longer monitored.",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db"),
      running: "db@n1",
      nodeAttributes: { n1: "maintenance=true" },
    }),
    cause: ["db: runs on n1", "n1 is in maintenance: the cluster does not start or stop db there"],
    change: null,
  },
  "active-twice": {
    question: "It runs on both nodes.",
    resource: "db",
    cib: sketch({
      nodes: "n1 n2",
      resources: primitive("db", meta("db", "multiple-active=block")),
      running: "db@n1 db@n2",
    }),
    cause: [
      "db: is active on n1 and n2 at the same time",
      "its multiple-active is block: stop db manually on all nodes but one, then run `quorate resource cleanup db`",
    ],
    change: null,
  },
};

describe.each(Object.entries(SITUATIONS))(
  "%s",
  (name, { question, resource, node = null, cib, cause, change }) => {
    const explained = explainResource(cib, NOW_MS, { resource, node });
    if (!explained.ok) throw new Error(explained.error);
    const lines = explanationLines(explained.value);

    test("matches the golden answer", async () => {
      const asked = `${question}\n$ quorate why ${resource}${node === null ? "" : ` --node ${node}`}\n`;
      await expect(`${asked}\n${lines.join("\n")}\n`).toMatchFileSnapshot(
        join(TESTDATA, `${name}.txt`),
      );
    });

    test.each(cause)("names the cause: %s", (words) => expect(lines.join("\n")).toContain(words));

    test("suggests the expected change first", () =>
      expect(explained.value.change?.found[0]?.text ?? null).toBe(change));
  },
);
