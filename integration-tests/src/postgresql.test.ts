/**
 * Runs a pair of PostgreSQL servers with Debian's agent `pgsql`, configured as in the agent's
 * how-tos. A client on a third machine writes rows while the primary loses power.
 */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { type Cluster, makeNetwork, removeNetwork, makeTestbed } from "./testbed/cluster.ts";
import { type EventLog, followCluster } from "./testbed/event-log.ts";
import { cliArguments, installation } from "@quorate/fixtures/installation";
import { type Layout, makeLayout } from "./testbed/cluster-addresses-and-paths.ts";
import { makeOwnDisks } from "./testbed/private-root-disks.ts";
import { findPostgres } from "./testbed/postgres-programs.ts";
import { findResourceAgents } from "./testbed/resource-agents.ts";
import { KIND, STEP_TIMEOUT_MS, measured } from "./testbed/test-cluster.ts";

const DATA = "/srv/postgres";
/** The two database nodes, and the witness (a vote-only node), on which the client runs. */
const [PAIR, WITNESS] = [["node1", "node2"], "node3"] as const;
const SETTINGS = `listen_addresses = '*'
unix_socket_directories = '/run/postgresql'
wal_keep_size = 64MB
shared_buffers = 16MB
restart_after_crash = off
jit = off
`;
const ACCESS = `local all all trust
host all all 10.77.0.0/24 trust
host replication all 10.77.0.0/24 trust
`;

const postgres = KIND === "namespaces" ? await findPostgres() : null;

let cluster: Cluster;
let events: EventLog;
const cleanups: (() => Promise<void> | void)[] = [];

describe.runIf(postgres !== null)("PostgreSQL", { timeout: 5 * STEP_TIMEOUT_MS }, () => {
  beforeAll(start, 5 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  test("one server is promoted, and the other replicates from it", async () => {
    await configure(howTo(cluster.layout));
    const [primary] = await cluster.until(
      "a primary and its standby",
      synchronous,
      3 * STEP_TIMEOUT_MS,
    );
    expect(PAIR).toContain(primary);
  });

  test("when the primary dies, the standby is promoted and has every acknowledged row", async () => {
    const [primary = "", standby] = (await synchronous())!;
    const acknowledged = startClient();
    await cluster.until("the client to write", async () => acknowledged().length > 20);
    const mark = events.mark();
    const before = acknowledged().length;
    const lostMs = Date.now();
    await cluster.machine(primary).powerOff();
    await cluster.until(
      "the client to write again",
      async () => acknowledged().length > before + 20,
      STEP_TIMEOUT_MS,
    );
    measured(`from the death of ${primary} to 20 rows written on ${standby}`, Date.now() - lostMs);
    const [fenced] = events.find({ type: "fencing.succeeded", node: primary, after: mark });
    const [promoted] = events.find({ type: "resource.promoted", after: mark });
    expect([promoted?.node, promoted!.index > fenced!.index]).toEqual([standby, true]);
    // List the acknowledged rows before querying the database, because the client keeps writing
    const sure = acknowledged();
    const written = new Set((await query("select number from rows")).split("\n"));
    const lost = sure.filter((number) => !written.has(number));
    expect(lost).toEqual([]);
  });
});

/**
 * Returns the configuration from the how-tos of the `pgsql` agent: two servers, of which one is
 * promoted, and an address colocated with the primary. To save time, the agent promotes after one
 * monitor instead of after three monitors that are 4 s apart.
 */
function howTo({ virtualAddresses: [address = ""] }: Layout): string {
  const programs = postgres!.programs;
  return `
primitive vip-master ocf:quorate:IPaddr2 \\
   params ip="${address}" nic="eth0" cidr_netmask="24" \\
   op monitor timeout="60s" interval="10s" on-fail="restart"
primitive pgsql ocf:heartbeat:pgsql \\
   params pgctl="${programs}/pg_ctl" psql="${programs}/psql" pgdata="${DATA}" \\
      socketdir="/run/postgresql" tmpdir="/srv/pgsql-tmp" rep_mode="sync" node_list="${PAIR.join(" ")}" \\
      restore_command="" xlog_check_count="1" master_ip="${address}" repuser="postgres" \\
      primary_conninfo_opt="keepalives_idle=60 keepalives_interval=5 keepalives_count=5" \\
   op start   timeout="60s" interval="0s" on-fail="restart" \\
   op monitor timeout="60s" interval="2s" on-fail="restart" \\
   op monitor timeout="60s" interval="1s" on-fail="restart" role="Master" \\
   op promote timeout="60s" interval="0s" on-fail="restart" \\
   op demote  timeout="60s" interval="0s" on-fail="stop" \\
   op stop    timeout="60s" interval="0s" on-fail="block" \\
   op notify  timeout="60s" interval="0s"
ms msPostgresql pgsql \\
   meta master-max="1" master-node-max="1" clone-max="2" clone-node-max="1" notify="true"
colocation rsc_colocation-1 inf: vip-master msPostgresql:Master
order rsc_order-1 0: msPostgresql:promote vip-master:start symmetrical=false
order rsc_order-2 0: msPostgresql:demote vip-master:stop symmetrical=false
rsc_defaults resource-stickiness="INFINITY" migration-threshold="1"`;
}

async function configure(text: string): Promise<void> {
  const file = join(cluster.layout.dir, "postgresql.crm");
  writeFileSync(file, text);
  const socket = `unix:${join(cluster.machine("node1").place.dir, "run", "policy-engine.sock")}`;
  const words = ["--connect", socket, "configure", "load", "update", file];
  const { code, stderr } = await runProcess({
    command: process.execPath,
    args: [...cliArguments(), ...words],
    env: { PATH: process.env["PATH"] ?? "" },
    timeoutMs: STEP_TIMEOUT_MS,
  }).result;
  expect(`${code} ${stderr}`).toMatch(/^0 /);
}

/** Returns the primary and its synchronous standby, or null if there is no such pair yet. */
async function synchronous(): Promise<readonly string[] | null> {
  const { xml } = await cluster.client(WITNESS).cibQuery("nodes");
  const { resources } = await cluster.client(WITNESS).status();
  const instances = resources.find(({ id }) => id === "msPostgresql")?.children ?? [];
  const nodesOf = (role: string): readonly string[] =>
    instances.filter((one) => one.role === role && !one.failed).flatMap(({ nodes }) => nodes);
  const [primary, standby] = [nodesOf("Promoted")[0], nodesOf("Unpromoted")[0]];
  const isSynchronous = xml.includes(`value="STREAMING|SYNC"`);
  return primary === undefined || standby === undefined || !isSynchronous
    ? null
    : [primary, standby];
}

async function query(sql: string): Promise<string> {
  const address = cluster.layout.virtualAddresses[0];
  const psql = `${postgres!.programs}/psql -h ${address} -U postgres -qAtc`;
  const { code, stdout, stderr } = await cluster.machine(WITNESS).run(`${psql} "${sql}"`);
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
}

/**
 * Starts a client that writes numbers. Returns a function that lists the numbers whose write was
 * acknowledged.
 */
function startClient(): () => readonly string[] {
  const file = join(cluster.machine(WITNESS).place.dir, "acknowledged");
  writeFileSync(file, "");
  const address = cluster.layout.virtualAddresses[0];
  const insert = `PGCONNECT_TIMEOUT=1 timeout 5 ${postgres!.programs}/psql -h ${address} -U postgres -qAtc`;
  const loop = `number=0; while :; do number=$((number+1))
    ${insert} "insert into rows values ($number)" && echo $number >> ${file} || sleep 0.1; done`;
  const script = `${postgres!.programs}/psql -h ${address} -U postgres -qc "create table rows (number int)" &&
    { setsid sh -c '${loop}' </dev/null >/dev/null 2>&1 & }`;
  void cluster.machine(WITNESS).run(script);
  return () => readFileSync(file, "utf8").split("\n").slice(0, -1);
}

async function start(): Promise<void> {
  const { cacheDir, root } = installation;
  const [natsServer, ocfRoot] = await Promise.all([
    findNatsServer(cacheDir),
    findResourceAgents(cacheDir),
  ]);
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "cluster-"));
  const layout = makeLayout({ cluster: "db", dir, network: "10.77.0", nodes: 3, groups: 1 });
  await makeNetwork(layout, KIND);
  cleanups.push(() => removeNetwork(KIND));
  const disks = await makeOwnDisks(layout);
  cleanups.push(() => disks.release());
  mkdirSync(join(disks.files, "srv"), { recursive: true });
  postgres!.install(disks.files);
  cluster = await makeTestbed({
    layout,
    kind: KIND,
    disks,
    programs: { nodeBinary: process.execPath, natsServer, layout: "node" },
    settings: {
      ocfRoot: ocfRoot!,
      ocfAgents: [join(root, "deploy", "ocf"), join(ocfRoot!, "resource.d")],
      fenceAgents: ["/usr/sbin"],
      initialDeadTimeMs: 60_000,
      logLevel: "debug",
      sinks: [],
      witnesses: [WITNESS],
    },
    initialCib: ({ address, port }) => firstCib(`ip=${address} udpport=${port}`),
  });
  cleanups.push(() => cluster.stop());
  await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  events = followCluster(cluster);
  cleanups.push(() => events.close());
  await makeDatabase();
}

