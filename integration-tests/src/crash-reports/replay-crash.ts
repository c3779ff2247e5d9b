/**
 * Replays the datagrams of a real kernel crash, for machines that have no kernel of their own.
 * As a program: `node replay-crash.ts CRASH FROM PORT TO...`.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { isIPv6 } from "node:net";

/** libs/membership/testdata/README.md describes them. */
export type RecordedCrash = "panic" | "oops" | "fatal-oops";

export interface Replay {
  readonly crash: RecordedCrash;
  /** The crashed node's address on a heartbeat link. */
  readonly from: string;
  /** The other nodes' addresses on that link. */
  readonly to: readonly string[];
  readonly port: number;
}

/** Returns the datagrams in the order in which the kernel sent them. */
export function recordedCrash(crash: RecordedCrash): readonly string[] {
  const file = new URL(`../../../libs/membership/testdata/${crash}.json`, import.meta.url);
  return JSON.parse(readFileSync(file, "utf8")) as readonly string[];
}

/** Returns the datagrams with new uptimes, because a receiver ignores a crash that it has seen. */
export function freshCrash(crash: RecordedCrash): readonly string[] {
  const shiftUs = Date.now();
  return recordedCrash(crash).map((datagram) =>
    datagram.replace(/(?<=^\d+,\d+,)\d+/, (uptimeUs) => String(Number(uptimeUs) + shiftUs)),
  );
}

/** Stop the node first: a later heartbeat refutes the crash. */
export async function replayCrash({ crash, from, to, port }: Replay): Promise<void> {
  const socket = createSocket(isIPv6(from) ? "udp6" : "udp4");
  const send = (datagram: string, address: string): Promise<void> =>
    new Promise((resolve, reject) =>
      socket.send(datagram, port, address, (error) => (error === null ? resolve() : reject(error))),
    );
  try {
    await once(socket.bind({ address: from }), "listening");
    for (const datagram of freshCrash(crash))
      await Promise.all(to.map((address) => send(datagram, address)));
  } finally {
    socket.close();
  }
}

if (import.meta.main) {
  const [crash = "", from = "", port = "", ...to] = process.argv.slice(2);
  await replayCrash({ crash: crash as RecordedCrash, from, to, port: Number(port) });
}
