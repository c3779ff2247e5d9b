/** Finds nodes that cannot be fenced because their devices are disabled. */
import { type Cib, isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { allFenceDevices, fenceDevices } from "./configured-devices.ts";
import { fencePlan } from "./fence-plan.ts";

/**
 * Returns a warning with the cause and the fix. Returns null if the node can be fenced, or if
 * enabling devices would not help.
 */
export function disabledDevicesGap(cib: Cib, target: NodeName): string | null {
  const all = allFenceDevices(cib.root);
  const enabled = fenceDevices(cib.root);
  if (enabled.length === all.length || isSelfFencing(cib.root, target)) return null;
  if (fencePlan({ cib, target, devices: enabled }).length > 0) return null;
  const needed = fencePlan({ cib, target, devices: all }).flat(2);
  const ids = [...new Set(needed.map(({ id }) => id))].filter(
    (id) => !enabled.some((device) => device.id === id),
  );
  if (ids.length === 0) return null;
  return (
    `no fence device can fence ${target}: ${ids.join(", ")} ${ids.length === 1 ? "is" : "are"} ` +
    `disabled. If ${target} is lost, its resources do not start elsewhere. ` +
    `Run ${ids.map((id) => `\`quorate resource enable ${id}\``).join(", ")}`
  );
}
