/** A site whose services have floating addresses on physical networks, and its script of faults. */
import type { NodeName } from "@quorate/core";
import { type SegmentPlan, hostAddress } from "../world/segments.ts";

export interface NetworkSite {
  readonly nodes: number;
  readonly segments: readonly SegmentPlan[];
  readonly services: readonly Service[];
  /** Default: 100. */
  readonly stickiness?: number;
  /** Lines such as `1500 pull lan n2 8000`: a time in ms, a step of network-steps.ts, arguments. */
  readonly script: readonly string[];
}

export interface Service {
  readonly name: string;
  /**
   * - `group`: the addresses and a server, in one group.
   * - `colocated`: the same, tied by colocations and orders.
   * - `database`: a promotable clone, with the addresses tied to its primary.
   */
  readonly kind: "group" | "colocated" | "database";
  /** The names of the networks on which it has an address. */
  readonly networks: readonly string[];
  /** The longest time that its server takes to change. Default: 50 ms. */
  readonly workMs?: number;
  /** A location preference. */
  readonly home?: { readonly node: NodeName; readonly score: number };
  readonly bannedFrom?: NodeName;
  /** Sets `check_link_status`, with which an address fails without a carrier. */
  readonly checksLink?: boolean;
  /** The agent of a database. Default: `pgsqlms`. */
  readonly agent?: DatabaseAgent;
}

/** The product checks the replication of all but `Stateful`, of which it knows only the scores. */
export type DatabaseAgent = "pgsqlms" | "pgsql" | "drbd" | "Stateful";

export interface FloatingAddress {
  readonly id: string;
  readonly ip: string;
  readonly network: string;
  readonly service: Service;
}

/** The names of the services of a drawn site. */
export const SERVICE_NAMES: readonly string[] = ["svc0", "svc1", "svc2"];
export const MONITOR_MS = 10_000;
export const AGENT_MS = 50;

export function addressesOf({ services, segments }: NetworkSite): readonly FloatingAddress[] {
  return services.flatMap((service, at) =>
    service.networks.map((network) => ({
      id: addressId(service, network),
      ip: hostAddress(
        segments.find(({ name }) => name === network)!,
        100 + at,
      ),
      network,
      service,
    })),
  );
}

export function addressId({ name }: Service, network: string): string {
  return `${name}-${network}`;
}

export function serverId({ name }: Service): string {
  return `${name}-server`;
}

/** The ids of the service's primitives, with the server last. */
export function partsOf(service: Service): readonly string[] {
  return [...service.networks.map((network) => addressId(service, network)), serverId(service)];
}

/** The resource that constraints and commands name. */
export function topId(service: Service): string {
  return service.kind === "colocated" ? partsOf(service)[0]! : service.name;
}
