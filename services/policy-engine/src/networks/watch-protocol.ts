/** The lines that are exchanged with deploy/ocf/lib/network-watch/main.pl, which describes them. */
import { isIP } from "node:net";
import type { NetworkReading, NetworkRequest, WatchedAddress } from "@quorate/policy-engine";

export type WatchMessage =
  | { readonly kind: "heartbeat" }
  | { readonly kind: "forbidden" }
  | { readonly kind: "unknown"; readonly id: number; readonly reason: string }
  | {
      readonly kind: "readings";
      readonly id: number;
      readonly readings: readonly NetworkReading[];
      /** The line that gives a new process the networks of these readings. */
      readonly memory: string;
    };

/** Linux allows no other name of an interface, not even as an alternative name. */
const CARD_NAME = /^[^\s/\0]+$/;
const CARD_NAME_BYTES_MAX = 127;
const LINKS = ["up", "no-carrier", "absent"] as const;
const VERDICTS = ["answers", "silent", "none"] as const;

/** False for an address on loopback, and for one with parameters that no agent could use. */
export function isWatchable({ ip, nic }: WatchedAddress): boolean {
  if (!isAddress(ip) || ip.startsWith("127.")) return false;
  return nic === null || (CARD_NAME.test(nic) && Buffer.byteLength(nic) <= CARD_NAME_BYTES_MAX);
}

export function watchLine(id: number, { addresses, peers }: NetworkRequest): string {
  const words = addresses.filter(isWatchable).map(({ ip, prefixLength, nic }) => {
    const bits = Number.isSafeInteger(prefixLength) ? prefixLength : "";
    return `${ip}/${bits}/${nic ?? ""}`;
  });
  return ["watch", id, ...words, ...peers.filter(isAddress)].join(" ");
}

export function announceLine(ips: readonly string[]): string {
  return ["announce", ...ips.filter(isAddress)].join(" ");
}

/** Returns null for a line that is not part of the protocol. */
export function parseWatchMessage(line: string): WatchMessage | null {
  if (line === "") return { kind: "heartbeat" };
  if (line === "forbidden") return { kind: "forbidden" };
  const [head = "", ...parts] = line.split("\t");
  const [kind, id, ...words] = head.split(" ");
  if (kind === "unknown") return { kind, id: Number(id), reason: words.join(" ") };
  const readings = parts.map(parseReading).filter((reading) => reading !== null);
  if (kind !== "readings" || readings.length < parts.length) return null;
  return { kind, id: Number(id), readings, memory: ["remember", ...parts].join("\t") };
}

function parseReading(text: string): NetworkReading | null {
  const [network = "", nic, card = "", ownAddress, ...states] = text.split(" ");
  const [linkName, flag] = (states[0] ?? "").split(",");
  const link = LINKS.find((name) => name === linkName);
  const router = VERDICTS.find((name) => name === states[1]);
  const peers = VERDICTS.find((name) => name === states[2]);
  if (link === undefined || router === undefined || peers === undefined) return null;
  return {
    network,
    nic: nic || null,
    card,
    ownAddress: ownAddress || null,
    link,
    ...(flag === "flushed" && { isFlushed: true }),
    router,
    peers: peers === "answers" ? "answer" : peers,
  };
}

function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes("%");
}
