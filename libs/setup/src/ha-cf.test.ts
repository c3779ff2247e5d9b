import { expect, test } from "vitest";
import { readHaCf } from "./ha-cf.ts";
import type { OldCluster } from "./imported-cluster-model.ts";

/** Heartbeat 2's sample ha.cf, with typical edits. */
const SAMPLE = `
#	There are lots of options in this file.
debugfile /var/log/ha-debug
logfacility	local0
keepalive 500ms
deadtime 30	# seconds
warntime 10
initdead 120
udpport	694
baud	19200
serial	/dev/ttyS0	# Linux
bcast	eth0		# Linux
#bcast	eth1 eth2
mcast eth1 225.0.0.1 694 1 0
auto_failback on
stonith_host * baytech 10.0.0.3 mylogin mysecretpassword
watchdog /dev/watchdog
node	Ken3
node	kathy
ping 10.10.10.254
respawn hacluster /usr/lib/heartbeat/ipfail
apiauth ipfail gid=haclient uid=hacluster
crm	yes
`;

const MINIMAL = "bcast eth0\ncrm on\nnode a b\n";

function accepted(text: string): OldCluster {
  const read = readHaCf(text);
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value;
}

const namesOf = ({ nodes }: OldCluster): string => nodes.map(({ name }) => name).join(" ");

test("reads nodes, networks and timers from the sample ha.cf, and classifies the rest", () => {
  const cluster = accepted(SAMPLE);
  expect(namesOf(cluster)).toBe("ken3 kathy");
  expect(cluster.networks).toStrictEqual([
    { name: "eth0", groups: [], peers: [] },
    { name: "eth1", groups: [{ address: "225.0.0.1", port: 694 }], peers: [] },
  ]);
  const { beatIntervalMs, deadTimeMs, initialDeadTimeMs } = cluster.times;
  expect([beatIntervalMs, deadTimeMs, initialDeadTimeMs]).toStrictEqual([500, 30_000, 120_000]);
  expect(cluster.watchdog).toBe("/dev/watchdog");
  const subjects = (kind: string): string =>
    cluster.notes.flatMap((note) => (note.kind === kind ? [note.subject] : [])).join(" ");
  expect(subjects("missing")).toBe("baud serial stonith_host ping respawn");
  expect(subjects("changed")).toBe("debugfile logfacility udpport bcast auto_failback");
  expect(subjects("unneeded")).toBe("warntime apiauth");
  expect(JSON.stringify(cluster.notes)).not.toContain("mysecretpassword");
});

test.each(["respawn", "on", "yes"])(
  'treats Heartbeat 3\'s "pacemaker %s" like the crm directive',
  (value) => {
    const read = readHaCf(`bcast eth0\nnode a b\npacemaker ${value}\n`);
    expect(read).toMatchObject({ ok: true, value: { notes: [{ subject: "bcast" }] } });
  },
);

test.each([
  { name: "CRLF", text: MINIMAL.replaceAll("\n", "\r\n") },
  { name: "a byte order mark", text: `\uFEFF${MINIMAL}` },
  { name: "tabs and blanks", text: "  bcast\t eth0 \ncrm\ton\n\tnode  a\t\tb  " },
  { name: "commas between values", text: "bcast eth0\ncrm on\nnode a, b" },
  { name: "capitals", text: "BCAST eth0\nCRM On\nNode A B" },
  { name: "udp, the old name of bcast", text: "udp eth0\ncrm on\nnode a b" },
  { name: "a missing final newline", text: MINIMAL.trimEnd() },
  { name: "CR line endings", text: MINIMAL.replaceAll("\n", "\r") },
])("$name makes no difference", ({ text }) => {
  const cluster = accepted(text);
  expect(namesOf(cluster)).toBe("a b");
  expect(cluster.networks).toStrictEqual(accepted(MINIMAL).networks);
  expect(cluster.notes.map(({ subject }) => subject.replace("udp", "bcast"))).toEqual(["bcast"]);
});

test("warns that haresources is not read when crm is off", () => {
  const { notes } = accepted("bcast eth0\nnode a b");
  expect(notes.map(({ subject }) => subject)).toEqual(["bcast", "crm is off"]);
});

test.each([
  { text: "nodes a b", want: "1 nodes: unknown directive" },
  { text: "\nconstructor x", want: "2 constructor: unknown directive" },
  { text: "node", want: "1 node: needs a value" },
  { text: "node a\nnode b A", want: '2 node: duplicate "a" (first in line 1)' },
  {
    text: "deadtime soon",
    want: '1 deadtime: expected a time such as 10, 1.5 or 200ms, got "soon"',
  },
  {
    text: "mcast eth0 10.0.0.1 694 1 0",
    want: '1 mcast: expected DEVICE GROUP PORT TTL LOOP with a multicast address as GROUP, got "10.0.0.1"',
  },
  {
    text: "mcast eth0 225.0.0.1 70000 1 0",
    want: '1 mcast: expected a port of 1 to 65535 after the group, got "70000"',
  },
  { text: "ucast eth0 peer", want: '1 ucast: expected a numeric address, got "peer"' },
  { text: "crm maybe", want: '1 crm: expected yes or no, got "maybe"' },
  { text: "udpport 0", want: '1 udpport: expected a port of 1 to 65535, got "0"' },
  {
    text: "watchdog softdog",
    want: '1 watchdog: expected a device such as /dev/watchdog, got "softdog"',
  },
])("rejects $text, reporting the line and directive", ({ text, want }) => {
  const read = readHaCf(text);
  const issues = read.ok ? [] : read.error;
  expect(issues.map(({ place, path, message }) => `${place?.line} ${path}: ${message}`)).toEqual([
    want,
  ]);
});

test("reports several errors at once, up to 20", () => {
  const read = readHaCf("rubbish\n".repeat(5_000));
  expect(read.ok ? 0 : read.error.length).toBe(20);
});

test("autojoin is replaced by quorate join", () => {
  const read = readHaCf("bcast eth0\nnode a b\ncrm yes\nautojoin any\n");
  expect(JSON.stringify(read)).toContain("`quorate join`");
});
