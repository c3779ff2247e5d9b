/**
 * The order in which a fencing tries its levels, and the alternatives within a level. The
 * configured order stands among equals. Source: docs/adr/0045-slow-devices.md, rule 6.
 */
import { type NodeName, PLUG_READINGS_LEVEL } from "@quorate/core";
import type { FenceDevice, FenceLevel } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { changedHostKeys } from "./changed-host-keys.ts";
import { devicesAwaitingOn } from "./disproved-levels.ts";
import { deviceSets, powerPlugs } from "./power-plugs.ts";

/**
 * - `first`: it has shown "on" in this boot, and goes before the levels that are `unread`.
 * - `exempt`: it shows no power, like a wait for a crash dump, and keeps its place.
 * - `last`: it is disproved until it shows "on", or its SSH host key has changed.
 */
const RANKS = ["first", "unread", "exempt", "last"] as const;
type Rank = (typeof RANKS)[number];

export function inTrustedOrder(
  replica: Replica,
  node: NodeName,
  plan: readonly FenceLevel[],
): readonly FenceLevel[] {
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  const doubted = [
    ...devicesAwaitingOn(replica, node),
    ...changedHostKeys(replica).map(({ device }) => device.id),
  ];
  const rankOf = (devices: readonly FenceDevice[]): Rank => {
    if (devices.some(({ id }) => doubted.includes(id))) return "last";
    const readings = powerPlugs(replica, node, devices).map(({ reading }) => reading);
    if (readings.length === 0) return "exempt";
    const current = readings.filter((one) => bootId !== null && one?.bootId === bootId);
    const isProven = readings.every((one) => one?.hasShownOn === true);
    return isProven && current.some((one) => one!.isOn) ? "first" : "unread";
  };
  const levels = plan.map((level) =>
    level.length === 1 ? [ordered(level[0]!, (device) => rankOf([device]))] : level,
  );
  return ordered(levels, (level) => {
    const ranks = deviceSets([level]).map(rankOf);
    return RANKS.find((rank) => ranks.includes(rank)) ?? "exempt";
  });
}

/** A peer of the previous release expects the configured order, whose delays decide the race. */
export function inRaceOrder(
  replica: Replica,
  node: NodeName,
  plan: readonly FenceLevel[],
): readonly FenceLevel[] {
  return replica.featureLevel < PLUG_READINGS_LEVEL ? plan : inTrustedOrder(replica, node, plan);
}

function ordered<T>(items: readonly T[], rankOf: (item: T) => Rank): readonly T[] {
  const ranks = items.map(rankOf);
  const having = (rank: Rank): readonly T[] => items.filter((_, at) => ranks[at] === rank);
  const movable = [...having("first"), ...having("unread")];
  const kept = items.flatMap((item, at) => {
    if (ranks[at] === "last") return [];
    return [ranks[at] === "exempt" ? item : movable.shift()!];
  });
  return [...kept, ...having("last")];
}
