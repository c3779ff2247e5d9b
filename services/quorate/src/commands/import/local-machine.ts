/**
 * Local lookups that the import needs: host name, interfaces, name resolution and existing data.
 */
import { BlockList, isIPv6 } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { CONFIG_DIRECTORY, isNumericAddress } from "@quorate/setup";
import { hasPlainBus } from "./detect-unencrypted-nats.ts";
import { runSystemProgram } from "../run-system-program.ts";

export interface Machine {
  readonly hostname: string;
  /**
   * Returns this machine's address in the same subnet as `address`, or null if this machine has no
   * address in that subnet.
   */
  localAddressInSubnet(address: string): string | null;
  /** Resolves a host name. Returns no addresses if the name is unknown or the lookup times out. */
  lookup(name: string): Promise<readonly string[]>;
  /** True if an unencrypted nats-server for this cluster listens at `address`. */
  hasPlainBus(address: string, cluster: string): Promise<boolean>;
  /**
   * Returns the node's data directory if an earlier cluster has stored its network configuration
   * there. Checks only if the output `directory` is /etc/quorate. Otherwise returns null.
   */
  existingDataDirectory(directory: string): Promise<string | null>;
}

/** The timeout for name lookups, so that an unreachable name server does not block the import. */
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
 * Resolves a host name by running `getent`. A child process can be killed on timeout, whereas a
 * direct call to the system resolver cannot be cancelled.
 */
async function lookup(name: string): Promise<readonly string[]> {
  if (name.startsWith("-")) return []; // getent would parse the name as an option
  const { code, stdout } = await runSystemProgram("getent", ["ahosts", name], LOOKUP_MS);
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
