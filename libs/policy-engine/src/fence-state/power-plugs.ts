/**
 * Joins a node's fencing levels with the replicated readings of their plugs. Only devices whose
 * status shows the power have such plugs, so all rules about readings exempt the others.
 */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  type NodeOutlet,
  nodeOutlets,
  showsPower,
} from "@quorate/fencing-gateway";
import type { PlugReading, Replica } from "@quorate/replica";

export interface PowerPlug extends NodeOutlet {
  /** Absent if the plug has not been read since it was mapped. */
  readonly reading: PlugReading | undefined;
}

export function powerPlugs(
  { plugs }: Pick<Replica, "plugs">,
  node: NodeName,
  devices: readonly FenceDevice[],
): readonly PowerPlug[] {
  const readings = plugs.get(node) ?? [];
  return devices
    .filter(showsPower)
    .flatMap((device) => nodeOutlets(device, node))
    .map((outlet) => ({ ...outlet, reading: readings.find(({ plug }) => plug === outlet.plug) }));
}

/** Returns the sets of devices that must succeed together. Each alternative is a set of its own. */
export function deviceSets(plan: readonly FenceLevel[]): readonly (readonly FenceDevice[])[] {
  return plan.flatMap((level) =>
    level.length === 1 ? level[0]!.map((one) => [one]) : [level.flat()],
  );
}
