/**
 * The fence plan with which one of two nodes fences the other without quorum. Only devices that end
 * the target's boot count: a node that has merely lost its storage could fence back. Source:
 * docs/adr/0029-two-nodes.md, rule 4.
 */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { fenceDevices } from "./configured-devices.ts";
import { fencingDelayMs } from "./device-options.ts";
import { parseDurationMs } from "./duration.ts";
import { type FenceLevel, fencePlan } from "./fence-plan.ts";
import { unfencingDevices } from "./unfencing-devices.ts";

/** Agents that cut a node off from storage or a network, and leave it running. */
const FABRIC_AGENTS: ReadonlySet<string> = new Set([
  "fence_aws_vpc_net",
  "fence_brocade",
  "fence_cisco_mds",
  "fence_ifmib",
  "fence_mpath",
  "fence_sanbox2",
  "fence_scsi",
]);
/** Agents that only test a precondition, such as a reachable gateway. */
const HEURISTICS_PREFIX = "fence_heuristics_";

/** Returns the levels to try, in order; empty if no level ends the target's boot. */
export function takeoverPlan(
  cib: Cib,
  target: NodeName,
  devices: readonly FenceDevice[] = fenceDevices(cib.root),
): readonly FenceLevel[] {
  const fabric = new Set([...unfencingDevices(cib.root)].map((one) => attribute(one, "id")));
  const endsBoot = ({ id, agent }: FenceDevice): boolean =>
    !fabric.has(id) && !FABRIC_AGENTS.has(agent) && !agent.startsWith(HEURISTICS_PREFIX);
  return fencePlan({ cib, target, devices })
    .map((level) => (level.length === 1 ? [level[0]!.filter(endsBoot)] : level))
    .filter((level) => level.some((part) => part.length > 0 && part.every(endsBoot)));
}

/**
 * True if the administrator has configured delays that decide a fence race between the two nodes:
 * the first devices of their plans wait for different times, or for a random time.
 */
export function hasRaceDelays(cib: Cib, nodes: readonly [NodeName, NodeName]): boolean {
  return new Set(nodes.flatMap((target) => raceDelayRangeMs(cib, target))).size > 1;
}

/** Returns the shortest and longest wait of the target's first device; empty if it has none. */
export function raceDelayRangeMs(cib: Cib, target: NodeName): readonly number[] {
  const device = takeoverPlan(cib, target)[0]?.[0]?.[0];
  if (device === undefined) return [];
  const ownMs = parseDurationMs(device.parameters["delay"] ?? "") ?? 0;
  return [0, 1].map((chance) => ownMs + fencingDelayMs(device, target, chance));
}
