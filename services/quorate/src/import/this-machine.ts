/** What only the machine itself can say about the nodes of an old cluster. */
import { BlockList, isIPv6 } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { CONFIG_FOLDER, isNumericAddress } from "@quorate/setup";
import { hasPlainBus } from "./plain-bus.ts";

export interface Machine {
  readonly hostname: string;
  /** Its own address in the network in which that address is; null: it is in none. */
  ownAddressNear(address: string): string | null;
  /** What a host name stands for; none when nobody knows, or nobody answers in time. */
  lookup(name: string): Promise<readonly string[]>;
  /** Whether a node of the cluster runs at the address with a bus that is not encrypted. */
  hasPlainBus(address: string, cluster: string): Promise<boolean>;
  /**
   * Where the services that are configured in the folder have data of a cluster that keeps its
   * addresses; null: they have none.
   */
  dataBeside(folder: string): Promise<string | null>;
}

/** A name server that is away must not keep an administrator waiting. */
const LOOKUP_MS = 5_000;

export function thisMachine(): Machine {
  return { hostname: hostname(), ownAddressNear, lookup, hasPlainBus, dataBeside };
}

function ownAddressNear(address: string): string | null {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal }) => !internal);
  if (own.some((one) => one.address === address)) return address;
  const [plain = ""] = address.split("%"); // without its interface
  const near = own.find(({ address: base, cidr, family }) => {
    const network = new BlockList();
    const type = family === "IPv6" ? "ipv6" : "ipv4";
    network.addSubnet(base, Number(cidr?.split("/")[1]), type);
    return isIPv6(address) === (family === "IPv6") && network.check(plain, type);
  });
  return near?.address ?? null;
}

/**
 * As every program of this machine does it. A process can be ended, a call of the resolver cannot.
 */
async function lookup(name: string): Promise<readonly string[]> {
  if (name.startsWith("-")) return []; // getent would take it for an option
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

async function dataBeside(folder: string): Promise<string | null> {
  if (folder !== CONFIG_FOLDER) return null;
  const { DATA_FOLDER, findNetwork } = await import("@quorate/runtime");
  const { network, flaw } = findNetwork({ data: DATA_FOLDER });
  return network === null && flaw === null ? null : DATA_FOLDER;
}
