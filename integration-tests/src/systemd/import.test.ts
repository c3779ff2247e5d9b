/**
 * Three nodes import a Heartbeat 2 cluster with the commands of deploy/README.md. The result must
 * behave like a cluster from `quorate init`: it grows and changes with commands only.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installation } from "../testbed/installation.ts";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { SITE } from "./machines/node-config-files.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";

const MINUTES = 60_000;
const FIRST = ["node1", "node2", "node3"];
const ALL = [...FIRST, "node4"];
const PAGE = readFileSync(join(installation.root, "deploy", "README.md"), "utf8");
/** The configuration of the Heartbeat 2 cluster. */
const HA_CF = `logfacility user
keepalive 1
deadtime 10
initdead 80
mcast eth0 225.0.0.1 694 1 0
auto_failback off
crm yes
${FIRST.map((name) => `node ${name}`).join("\n")}
`;
const AUTHKEYS = "auth 1\n1 sha1 dcdebc13c41977eac8cca0023266a8b16d234262\n";
const OLD_CIB = "/var/lib/heartbeat/crm/cib.xml";
const OLD_FILES = `set -e
mkdir -p /etc/ha.d /var/lib/heartbeat/crm
printf %s '${HA_CF}' > /etc/ha.d/ha.cf
(umask 077; printf %s '${AUTHKEYS}' > /etc/ha.d/authkeys)
printf %s '${SITE}' > /root/site.crm
quorate crm cibadmin --empty > ${OLD_CIB}
quorate configure --file ${OLD_CIB} load update /root/site.crm`;
/** Installs the files of an import, as a script written for version 0.2.0 does. */
const FORMER_COPY = `
set -e
install -D -m 644 /root/new/quorate.yaml /etc/quorate/quorate.yaml
install -m 600 /root/new/nats-server.conf /root/new/cib.xml /etc/quorate
install -D -m 600 /root/new/keys/cluster.key /etc/quorate/keys/cluster.key
install -m 600 /root/new/keys/nats.password /etc/quorate/keys`;
/**
 * Fakes the nats-server of a node that was imported with Quorate 0.2.0. It accepts a single
 * connection.
 */
const GREETING = `perl -MIO::Socket::INET -e '
$server = IO::Socket::INET->new(LocalPort => 4222, Listen => 1, ReuseAddr => 1);
$client = $server->accept;
print $client qq(INFO {"cluster":"linux-ha"}\\r\\n)' > /dev/null 2>&1 &
sleep 1`;
/** Long enough to detect a node that wrongly bootstraps a cluster on its own. */
const BOOTSTRAP_WAIT_MS = 8_000;

let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("importing a Heartbeat 2 cluster", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: ALL.length }));
    await Promise.all(ALL.map((name) => cluster.machine(name).powerOn()));
    await onEach(OLD_FILES);
  }, 15 * MINUTES);
  afterAll(() => cluster?.close());

  test("works with the commands of the manual", async () => {
    const line = command("quorate import --ha-cf");
    for (const name of ["node1", "node2"]) {
      const output = await cluster.machine(name).must(line);
      expect(output).toContain("Written to /etc/quorate: quorate.yaml, ");
    }
    await cluster.machine("node3").must(line.replace("/etc/quorate", "/root/new") + FORMER_COPY);
    await onEach(command("systemctl disable"));
    const start = command("systemctl enable");
    await cluster.machine("node1").must(start);
    await sleep(BOOTSTRAP_WAIT_MS);
    const { haveQuorum, votes, resources } = await cluster.status("node1");
    expect([haveQuorum, votes.expected, resources.flatMap(({ nodes }) => nodes)]).toEqual([
      false,
      FIRST.length,
      [],
    ]);
    await onEach(start);
    await cluster.settled(3 * MINUTES, FIRST);
    expect(cluster.fencings()).toEqual([]);
  });

  test("nodes reach each other on all imported links, and all traffic is encrypted", async () => {
    const down = async (): Promise<string[]> => {
      const { nodes } = await cluster.status("node1");
      const links = nodes.flatMap((node) => node.links.map((link) => ({ ...link, of: node.name })));
      expect(new Set(links.map(({ name }) => name))).toContain("udp:eth0-group-694");
      return links.filter(({ up }) => !up).map(({ name, of }) => `${name} of ${of}`);
    };
    await expect.poll(down, { timeout: 30_000 }).toEqual([]);
    const status = await cluster.machine("node1").must("quorate status");
    expect(status).toContain("Online: [ node1 node2 node3 ]");
    expect(status).not.toMatch(/not encrypted|quorate\.yaml/);
    const network = await cluster.machine("node2").must("quorate network show");
    for (const address of ["10.77.0.1", "10.77.0.2", "10.77.0.3"]) {
      expect(network).toContain(address);
    }
  });

  test("keys are rotated and another machine joins, without editing any file", async () => {
    await cluster.machine("node2").must("quorate keys rotate");
    const output = await cluster.machine("node3").must("quorate token");
    const [join = ""] = /quorate join \S+ --token \S+/.exec(output) ?? [];
    await cluster.machine("node4").must(join, 5 * MINUTES);
    await cluster.settled(3 * MINUTES, ALL);
    expect(cluster.fencings()).toEqual([]);
  });

  test("a second import does not restore the previous key", async () => {
    const output = await cluster.machine("node1").run(command("quorate import --ha-cf"));
    expect(`${output.code} ${output.stderr}`).toMatch(
      /^73 .*cluster\.key exists with different content/,
    );
  });
});

describe.runIf(HAS_MACHINES)("nodes that version 0.2.0 imported", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: FIRST.length }));
    await Promise.all(FIRST.map((name) => cluster.machine(name).powerOn()));
    await onEach(OLD_FILES);
  }, 15 * MINUTES);
  afterAll(() => cluster?.close());

  test("a newly imported node gets files that are compatible with them", async () => {
    await onEach(command("systemctl disable"));
    await cluster.machine("node2").must(GREETING); // pretend that node2 was imported by 0.2.0
    for (const name of FIRST) {
      const output = await cluster.machine(name).must(command("quorate import --ha-cf"));
      expect(output).toContain(
        "NOT ENCRYPTED: these files match the setup that an earlier version wrote on",
      );
      await cluster.machine(name).must(command("systemctl enable"));
    }
    await cluster.settled(3 * MINUTES, FIRST);
    expect(await cluster.machine("node1").must("quorate status")).toContain("not encrypted");
  });

  test("the command that the report recommends encrypts them all", async () => {
    for (const name of FIRST) {
      await cluster.machine(name).must("quorate init --adopt", 5 * MINUTES);
    }
    await cluster.settled(3 * MINUTES, FIRST);
    const status = (): Promise<string> => cluster.machine("node1").must("quorate status");
    await expect.poll(status, { timeout: 10_000 }).not.toMatch(/not encrypted|being taken over/);
    expect(cluster.fencings()).toEqual([]);
  });
});

function onEach(shell: string): Promise<string[]> {
  return Promise.all(FIRST.map((name) => cluster.machine(name).must(shell, 5 * MINUTES)));
}

/** Returns the manual's command that begins with `start`, including its continuation lines. */
function command(start: string): string {
  const lines = PAGE.split("\n").map((line) => line.trim());
  const first = lines.findIndex((line) => line.startsWith(start));
  const last = lines.findIndex((line, at) => at >= first && !line.endsWith("\\"));
  if (first < 0) throw new Error(`deploy/README.md has no command ${start}`);
  return lines.slice(first, last + 1).join("\n");
}
