/**
 * Whoever waits for an answer of a server that lost its power waits long: nothing tells his machine
 * that the connection is gone. So each node tells the others who is connected to its clustered
 * addresses, and the one that gets an address next wakes them. ocf:quorate:IPaddr2 names the
 * addresses by files `here-DIGITS` in the folder, and finds the clients in files `DIGITS`.
 */
import { mkdirSync, readdirSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ANY_NAME, type BusSubjects, type NodeName } from "@quorate/core";
import type { Bus, Logger } from "@quorate/runtime";
import { type AddressClients, decodeAddressClients, encodeAddressClients } from "@quorate/wire";
import { kernelTables } from "./kernel-tables.ts";
import { clientsOf } from "./tcp-table.ts";

const LOOK_MS = 1_000;
/** A table of many thousand connections is read less often: at most 5 % of the time. */
const PAUSE_PER_LOOK = 20;
/** For nodes that have started meanwhile. */
const REPEAT_MS = 10_000;
const CLIENTS_MAX = 2_000;
const HERE = /^here-([0-9a-f]{8}|[0-9a-f]{32})$/;

export interface SharedClients {
  close(): void;
}

interface Told {
  readonly text: string;
  readonly atMs: number;
}

export function shareClients(options: {
  readonly folder: string;
  readonly node: NodeName;
  readonly bus: Bus;
  readonly subjects: BusSubjects;
  readonly log: Logger;
  readonly readTables?: () => Promise<string>;
}): SharedClients {
  const { folder, node, bus, subjects, log, readTables = kernelTables() } = options;
  const told = new Map<string, Told>();
  /** A connection that lives for a moment only needs nobody who wakes it. */
  const before = new Map<string, ReadonlySet<string>>();
  mkdirSync(folder, { recursive: true });

  const tell = (address: string, table: string): void => {
    const found = new Map(clientsOf(address, table).map((one) => [JSON.stringify(one), one]));
    const lasting = [...found].filter(([text]) => before.get(address)?.has(text) === true);
    before.set(address, new Set(found.keys()));
    const clients = lasting.slice(0, CLIENTS_MAX).map(([, client]) => client);
    const text = JSON.stringify(clients);
    const last = told.get(address);
    const nowMs = performance.now();
    // That nobody is connected is news only once: the address may be elsewhere by now
    if (clients.length === 0 && (last === undefined || last.text === text)) return;
    if (last?.text === text && nowMs - last.atMs < REPEAT_MS) return;
    told.set(address, { text, atMs: nowMs });
    bus.publish(subjects.clients(node), encodeAddressClients({ address, clients }));
  };
  const look = async (): Promise<void> => {
    const addresses = readdirSync(folder).flatMap((name) => HERE.exec(name)?.[1] ?? []);
    if (addresses.length === 0) return;
    const table = await readTables();
    for (const address of addresses) tell(address, table);
  };

  let writing: Promise<void> = Promise.resolve();
  const subscription = bus.subscribe(subjects.clients(ANY_NAME), (payload) => {
    const news = decodeAddressClients(payload);
    const failed = (error: unknown): void => log.warn({ error }, "clients are not noted");
    writing = writing.then(() => keep(folder, news)).catch(failed);
  });
  let timer: NodeJS.Timeout;
  let isOver = false;
  const lookAgain = (): void => {
    const startedMs = performance.now();
    look()
      .catch((error: unknown) => log.debug({ error }, "connections cannot be read"))
      .finally(() => {
        const tookMs = performance.now() - startedMs;
        if (isOver) return;
        timer = setTimeout(lookAgain, Math.max(LOOK_MS, tookMs * PAUSE_PER_LOOK));
      });
  };
  timer = setTimeout(lookAgain, LOOK_MS);
  return {
    close() {
      isOver = true;
      clearTimeout(timer);
      subscription.unsubscribe();
    },
  };
}

/** For the agent: a line for each client, with his address, his port, and that of the server. */
async function keep(folder: string, { address, clients }: AddressClients): Promise<void> {
  const file = join(folder, address);
  if (clients.length === 0) return rm(file, { force: true });
  const lines = clients.map((one) => `${one.address} ${one.port} ${one.serverPort}\n`);
  await writeFile(`${file}.new`, lines.join(""), { mode: 0o600 });
  await rename(`${file}.new`, file);
}
