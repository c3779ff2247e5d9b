/** Finds the settings that keep the cluster from recovering resources. */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  clusterValue,
  configurationOf,
  isTrue,
  orderCycle,
  descendants,
  memoized,
} from "@quorate/cib";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export function* configurationFindings(cib: Cib): Iterable<Finding> {
  const { root } = cib;
  const cycle = orderCycle(root);
  if (cycle !== null) yield finding("order-cycle", { cause: cycle.text });
  if (clusterValue(cib, "maintenance-mode")) yield finding("maintenance/cluster", {});
  const states = child(root, "status")?.children ?? [];
  for (const element of child(configurationOf(root), "nodes")?.children ?? []) {
    const node = element.attributes["uname"] ?? "";
    const state = states.find(({ attributes }) => attributes["uname"] === node);
    const holders = [
      ...(state === undefined ? [] : children(state, "transient_attributes")),
      element,
    ];
    const sets = holders.flatMap((one) => children(one, "instance_attributes"));
    if (isOn(sets, "standby")) yield finding("standby", { node });
    if (isOn(sets, "maintenance")) yield finding("maintenance/node", { node });
  }
  for (const resource of inMaintenance(child(configurationOf(root), "resources") ?? root))
    yield finding("maintenance/resource", { resource });
}

const inMaintenance = memoized((resources): readonly string[] =>
  [...descendants(resources)]
    .filter((element) => isOn(children(element, "meta_attributes"), "maintenance"))
    .map(({ attributes }) => attributes["id"] ?? ""),
);

/** A set with a rule ends by itself, so it cannot be forgotten. */
function isOn(sets: readonly XmlElement[], name: string): boolean {
  return sets
    .flatMap((set) => (child(set, "rule") === null ? set.children : []))
    .some(({ attributes }) => attributes["name"] === name && isTrue(attributes["value"] ?? null));
}
