/** Three machines as after `apt install postgresql`, for the tests of `quorate database`. */
import { expect } from "vitest";
import { DEBIAN_12, selectedDebian } from "@quorate/fixtures/debian-release";
import type { SystemdMachine } from "../systemd/machines/machine.ts";
import { until } from "../testbed/until.ts";
import type { Writer } from "./client-machine.ts";
import { type Site, startSite } from "./database-cluster.ts";

export const MAJOR: string = selectedDebian() === DEBIAN_12 ? "15" : "17";
export const ADDRESS = "10.77.0.100";
export const CREATE: string = `quorate database create shop --address ${ADDRESS}/24`;
export const ADOPT: string = `${CREATE} --adopt ${MAJOR}/main --from node1`;
export const AS_POSTGRES = "env -C / runuser -u postgres --";
export const WAIT = { timeoutMs: 5 * 60_000, retryOnError: true } as const;

const PSQL = "/usr/lib/postgresql/*/bin/psql -qAt";
export const LOCAL_SQL: string = `${AS_POSTGRES} ${PSQL} -v ON_ERROR_STOP=1`;

/** The image has the packages, but their unit is disabled. */
export async function startFreshSite(): Promise<Site> {
  const site = await startSite({ diskMb: 2_048 });
  await site.cluster.pollingClient.stop();
  const machines = [...site.cluster.machines.values()];
  await Promise.all(machines.map((one) => one.must("systemctl enable --now postgresql")));
  return site;
}

export function clientOf(host: string, password: string = "secret"): string {
  return `PGPASSWORD=${password} PGCONNECT_TIMEOUT=1 ${PSQL} -h ${host} -U shop -d shop`;
}

/** Makes the default server of node1 one that applications use, and starts such an application. */
export async function startApplication({ cluster, workstation }: Site): Promise<Writer> {
  const source = cluster.machine("node1");
  await source.must(`cd /etc/postgresql/${MAJOR}/main
    echo "listen_addresses = '*'" >>postgresql.conf
    printf '# f\\374r die Anwendung\\nhost shop shop samenet scram-sha-256\\n' >>pg_hba.conf
    systemctl restart postgresql
    ${LOCAL_SQL} -c "create role shop login password 'secret'" -c "create database shop owner shop"`);
  const client = clientOf(source.address);
  workstation.must(`${client} -c "create table numbers (number int)"`);
  const writer = workstation.startWriter(
    `sleep 0.05; ${client} -c "insert into numbers values ($row)"`,
  );
  await awaitRows(writer);
  return writer;
}

export async function awaitRows(writer: Writer): Promise<void> {
  const count = writer.written().length;
  await until("commits", () => writer.written().length >= count + 5, WAIT);
}

/** Waits until each machine's own server has every row that has been acknowledged so far. */
export async function expectRowsOn(
  machines: Iterable<SystemdMachine>,
  writer: Writer,
): Promise<void> {
  const written = writer.written().map(({ row }) => row);
  expect(written).not.toEqual([]);
  for (const machine of machines) {
    const missing = async (): Promise<readonly string[]> => {
      const rows = new Set(
        (await machine.must(`${LOCAL_SQL} -d shop -c "table numbers"`)).split("\n"),
      );
      return written.filter((row) => !rows.has(row));
    };
    await expect.poll(missing, { timeout: 30_000, interval: 500 }).toEqual([]);
  }
}
