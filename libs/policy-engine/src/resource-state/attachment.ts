/**
 * Compares the nodes' reports, and says how well each node is attached to the network of each
 * floating address. Source: docs/adr/0053-attachment.md.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isInNetwork } from "@quorate/health";
import { type Replica, isActiveOn } from "@quorate/replica";
import {
  type AttachmentReport,
  type NetworkReport,
  attachmentReport,
  networkKey,
} from "../node-state/attachment-report.ts";
import {
  type FloatingAddress,
  floatingAddresses,
  interfaceCreators,
} from "./floating-addresses.ts";

/** A higher rank is better. A node whose attachment is unknown has none. */
export const RANK = {
  detached: 0,
  /** It has a carrier, and the silence may be the fault of the only node that could answer. */
  alone: 1,
  /** Other nodes answer, but not the router, which does answer another node. */
  withoutRouter: 2,
  attached: 3,
} as const;

export type Rank = (typeof RANK)[keyof typeof RANK];

/** The floating addresses of one network, and the nodes' reports on it. */
export interface Segment {
  /** In CIDR notation. */
  readonly network: string;
  readonly addresses: readonly FloatingAddress[];
  readonly answered: NetworkReport["answered"];
  /** Null for a node that watches its networks, and has never had this one. */
  readonly reports: ReadonlyMap<NodeName, NetworkReport | null>;
  /** Lacks the nodes whose attachment is unknown. */
  readonly ranks: ReadonlyMap<NodeName, Rank>;
}

interface Group {
  /** The keys of the reported networks that contain the addresses, most specific first. */
  readonly keys: readonly string[];
  readonly addresses: readonly FloatingAddress[];
}

/** Longer than `SILENCE_MS`, so that the better node notices a fault that has hit it as well. */
const GRACE_MS_MIN = 3_000;

/** The grouping is costly with hundreds of addresses, and rarely changes. */
const groupings = new WeakMap<object, { readonly basis: string; readonly groups: Group[] }>();

export class Attachments {
  readonly reports: ReadonlyMap<NodeName, AttachmentReport>;
  readonly segments: readonly Segment[];
  readonly #cib: Cib;
  #segmentOf: ReadonlyMap<ResourceId, Segment> | undefined;

  /** `nodes` are the members. `newer` has the reports that the CIB does not have yet. */
  constructor(
    cib: Cib,
    nodes: readonly NodeName[],
    newer: ReadonlyMap<NodeName, AttachmentReport> = new Map(),
  ) {
    const addresses = floatingAddresses(cib);
    const watching = addresses.length === 0 ? [] : nodes;
    this.#cib = cib;
    this.reports = new Map(
      watching.map((node) => [node, newer.get(node) ?? attachmentReport(cib, node)]),
    );
    const networks = [...this.reports.values()].flatMap((report) => report.networks ?? []);
    this.segments = groupsOf(addresses, networks).map((group) => segmentOf(group, this.reports));
  }

  /** True if no node is known to be worse than attached. */
  get isWhole(): boolean {
    return this.segments.every(({ ranks }) => ranks.values().every((one) => one === RANK.attached));
  }

