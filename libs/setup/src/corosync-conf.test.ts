import { expect, test } from "vitest";
import { type CorosyncCluster, readCorosyncConf } from "./corosync-conf.ts";

/** A corosync.conf as written by `pcs cluster setup`. */
const PCS_CONFIG = `totem {
    version: 2
    cluster_name: hacluster
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
}

nodelist {
    node {
        ring0_addr: 10.0.0.1
        ring1_addr: 10.1.0.1
        name: node1
        nodeid: 1
    }

    node {
        ring0_addr: 10.0.0.2
        ring1_addr: 10.1.0.2
        name: node2
        nodeid: 2
    }
}

quorum {
    provider: corosync_votequorum
    two_node: 1
}

logging {
    to_logfile: yes
    logfile: /var/log/cluster/corosync.log
    to_syslog: yes
    timestamp: on
}
`;

/** A Corosync 1 configuration, which has no node list. */
const OLD = `# Please read the corosync.conf.5 manual page
compatibility: whitetank

totem {
	version: 2
	secauth: off
	threads: 0
	interface {
		ringnumber: 0
		bindnetaddr: 192.168.1.0
		mcastaddr: 226.94.1.1
		mcastport: 5405
		ttl: 1
	}
}

service {
	name: pacemaker
	ver: 0
}
`;

function accepted(text: string): CorosyncCluster {
  const read = readCorosyncConf(text);
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value;
}

test("reads names, ring addresses and the need for a key from a pcs configuration", () => {
  const { cluster, nodes, networks, needsKey, twoNode } = accepted(PCS_CONFIG);
  expect([cluster, needsKey]).toStrictEqual(["hacluster", true]);
  expect(nodes.map(({ name, hosts }) => [name, ...hosts].join(" "))).toEqual([
    "node1 10.0.0.1 10.1.0.1",
    "node2 10.0.0.2 10.1.0.2",
  ]);
  expect(networks.map(({ name }) => name)).toEqual(["ring0", "ring1"]);
  expect(twoNode?.subject).toBe("quorum.two_node");
  expect(accepted(PCS_CONFIG.replace("two_node: 1", "two_node: 0")).twoNode).toBeNull();
});

test("reads the multicast group, and no nodes, from a Corosync 1 configuration", () => {
  const { cluster, nodes, networks, needsKey } = accepted(OLD);
  expect([cluster, nodes, needsKey]).toStrictEqual([null, [], false]);
  const groups = [{ address: "226.94.1.1", port: 5_405 }];
  expect(networks).toStrictEqual([{ name: "ring0", groups, peers: [] }]);
});

test("CRLF, a BOM and other indentation make no difference", () => {
  const changed = `\uFEFF${PCS_CONFIG.replaceAll("    ", "\t").replaceAll("\n", "\r\n")}`;
  expect(accepted(changed)).toStrictEqual(accepted(PCS_CONFIG));
});

test.each([
  { name: "two nodes", nodes: 2, token: "token: 1000", ms: 1_000 },
  { name: "five nodes wait longer", nodes: 5, token: "token: 1000", ms: 2_950 },
  {
    name: "an explicit token_coefficient",
    nodes: 3,
    token: "token: 1000\ntoken_coefficient: 0",
    ms: 1_000,
  },
  { name: "no token", nodes: 3, token: "", ms: null },
])("computes the dead time: $name", ({ nodes, token, ms }) => {
  const list = Array.from({ length: nodes }, (_, at) => `node {\nring0_addr: n${at}\n}`);
  const text = `totem {\n${token}\n}\nnodelist {\n${list.join("\n")}\n}`;
  expect(accepted(text).times.deadTimeMs).toBe(ms);
});

test("uses a host name in ring0_addr as the node name, but not an IP address", () => {
  const node = (address: string, id: number): string =>
    `node {\nring0_addr: ${address}\nnodeid: ${id}\n}`;
  const text = `totem {\n}\nnodelist {\n${node("db1", 7)}\n${node("10.0.0.2", 8)}\n}`;
  expect(accepted(text).nodes.map(({ name, id }) => [name, id])).toStrictEqual([
    ["db1", "7"],
    [null, "8"],
  ]);
});

test("accepts nodes that have only ring1_addr, as Corosync 3 does", () => {
  const node = (at: number): string =>
    `node {\nname: N_${at}\nnodeid: ${at}\nring1_addr: 10.9.0.${at}\n}`;
  const text = `totem {\ninterface {\nlinknumber: 1\n}\n}\nnodelist {\n${node(1)}\n${node(2)}\n}`;
  const { nodes, networks } = accepted(text);
  expect(nodes.map(({ name, hosts }) => [name, ...hosts])).toEqual([
    ["N_1", "10.9.0.1"],
    ["N_2", "10.9.0.2"],
  ]);
  expect(networks.map(({ name }) => name)).toEqual(["ring1"]);
});

test.each([
  { text: "totem {\nversion: 2", want: "1 totem: missing closing }" },
  { text: "totem {\n}\n}", want: "3 : unmatched }" },
  { text: "totem { version: 2 }", want: "1 totem: unexpected text after {" },
  { text: "totem {\nversion 2\n}", want: "2 totem: expected `SECTION {`, `KEY: VALUE` or `}`" },
  {
    text: "totem {\ntoken: 3s\n}",
    want: '2 totem.token: expected a number up to 3600000, got "3s"',
  },
  { text: "nodelist {\n}", want: "1 : the totem section is missing: is this a corosync.conf?" },
  {
    text: "totem {\n}\nnodelist {\nnode {\nname: a\n}\n}",
    want: "4 nodelist.node: has no ring0_addr",
  },
  {
    text: "totem {\n}\nnodelist {\nnode {\nring1_addr: a\n}\nnode {\nring2_addr: b\n}\n}",
    want: "7 nodelist.node: has no ring1_addr",
  },
  {
    text: "totem {\n}\nnodelist {\nnode {\nring0_addr: a\nnodeid: 7\n}\nnode {\nring0_addr: b\nnodeid: 7\n}\n}",
    want: "8 nodelist.node: duplicate nodeid 7 (first in line 4)",
  },
  {
    text: "totem {\n}\nnodelist {\nnode {\nring0_addr: db\n}\nnode {\nring0_addr: DB\n}\n}",
    want: '7 nodelist.node: duplicate "DB" (first in line 4)',
  },
])("$want", ({ text, want }) => {
  const read = readCorosyncConf(text);
  const [issue] = read.ok ? [] : read.error;
  expect(`${issue?.place?.line} ${issue?.path}: ${issue?.message}`).toBe(want);
});

test.each([
  { nodes: 2, totem: "", ms: 6_600 },
  { nodes: 3, totem: "", ms: 8_030 },
  { nodes: 5, totem: "token_coefficient: 0", ms: 6_600 },
  { nodes: 2, totem: "token: 30000\nconsensus: 36000", ms: 66_000 },
  { nodes: 4, totem: "token: 5000\nconsensus: 8000", ms: 14_300 },
])("effective dead time of $nodes nodes with $totem", ({ nodes, totem, ms }) => {
  const list = Array.from({ length: nodes }, (_, at) => `node {\nring0_addr: n${at}\n}`);
  const text = `totem {\n${totem}\n}\nnodelist {\n${list.join("\n")}\n}`;
  expect(accepted(text).times.effectiveDeadTime.ms).toBe(ms);
});
