/**
 * Lists this machine's interfaces, and finds out which machine uses an address. Sending an empty
 * datagram to the discard port (RFC 863) makes the kernel resolve the address by ARP or neighbour
 * discovery. Only addresses on directly connected networks are probed.
 */
import { createSocket } from "node:dgram";
import { readFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { type Fact, isInNetwork, isSameAddress } from "@quorate/health";
import type { Inspector } from "./read-only-command-runner.ts";

/**
 * Lists the network interfaces, including those without an IP address (for which `mac` is empty).
 * Source: proc_pid_net(5).
 */
export async function interfaceFacts(): Promise<readonly Fact<"interfaces">[]> {
  const known = networkInterfaces();
  const table = await readFile("/proc/net/dev", "utf8").catch(() => "");
  const listed = table.split("\n").flatMap((line) => /^\s*([^\s:]+):/.exec(line)?.[1] ?? []);
  const names = [...new Set([...listed, ...Object.keys(known)])].toSorted();
  return names.map((name) => {
    const own = known[name] ?? [];
    const addresses = own.map(({ address, cidr }) => {
      const prefix = Number(cidr?.replace(/^.*\//, "") ?? Number.NaN);
      return { address, prefix: Number.isFinite(prefix) ? prefix : 0 };
    });
    return { name, mac: own[0]?.mac.toLowerCase() ?? "", addresses };
  });
}

const DISCARD_PORT = 9;
const ASK_MS = 500;
/**
 * The timeout for resolving an IP address to a MAC address. It covers the 5 s for which the kernel
 * uses a cached entry, and the three probes, a second apart, that follow.
 */
const TIMEOUT_MS = 9_000;

/**
 * Finds out which machine uses each address. Skips this machine's own addresses and addresses that
 * are reachable only through a router.
 */
export async function addressFacts(
  inspector: Inspector,
  addresses: readonly string[],
): Promise<readonly Fact<"addresses">[]> {
  const interfaces = await interfaceFacts();
  const own = interfaces.filter(({ name }) => name !== "lo").flatMap(({ addresses: all }) => all);
  const near = addresses.filter(
    (address) =>
      own.some((one) => isInNetwork(address, one)) &&
      !own.some((one) => isSameAddress(address, one.address)),
  );
  const found = new Map<string, string | null>();
  const untilMs = performance.now() + TIMEOUT_MS;
  while (found.size < near.length && performance.now() < untilMs && !inspector.isLate()) {
    const open = near.filter((address) => !found.has(address));
    await Promise.all(open.map(wake));
    await sleep(ASK_MS);
    const { code, stdout } = await inspector.call("ip", ["neigh", "show"]);
    if (code !== 0) {
      inspector.note(
        "addresses",
        "cannot check whether the addresses are in use: `ip neigh show` failed",
      );
      return [];
    }
    for (const address of open) {
      const answer = readNeighbour(stdout, address);
      if (answer !== undefined) found.set(address, answer);
    }
  }
  const routers = near.length === 0 ? [] : await routersOf(inspector);
  return near.map((address) => {
    const answeredBy = found.get(address) ?? null;
    return { address, answeredBy, isRouter: answeredBy !== null && routers.includes(answeredBy) };
  });
}

/** Hardware addresses of the default routers. */
async function routersOf(inspector: Inspector): Promise<readonly string[]> {
  const routes = await Promise.all(
    ["-4", "-6"].map((family) => inspector.call("ip", [family, "route", "show", "default"])),
  );
  const addresses = routes.flatMap(({ stdout }) =>
    [...stdout.matchAll(/\bvia (\S+)/g)].map(([, address = ""]) => address),
  );
  const { stdout } = await inspector.call("ip", ["neigh", "show"]);
  return stdout.split("\n").flatMap((line) => {
    const words = line.trim().split(/\s+/);
    const isRouter = addresses.some((address) => isSameAddress(address, words[0] ?? ""));
    const at = words.indexOf("lladdr");
    return isRouter && at > 0 ? [words[at + 1]!.toLowerCase()] : [];
  });
}

/**
 * Returns the MAC address, null if nothing answered, or undefined if the kernel is still probing.
 */
export function readNeighbour(table: string, address: string): string | null | undefined {
  const lines = table.split("\n").map((line) => line.trim().split(/\s+/));
  const own = lines.filter(([at = ""]) => isSameAddress(at, address));
  const answered = own.find((words) => words.at(-1) === "REACHABLE");
  if (answered !== undefined) return answered[answered.indexOf("lladdr") + 1]?.toLowerCase();
  return own.length > 0 && own.every((words) => words.at(-1) === "FAILED") ? null : undefined;
}

async function wake(address: string): Promise<void> {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  await new Promise<void>((resolve) => {
    socket.on("error", () => resolve());
    socket.send("", DISCARD_PORT, address, () => resolve());
  });
  socket.close();
}
