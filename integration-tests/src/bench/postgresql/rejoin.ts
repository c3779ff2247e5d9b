/** Crashes a primary with WAL that no standby has, and measures its return as a standby. */
import { open } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { setForwarding } from "../../systemd/machines/network.ts";
import { until } from "../../testbed/until.ts";
import { type Entry, WAIT } from "../failover/manager.ts";
import { type Database, sql } from "./database.ts";
import type { Rejoin } from "./samples.ts";

export const CREATE_UNSENT_TABLE = "create table unsent (number int);";
const TRIGGER = "/run/power-cut";
/** The session waits for the end of the trigger, so that the write takes only milliseconds. */
const WRITE_UNSENT = `set synchronous_commit = local;
\\! cat ${TRIGGER}
insert into unsent select generate_series(1, 1000);`;
/** A server renames the label when it starts. A rewind and a base backup both write one. */
const DESCRIBE_RETURN = `select substring(pg_read_file('backup_label.old') from 'METHOD: (\\S+)'),
  extract(epoch from (pg_stat_file('backup_label.old')).modification),
  (select count(*) from unsent)`;

/**
 * Returns a function that disconnects the primary, lets it commit, and cuts its power. The peers
 * and the client see a power cut at the disconnection, because a dead machine is just as silent.
 */
export async function preparePowerCut(machine: SystemdMachine): Promise<() => Promise<void>> {
  await machine.must(`mkfifo -m 644 ${TRIGGER}`);
  const session = sql(machine, WRITE_UNSENT);
  const trigger = await Promise.race([
    open(join(machine.root, TRIGGER), "w"),
    session.then(() => Promise.reject(new Error(`psql has not waited for ${TRIGGER}`))),
  ]);
  return async () => {
    await setForwarding(machine.name, false);
    await trigger.close();
    await session;
    await machine.powerCut();
  };
}

/** Switches the crashed primary on, at the fraction `phase` of the period of its successor. */
export async function measureRejoin(
  database: Database,
  { node, phase }: { readonly node: string; readonly phase: number },
): Promise<{ readonly rejoin: Rejoin; readonly entries: readonly Entry[] }> {
  const machine = database.rack.machine(node);
  const successor = await findSuccessor(database);
  if ((await sql(successor, "select count(*) from unsent")) !== "0")
    throw new Error(`${successor.name} has the last WAL of ${node}, so no rewind is needed`);
  await sleep(await database.delayMs(successor.name, phase));
  const onMs = Date.now();
  const [bootedMs, standbySeconds] = await Promise.all([
    machine.powerOn().then(() => Date.now()),
    sql(successor, awaitStandby(node)),
  ]);
  const standbyAtMs = Math.round(Number(standbySeconds) * 1_000);
  const method = await readMethod(machine, onMs);
  if (database.rewinds && method !== "rewind") throw new Error(`${node} was copied, not rewound`);
  return {
    rejoin: { standbyMs: standbyAtMs - onMs, bootMs: bootedMs - onMs, method },
    entries: [
      { atMs: onMs, text: `${node} is switched on` },
      { atMs: bootedMs, text: `${node} has booted` },
      { atMs: standbyAtMs, text: `${node} streams, and has caught up` },
    ],
  };
}

async function findSuccessor({ rack }: Database): Promise<SystemdMachine> {
  for (const machine of rack.machines.values())
    if (machine.isOn() && (await sql(machine, "select pg_is_in_recovery()")) === "f")
      return machine;
  throw new Error("the client commits, but no server is a primary");
}

/**
 * Prints the time at which the node has replayed the WAL that existed when it began to stream. The
 * loop is in the server, where it is cheap. A base backup streams too, but replays nothing.
 */
function awaitStandby(node: string): string {
  return `set statement_timeout = ${WAIT.timeoutMs};
    do $$ declare goal pg_lsn; replayed pg_lsn; begin loop
      perform pg_stat_clear_snapshot();
      select max(replay_lsn) into replayed from pg_stat_replication
        where application_name = '${node}' and state = 'streaming';
      if replayed is not null then goal := coalesce(goal, pg_current_wal_flush_lsn()); end if;
      exit when replayed >= goal;
      perform pg_sleep(0.02);
    end loop; end $$;
    select extract(epoch from clock_timestamp());`;
}

async function readMethod(machine: SystemdMachine, sinceMs: number): Promise<Rejoin["method"]> {
  const answer = await until("the standby's answer", () => sql(machine, DESCRIBE_RETURN), WAIT);
  const [method, labelSeconds, unsentRows] = answer.split("|");
  if (unsentRows !== "0") throw new Error(`${machine.name} has rows that its primary lacks`);
  if (!(Number(labelSeconds) >= Math.floor(sinceMs / 1_000)))
    throw new Error(`${machine.name} was neither rewound nor copied`);
  return method === "pg_rewind" ? "rewind" : "copy";
}
