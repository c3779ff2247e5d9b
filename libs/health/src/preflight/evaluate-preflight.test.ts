import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { type Fact, type NodeFacts, completeFacts } from "./node-facts.ts";
import { evaluatePreflight } from "./evaluate-preflight.ts";
import { failoverFindings } from "./failover-findings.ts";
import { preflightNeeds } from "./resource-needs.ts";
import type { PreflightInput } from "./preflight-input.ts";

const DISK = "/dev/disk/by-label/data";

function primitive(
  id: string,
  agent: string,
  parameters: Readonly<Record<string, string>>,
): string {
  const [standard, provider, type] = agent.split(":");
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="${standard}" provider="${provider}" type="${type}">
    <instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

const GROUP = `<group id="web">
  ${primitive("web_ip", "ocf:heartbeat:IPaddr2", { ip: "10.0.0.50" })}
  ${primitive("web_fs", "ocf:heartbeat:Filesystem", { device: DISK, password: "hidden" })}</group>`;

function needsOf(
  resources: string = GROUP,
  constraints = "",
  options = "",
): PreflightInput["needs"] {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config><nodes/>
    <resources>${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  const nodes = ["a", "b", "c"].map((name, at) => {
    return { name, address: `10.0.0.${at + 1}`, isWitness: false };
  });
  return preflightNeeds(parsed.value.cib, nodes);
}

const data: Fact<"devices"> = {
  name: DISK,
  path: "/dev/sdb1",
  bytes: 1_000,
  disk: "naa.600, partition 1",
  content: { type: "ext4", id: "7f3a", label: "data" },
};

function factsOf(node: string): NodeFacts {
  const number = "abcd".indexOf(node) + 1;
  const own = { address: `10.0.0.${number}`, prefix: 24 };
  const peers = ["a", "b", "c"].filter((name) => name !== node);
  return completeFacts({
    node,
    version: "1.2.0",
    featureLevel: FEATURE_LEVEL,
    hostname: node,
    upMs: number * 86_400_000,
    space: { path: "/var/lib/quorate", freeBytes: 9e9 },
    interfaces: [
      { name: "lo", mac: "00:00", addresses: [{ address: "127.0.0.1", prefix: 8 }] },
      { name: "eth0", mac: `02:0${number}`, addresses: [own] },
    ],
    names: ["a", "b", "c"].map((name, at) => ({ name, addresses: [`10.0.0.${at + 1}`] })),
    peers: peers.map((name) => ({
      node: name,
      links: ["lan", "nats"].map((link) => ({ link, isHeard: true })),
    })),
    devices: [data],
    volumeGroups: [],
    drbd: [],
    addresses: [{ address: "10.0.0.50", answeredBy: null, isRouter: false }],
    agents: ["ocf:heartbeat:IPaddr2", "ocf:heartbeat:Filesystem"].map((agent) => {
      return { agent, isThere: true, missing: [] };
    }),
    fenceAgents: [],
    alertAgents: [],
    problems: [],
  });
}

type Change = Partial<NodeFacts> | null;

/**
 * Evaluates three healthy nodes with `changes` applied. A null change means that the node does not
 * respond.
 */
function evaluate(
  changes: Readonly<Record<string, Change>>,
  more: Partial<PreflightInput> = {},
): readonly string[] {
  const nodes = ["a", "b", "c"].map((node) => {
    const change = changes[node] ?? {};
    const facts = changes[node] === null ? null : { ...factsOf(node), ...change };
    const clock = facts === null ? null : { aheadMs: 0, uncertaintyMs: 2 };
    return { node, facts, silence: facts === null ? "it is unreachable" : "", clock };
  });
  const links = [
    { name: "lan", port: 7694, multicast: null },
    { name: "nats", port: null, multicast: null },
  ];
  return evaluatePreflight({ needs: needsOf(), nodes, links, fencing: [], ...more })
    .filter(({ level }) => level !== "ok")
    .map(({ level, check, node, text }) => `${level} ${check} ${node ?? "-"}: ${text}`);
}

test("the disk of Filesystem-qla-monitor is checked too", () => {
  const resource = primitive("fs", "ocf:quorate:Filesystem-qla-monitor", { device: DISK });
  expect(needsOf(resource).devices).toMatchObject([{ name: DISK }]);
});

test("reports one ok row per check for a healthy cluster", () => {
  const nodes = ["a", "b", "c"].map((node) => {
    return { node, facts: factsOf(node), silence: "", clock: { aheadMs: 3, uncertaintyMs: 2 } };
  });
  const rows = evaluatePreflight({ needs: needsOf(), nodes, fencing: [] });
  expect(rows.map(({ check, level, text }) => `${level} ${check}: ${text}`)).toEqual([
    "ok answers: a, b and c",
    "ok names: host names match the node names and resolve correctly",
    "ok clocks: less than 4 ms apart",
    "ok links: all nodes exchange heartbeats on lan and nats",
    "ok devices: 1 device, the same on each node that may need it",
    "ok addresses: 1 address, which no other machine uses",
    "ok programs: 2 agents are installed, with the programs that they call",
    "ok fencing: the fence devices reported the power status of every node",
    `ok versions: Quorate 1.2.0 (feature level ${FEATURE_LEVEL}) on a, b and c`,
    "ok space: 8.3 GiB free or more; last boot: a, 24 h ago",
  ]);
});

const blank = { ...data, disk: null, content: { type: "", id: "", label: "" } };
const other = { ...data, content: { type: "ext4", id: "99", label: "data" } };
const peersWithout = (node: string, silent: readonly string[], link: string): Change => ({
  peers: factsOf(node).peers!.map((peer) => ({
    ...peer,
    links: peer.links.map((one) => ({
      ...one,
      isHeard: !(silent.includes(peer.node) && one.link === link),
    })),
  })),
});

test.each<{ name: string; changes: Readonly<Record<string, Change>>; want: readonly string[] }>([
  {
    name: "reports a node that does not respond",
    changes: { b: null },
    want: ["error answers b: could not be checked: it is unreachable"],
  },
  {
    name: "reports a different host name, ignoring case and domain",
    changes: { a: { hostname: "A.example.com" }, b: { hostname: "localhost" } },
    want: [
      "warning names b: its host name is localhost, which logs and some agents use instead of the node name",
    ],
  },
  {
    name: "reports a name that resolves wrongly, but accepts Debian's 127.0.1.1",
    changes: {
      a: { names: [{ name: "a", addresses: ["127.0.1.1"] }] },
      b: { names: [{ name: "a", addresses: ["127.0.0.1"] }] },
      c: {
        names: [
          { name: "a", addresses: null },
          { name: "b", addresses: [] },
        ],
      },
    },
    want: [
      "warning names b: the name a resolves to 127.0.0.1, which a does not have",
      "warning names c: looking up a takes seconds: the name server does not answer",
    ],
  },
  {
    name: "reports missing heartbeats, and a node that reaches no peer only once",
    changes: {
      a: peersWithout("a", ["c"], "nats"),
      b: peersWithout("b", ["c"], "nats"),
      c: peersWithout("c", ["a"], "lan"),
    },
    want: [
      "error links c: its heartbeats reach no other node on link nats",
      "error links c: receives no heartbeats from a on link lan",
    ],
  },
  {
    name: "reports the node whose disk differs from the majority",
    changes: { a: { devices: [other] } },
    want: [
      `error devices a: ${DISK} (web_fs) is not the same as on b: it holds ext4 "data" 99 instead of ext4 "data" 7f3a`,
    ],
  },
  {
    name: "reports a separate disk with a copy of the data",
    changes: { c: { devices: [{ ...data, disk: "naa.601, partition 1" }] } },
    want: [
      `error devices c: ${DISK} (web_fs) is not the same as on a: it is a different disk with a copy of the same data (naa.601, partition 1 instead of naa.600, partition 1)`,
    ],
  },
  {
    name: "accepts a multipath name or a serial number for the same disk",
    changes: {
      a: { devices: [{ ...data, disk: "mpath-3600, partition 1" }] },
      b: { devices: [{ ...data, disk: "QM00001" }] },
      c: { devices: [{ ...data, content: null }] },
    },
    want: [],
  },
  {
    name: "reports a blank disk if the other nodes see data",
    changes: { b: { devices: [blank] } },
    want: [
      `error devices b: ${DISK} (web_fs) is not the same as on a: it holds no recognised data instead of ext4 "data" 7f3a`,
    ],
  },
  {
    name: "warns about disks that cannot be identified",
    changes: { a: { devices: [blank] }, b: { devices: [blank] }, c: { devices: [blank] } },
    want: [`warning devices -: cannot verify that ${DISK} (web_fs) is the same disk on all nodes`],
  },
  {
    name: "reports a disk that the node cannot reach",
    changes: { b: { devices: [{ ...data, content: null, isUnreachable: true }] } },
    want: [`error devices b: web_fs needs ${DISK}, which cannot be read`],
  },
  {
    name: "reports a missing disk",
    changes: { b: { devices: [{ ...data, path: null, content: null, disk: null, bytes: null }] } },
    want: [`error devices b: web_fs needs ${DISK}, which does not exist`],
  },
  {
    name: "reports an address used by a machine outside the cluster",
    changes: {
      b: { addresses: [{ address: "10.0.0.50", answeredBy: "52:54:00", isRouter: false }] },
    },
    want: [
      "error addresses -: 10.0.0.50 (web_ip) is used by a machine outside the cluster with the hardware address 52:54:00",
    ],
  },
  {
    name: "warns if the router answers for the address",
    changes: { c: { addresses: [{ address: "10.0.0.50", answeredBy: "52:54", isRouter: true }] } },
    want: [
      "warning addresses -: the router answers for 10.0.0.50 (web_ip): it has that address or uses proxy ARP",
    ],
  },
  {
    name: "accepts an address that is active on a cluster node",
    changes: { b: { addresses: [{ address: "10.0.0.50", answeredBy: "02:01", isRouter: false }] } },
    want: [],
  },
  {
    name: "reports a missing network, ignoring the address's own /32",
    changes: {
      b: {
        interfaces: [
          { name: "eth0", mac: "02:02", addresses: [{ address: "10.0.0.50", prefix: 32 }] },
          { name: "eth1", mac: "02:12", addresses: [{ address: "10.0.1.2", prefix: 24 }] },
        ],
        names: [],
      },
      a: { names: [] },
      c: { names: [] },
    },
    want: ["error addresses b: no interface is in the network of 10.0.0.50, which web_ip needs"],
  },
  {
    name: "reports a missing program and a missing agent",
    changes: {
      a: {
        agents: [
          {
            agent: "ocf:heartbeat:Filesystem",
            isThere: true,
            missing: [{ name: "fuser", package: "psmisc" }],
          },
        ],
      },
      c: { agents: [{ agent: "ocf:heartbeat:IPaddr2", isThere: false, missing: [] }] },
    },
    want: [
      "error programs a: ocf:heartbeat:Filesystem needs the program fuser, which is not installed",
      "error programs c: web_ip needs ocf:heartbeat:IPaddr2, which is not installed",
    ],
  },
  {
    name: "reports a fence agent that lacks a program or does not run",
    changes: {
      a: {
        fenceAgents: [
          {
            agent: "fence_ipmilan",
            isThere: true,
            failure: null,
            missing: [{ parameter: "ipmitool_path", path: "/usr/bin/ipmitool" }],
          },
          { agent: "fence_apc", isThere: true, failure: "No module named pexpect", missing: [] },
        ],
      },
    },
    want: [
      "error programs a: fence_apc does not run: No module named pexpect",
      "error programs a: fence_ipmilan needs /usr/bin/ipmitool, which is not installed",
    ],
  },
  {
    name: "reports different versions and low disk space",
    changes: {
      a: { version: "1.1.0", featureLevel: LOWEST_LEVEL },
      b: { space: { path: "/data", freeBytes: 2 ** 28 } },
      c: { space: { path: "/data", freeBytes: 2 ** 20 } },
    },
    want: [
      "error space c: the disk with /data has only 1 MiB left",
      `warning versions a: runs Quorate 1.1.0 (feature level ${LOWEST_LEVEL}), ` +
        `but b runs 1.2.0 (feature level ${FEATURE_LEVEL})`,
      "warning space b: the disk with /data has only 256 MiB left",
    ],
  },
])("$name", ({ changes, want }) => {
  expect(evaluate(changes)).toEqual(want);
});

test.each([
  { aheadMs: 900, want: [] },
  { aheadMs: 1_090, want: [] }, // within the 100 ms measurement error
  {
    aheadMs: -4_300,
    want: [
      "warning clocks c: its clock is 4.2 s behind that of a: log and event timestamps will not line up",
    ],
  },
  {
    aheadMs: 300_100,
    want: [
      "error clocks c: its clock is 5 minutes ahead of that of b: tokens from other nodes may be rejected, and log timestamps will not line up",
    ],
  },
])("evaluates a clock that is $aheadMs ms ahead", ({ aheadMs, want }) => {
  const nodes = ["a", "b", "c"].map((node) => {
    const clock = { aheadMs: node === "c" ? aheadMs : 0, uncertaintyMs: 50 };
    return { node, facts: factsOf(node), silence: "", clock };
  });
  expect(evaluate({}, { nodes })).toEqual(want);
});

test("requires a node's name to resolve everywhere if the cluster reaches it by name", () => {
  const { nodes, ...needs } = needsOf();
  const byName = nodes.map((one) => (one.name === "a" ? { ...one, address: "a.lan" } : one));
  const changes = {
    b: { names: [{ name: "a", addresses: [] }] },
    c: { names: [{ name: "a", addresses: ["10.9.9.9"] }] },
  };
  expect(evaluate(changes, { needs: { ...needs, nodes: byName } })).toEqual([
    "error names b: the name a does not resolve",
    "error names c: the name a resolves to 10.9.9.9, which a does not have",
  ]);
});

test("checks a resource's requirements only on nodes that may run it", () => {
  const away = { path: null, bytes: null, disk: null, content: null };
  const agents = [{ agent: "ocf:heartbeat:Filesystem", isThere: false, missing: [] }];
  const changes = { c: { devices: [{ ...data, ...away }], agents } };
  const never = `<rsc_location id="l" rsc="web" node="c" score="-INFINITY"/>`;
  const only = `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">
    <expression id="e" attribute="#uname" operation="ne" value="a"/></rule></rsc_location>`;
  const optIn = `<nvpair id="s" name="symmetric-cluster" value="false"/>`;
  const some = `<rsc_location id="l" rsc="web" node="a" score="10"/>`;
  const byTime = `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">
    <date_expression id="e" operation="gt" start="2001-01-01"/></rule></rsc_location>`;
  const missing = [
    `error devices c: web_fs needs ${DISK}, which does not exist`,
    "error programs c: web_fs needs ocf:heartbeat:Filesystem, which is not installed",
  ];
  expect(evaluate(changes)).toEqual(missing);
  expect(evaluate(changes, { needs: needsOf(GROUP, never) })).toEqual([]);
  expect(evaluate(changes, { needs: needsOf(GROUP, only) })).toEqual([]);
  expect(evaluate(changes, { needs: needsOf(GROUP, some, optIn) })).toEqual([]);
  expect(evaluate(changes, { needs: needsOf(GROUP, byTime) })).toEqual(missing);
});

test("reports an address that is active on two nodes, unless it is cloned", () => {
  const ip = primitive("ip", "ocf:heartbeat:IPaddr2", { ip: "10.0.0.50" });
  const { interfaces } = factsOf("a");
  const held = { name: "eth0", mac: "02", addresses: [{ address: "10.0.0.50", prefix: 24 }] };
  const changes = {
    a: { interfaces: [...interfaces, held] },
    b: { interfaces: [held], names: [] },
    c: { interfaces: [...factsOf("c").interfaces, { ...held, name: "lo" }] },
  };
  expect(evaluate(changes, { needs: needsOf(ip) })).toEqual([
    "error addresses -: 10.0.0.50 (ip) is on a and b at the same time",
  ]);
  expect(evaluate(changes, { needs: needsOf(`<clone id="all">${ip}</clone>`) })).toEqual([]);
});

test("allows a missing volume that another resource activates, but compares its volume group", () => {
  const resources =
    primitive("vg", "ocf:heartbeat:LVM-activate", { vgname: "shared" }) +
    primitive("fs", "ocf:heartbeat:Filesystem", { device: "/dev/shared/data" });
  const needs = needsOf(resources);
  const volume = { name: "/dev/shared/data", path: null, bytes: null, disk: null, content: null };
  const groupOf = (id: string | null): Change => {
    return { devices: [volume], volumeGroups: [{ name: "shared", id }] };
  };
  expect(evaluate({ a: groupOf("1"), b: groupOf("2"), c: groupOf(null) }, { needs })).toEqual([
    "error devices b: the volume group shared (vg) is not the same as on a",
    "error devices c: the volume group shared (vg) does not exist",
  ]);
});

test("warns about a kernel device name and suggests a persistent name", () => {
  const device = "/dev/sdb1";
  const needs = needsOf(primitive("fs", "ocf:heartbeat:Filesystem", { device }));
  const nodes = ["a", "b"].map((node) => {
    const facts = { ...factsOf(node), devices: [{ ...data, name: device }] };
    return { node, facts, silence: "", clock: null };
  });
  const [row] = evaluatePreflight({ needs, nodes });
  expect(row).toMatchObject({
    level: "warning",
    text: "fs uses /dev/sdb1, which may refer to a different disk after a reboot",
    remedy: "configure the resource with /dev/disk/by-uuid/7f3a",
  });
});

test("reports only the problems of a joining node, compared with the members", () => {
  const clock = { aheadMs: 0, uncertaintyMs: 1 };
  const report = (node: string, change: Partial<NodeFacts> = {}): PreflightInput["nodes"][0] => {
    return { node, facts: { ...factsOf(node), ...change }, silence: "", clock };
  };
  const newcomer = { devices: [other], peers: null, agents: [] };
  const nodes = [report("a", { hostname: "x" }), report("d", newcomer)];
  expect(evaluate({}, { nodes, newcomer: "d" })).toEqual([
    `error devices d: ${DISK} (web_fs) is not the same as on a: it holds ext4 "data" 99 instead of ext4 "data" 7f3a`,
  ]);
});

test("omits secrets from the resource requirements", () => {
  expect(JSON.stringify(needsOf())).not.toContain("hidden");
});

test("requires the alert agents on every node", () => {
  const path = "/usr/local/bin/alert.sh";
  const missing = { path, isThere: false, isExecutable: false };
  const changes = {
    a: { alertAgents: [missing] },
    b: { alertAgents: [{ ...missing, isThere: true }] },
  };
  expect(
    evaluate({ ...changes, c: { alertAgents: [{ path, isThere: true, isExecutable: true }] } }),
  ).toEqual([
    `error programs a: there is no alert agent ${path}`,
    `error programs b: the alert agent ${path} is not executable`,
  ]);
});

test("reports an enabled unit of a managed daemon, even where the resource may not run", () => {
  const never = `<rsc_location id="l" rsc="proxy" node="b" score="-INFINITY"/>`;
  const needs = needsOf(GROUP + primitive("proxy", "ocf:heartbeat:nginx", {}), never);
  const bootStarts = [
    { resource: "proxy", text: "nginx.service is enabled", remedy: "disable it" },
  ];
  expect(evaluate({ b: { bootStarts } }, { needs })).toEqual([
    "warning programs b: proxy can start at boot, outside the cluster: nginx.service is enabled",
  ]);
});

test("reports the hazards of a resource's unit", () => {
  const needs = needsOf(GROUP + primitive("proxy", "ocf:heartbeat:nginx", {}));
  const unitHazards = [{ agent: "ocf:heartbeat:nginx", text: "a timer starts it", remedy: "rm" }];
  expect(evaluate({ b: { unitHazards } }, { needs })).toEqual([
    "warning programs b: proxy: a timer starts it",
  ]);
});

test("reports a Pacemaker that runs or is enabled", () => {
  const a = { pacemaker: { isRunning: true, isEnabled: true } };
  const b = { pacemaker: { isRunning: false, isEnabled: true } };
  expect(evaluate({ a, b })).toEqual([
    "error programs a: Pacemaker is running, so Quorate starts and stops no resource on this node",
    "warning programs b: Pacemaker is enabled: after the next boot it would stop the resources on this node",
  ]);
});

test("an agent that would not reach Quorate's tools is an error", () => {
  const tool = { agent: "ocf:heartbeat:Filesystem", path: "/usr/sbin/attrd_updater" };
  const wrong = (isThere: boolean): Change => ({ wrongTools: [{ ...tool, isThere }] });
  expect(evaluate({ a: wrong(false), b: wrong(true) })).toEqual([
    "error programs a: web_fs needs /usr/sbin/attrd_updater, which is not installed",
    "error programs b: web_fs needs /usr/sbin/attrd_updater, which is Pacemaker's and does not reach Quorate",
  ]);
});

test("preflight and the readiness get the same faults, each named once", () => {
  const failed = { outcome: "failed", remedy: "repair it", atMs: 1_500 } as const;
  const changes: Record<string, Partial<NodeFacts>> = {
    a: {
      devices: [{ ...data, path: null }],
      starts: [{ ...failed, resource: "web_fs", detail: "no disk", isFatal: false }],
    },
    b: {
      atMs: 1_500,
      starts: [{ ...failed, resource: "web_ip", detail: "bad mask", isFatal: true }],
    },
  };
  const rows = [
    `error devices a: web_fs needs ${DISK}, which does not exist`,
    "error starts b: web_ip cannot start: bad mask",
  ];
  expect(evaluate(changes)).toEqual(rows);
  const nodes = ["a", "b", "c"].map((node) => {
    const facts = node === "c" ? null : { ...factsOf(node), ...changes[node] };
    return { node, facts, silence: "", clock: { aheadMs: 1_000, uncertaintyMs: 0 } };
  });
  expect(failoverFindings({ needs: needsOf(), nodes }, 900)).toMatchObject({
    lacks: [
      { node: "a", resources: ["web_fs"], isFatal: false },
      { node: "b", cause: "web_ip cannot start: bad mask", isFatal: true, atMs: 500 },
    ],
    unchecked: ["c"],
    doubts: [{ node: "b", text: expect.stringMatching(/web_ip .* start is assumed to do/) }],
  });
});

test.each([
  ["another file system, without a record", "1111", [], true],
  ["another file system than the recorded one", "1111", [["web_fs", "7f3a"]], false],
  ["a copy of the recorded file system", "7f3a", [["web_fs", "7f3a"]], true],
] as const)("whether a start on %s ends the recovery", (_, id, required, isFatal) => {
  const other = { ...data, disk: "naa.700", content: { type: "ext4", id, label: "" } };
  const nodes = ["a", "b", "c"].map((node) => {
    const facts = { ...factsOf(node), devices: [node === "c" ? other : data] };
    return { node, facts, silence: "", clock: null };
  });
  const input = { needs: needsOf(), nodes, requiredUuids: new Map(required) };
  expect(failoverFindings(input, 1).lacks).toMatchObject([{ node: "c", isFatal }]);
});

test("a PVFS2 server that would start without its peer's name ends the recovery", () => {
  const pvfs2Names = [{ cause: "no name", remedy: "add it", failing: ["own"], isolated: ["peer"] }];
  const nodes = [{ node: "a", facts: { ...factsOf("a"), pvfs2Names }, silence: "", clock: null }];
  expect(failoverFindings({ needs: needsOf(), nodes }, 1).lacks).toMatchObject([
    { node: "a", resources: ["own"], remedy: "add it", isFatal: false },
    { node: "a", resources: ["peer"], remedy: "add it", isFatal: true },
  ]);
});

test("the disk of the active node is the right one, even if it is in the minority", () => {
  const other = { devices: [{ ...data, content: { type: "ext4", id: "1111", label: "" } }] };
  const rows = evaluate({ a: other, b: other }, { activeOn: new Map([["web_fs", ["c"]]]) });
  expect(rows).toEqual(["a", "b"].map((node) => expect.stringMatching(`${node}: .* as on c:`)));
});

test.each([
  ["the running copy passed", "", ["b"], "error"],
  ["the running copy had another complaint", "no log file", ["b"], "error"],
  ["the running copy had the same complaint", "17: Invalid URL of n1", [], "ok"],
  ["no copy runs", null, [], "ok"],
])("an agent rejects a standby, and %s", (_, complaint, lacking, level) => {
  const start = { resource: "web_ip", remedy: null, isFatal: true, atMs: 1 };
  const starts: Record<string, NonNullable<NodeFacts["starts"]>> = {
    n1: complaint === null ? [] : [{ ...start, outcome: "running", detail: complaint }],
    b: [{ ...start, outcome: "rejected", detail: "204: Invalid URL of b" }],
  };
  const nodes = Object.entries(starts).map(([node, own]) => {
    return { node, facts: { ...factsOf("a"), starts: own }, silence: "", clock: null };
  });
  const input = { needs: needsOf(), nodes };
  expect(failoverFindings(input, 1).lacks.map(({ node }) => node)).toEqual(lacking);
  expect(evaluatePreflight(input).find(({ check }) => check === "starts")?.level).toBe(level);
});

test("a program on the shared disk is not missing on a standby", () => {
  const missing = [{ name: "/srv/shared/bin/app", package: null }];
  const agents = [{ agent: "ocf:heartbeat:Filesystem", isThere: true, missing }];
  const start = { resource: "web_fs", detail: "", remedy: null, isFatal: false, atMs: 1 };
  expect(evaluate({ b: { agents, starts: [{ ...start, outcome: "unchecked" }] } })).toEqual([]);
  expect(evaluate({ b: { agents, starts: [{ ...start, outcome: "rejected" }] } })).toHaveLength(1);
});

test.each([
  ["/srv/shared/bin/app", "app", 0],
  ["/srv/shared/bin/app", "another resource", 1],
  ["/srv/shared-not/app", "app", 1],
])("a machine that joins lacks %s, and the disk precedes %s: %i errors", (name, user, count) => {
  const disk = { resource: "disk", kind: "directory", name: "/srv/shared" } as const;
  const prerequisitesOf = (id: string) => (id === user ? [disk] : []);
  const needs = needsOf(`<group id="g">
    ${primitive("disk", "ocf:heartbeat:Filesystem", { directory: "/srv/shared" })}
    ${primitive("app", "ocf:site:app", {})}</group>`);
  const agents = [{ agent: "ocf:site:app", isThere: true, missing: [{ name, package: null }] }];
  expect(evaluate({ b: { agents } }, { needs, prerequisitesOf })).toHaveLength(count);
});