function firstCib(address: string): string {
  const parameters = `${address} snmp_version=2c community=private pcmk_host_map=node1:1;node2:2`;
  const pairs = parameters.split(" ").map((pair, at) => {
    const [name, ...value] = pair.split("=");
    return `<nvpair id="pdu-${at}" name="${name}" value="${value.join("=")}"/>`;
  });
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-action" value="off"/>
      <nvpair id="o-2" name="pause-tolerance" value="0"/></cluster_property_set></crm_config>
    <nodes/><resources><primitive id="pdu" class="stonith" type="apc-pdu-snmp">
      <instance_attributes id="pdu-i">${pairs.join("")}</instance_attributes>
    </primitive></resources><constraints/></configuration><status/></cib>`;
}

/** Initializes a database on one node and copies it to the other. */
async function makeDatabase(): Promise<void> {
  const { programs } = postgres!;
  const copy = join(cluster.layout.dir, "database.tar");
  const put = (file: string, text: string): string => `cat >> ${DATA}/${file} <<'END'\n${text}END`;
  const make = `mkdir -p ${DATA} && chown postgres: ${DATA} && chmod 700 ${DATA} &&
    cd / && runuser -u postgres -- ${programs}/initdb -D ${DATA} >/dev/null && : > ${DATA}/pg_hba.conf
    ${put("postgresql.conf", SETTINGS)}
    ${put("pg_hba.conf", ACCESS)}
    tar -C /srv -cpf ${copy} postgres`;
  for (const script of [make, `tar -C /srv -xpf ${copy}`]) {
    const node = script === make ? PAIR[0] : PAIR[1];
    const { code, stderr } = await cluster.machine(node).run(script);
    expect(`${code} ${stderr}`).toMatch(/^0 /);
  }
}
