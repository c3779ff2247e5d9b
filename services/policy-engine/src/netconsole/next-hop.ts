/**
 * Finds the interface and the hardware address through which a peer is reached. netconsole bypasses
 * routing and ARP, so it must be given both. For a bond, a bridge or a VLAN the route names the
 * upper interface, which is the one that netconsole accepts.
 */
import { isIP } from "node:net";
import type { CrashReportPath } from "@quorate/policy-engine";

/** Returns a command's output. @throws Error if the command fails. */
export type RunCommand = (command: string, args: readonly string[]) => Promise<string>;

export interface NextHop {
  readonly device: string;
  /** The peer's hardware address, or that of the router. */
  readonly mac: string;
}

interface Route {
  readonly dev?: string;
  readonly gateway?: string;
  /** An IPv6 router for an IPv4 address. */
  readonly via?: { readonly host: string };
}

const ETHERNET_ADDRESS = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/;

/** @throws Error with a message for the administrator. */
export async function findNextHop(
  run: RunCommand,
  { localAddress, peerAddress }: CrashReportPath,
): Promise<NextHop> {
  const unusable = [localAddress, peerAddress].find((one) => isIP(one) === 0 || one.includes("%"));
  if (unusable !== undefined)
    throw new Error(`netconsole needs a plain IP address, but the link has ${unusable}`);
  const routes = await run("ip", ["-json", "route", "get", peerAddress, "from", localAddress]);
  const [{ dev: device = "", gateway, via } = {}] = JSON.parse(routes) as readonly Route[];
  const hop = gateway ?? via?.host ?? peerAddress;
  const neighbours = await run("ip", ["-json", "neighbour", "show", "to", hop, "dev", device]);
  const [{ lladdr: mac = "" } = {}] = JSON.parse(neighbours) as readonly { lladdr?: string }[];
  if (ETHERNET_ADDRESS.test(mac)) return { device, mac };
  throw new Error(`netconsole needs Ethernet, but ${hop} has no Ethernet address on ${device}`);
}