  segmentOf({ id }: FloatingAddress): Segment | undefined {
    this.#segmentOf ??= new Map(
      this.segments.flatMap((one) => one.addresses.map((address) => [address.id, one] as const)),
    );
    return this.#segmentOf.get(id);
  }

  /** Unlike the segment's rank, it allows for a network that appears only with the service. */
  rankOf(address: FloatingAddress, node: NodeName): Rank | null {
    const segment = this.segmentOf(address);
    const rank = segment?.ranks.get(node) ?? null;
    const report = segment?.reports.get(node) ?? null;
    if (rank === null || (report !== null && report.state !== "absent")) return rank;
    if (report === null && !address.needsNetwork) return null;
    if (isActiveOn(this.#cib, address.id, node)) return rank;
    // The report may not show yet that a creator has started, unless the interface is there
    const mayAppear = interfaceCreators(this.#cib, address.id).some(
      (creator) => report?.isFlushed !== true || !isActiveOn(this.#cib, creator, node),
    );
    return mayAppear ? null : rank;
  }

  /** True if the address cannot start on the node until its network or its carrier returns. */
  mustWait(address: FloatingAddress, node: NodeName): boolean {
    if (this.rankOf(address, node) !== RANK.detached) return false;
    const report = this.segmentOf(address)!.reports.get(node) ?? null;
    if (report === null || report.state === "absent") return true;
    const lacksNetwork = report.isFlushed === true && address.needsNetwork;
    return report.state === "no-carrier" && (lacksNetwork || address.needsCarrier);
  }
}

/** False if no node is detached before or after a new report, which then aborts no transition. */
export function mayChangePlacement(before: Cib, after: Pick<Replica, "cib" | "view">): boolean {
  const members = after.view.members.map(({ node }) => node);
  return ![before, after.cib].every((cib) => new Attachments(cib, members).isWhole);
}

/** Returns how long another node must have been better before a running service moves. */
export function attachmentGraceMs(pauseToleranceMs: number): number {
  return Math.max(GRACE_MS_MIN, pauseToleranceMs);
}

/** Describes a node that is not attached, without its name: "has no carrier on eth0 (…)". */
export function detachmentText({ network, reports }: Segment, node: NodeName): string {
  const report = reports.get(node) ?? null;
  if (report === null || report.state === "absent") return `lacks the network ${network}`;
  const link = `on ${report.card} (${network})`;
  if (report.state === "no-carrier") return `has no carrier ${link}`;
  return report.state === "peers" ? `cannot reach the router ${link}` : `gets no answer ${link}`;
}

function groupsOf(
  addresses: readonly FloatingAddress[],
  reported: readonly NetworkReport[],
): readonly Group[] {
  const networks = [...new Map(reported.map((one) => [networkKey(one), one]))]
    .map(([key, { network, nic }]) => {
      const [address = "", prefix] = network.split("/");
      return { key, nic, address, prefix: Number(prefix) };
    })
    .toSorted((a, b) => b.prefix - a.prefix || (a.key < b.key ? -1 : 1));
  const basis = networks.map(({ key }) => key).join();
  if (groupings.get(addresses)?.basis !== basis) {
    const keysOf = ({ ip, nic }: FloatingAddress): string =>
      networks
        .flatMap((one) => (one.nic === nic && isInNetwork(ip, one) ? one.key : []))
        .join("\n");
    const groups = [...Map.groupBy(addresses, keysOf)]
      .filter(([keys]) => keys !== "")
      .map(([keys, same]) => ({ keys: keys.split("\n"), addresses: same }));
    groupings.set(addresses, { basis, groups });
  }
  return groupings.get(addresses)!.groups;
}

function segmentOf(
  { keys, addresses }: Group,
  all: ReadonlyMap<NodeName, AttachmentReport>,
): Segment {
  const reports = new Map<NodeName, NetworkReport | null>();
  for (const [node, { networks }] of all) {
    const own = keys.flatMap((key) => networks?.find((one) => networkKey(one) === key) ?? []);
    if (networks !== null) reports.set(node, own[0] ?? null);
  }
  const present = [...reports.values()].filter((report) => report !== null);
  const answered =
    (["router", "peers"] as const).find((best) =>
      present.some((one) => one.answered === best || one.state === best),
    ) ?? null;
  const ranks = new Map<NodeName, Rank>();
  for (const [node, report] of answered === null ? [] : reports) {
    const others = present.filter((one) => one !== report);
    const rank = rankOf(report, others, answered === "router");
    if (rank !== null) ranks.set(node, rank);
  }
  return { network: present[0]!.network, addresses, answered, reports, ranks };
}

function rankOf(
  report: NetworkReport | null,
  others: readonly NetworkReport[],
  hasRouterAnswered: boolean,
): Rank | null {
  if (report === null) return RANK.detached;
  switch (report.state) {
    case "router":
      return RANK.attached;
    case "peers":
      return report.hasRouter && others.some(({ state }) => state === "router")
        ? RANK.withoutRouter
        : RANK.attached;
    case "silent":
      return report.hasRouter && hasRouterAnswered ? RANK.detached : rankOfSilence(others);
    case "unprobed":
      return null;
    case "no-carrier":
    case "absent":
      return RANK.detached;
  }
}

/** Ranks a node that has no router to ask, and that no other node answers. */
function rankOfSilence(others: readonly NetworkReport[]): Rank | null {
  const probed = others.filter(({ ownAddress }) => ownAddress !== null);
  if (probed.length === 0) return null;
  const hasCarrier = probed.some(({ state }) => state !== "no-carrier" && state !== "absent");
  return probed.length > 1 && hasCarrier ? RANK.detached : RANK.alone;
}
