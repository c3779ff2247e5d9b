/**
 * The PostgreSQL recipe under seeded switchovers, kills, power cuts and rolling reboots, while a
 * client commits. Nobody repairs or cleans up anything. QUORATE_TEST_SEED draws other steps.
 */
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Workstation, makeWorkstation } from "../../databases/client-machine.ts";
import { LIMIT_MS } from "../../databases/failover.ts";
import { followSection } from "../../databases/guide.ts";
import { measured } from "../../testbed/test-cluster.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { untilRun } from "../rolling/observe-run.ts";

interface Roles {
  readonly primary: SystemdMachine;
  readonly standby: SystemdMachine;
}

interface Step {
  readonly name: string;
  readonly times: number;
  readonly perform: (roles: Roles) => Promise<unknown>;
}

const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const WAIT = { timeout: 5 * 60_000, interval: 2_000 };
const PSQL = "PGPASSWORD=secret /usr/lib/postgresql/*/bin/psql -h 10.77.0.100 -U app -qAt";
const STREAMING = `cd / && runuser -u postgres -- /usr/lib/postgresql/*/bin/psql -qAt -c \
  "select count(*) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum'"`;

const STEPS: readonly Step[] = [
  {
    name: "switchover",
    times: 4,
    perform: ({ standby }) =>
      standby.must(`quorate resource move postgresql-ha ${standby.name}`, LIMIT_MS),
  },
  { name: "rebalancing", times: 1, perform: ({ standby }) => rebalanceTo(standby) },
  { name: "kill of the primary", times: 4, perform: ({ primary }) => kill(primary) },
  { name: "kill of a standby", times: 2, perform: ({ standby }) => kill(standby) },
  { name: "power cut of the primary", times: 4, perform: ({ primary }) => cutOne(primary) },
  { name: "power cut of a standby", times: 2, perform: ({ standby }) => cutOne(standby) },
  { name: "power cut of all", times: 2, perform: cutAll },
  { name: "rolling reboot", times: 1, perform: ({ standby }) => rebootAll(standby) },
];

let cluster: ObservedCluster;
let workstation: Workstation;

describe.runIf(HAS_MACHINES)("the PostgreSQL recipe", { timeout: 5 * LIMIT_MS }, () => {
  beforeAll(async () => {
    const commands = ["quorate configure rsc_defaults resource-stickiness=100"];
    cluster = await startSystemdCluster({
      servers: true,
      dataDisks: false,
      diskMb: 4_096,
      commands,
    });
    workstation = makeWorkstation(cluster.dir);
    await followSection("PostgreSQL", cluster.machines);
  }, LIMIT_MS);

  afterAll(async () => {
    await workstation?.remove();
    await cluster?.close();
  });

  test(`loses no row and fences no running node in the steps of seed ${SEED}`, async () => {
    const prng = new Prng(SEED);
    const left = STEPS.flatMap((step) => Array.from({ length: step.times }, () => step));
    let primary = await awaitReplication();
    workstation.must(`timeout 120 env ${PSQL} -c "create table numbers (number int)"`);
    const writer = workstation.startWriter(
      `sleep 0.3; ${PSQL} -c "insert into numbers values ($row)"`,
    );
    const rowCount = (): number => writer.written().length;
    while (left.length > 0) {
      const { name, perform } = left.splice(prng.below(left.length), 1)[0]!;
      const standby = machines().filter((one) => one !== primary)[prng.below(2)]!;
      const startMs = Date.now();
      await perform({ primary, standby });
      primary = await awaitReplication();
      await expect.poll(rowCount, WAIT).toBeGreaterThan(rowCount());
      // List the acknowledged rows first, because the client keeps writing
      const acknowledged = writer.written();
      const kept = new Set(workstation.must(`${PSQL} -c "table numbers"`).split("\n"));
      expect(acknowledged.filter(({ row }) => !kept.has(row))).toEqual([]);
      expect(cluster.fencings()).toEqual([]);
      measured(
        `${name}, until ${primary.name} has two standbys (${acknowledged.length} rows)`,
        Date.now() - startMs,
      );
    }
  });
});

function machines(): readonly SystemdMachine[] {
  return [...cluster.machines.values()];
}

/** Returns the primary, once both standbys stream and could be promoted. */
async function awaitReplication(): Promise<SystemdMachine> {
  let primary = "";
  const observe = async (): Promise<object> => {
    const { resources } = await cluster.status();
    const instances = resources.find(({ id }) => id === "postgresql-ha")?.children ?? [];
    primary = instances.find(({ role }) => role === "Promoted")?.nodes[0] ?? "node1";
    const { xml } = await cluster.client(primary).cibQuery("nodes");
    return {
      roles: instances.map(({ role, failed }) => (failed ? "failed" : role)).toSorted(),
      scores: xml.match(/(?<=name="master-postgresql" value=")[^"]+/g)?.toSorted(),
      streaming: Number((await cluster.machine(primary).run(STREAMING)).stdout),
      isIdle: (await cluster.client(primary).dcWork())?.isIdle,
    };
  };
  await expect.poll(observe, WAIT).toEqual({
    roles: ["Promoted", "Unpromoted", "Unpromoted"],
    scores: ["1000", "1001", "990"],
    streaming: 2,
    isIdle: true,
  });
  return cluster.machine(primary);
}

async function awaitEvent(
  type: string,
  node: string,
  cause: () => Promise<unknown>,
): Promise<void> {
  const after = cluster.events.mark();
  await cause();
  const types = (): string[] => cluster.events.find({ node, after }).map((event) => event.type);
  await expect.poll(types, WAIT).toContain(type);
}

function kill(machine: SystemdMachine): Promise<void> {
  return awaitEvent("resource.failed", machine.name, () =>
    machine.must("kill -KILL $(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)"),
  );
}

async function cutOne(machine: SystemdMachine): Promise<void> {
  await awaitEvent("fencing.succeeded", machine.name, () => machine.powerCut());
  await machine.powerOn();
}

async function cutAll(): Promise<void> {
  await Promise.all(machines().map((machine) => machine.powerCut()));
  await Promise.all(machines().map((machine) => machine.powerOn()));
}

async function rebalanceTo(machine: SystemdMachine): Promise<void> {
  await machine.must(
    `quorate configure location home postgresql-ha role=Promoted 50: ${machine.name}`,
  );
  expect(await machine.must("quorate resource rebalance", LIMIT_MS)).toContain(
    "Moving the primary",
  );
  expect((await cluster.client(machine.name).cibQuery("constraints")).xml).not.toContain("cli-");
  expect((await awaitReplication()).name).toBe(machine.name);
  await machine.must("quorate constraint delete home");
}

async function rebootAll({ name }: SystemdMachine): Promise<void> {
  await cluster.client(name).startRun({ kind: "reboot", settleMs: 1_000, by: "test" });
  expect(await untilRun(cluster)).toMatchObject({ state: "completed", reason: "" });
}
