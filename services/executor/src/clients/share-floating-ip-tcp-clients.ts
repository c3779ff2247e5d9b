/**
 * Shares the TCP clients of each cluster IP address with the other nodes, so that the node that
 * takes over an address can reset the clients' connections. Without a reset, a client whose server
 * loses power waits for its full timeout.
 *
 * The agent ocf:quorate:IPaddr2 shares a directory with this module. The agent creates a file
 * `here-HEX` for each address on this node, and reads that address's clients from the file `HEX`,
 * where HEX is the address in hexadecimal.
 */
import { mkdirSync, readdirSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ANY_NAME, type BusSubjects, type NodeName } from "@quorate/core";
import { type Bus, type Logger, every } from "@quorate/runtime";
import {
  type AddressClients,
  type TcpClient,
  decodeAddressClients,
  encodeAddressClients,
} from "@quorate/wire";
import { kernelTables } from "./read-kernel-tcp-connections.ts";
import { clientsOf } from "./tcp-table.ts";

const POLL_MS = 1_000;
/**
 * The pause after a poll lasts this many times the poll's duration, so that reading a large TCP
 * table takes at most 5 % of the time.
 */
const PAUSE_PER_POLL = 20;
/** Interval for republishing the client lists, in case a message was lost. */
const REPEAT_MS = 10_000;
/**
 * The request for other nodes' client lists is repeated this many times, once per poll, because the
 * bus may not have routes to all nodes yet.
 */
const REQUEST_REPEATS = 2;
/** The message that requests all client lists. */
const REQUEST: AddressClients = { address: "00000000", clients: [] };
const CLIENTS_MAX = 2_000;
const HERE = /^here-([0-9a-f]{8}|[0-9a-f]{32})$/;

export interface SharedClients {
  /**
   * Records that this node was disconnected from the bus and may have missed client lists. The same
   * is assumed at startup.
   */
  markStale(): void;
  /** Requests the other nodes' client lists, if this node may have missed any. */
  requestLists(): void;
  close(): void;
}

interface Published {
  /** The address's clients, oldest connection first. */
  readonly clients: readonly TcpClient[];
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
  const published = new Map<string, Published>();
  let isStale = true;
  let requestsLeft = 0;
  /**
   * Number of requests for client lists received since the last poll. The first request is answered
   * at once, and any others at the next poll.
   */
  let requestsReceived = 0;
  mkdirSync(folder, { recursive: true });

  const localAddresses = (): readonly string[] =>
    readdirSync(folder).flatMap((name) => HERE.exec(name)?.[1] ?? []);
  const send = (message: AddressClients): void =>
    bus.publish(subjects.clients(node), encodeAddressClients(message));
  const publish = (address: string, clients: readonly TcpClient[]): void => {
    published.set(address, { clients, atMs: performance.now() });
    send({ address, clients });
  };

  const update = (address: string, table: string, isRequested: boolean): void => {
    const { clients: previous = [], atMs = 0 } = published.get(address) ?? {};
    const clients = oldestFirst(clientsOf(address, table), previous).slice(0, CLIENTS_MAX);
    const isChanged = JSON.stringify(clients) !== JSON.stringify(previous);
    // Never republish an empty client list: the address may have moved to another node, whose list
    // would be overwritten.
    const isDue = clients.length > 0 && (isRequested || performance.now() - atMs >= REPEAT_MS);
    if (isChanged || isDue) publish(address, clients);
  };
  const poll = async (): Promise<void> => {
    const isRequested = requestsReceived > 1;
    requestsReceived = 0;
    if (requestsLeft > 0) {
      requestsLeft -= 1;
      send(REQUEST);
    }
    const addresses = localAddresses();
    if (addresses.length === 0) return;
    const table = await readTables();
    for (const address of addresses) update(address, table, isRequested);
  };
  const answerRequest = (): void => {
    requestsReceived += 1;
    if (requestsReceived > 1) return;
    for (const address of localAddresses()) {
      const clients = published.get(address)?.clients ?? [];
      if (clients.length > 0) publish(address, clients);
    }
  };

  let writing: Promise<void> = Promise.resolve();
  const subscription = bus.subscribe(subjects.clients(ANY_NAME), (payload) => {
    const message = decodeAddressClients(payload);
    if (message.address === REQUEST.address) return answerRequest();
    const failed = (error: unknown): void =>
      log.warn({ error }, "could not store the TCP client list");
    writing = writing.then(() => store(folder, message)).catch(failed);
  });
  let pausedUntilMs = 0;
  const stopPolling = every(POLL_MS, () => {
    const startedMs = performance.now();
    if (startedMs < pausedUntilMs) return;
    pausedUntilMs = Number.POSITIVE_INFINITY;
    poll()
      .catch((error: unknown) => log.debug({ error }, "could not read the TCP connections"))
      .finally(() => {
        const endedMs = performance.now();
        pausedUntilMs = endedMs + (endedMs - startedMs) * PAUSE_PER_POLL;
      });
  });
  return {
    markStale() {
      isStale = true;
    },
    requestLists() {
      if (!isStale) return;
      isStale = false;
      requestsLeft = REQUEST_REPEATS;
      send(REQUEST);
    },
    close() {
      stopPolling();
      subscription.unsubscribe();
    },
  };
}

/**
 * Sorts connections so that those seen before come first. The list is truncated later, and a burst
 * of new connections must not displace the old ones.
 */
function oldestFirst(
  found: readonly TcpClient[],
  previous: readonly TcpClient[],
): readonly TcpClient[] {
  const keyOf = ({ address, port, serverPort }: TcpClient): string =>
    `${address} ${port} ${serverPort}`;
  const added = new Map(found.map((client) => [keyOf(client), client]));
  const lasting = previous.filter((client) => added.delete(keyOf(client)));
  return [...lasting, ...added.values()];
}

/**
 * Writes the file that the agent reads: one line per client, with its address, its port and the
 * server port.
 */
async function store(folder: string, { address, clients }: AddressClients): Promise<void> {
  const file = join(folder, address);
  if (clients.length === 0) return rm(file, { force: true });
  const lines = clients.map((one) => `${one.address} ${one.port} ${one.serverPort}\n`);
  await writeFile(`${file}.new`, lines.join(""), { mode: 0o600 });
  await rename(`${file}.new`, file);
}
