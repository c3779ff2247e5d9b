/**
 * Compares the configured fence device parameters with those that were used when a node was last
 * unfenced (see libs/scheduler/rules/1-state.md G7; libs/scheduler/rules/3-actions.md N20).
 */
import { operationDigest } from "@quorate/ocf";
import { setExtraMeta } from "../../model/action.ts";
import { type Cluster, nodeContext } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { isFenceDevice } from "../../model/resource.ts";
import { resourceParameters } from "../operations.ts";

/** Parameters that are removed from sanitized CIBs. */
const SECRET: ReadonlySet<string> = new Set(["passwd", "password", "user"]);

export interface DeviceDigest {
  /** `id:agent:digest`, the format used in the node attributes. */
  readonly all: string;
  readonly secure: string;
}

/**
 * True if any unfencing device changed since the node was unfenced. False if no digests are
 * recorded.
 */
export function devicesDiffer(cluster: Cluster, node: Node): boolean {
  const all = node.attributes.get("#digests-all"),
    secure = node.attributes.get("#digests-secure") ?? "";
  return (
    all !== undefined &&
    deviceDigests(cluster, node).some(
      (device) => !all.includes(device.all) && !secure.includes(device.secure),
    )
  );
}

export function deviceDigests(cluster: Cluster, node: Node): DeviceDigest[] {
  return cluster.allResources.filter(providesUnfencing).map((device) => {
    const parameters = Object.fromEntries(
      resourceParameters(cluster, device, nodeContext(cluster, node)),
    );
    const visible = Object.fromEntries(
      Object.entries(parameters).filter(([name]) => !SECRET.has(name)),
    );
    const name = `${device.id}:${device.agent.type}`;
    return {
      all: `${name}:${operationDigest(parameters, { recurringTimeoutMs: null })}`,
      secure: `${name}:${operationDigest(visible, { recurringTimeoutMs: null })}`,
    };
  });
}

function providesUnfencing(resource: Resource): boolean {
  return (
    resource.kind === "primitive" &&
    isFenceDevice(resource) &&
    resource.meta.get("provides")?.toLowerCase() === "unfencing"
  );
}

/**
 * Attaches the parameter digests of the fence devices to each fence action. The digests are
 * recorded as node attributes when the action completes.
 */
export function recordDevices(cluster: Cluster): void {
  if (!cluster.unfencing) return;
  for (const action of cluster.actions.all) {
    if (action.task !== "stonith" || action.optional || action.node === null) continue;
    const devices = deviceDigests(cluster, action.node).toReversed();
    if (devices.length === 0) continue;
    setExtraMeta(action, "digests_all", devices.map((device) => `${device.all},`).join(""));
    setExtraMeta(action, "digests_secure", devices.map((device) => `${device.secure},`).join(""));
  }
}
