/**
 * Checks that this machine resolves the servers' host names to their virtual addresses.
 *
 * A server with `TCPBindSpecific` binds the address of its own name, and exits if that fails. A
 * metadata server also connects to every other server, to create objects in advance. Without their
 * names it starts and answers, but cannot create files. Both use the first IPv4 address, in an
 * order that DNS may rotate. Source: bmi_tcp/sockio.c and pvfs2-server.c of OrangeFS 2.10.
 */
import type { Finding } from "./finding.ts";
import { type Pvfs2Config, type Pvfs2Server, lastSetting } from "./pvfs2-config.ts";

/** Returns a name's IPv4 addresses: none if it does not resolve, and null if that is unknown. */
export type AddressesOf = (host: string) => readonly string[] | null;

/** A server's resource. */
export interface ManagedServer {
  readonly daemon: string;
  /** The addresses that move with it, beginning with the one on which it listens. */
  readonly addresses: readonly string[];
}

export interface NameFault {
  /** The cause and the remedy as one finding. */
  readonly finding: Finding;
  readonly cause: string;
  readonly remedy: string;
  /** The resources whose start would fail. */
  readonly failing: readonly string[];
  /** The resources that would start, but could not reach the server of this name. */
  readonly isolated: readonly string[];
}

export interface NameCheck {
  readonly faults: readonly NameFault[];
  /** The names without an answer. */
  readonly unknown: readonly string[];
}

export function isNumeric(host: string): boolean {
  return /^[\d.]+$/.test(host);
}

/** Returns the names to resolve for the checks of a configuration. */
export function hostNamesOf({ servers }: Pvfs2Config): readonly string[] {
  return [...new Set(servers.flatMap((server) => hostNameOf(server) ?? []))];
}

export function checkHostNames(
  config: Pvfs2Config,
  managed: ReadonlyMap<Pvfs2Server, ManagedServer>,
  addressesOf: AddressesOf,
): NameCheck {
  const wrong = config.servers.flatMap((server) => {
    const fault = lookupFault(server, managed.get(server)?.addresses ?? [], addressesOf);
    return fault === null ? [] : { server, ...fault };
  });
  const unbound = new Set(wrong.map(({ server }) => server).filter(bindsOwnName));
  const connecting = config.servers.filter((one) => hasMetadata(one, config) && !unbound.has(one));
  const daemonsOf = (servers: readonly Pvfs2Server[]): readonly string[] =>
    servers.flatMap((server) => managed.get(server)?.daemon ?? []);
  return {
    faults: wrong.map(({ server, cause, remedy }) => {
      const { file, line } = server;
      const message = `on this machine, ${cause}: ${remedy}`;
      return {
        finding: { severity: "error", file, line, message, instead: [] },
        cause,
        remedy,
        failing: daemonsOf(unbound.has(server) ? [server] : []),
        isolated: daemonsOf(connecting.filter((one) => one !== server)),
      };
    }),
    unknown: hostNamesOf(config).filter((name) => addressesOf(name) === null),
  };
}

function lookupFault(
  server: Pvfs2Server,
  wanted: readonly string[],
  addressesOf: AddressesOf,
): Pick<NameFault, "cause" | "remedy"> | null {
  const name = hostNameOf(server);
  const found = name === null ? null : addressesOf(name);
  if (found === null) return null;
  const [address = "ADDRESS"] = wanted;
  if (found.length === 0) {
    return {
      cause: `the PVFS2 server name ${name} does not resolve`,
      remedy: `add "${address} ${name}" to /etc/hosts`,
    };
  }
  const others = found.filter((one) => !wanted.includes(one));
  if (wanted.length === 0 || others.length === 0) return null;
  return {
    cause: `the PVFS2 server name ${name} resolves to ${others.join(", ")}, not to its virtual address`,
    remedy: `make "${address} ${name}" its only line in /etc/hosts`,
  };
}

function hostNameOf({ addresses }: Pvfs2Server): string | null {
  const host = addresses.find(({ transport }) => transport === "tcp")?.host;
  return host === undefined || isNumeric(host) ? null : host;
}

function bindsOwnName({ settings }: Pvfs2Server): boolean {
  return lastSetting(settings, "TCPBindSpecific")?.value.toLowerCase() === "yes";
}

function hasMetadata({ alias }: Pvfs2Server, { fileSystems }: Pvfs2Config): boolean {
  return fileSystems.some(({ metadataServers }) => metadataServers.includes(alias));
}
