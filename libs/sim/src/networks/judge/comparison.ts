/**
 * Compares two nodes for one service. A move is demanded only if it helps the client and the
 * evidence shows that. It is allowed whenever the evidence suggests it.
 */
import type { NodeName } from "@quorate/core";
import type { Service } from "../network-site.ts";
import { EVIDENCE, type History, type Moment, type Test } from "./history.ts";

export interface Pair {
  readonly service: Service;
  readonly host: NodeName;
  readonly rival: NodeName;
}

export const GRACE_MS = 3_000;
export const LONG_GRACE_MS = 60_000;
/** A node notices silence, or its end, within this time. */
export const NOTICE_MS = 2_000;
/** The evidence for a move may be this old when its first stop begins. */
const EVIDENCE_AGE_MS = 10_000;

export function isEligible(moment: Moment, service: Service, node: NodeName): boolean {
  const { bootId, isStale } = moment[node]!;
  return (
    bootId !== null && node !== service.bannedFrom && !(isStale && service.kind === "database")
  );
}

export function isSurelyBetter({ service, host, rival }: Pair): Test {
  return (moment) => {
    if (!isEligible(moment, service, rival)) return false;
    // No replica can be compared with a primary whose own data is in doubt
    if (service.kind === "database" && moment[host]!.isStale) return false;
    const ports = service.networks.map(
      (network) => [moment[host]!.ports[network]!, moment[rival]!.ports[network]!] as const,
    );
    const isNoWorse = ports.every(
      ([own, other]) =>
        other.evidence >= own.evidence && (other.reachesClient || !own.reachesClient),
    );
    const gains = ports.some(
      ([own, other]) => !own.reachesClient && other.reachesClient && other.isSound && !own.isSound,
    );
    return isNoWorse && gains;
  };
}

/** The rival's grace is long if it shared the host's outage, or has had several of its own. */
export function graceMs(history: History, { service, host, rival }: Pair): number {
  const isFlawed =
    (node: NodeName): Test =>
    (moment) =>
      service.networks.some((network) => !moment[node]!.ports[network]!.isSound);
  const beganAtMs = history.nowMs - history.heldForMs(isFlawed(host));
  const outages = history
    .periods((moment) => moment[rival]!.bootId !== null && isFlawed(rival)(moment))
    // While the cluster forms, the first node has no peer
    .filter(({ fromMs }) => fromMs > 0);
  const overlaps = outages.some(({ toMs }) => toMs + NOTICE_MS > beganAtMs);
  return overlaps || outages.length > 1 ? LONG_GRACE_MS : GRACE_MS;
}

/** The time since the rival last returned to one of the networks, where its grace begins anew. */
export function steadyForMs(history: History, { service, rival }: Pair): number {
  const times = service.networks.map((network) =>
    history.heldForMs((moment) => moment[rival]!.ports[network]!.isSound),
  );
  return Math.min(...times.filter((timeMs) => timeMs > 0));
}

/** Returns the networks on which the rival has lately seemed better, for about the grace. */
export function seemingGains(history: History, { service, host, rival }: Pair): readonly string[] {
  const seemsBetterOn =
    (network: string): Test =>
    (moment) =>
      moment[rival]!.bootId !== null &&
      moment[rival]!.ports[network]!.evidence > moment[host]!.ports[network]!.evidence &&
      service.networks.every(
        (other) =>
          moment[rival]!.ports[other]!.isAttached || !moment[host]!.ports[other]!.isAttached,
      );
  // A flapping port gives no answer in its short returns
  return service.networks.filter(
    (network) => history.totalMs(seemsBetterOn(network), EVIDENCE_AGE_MS) >= GRACE_MS - NOTICE_MS,
  );
}

/**
 * True if all nodes were detached from the network within the long grace, the host has been ever
 * since, and no daemon has restarted that could have forgotten it.
 */
export function awaitsLatePort(history: History, { host }: Pair, network: string): boolean {
  const outage = history
    .periods((moment) => Object.values(moment).every(({ ports }) => ports[network]!.isDetached))
    .findLast(({ fromMs, toMs }) => toMs - fromMs > GRACE_MS + NOTICE_MS);
  if (outage === undefined) return false;
  const sinceMs = history.nowMs - outage.toMs;
  const then = history.at(outage.fromMs);
  const isStillOut: Test = (moment) =>
    !moment[host]!.ports[network]!.isAttached &&
    Object.entries(moment).every(([node, { processes }]) => processes === then[node]!.processes);
  return sinceMs < LONG_GRACE_MS - NOTICE_MS && history.heldForMs(isStillOut) > sinceMs;
}

export function hasAllLinks(moment: Moment, service: Service, node: NodeName): boolean {
  return service.networks.every((name) => moment[node]!.ports[name]!.evidence > EVIDENCE.noLink);
}
