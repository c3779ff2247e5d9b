/**
 * Decides when maintenance has taken effect, so that no monitor reports the work as a failure.
 * Pure.
 */
import { type XmlElement, attribute, child, descendants, isTrue } from "@quorate/cib";
import type { Intent } from "./intent.ts";
import { type Observation, currentWork } from "./live-cluster.ts";

const NAMES: readonly string[] = ["maintenance", "maintenance-mode"];

export interface MaintenanceProgress {
  /** One text, such as `db on oak`, for each resource in maintenance that still has a monitor. */
  readonly monitored: readonly string[];
  /** False while an action may be running, such as a monitor that has no result yet. */
  readonly isQuiet: boolean;
}

export function asksForMaintenance(intent: Intent): boolean {
  if ("settings" in intent) return NAMES.some((name) => isTrue(intent.settings.get(name) ?? null));
  if (intent.kind !== "define") return false;
  return intent.statements
    .flatMap((one) => (one.kind === "define" ? [...descendants(one.element)] : []))
    .some((one) => NAMES.includes(attribute(one, "name") ?? "") && isTrue(attribute(one, "value")));
}

export function maintenanceProgress(seen: Observation): MaintenanceProgress {
  const { resources, nodes } = seen.facts.state();
  const instances = resources.filter(({ maintenance }) => maintenance);
  const monitored = nodes
    .filter(({ online }) => online)
    .flatMap(({ name }) => {
      const local = instances.filter(({ runningOn }) => runningOn.includes(name));
      const ids = new Set(local.map(({ configId }) => configId));
      return monitoredOn(seen.cib.root, name)
        .filter((id) => ids.has(id))
        .map((id) => `${id} on ${name}`);
    });
  const busy = currentWork(seen)?.resources;
  const isQuiet = instances.every(({ configId }) => busy?.includes(configId) === false);
  return { monitored, isQuiet };
}

/** The history has an entry for each monitor until it is cancelled. A failure's entry stays. */
function monitoredOn(root: XmlElement, node: string): readonly string[] {
  const state = child(root, "status")?.children.find((one) => attribute(one, "uname") === node);
  const isMonitor = (entry: XmlElement): boolean =>
    Number(attribute(entry, "interval")) > 0 &&
    !attribute(entry, "id")?.endsWith("_last_failure_0");
  return (state === undefined ? [] : [...descendants(state)])
    .filter(({ name, children }) => name === "lrm_resource" && children.some(isMonitor))
    .map((one) => (attribute(one, "id") ?? "").replace(/:\d+$/, ""));
}
