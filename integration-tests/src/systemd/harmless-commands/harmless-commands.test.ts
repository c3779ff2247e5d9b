/**
 * An administrator types harmless commands without waiting for the cluster, while a client commits
 * to PostgreSQL. QUORATE_TEST_SEED draws other commands.
 */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { type Workstation, makeWorkstation } from "../../databases/client-machine.ts";
import { LIMIT_MS, ROWS, WAIT } from "../../databases/failover.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { drawCommands } from "./draw-commands.ts";
import { configureSite } from "./postgresql-site.ts";

const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const COMMANDS = 200;
const PSQL = "PGPASSWORD=secret psql -h 10.77.0.100 -U app -qAt";
const HARM = /^(resource\.(started|stopped|promoted|demoted|failed)|fencing\.started|node\.lost)$/;
/** Prints what any restart, promotion or demotion of a server would change. */
const SERVERS = `cat /run/nginx.pid; cd / && runuser -u postgres -- \
  psql -qAt -c "select pg_postmaster_start_time(), pg_is_in_recovery()"`;
/** Three database instances, their address, the three members of the group and the fence device. */
const MONITORS = 8;

let cluster: ObservedCluster;
let workstation: Workstation;

describe.runIf(HAS_MACHINES)("PostgreSQL with a dependent group", { timeout: 2 * LIMIT_MS }, () => {
  beforeAll(async () => {
    cluster = await startSystemdCluster({ servers: true, dataDisks: false, commands: [] });
    workstation = makeWorkstation(cluster.dir);
    await configureSite(cluster);
  }, LIMIT_MS);

  afterAll(async () => {
    await workstation?.remove();
    await cluster?.close();
  });

  test(`${COMMANDS} commands of seed ${SEED} stop, demote and fence nothing`, async () => {
    const typed: string[] = [];
    onTestFailed(() => void process.stderr.write(`${typed.join("\n")}\n`));
    await awaitHealth();
    workstation.must(`timeout 120 env ${PSQL} -c "create table numbers (number int)"`);
    const writer = workstation.startWriter(`${PSQL} -c "insert into numbers values ($row)"`);
    const rowCount = (): number => writer.written().length;
    await expect.poll(rowCount, WAIT).toBeGreaterThan(ROWS);
    const before = { servers: await servers(), monitors: await monitors() };
    const after = cluster.events.mark();
    const harm = (): string[] =>
      cluster.events
        .find({ after })
        .flatMap(({ type, message }) => (HARM.test(type) ? message : []));

    for (const { node, words } of drawCommands({ seed: SEED, count: COMMANDS })) {
      typed.push(`${new Date().toISOString()} ${node}# quorate ${words}`);
      await cluster.machine(node).must(`quorate ${words}`);
      expect(harm()).toEqual([]);
    }

    await awaitHealth();
    await expect.poll(rowCount, WAIT).toBeGreaterThan(rowCount() + ROWS);
    await writer.stop();
    expect([...harm(), ...cluster.fencings(), ...cluster.events.problems()]).toEqual([]);
    expect({ servers: await servers(), monitors: await monitors() }).toEqual(before);
    const kept = new Set(workstation.must(`${PSQL} -c "select number from numbers"`).split("\n"));
    expect(writer.written().filter(({ row }) => !kept.has(row))).toEqual([]);
  });
});

async function awaitHealth(): Promise<void> {
  await expect.poll(monitors, WAIT).toHaveLength(MONITORS);
  await cluster.machine("node1").must("quorate wait healthy --timeout 4min", WAIT.timeout);
}

function servers(): Promise<string[]> {
  return Promise.all([...cluster.machines.values()].map((machine) => machine.must(SERVERS)));
}

/** Returns the keys of the recurring monitors in the operation history of all nodes. */
async function monitors(): Promise<string[]> {
  const { xml } = await cluster.client("node1").cibQuery("status");
  return (xml.match(/(?<= id=")[\w-]+_monitor_[1-9]\d*/g) ?? []).toSorted();
}
