/** Chooses the name and address with which this machine becomes a node. Pure. */
import { isIP, isIPv6 } from "node:net";
import { NODE_NAME, type Result, err, ok } from "@quorate/core";

export interface OwnAddress {
  readonly address: string;
  /** The network interface, such as eth0. */
  readonly device: string;
}

/**
 * Chooses the node's address from this machine's addresses (`own`). `given` is the value of
 * `--address`. `named` lists the addresses that the host name resolves to, which decide if the
 * machine has several addresses.
 */
export function chooseAddress(
  own: readonly OwnAddress[],
  { given, named }: { readonly given: string | undefined; readonly named: readonly string[] },
): Result<string, string> {
  const list = own.map(({ address, device }) => `${address} (${device})`).join(", ");
  if (given !== undefined) {
    if (own.some(({ address }) => address === given)) return ok(given);
    const why = isIP(given) === 0 ? "is not an IP address" : "is not a local address";
    return err(`--address: ${given} ${why}; this machine has ${list === "" ? "none" : list}`);
  }
  const [first, ...more] = own.filter(({ address }) => !isIPv6(address));
  const [only = first] = own.length === 1 ? own : [];
  if (only === undefined) {
    const advice = own.length === 0 ? "connect it to a network first" : `choose one: ${list}`;
    return err(`this machine has no IPv4 address; ${advice}`);
  }
  if (more.length === 0) return ok(only.address);
  const known = own.filter(({ address }) => named.includes(address));
  if (known.length === 1 && known[0] !== undefined) return ok(known[0].address);
  return err(`this machine has several addresses; choose one with --address: ${list}`);
}

/** Returns the node name: `given` if it is set, and otherwise the host name up to its first dot. */
export function chooseName(given: string | undefined, hostname: string): Result<string, string> {
  const name = given ?? hostname.split(".")[0] ?? "";
  if (NODE_NAME.test(name) && name !== "localhost") return ok(name);
  return err(`"${name}" is not a valid node name: choose another with --node`);
}

/** Parses `--link` values such as `udp:san=10.78.0.1`, one per additional network. */
export function readLinks(
  given: readonly string[],
): Result<Readonly<Record<string, string>>, string> {
  const links: Record<string, string> = {};
  for (const text of given) {
    const at = text.indexOf("=");
    const [name, address] = [text.slice(0, at), text.slice(at + 1)];
    if (at < 1 || isIP(address) === 0) {
      return err(`--link: expected NAME=ADDRESS, such as udp:san=10.78.0.1, got ${text}`);
    }
    if (links[name] !== undefined) return err(`--link: ${name} is given twice`);
    links[name] = address;
  }
  return ok(links);
}
