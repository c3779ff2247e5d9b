/** Status warnings about whether nodes can be fenced. */
import {
  type Cib,
  clusterValue,
  configuredWait,
  hasSelfFencing,
  isSelfFencing,
  noticeOf,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { allFenceDevices, fencingWarnings, isFencingEnabled } from "@quorate/fencing-gateway";

export interface FencingFacts {
  readonly cib: Cib;
  readonly members: readonly NodeName[];
  /** True if any resource is active. */
  readonly isActive: boolean;
}

export function fencingState(facts: FencingFacts): string[] {
  const { root } = facts.cib;
  if (!isFencingEnabled(root)) {
    return [
      "FENCING IS DISABLED: resources of a lost node start elsewhere while it may still run them. " +
        "Data can be lost. To enable it: quorate property set stonith-enabled=true",
    ];
  }
  if (allFenceDevices(root).length > 0) {
    return fencingWarnings(root).map(({ message }) =>
      message.replace(/^./, (first) => first.toUpperCase()),
    );
  }
  if (!hasSelfFencing(root)) return [`${consequence(facts)}: ${causeAndRemedy(facts)}`];
  return facts.members
    .filter((node) => !isSelfFencing(root, node))
    .map(
      (node) =>
        `${node} CANNOT BE FENCED: there is no fence device, and its watchdog is not armed or not ` +
        "used for fencing. See `journalctl -u quorate-watchdog` there",
    );
}

/**
 * Returns the headline for a cluster that cannot fence. The scheduler then leaves all resources as
 * they are.
 */
function consequence({ cib, isActive }: FencingFacts): string {
  if (clusterValue(cib, "have-watchdog")) return "NO NODE CAN BE FENCED";
  return isActive ? "RESOURCES ARE NOT MANAGED" : "NOTHING IS STARTED";
}

function causeAndRemedy({ cib: { root }, members }: FencingFacts): string {
  const noDevice = "fencing is enabled, and no fence device is configured.";
  if (members.some((node) => noticeOf(root, node) !== null)) {
    return `${noDevice} To use the watchdogs: quorate property set stonith-watchdog-timeout=-1`;
  }
  if (configuredWait(root) === 0) return `${noDevice} Add one with \`quorate fence create\``;
  return (
    "there is no fence device, and no node has an armed watchdog. " +
    "See `journalctl -u quorate-watchdog`"
  );
}
