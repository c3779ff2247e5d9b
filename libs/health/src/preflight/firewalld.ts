/**
 * Finds the cluster's ports that firewalld blocks, from the output of `firewall-cmd`. A port counts
 * as open if any rule may admit a node, because the addresses of future nodes are unknown. Policies
 * and direct rules are not read. Source: firewalld.zone(5), firewalld.service(5).
 */
import type { ClusterNetwork } from "@quorate/core";
import type { Fact } from "./node-facts.ts";

/** A port on which other nodes must reach this one. */
export interface Listener {
  readonly address: string;
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

/** A node's main address, and its address on each link. */
export interface NodeAddresses {
  readonly address: string;
  readonly links: Readonly<Record<string, string>>;
}

export interface Zone {
  readonly name: string;
  /** The words of each line, such as `services` or `interfaces`. */
  readonly settings: ReadonlyMap<string, readonly string[]>;
  readonly richRules: readonly string[];
}

export interface FirewalldState {
  readonly defaultZone: string;
  readonly runtime: readonly Zone[];
  /** The zones as they will be after a reload or reboot. */
  readonly permanent: readonly Zone[];
  /** The XML definition of each installed service. */
  readonly services: ReadonlyMap<string, string>;
}

export type ClosedPorts = NonNullable<Fact<"system">["firewall"]>[number];

/** The service that our packages install. */
const OWN_SERVICE = "quorate";
/** Limits the nesting of services, which may include each other. */
const INCLUDE_DEPTH_MAX = 8;

/** Returns the ports of a node. `own` is for a machine that `network` does not list yet. */
export function listenersOf(
  network: ClusterNetwork,
  node: string,
  own?: NodeAddresses,
): readonly Listener[] {
  const address = own?.address ?? network.nodes.find(({ name }) => name === node)?.address;
  if (address === undefined) return [];
  const tcp = Object.values(network.ports).map((port: number): Listener => {
    return { address, protocol: "tcp", port };
  });
  const udp = network.links.flatMap(({ name, port, addresses }): readonly Listener[] => {
    const onLink = own?.links[name] ?? addresses[node];
    return onLink === undefined ? [] : [{ address: onLink, protocol: "udp", port }];
  });
  return [...tcp, ...udp];
}

/** Parses the output of `firewall-cmd --list-all-zones`. */
export function parseZones(output: string): readonly Zone[] {
  return output.split(/^(?=\S)/m).flatMap((block) => {
    const [name] = /^\S+/.exec(block) ?? [];
    if (name === undefined) return [];
    const lines = [...block.matchAll(/^ +([a-z-]+):(.*)$/gm)];
    const settings = new Map(
      lines.map(([, key = "", rest = ""]) => [key, rest.match(/\S+/g) ?? []]),
    );
    return [{ name, settings, richRules: block.match(/(?<=^\s+)rule .*$/gm) ?? [] }];
  });
}

/** `device` is the network interface that has the listener's address. */
export function closedPorts(
  state: FirewalldState,
  listeners: readonly (Listener & { readonly device: string })[],
): readonly ClosedPorts[] {
  const groups = new Map<string, { zone: string; isOpenNow: boolean; closed: Listener[] }>();
  for (const listener of listeners) {
    // NetworkManager binds an interface only at run time, so both lookups use that binding
    const bound = state.runtime.find((one) => words(one, "interfaces").includes(listener.device));
    const zone = bound?.name ?? state.defaultZone;
    const isOpenIn = (zones: readonly Zone[]): boolean =>
      zones
        .filter((one) => one.name === zone || words(one, "sources").length > 0)
        .some((one) => admits(one, listener, state.services));
    const isOpenNow = isOpenIn(state.runtime);
    if (isOpenNow && isOpenIn(state.permanent)) continue;
    const key = `${zone} ${isOpenNow}`;
    groups.set(key, { zone, isOpenNow, closed: [...(groups.get(key)?.closed ?? []), listener] });
  }
  return [...groups.values()].map(({ zone, isOpenNow, closed }) => {
    const ports = [...new Set(closed.map(({ port, protocol }) => `${port}/${protocol}`))];
    const additions = closed.every((one) => serviceHas(OWN_SERVICE, one, state.services))
      ? `--add-service=${OWN_SERVICE}`
      : ports.map((port) => `--add-port=${port}`).join(" ");
    const command = `firewall-cmd --permanent --zone=${zone} ${additions} && firewall-cmd --reload`;
    return { zone, ports, isOpenNow, command };
  });
}

export function closedPortsText({ zone, ports, isOpenNow }: ClosedPorts): string {
  const blocked = `${ports.join(", ")} in the zone ${zone}`;
  return isOpenNow
    ? `firewalld will block ${blocked} after its next reload, or a reboot`
    : `firewalld blocks ${blocked}, so other nodes cannot connect to this one`;
}

function admits(zone: Zone, listener: Listener, services: FirewalldState["services"]): boolean {
  return (
    words(zone, "target").includes("ACCEPT") ||
    words(zone, "protocols").includes(listener.protocol) ||
    words(zone, "ports").some((entry) => covers(entry, listener)) ||
    words(zone, "services").some((name) => serviceHas(name, listener, services)) ||
    zone.richRules.some((rule) => ruleAdmits(rule, listener, services))
  );
}

function ruleAdmits(rule: string, to: Listener, services: FirewalldState["services"]): boolean {
  if (!/ accept(?: limit .*)?$/.test(rule.trimEnd())) return false;
  const [, service] = / service name="([^"]*)"/.exec(rule) ?? [];
  if (service !== undefined) return serviceHas(service, to, services);
  const [, ports, portProtocol] = / port port="([^"]*)" protocol="([^"]*)"/.exec(rule) ?? [];
  if (ports !== undefined) return covers(`${ports}/${portProtocol}`, to);
  const [, protocol = to.protocol] = / protocol value="([^"]*)"/.exec(rule) ?? [];
  return protocol === to.protocol && !rule.includes(" icmp-type ");
}

function serviceHas(
  name: string,
  listener: Listener,
  services: FirewalldState["services"],
  depth = 0,
): boolean {
  const xml = (services.get(name) ?? "").replaceAll(/<!--[^]*?-->/g, "");
  return [...xml.matchAll(/<(port|protocol|include)\s([^>]*)>/g)].some(([, kind, text = ""]) => {
    const attribute = (key: string): string =>
      new RegExp(`\\b${key}\\s*=\\s*["']([^"']*)`).exec(text)?.[1] ?? "";
    if (kind === "port") return covers(`${attribute("port")}/${attribute("protocol")}`, listener);
    if (kind === "protocol") return attribute("value") === listener.protocol;
    if (depth === INCLUDE_DEPTH_MAX) return false;
    return serviceHas(attribute("service"), listener, services, depth + 1);
  });
}

/** `entry` is a port or range with its protocol, such as `7000-8000/udp`. */
function covers(entry: string, { port, protocol }: Listener): boolean {
  const [, first, last = first, given] = /^(\d+)(?:-(\d+))?\/(\w+)$/.exec(entry) ?? [];
  return given === protocol && Number(first) <= port && port <= Number(last);
}

function words(zone: Zone, key: string): readonly string[] {
  return zone.settings.get(key) ?? [];
}
