/** Finds the floating addresses in a configuration, whichever agent has them. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  configurationOf,
  isSingle,
  isTrue,
  memoized,
  parseIntervalMs,
  plainParameters,
  resourcesOf,
  templateOf,
  topIdOf,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { addressKey, createsNoInterface, predecessorsIn } from "@quorate/health";
import type { WatchedAddress } from "../io/network-ports.ts";

export interface FloatingAddress extends WatchedAddress {
  readonly id: ResourceId;
  /** The primitive or group that contains it. */
  readonly top: ResourceId;
  /** True if its agent is known to fail on a node that has no network with this address. */
  readonly needsNetwork: boolean;
  /** True if its start fails without a carrier. IPv6 needs one to detect duplicates. */
  readonly needsCarrier: boolean;
  readonly isAnnounced: boolean;
  /** Without a monitor, it is the usual interval. */
  readonly monitorIntervalMs: number;
}

const USUAL_INTERVAL_MS = 10_000;
const FINDS_ITS_NETWORK = /^(?:IPaddr2?|IPv6addr)$/;

/** Returns the same array for the same configuration. An address in a clone does not float. */
export function floatingAddresses({ root }: Pick<Cib, "root">): readonly FloatingAddress[] {
  return addressesIn(configurationOf(root));
}

/** Returns the earlier resources that may create the address's interface, such as a VLAN. */
export function interfaceCreators({ root }: Pick<Cib, "root">, id: ResourceId): ResourceId[] {
  const { before, harmless } = predecessors(configurationOf(root));
  const earlier = new Set(before.get(id));
  // The loop also visits the resources that it adds
  for (const one of earlier) for (const next of before.get(one) ?? []) earlier.add(next);
  return [...earlier].filter((one) => one !== id && !harmless.has(one));
}

export const addressesIn: (configuration: XmlElement) => readonly FloatingAddress[] = memoized(
  (configuration) =>
    resourcesOf(configuration).flatMap((element) => addressOf(configuration, element) ?? []),
);

const predecessors = memoized((configuration) => {
  // An address with its own interface and prefix brings up a network, which a later one may use
  const providers = new Set(
    addressesIn(configuration).flatMap(({ id, needsNetwork }) => (needsNetwork ? [] : id)),
  );
  const harmless = resourcesOf(configuration)
    .filter((element) => createsNoInterface(typeOf(configuration, element)))
    .map((element) => attribute(element, "id") ?? "");
  return {
    before: predecessorsIn({ root: configuration }),
    harmless: new Set(harmless).difference(providers),
  };
});

function addressOf(configuration: XmlElement, element: XmlElement): FloatingAddress | null {
  const type = typeOf(configuration, element);
  // Servers and firewall agents have an `ip` too, without owning it
  if (element.name !== "primitive" || !/addr/i.test(type)) return null;
  const id = attribute(element, "id") ?? "";
  const top = topIdOf(configuration, id);
  const owners = [templateOf(configuration, element) ?? [], element].flat();
  const parameters = plainParameters(configuration, owners);
  const ip = (parameters["ip"] ?? parameters["ipv6addr"] ?? "").trim();
  const { nic = "", cidr_netmask: mask = "", network_namespace: namespace = "" } = parameters;
  const isInHost = namespace === "" && addressKey(ip) !== null && !/^lo(?::|$)/.test(nic);
  if (!isInHost || !isSingle(configuration, top)) return null;
  // Rules usually give each node its own `nic`, so only the routes can tell the interface
  const hasRules = owners
    .flatMap((owner) => children(owner, "instance_attributes"))
    .some((set) => child(set, "rule") !== null);
  const isPlaced = nic !== "" && mask !== "";
  return {
    id,
    top,
    ip,
    nic: nic === "" || hasRules ? null : nic.replace(/:.*/, ""),
    prefixLength: prefixLengthOf(mask.trim()),
    needsNetwork: FINDS_ITS_NETWORK.test(type) && !isPlaced && !hasRules,
    needsCarrier: ip.includes(":") || isTrue(parameters["check_link_status"] ?? null),
    isAnnounced: parameters["arp_count"] !== "0",
    monitorIntervalMs: monitorIntervalMs(owners),
  };
}

function typeOf(configuration: XmlElement, element: XmlElement): string {
  return attribute(templateOf(configuration, element) ?? element, "type") ?? "";
}

/** `mask` is a number of bits, or dotted as in 255.255.255.0. */
function prefixLengthOf(mask: string): number | null {
  if (/^\d{1,3}$/.test(mask)) return Number(mask);
  return addressKey(mask)?.replace(/0+$/, "").length ?? null;
}

function monitorIntervalMs(owners: readonly XmlElement[]): number {
  const intervalsMs = owners
    .flatMap((owner) => child(owner, "operations")?.children ?? [])
    .filter((operation) => attribute(operation, "name") === "monitor")
    .map((operation) => parseIntervalMs(attribute(operation, "interval") ?? "0"))
    .filter((intervalMs) => intervalMs > 0);
  return intervalsMs.length === 0 ? USUAL_INTERVAL_MS : Math.min(...intervalsMs);
}
