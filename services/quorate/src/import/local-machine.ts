/**
 * Local lookups that the import needs: host name, interfaces, name resolution and existing data.
 */
import { BlockList, isIPv6 } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { CONFIG_DIRECTORY, isNumericAddress } from "@quorate/setup";
import { hasPlainBus } from "./detect-unencrypted-nats.ts";

export interface Machine {
  readonly hostname: string;
  /** Returns this machine's address in the same subnet as `address`, or null if it has none. */
  localAddressInSubnet(address: string): string | null;
  /** Resolves a host name. Returns no addresses if the name is unknown or the lookup times out. */
  lookup(name: string): Promise<readonly string[]>;
  /** True if the address runs an unencrypted nats-server for this cluster. */
  hasPlainBus(address: string, cluster: string): Promise<boolean>;
  /**
   * Returns the data directory if `directory` is /etc/quorate and the machine already stores a
   * cluster's network. Otherwise returns null.
   */
  existingDataDirectory(directory: string): Promise<string | null>;
}

/** Limits the wait for an unreachable name server. */
const LOOKUP_MS = 5_000;

export function localMachine(): Machine {
  return { hostname: hostname(), localAddressInSubnet, lookup, hasPlainBus, existingDataDirectory };
}

function localAddressInSubnet(address: string): string | null {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal }) => !internal);
  if (own.some((one) => one.address === address)) return address;
  const [plain = ""] = address.split("%"); // strip the IPv6 zone
  const near = own.find(({ address: base, cidr, family }) => {
    const network = new BlockList();
    const type = family === "IPv6" ? "ipv6" : "ipv4";
    network.addSubnet(base, Number(cidr?.split("/")[1]), type);
    return isIPv6(address) === (family === "IPv6") && network.check(plain, type);
  });
  return near?.address ?? null;
}

/**
 * Uses the system resolver through getent, because a process can be killed on timeout and a
 * resolver call cannot.
 */
async function lookup(name: string): Promise<readonly string[]> {
  if (name.startsWith("-")) return []; // getent would parse it as an option
  const { runProcess } = await import("@quorate/runtime");
  const { code, stdout } = await runProcess({
    command: "getent",
    args: ["ahosts", name],
    env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" },
    timeoutMs: LOOKUP_MS,
  }).result;
  if (code !== 0) return [];
  const addresses = stdout.split("\n").map((line) => line.split(/\s/)[0] ?? "");
  return [...new Set(addresses)].filter(isNumericAddress);
}

async function existingDataDirectory(directory: string): Promise<string | null> {
  if (directory !== CONFIG_DIRECTORY) return null;
  const { DATA_DIRECTORY, findNetwork } = await import("@quorate/runtime");
  const { network, flaw } = findNetwork({ data: DATA_DIRECTORY });
  return network === null && flaw === null ? null : DATA_DIRECTORY;
}
