/** The interface through which a trial drives PostgreSQL under Quorate or Patroni. */
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import type { SystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import type { Entry } from "../failover/manager.ts";

/** Has room for the old data directories that a rejoin keeps. */
export const DISK_MB = 4_096;

export interface Roles {
  readonly primary: string;
  /** A synchronous standby. */
  readonly standby: string;
}

export interface Database {
  readonly rack: SystemdMachines;
  /** Where the client can find the primary. */
  readonly addresses: readonly string[];
  /** False if a crashed primary is always copied in full. */
  readonly rewinds: boolean;
  /** Returns the versions and timeouts that the running cluster reports. */
  settings(): Promise<string>;
  /** Returns null until the manager is idle and ready for a failover. */
  roles(): Promise<Roles | null>;
  /** Removes what a trial has left in the manager's state. */
  reset?(): Promise<void>;
  /** Returns the wait until the fraction `phase` of the period in which the manager checks. */
  delayMs(primary: string, phase: number): Promise<number>;
  switchOver(roles: Roles): Promise<void>;
  /** Returns the manager's own account of the time from `sinceMs` on. */
  timeline(sinceMs: number): Promise<readonly Entry[]>;
}

/** Runs statements as the superuser on the machine's own server. */
export async function sql(machine: SystemdMachine, statements: string): Promise<string> {
  const psql = "runuser -u postgres -- /usr/lib/postgresql/*/bin/psql -XqAt -v ON_ERROR_STOP=1";
  return (await machine.must(`cd / && ${psql} <<'END'\n${statements}\nEND`)).trim();
}
