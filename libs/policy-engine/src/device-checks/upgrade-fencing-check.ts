/**
 * Feature level 6 describes unlisted agents by their metadata, and honours bans. This check finds
 * the nodes that could be fenced before that level, and not after it.
 */
import { isSelfFencing } from "@quorate/cib";
import { DEVICE_DESCRIPTION_LEVEL, type NodeName } from "@quorate/core";
import {
  type AgentReadings,
  type FenceDevice,
  deviceGap,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  isTwoNodeCib,
  switchingLevels,
  peerFencingPlan,
  withoutBans,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";

/** Returns one line for each node that would lose its fencing. */
export function fencingLostByUpgrade(
  replica: Pick<Replica, "cib" | "featureLevel" | "nodes">,
  readings: AgentReadings,
): readonly string[] {
  const { cib, featureLevel, nodes } = replica;
  if (featureLevel >= DEVICE_DESCRIPTION_LEVEL || !isFencingEnabled(cib.root)) return [];
  const before = withoutBans(fenceDevices(cib.root));
  const after = fenceDevices(cib.root, readings);
  const lossOf = (target: NodeName): string | null => {
    const canFence = (devices: readonly FenceDevice[]): boolean =>
      switchingLevels(fencePlan({ cib, target, devices })).length > 0;
    const canFencePeer = (devices: readonly FenceDevice[]): boolean =>
      isTwoNodeCib(cib.root) && peerFencingPlan(cib, target, devices).length > 0;
    const needsDevice = canFencePeer(before) || !isSelfFencing(cib.root, target);
    if (needsDevice && canFence(before) && !canFence(after)) {
      const { cause, remedy } = deviceGap({ cib, target, devices: after, disabled: [] });
      return `${cause}. ${remedy}`;
    }
    if (!canFencePeer(before) || canFencePeer(after)) return null;
    return (
      `no fence device would be known to cut the power of ${target}, which two-node mode needs. ` +
      "If its agent does, set the device parameter quorate_effect=ends-boot"
    );
  };
  return [...nodes.keys()].toSorted().flatMap((node) => lossOf(node) ?? []);
}
