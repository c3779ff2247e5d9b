/** The process of one cluster. The procedure is the same for both managers. */
import { setTimeout as sleep } from "node:timers/promises";
import { serveCalls } from "../../testbed/private-process.ts";
import { until } from "../../testbed/until.ts";
import { duringFault } from "../failover/faults.ts";
import { type Entry, WAIT } from "../failover/manager.ts";
import { startClient } from "./client.ts";
import { type Database, type Roles, sql } from "./database.ts";
import { type Gap, outageGaps } from "./outage.ts";
import { type PatroniTimeouts, startPatroni } from "./patroni.ts";
import { startQuorate } from "./quorate.ts";
import { CREATE_UNSENT_TABLE, measureRejoin, preparePowerCut } from "./rejoin.ts";
import type { Case, Outcome } from "./samples.ts";

const CREATE_TABLE = "\\connect app\nset role app; create table numbers (number int);";
/** With this padding, eight rows fill a page of 8 KiB. */
const FILLER_BYTES = 960;
const FILLER_ROWS_PER_MB = 1_024;
const IS_REPLICATED = `select count(*) = 2 and bool_or(sync_state in ('sync', 'quorum'))
  and current_setting('synchronous_commit') = 'on'
  from pg_stat_replication where state = 'streaming'`;
const KILL = "read pid < /run/postgresql/.s.PGSQL.5432.lock && kill -KILL $pid";

export interface ClusterOptions {
  readonly manager:
    | { readonly kind: "patroni"; readonly timeouts: PatroniTimeouts }
    | { readonly kind: "quorate"; readonly commit: string | null };
  readonly dataMb: number;
}

export interface Trial {
  readonly fault: Case;
  /** When the fault comes, as a fraction of the period in which the manager checks. */
  readonly phase: number;
}

export interface Trials {
  settings(): Promise<string>;
  /** Boots what is off, and waits until both standbys stream. */
  prepare(): Promise<void>;
  measure(trial: Trial): Promise<Outcome>;
}

/** Boots the machines, and starts the database and its client. They run until the process exits. */
async function startTrials({ manager, dataMb }: ClusterOptions): Promise<Trials> {
  const database = await (manager.kind === "patroni"
    ? startPatroni(manager.timeouts)
    : startQuorate(manager.commit));
  const { rack } = database;
  const firstPrimary = rack.machine((await settle(database)).primary);
  await sql(firstPrimary, [CREATE_UNSENT_TABLE, CREATE_TABLE].join("\n"));
  await sql(firstPrimary, fill(dataMb));
  const version = await sql(firstPrimary, "show server_version");
  const client = startClient(rack.dir, database.addresses);
  const { commits } = client;
  let checkedRows = 0;
  const lost = new Set<number>();

  return {
    settings: async () => `${await database.settings()}, PostgreSQL ${version.split(" ")[0]}`,

    async prepare() {
      await Promise.all([...rack.machines.values()].map((machine) => machine.powerOn()));
      await settle(database);
      await database.reset?.();
      await settle(database);
    },

    async measure({ fault, phase }) {
      const roles = await settle(database);
      const inject = await prepareFault(database, { fault, roles });
      await sleep(await database.delayMs(roles.primary, phase));
      const count = commits.length;
      await until("a commit before the fault", () => commits.length > count, {
        ...WAIT,
        pollMs: 5,
      });
      const faultMs = Date.now();
      let gaps: readonly Gap[] = [];
      await inject(async () => {
        gaps = await until("commits to resume", () => outageGaps(commits.slice(count)), WAIT);
      });
      const rejoin =
        fault === "power-cut"
          ? await measureRejoin(database, { node: roles.primary, phase })
          : null;
      const acknowledgedRows = commits.length - checkedRows;
      checkedRows = commits.length;
      const newlyLost = (await client.missingRows()).filter((row) => !lost.has(row));
      for (const row of newlyLost) lost.add(row);
      const own = [...gaps.flatMap(clientEntries), ...(rejoin?.entries ?? [])];
      const timeline = [...(await database.timeline(faultMs)), ...own]
        .map(({ atMs, text }) => ({ atMs: Math.round(atMs - faultMs), text }))
        .toSorted((a, b) => a.atMs - b.atMs);
      const outageMs = gaps.reduce((sum, { fromMs, toMs }) => sum + Math.round(toMs - fromMs), 0);
      const outcome = { outageMs, acknowledgedRows, lostRows: newlyLost.length, timeline };
      return rejoin === null ? outcome : { ...outcome, rejoin: rejoin.rejoin };
    },
  };
}

/** The checkpoint keeps this WAL out of the first crash recovery. */
function fill(dataMb: number): string {
  return `create table filler as select number, repeat('x', ${FILLER_BYTES}) as padding
    from generate_series(1, ${dataMb * FILLER_ROWS_PER_MB}) number;
    vacuum (freeze, analyze) filler; checkpoint;`;
}

function settle(database: Database): Promise<Roles> {
  const check = async (): Promise<Roles | null> => {
    const roles = await database.roles();
    if (roles === null) return null;
    return (await sql(database.rack.machine(roles.primary), IS_REPLICATED)) === "t" ? roles : null;
  };
  return until("a synchronous primary with two standbys", check, WAIT);
}

/** Returns a function that injects the fault, and calls `observe` while the fault lasts. */
async function prepareFault(
  database: Database,
  { fault, roles }: { fault: Case; roles: Roles },
): Promise<(observe: () => Promise<void>) => Promise<void>> {
  const machine = database.rack.machine(roles.primary);
  const target = { machine, outlet: machine, peers: [] };
  switch (fault) {
    case "kill":
      return (observe) => machine.must(KILL).then(observe);
    case "switchover":
      return (observe) => database.switchOver(roles).then(observe);
    case "power-cut": {
      const cutPower = await preparePowerCut(machine);
      return (observe) => cutPower().then(observe);
    }
    case "hang":
      return (observe) => duringFault("frozen", target, observe);
  }
}

function clientEntries({ fromMs, toMs }: Gap): readonly Entry[] {
  return [
    { atMs: fromMs, text: "client: last commit" },
    { atMs: toMs, text: "client: commits again" },
  ];
}

serveCalls(startTrials);
