/** Reports the reboots whose power-on the DC has given up. */
import type { Finding, NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { isLatestEvent, unsettledPowerOns } from "../state-queries/power-ons.ts";

export function powerOnFindings(replica: Replica, node: NodeName): readonly Finding[] {
  const isMember = replica.nodes.get(node)?.condition === "member";
  const devices = unsettledPowerOns(replica, node)
    .filter(
      ({ state, fence }) => state === "overdue" && (isMember || isLatestEvent(replica, fence)),
    )
    .map(({ device }) => device.id);
  if (devices.length === 0) return [];
  const text =
    `${node} was switched off for a reboot, and ${devices.join(", ")} did not confirm that its ` +
    "power is back. Switch it on at the device";
  return [{ kind: "power-on-failed", severity: "warning", node, resource: null, text }];
}
