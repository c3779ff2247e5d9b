/** Under which name and address this machine becomes a node. Pure. */
import { isIP, isIPv6 } from "node:net";
import { NODE_NAME, type Result, err, ok } from "@quorate/core";

export interface OwnAddress {
  readonly address: string;
  /** Network card, such as eth0. */
  readonly device: string;
}

export interface Place {
  readonly node: string;
  readonly address: string;
}

/** `named`: addresses that the host name stands for. */
export function chooseAddress(
  own: readonly OwnAddress[],
  { given, named }: { readonly given: string | undefined; readonly named: readonly string[] },
): Result<string, string> {
  const list = own.map(({ address, device }) => `${address} (${device})`).join(", ");
  if (given !== undefined) {
    if (own.some(({ address }) => address === given)) return ok(given);
    const why = isIP(given) === 0 ? "is no address" : "is no address of this machine";
    return err(`--address: ${given} ${why}; it has ${list === "" ? "none" : list}`);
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
  return err(`this machine has several addresses: choose one with --address, of ${list}`);
}

/** The part before the first dot of what the machine is called. */
export function chooseName(given: string | undefined, hostname: string): Result<string, string> {
  const name = given ?? hostname.split(".")[0] ?? "";
  if (NODE_NAME.test(name) && name !== "localhost") return ok(name);
  return err(`"${name}" cannot be the name of a node: give another one with --node`);
}

/** `udp:san=10.78.0.1`, as often as there are further networks. */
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
    if (links[name] !== undefined) return err(`--link: ${name} is there twice`);
    links[name] = address;
  }
  return ok(links);
}
