/** Could each node still be fenced after it has lost its power? */
import { type Cib, configuredWait, isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  isPoweredByTarget,
  peerFencingPlan,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface PoweredCluster {
  readonly cib: Cib;
  /** All nodes except witnesses. */
  readonly nodes: readonly NodeName[];
  readonly online: readonly NodeName[];
  /** True for two nodes without a witness, between which a watchdog does not count. */
  readonly isPair: boolean;
}

const NAMES_MAX = 4;

/** Returns the nodes that can be fenced, but only while they have power. Sorted by name. */
export function unfencedWithoutPower(cluster: PoweredCluster): readonly NodeName[] {
  const { cib, online, isPair } = cluster;
  // A node that is down has announced no watchdog, although it may have one
  const hasWatchdog = (node: NodeName): boolean =>
    online.includes(node) ? isSelfFencing(cib.root, node) : configuredWait(cib.root) !== 0;
  return fencedOnlyWithPower(cluster).filter((node) => isPair || !hasWatchdog(node));
}

/** `doubtful` are the nodes whose watchdog is not known to be hardware. */
export function watchdogFindings(
  cluster: PoweredCluster,
  doubtful: readonly NodeName[],
): readonly Finding[] {
  // Nodes without any watchdog are the worse case of the same condition
  if (unfencedWithoutPower(cluster).length > 0) return [];
  const nodes = fencedOnlyWithPower(cluster).filter((node) => doubtful.includes(node));
  return nodes.length === 0 ? [] : [finding("power-loss/watchdog", factsOf(nodes))];
}

/** Returns the nodes whose every fencing level has a device that loses power with them. */
function fencedOnlyWithPower({ cib, nodes, isPair }: PoweredCluster): readonly NodeName[] {
  if (nodes.length < 2 || !isFencingEnabled(cib.root)) return [];
  const all = fenceDevices(cib.root);
  const independent = all.filter((device) => !isPoweredByTarget(cib, device));
  if (independent.length === all.length) return [];
  const canFence = (target: NodeName, devices: readonly FenceDevice[]): boolean => {
    if (isPair) return peerFencingPlan(cib, target, devices).length > 0;
    return switchingLevels(fencePlan({ cib, target, devices, gateways: nodes })).length > 0;
  };
  return nodes.filter((node) => !canFence(node, independent) && canFence(node, all)).toSorted();
}

/** One finding for the whole cluster, because all nodes are usually built alike. */
export function powerLossFindings(unfenced: readonly NodeName[]): readonly Finding[] {
  return unfenced.length === 0 ? [] : [finding("power-loss", factsOf(unfenced))];
}

function factsOf(all: readonly NodeName[]): { readonly nodes: string; readonly example: string } {
  const more = all.length - NAMES_MAX;
  const nodes = all.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
  return { nodes, example: all[0]! };
}
