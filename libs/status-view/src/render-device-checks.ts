/**
 * Shows when each node's fence devices last passed a device check. A device check asks the fence
 * devices for the node's power status. Pure.
 */
import {
  type DeviceCheckRecord,
  DEVICE_CHECK_ATTRIBUTE,
  parseDeviceCheck,
} from "@quorate/fencing-gateway";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { bulletList } from "@quorate/terminal";

export type StatusWithDeviceChecks = Omit<ClusterStatus, "nodes"> & {
  /**
   * `fencingProof` is the result of the last check of the node's fence devices, or null if there is
   * no result.
   */
  readonly nodes: readonly (NodeStatus & { readonly fencingProof: DeviceCheckRecord | null })[];
};

/**
 * Returns the status with the result of each node's last fence device check, which is parsed from a
 * node attribute.
 */
export function withDeviceChecks(status: ClusterStatus): StatusWithDeviceChecks {
  const nodes = status.nodes.map((node) => ({ ...node, fencingProof: deviceCheckOf(node) }));
  return { ...status, nodes };
}

/**
 * Returns the lines `Fence check passed: [ node1 (12m ago) ]` and `Fence check failed: [ node2
 * (FAILS) ]`.
 */
export function renderDeviceChecks({ nodes, atMs, options }: ClusterStatus): string[] {
  if (!options.stonithEnabled) return [];
  const [proven, failed]: [string[], string[]] = [[], []];
  for (const node of nodes) {
    const proof = node.online ? deviceCheckOf(node) : null;
    if (proof === null) continue;
    const { provenAtMs, failedSinceMs } = proof;
    if (failedSinceMs !== null || provenAtMs === null) failed.push(`${node.name} (FAILS)`);
    else proven.push(`${node.name} (${ageText(atMs - provenAtMs)})`);
  }
  const line = (title: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : bulletList(1, title, names);
  return [...line("Fence check passed", proven), ...line("Fence check failed", failed)];
}

function deviceCheckOf({ attributes }: NodeStatus): DeviceCheckRecord | null {
  return parseDeviceCheck(attributes[DEVICE_CHECK_ATTRIBUTE]);
}

function ageText(ageMs: number): string {
  const minutes = Math.max(0, Math.round(ageMs / 60_000));
  return minutes < 120 ? `${minutes}m ago` : `${Math.round(minutes / 60)}h ago`;
}
