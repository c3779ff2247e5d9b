/** Sets up Debian's Patroni and etcd on three machines, with static addresses and no callbacks. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { makeSystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import { until } from "../../testbed/until.ts";
import { type Entry, WAIT } from "../failover/manager.ts";
import { DISK_MB, type Database, type Roles, sql } from "./database.ts";
import { patroniLayers } from "./images.ts";

const CONFIG = "/etc/patroni/config.yml";
const API_PORT = 8008;
const API_TIMEOUT_MS = 5_000;
const CREATE_DATABASE = `create role app login password 'secret'; create database app owner app;`;

/** In seconds, under Patroni's names. */
export type PatroniTimeouts = Readonly<Record<"ttl" | "loop_wait" | "retry_timeout", number>>;
type Member = Readonly<Record<"name" | "role" | "state", string>>;

export async function startPatroni(timeouts: PatroniTimeouts): Promise<Database> {
  const [extraLayer] = patroniLayers();
  const rack = await makeSystemdMachines({ machines: 3, extraLayer, diskMb: DISK_MB });
  const machines = [...rack.machines.values()];
  const first = machines[0]!;
  await Promise.all(
    machines.map(async (machine) => {
      await machine.powerOn();
      writeFileSync(join(machine.root, "etc/default/etcd"), etcdConfig(machine, machines));
      writeFileSync(join(machine.root, CONFIG), patroniConfig(machine, machines, timeouts));
      await machine.must("systemctl enable --now etcd && systemctl enable --now patroni");
    }),
  );
  const { primary } = await until("Patroni's first primary", () => readRoles(first), WAIT);
  await sql(rack.machine(primary), CREATE_DATABASE);

  return {
    rack,
    addresses: machines.map(({ address }) => address),
    rewinds: true,
    async settings() {
      const versions = await first.must("dpkg-query --show patroni etcd-server");
      const config = Object.entries(await ask<object>(first, "config"));
      const values = config.filter(([key]) => key !== "postgresql").map((pair) => pair.join("="));
      return [...versions.trim().replaceAll("\t", " ").split("\n"), ...values].join(", ");
    },
    roles: () => readRoles(first),
    async delayMs(node, phase) {
      const periodMs = timeouts.loop_wait * 1_000;
      const cycleMs = await lastCycleMs(rack.machine(node));
      const elapsedMs = (Date.now() - cycleMs) % periodMs;
      return ((1 + phase) * periodMs - elapsedMs) % periodMs;
    },
    async switchOver(roles) {
      const nodes = `--leader ${roles.primary} --candidate ${roles.standby}`;
      await first.must(`patronictl -c ${CONFIG} switchover --force ${nodes}`);
    },
    async timeline(sinceMs) {
      const running = machines.filter((machine) => machine.isOn());
      return (await Promise.all(running.map((machine) => journal(machine, sinceMs)))).flat();
    },
  };
}

function etcdConfig({ name, address }: SystemdMachine, all: readonly SystemdMachine[]): string {
  return `ETCD_NAME=${name}
ETCD_LISTEN_PEER_URLS=http://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_LISTEN_CLIENT_URLS=http://${address}:2379
ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
ETCD_INITIAL_CLUSTER=${all.map((peer) => `${peer.name}=http://${peer.address}:2380`).join(",")}
ETCD_ENABLE_V2=true
`;
}

function patroniConfig(
  { name, address }: SystemdMachine,
  all: readonly SystemdMachine[],
  timeouts: PatroniTimeouts,
): string {
  return `scope: bench
name: ${name}
restapi:
  listen: ${address}:${API_PORT}
  connect_address: ${address}:${API_PORT}
# Version 2 of the API is faster here: with version 3, an election in etcd renews every lease
etcd:
  hosts: ${all.map((peer) => `${peer.address}:2379`).join(",")}
watchdog:
  mode: "off"
bootstrap:
  dcs:
    ttl: ${timeouts.ttl}
    loop_wait: ${timeouts.loop_wait}
    retry_timeout: ${timeouts.retry_timeout}
    synchronous_mode: true
    # Like Quorate's recipe, it never acknowledges a commit that only the primary has
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters:
        wal_keep_size: 1GB
      pg_hba:
        - local all all peer
        - host all,replication all samenet scram-sha-256
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${address}:5432
  data_dir: /var/lib/postgresql/15/patroni
  bin_dir: /usr/lib/postgresql/15/bin
  basebackup:
    checkpoint: fast
  authentication:
    superuser: { username: postgres, password: secret }
    replication: { username: replicator, password: secret }
`;
}

async function readRoles(machine: SystemdMachine): Promise<Roles | null> {
  const { members } = await ask<{ members: readonly Member[] }>(machine, "cluster");
  const [primary, standby, replica] = ["leader", "sync_standby", "replica"].map(
    (wanted) => members.find(({ role, state }) => role === wanted && state === "running")?.name,
  );
  if (primary === undefined || standby === undefined || replica === undefined) return null;
  return { primary, standby };
}

async function ask<T>({ address }: SystemdMachine, path: string): Promise<T> {
  const signal = AbortSignal.timeout(API_TIMEOUT_MS);
  const response = await fetch(`http://${address}:${API_PORT}/${path}`, { signal });
  return (await response.json()) as T;
}

/** Returns when the leader's last cycle began. Only a cycle that does some work logs its start. */
async function lastCycleMs(leader: SystemdMachine): Promise<number> {
  const entries = await journal(leader, 0);
  const marks = entries
    .filter(({ text }) => /Lock owner|leader with the lock/.test(text))
    .slice(-2);
  const start = marks.findLast(({ text }) => text.includes("Lock owner")) ?? marks.at(-1);
  if (start === undefined) throw new Error(`Patroni on ${leader.name} has logged no cycle`);
  return start.atMs;
}

/** Returns Patroni's own messages, without those of PostgreSQL. */
async function journal(machine: SystemdMachine, sinceMs: number): Promise<readonly Entry[]> {
  const since = `--since @${Math.floor(sinceMs / 1_000)}`;
  const text = await machine.must(`journalctl -u patroni -o short-unix ${since}`);
  return [...text.matchAll(/^([\d.]+) .*?,\d{3} [A-Z]+: (.*)$/gm)].map(([, time, message]) => ({
    atMs: Number(time) * 1_000,
    text: `${machine.name}: ${message}`,
  }));
}
