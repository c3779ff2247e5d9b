/**
 * Feature level 6 describes unlisted agents by their metadata, and honours bans. This rule finds
 * the nodes of a migrated cluster that could be fenced below that level, and cannot be fenced now.
 */
import { isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  deviceGap,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  isTwoNodeCib,
  peerFencingPlan,
  switchingLevels,
  withoutBans,
} from "@quorate/fencing-gateway";
import { type Finding, finding } from "@quorate/health";
import type { Replica } from "@quorate/replica";

/** This document exists if the cluster was migrated from below level 6. It has that level. */
export const FENCING_LEVEL_DOCUMENT = "migrated-fencing";

export function lostFencingFindings({
  cib,
  nodes,
  documents,
}: Pick<Replica, "cib" | "nodes" | "documents">): readonly Finding[] {
  if (!documents.has(FENCING_LEVEL_DOCUMENT) || !isFencingEnabled(cib.root)) return [];
  const before = withoutBans(fenceDevices(cib.root, new Map()));
  const after = fenceDevices(cib.root);
  const lossOf = (target: NodeName): { cause: string; advice: string } | null => {
    const canFence = (devices: readonly FenceDevice[]): boolean =>
      switchingLevels(fencePlan({ cib, target, devices })).length > 0;
    const canFencePeer = (devices: readonly FenceDevice[]): boolean =>
      isTwoNodeCib(cib.root) && peerFencingPlan(cib, target, devices).length > 0;
    const needsDevice = canFencePeer(before) || !isSelfFencing(cib.root, target);
    if (needsDevice && canFence(before) && !canFence(after)) {
      const { cause, remedy } = deviceGap({ cib, target, devices: after, disabled: [] });
      return { cause, advice: remedy };
    }
    if (!canFencePeer(before) || canFencePeer(after)) return null;
    return {
      cause: `no fence device is known to cut the power of ${target}, which two-node mode needs`,
      advice: "If its agent does, set the device parameter quorate_effect=ends-boot",
    };
  };
  return [...nodes.keys()].toSorted().flatMap((node) => {
    const loss = lossOf(node);
    return loss === null ? [] : finding("fencing/upgrade", { node, ...loss });
  });
}
