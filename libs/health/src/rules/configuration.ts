/** Finds the settings that keep the cluster from recovering resources. */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  clusterValue,
  configurationOf,
  descendants,
  isTrue,
  memoized,
  misreadValues,
  misreadingText,
  orderCycle,
  pingCycles,
  readMeta,
  referenceResolver,
} from "@quorate/cib";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export function* configurationFindings(cib: Cib): Iterable<Finding> {
  const { root } = cib;
  const cycle = orderCycle(root);
  if (cycle !== null) yield finding("order-cycle", { cause: cycle.text });
  yield* pingCycleFindings(configurationOf(root));
  yield* misreadFindings(configurationOf(root));
  const { ofDefaults, ofResources } = unmanagedIn(configurationOf(root));
  if (clusterValue(cib, "maintenance-mode")) yield finding("maintenance/cluster", {});
  else yield* ofDefaults.slice(0, 1);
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
  yield* ofResources;
}

const unmanagedIn = memoized((configuration) => {
  const resolve = referenceResolver(configuration);
  const isTimed = (element: XmlElement): boolean =>
    element.name === "date_expression" || resolve(element)?.children.some(isTimed) === true;
  const settingsOf = (holder: XmlElement): readonly XmlElement["attributes"][] =>
    children(holder, "meta_attributes")
      .flatMap((set) => (isTimed(set) ? [] : (resolve(set)?.children ?? [])))
      .map((pair) => ({ ...resolve(pair)?.attributes, ...pair.attributes }))
      .filter(({ name, value }) =>
        name === "is-managed"
          ? !readMeta(name, value)
          : name === "maintenance" && readMeta(name, value),
      );
  const ofDefaults = children(configuration, "rsc_defaults")
    .flatMap(settingsOf)
    .map(({ id = "", name = "", value = "" }) =>
      finding("maintenance/defaults", { id, name, value }),
    );
  const ofResources = children(configuration, "resources")
    .flatMap((section) => [...descendants(section)])
    .flatMap((element) => {
      const names = settingsOf(element).map(({ name }) => name);
      if (names.length === 0) return [];
      const reason = names.includes("maintenance") ? "resource" : "unmanaged";
      return finding(`maintenance/${reason}`, { resource: element.attributes["id"] ?? "" });
    });
  return { ofDefaults, ofResources };
});

const misreadFindings = memoized((configuration): readonly Finding[] => {
  const byResource = Map.groupBy(misreadValues(configuration), ({ resource }) => resource);
  return Array.from(byResource, ([resource, [first, ...others]]) => {
    const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
    const cause = `${first!.setting} ${misreadingText(first!)}${more}`;
    return finding("misread-value", { resource, cause });
  });
});

/** A set with a rule ends by itself, so it cannot be forgotten. */
function isOn(sets: readonly XmlElement[], name: string): boolean {
  return sets
    .flatMap((set) => (child(set, "rule") === null ? set.children : []))
    .some(({ attributes }) => attributes["name"] === name && isTrue(attributes["value"] ?? null));
}

function pingCycleFindings(configuration: XmlElement): readonly Finding[] {
  const byPing = Map.groupBy(pingCycles(configuration), ({ ping }) => ping.id);
  return [...byPing].map(([resource, cycles]) => {
    const { location, constraint } = cycles[0]!;
    const alike = cycles.filter((one) => (one.constraint === null) === (constraint === null));
    const rule = `The ping rule of ${alike.map((one) => one.location).join(", ")} is suspended`;
    const cause =
      constraint === null
        ? `${rule} for ${resource}, which sets the attribute that the rule reads`
        : `${rule}: it would move a resource on which ${resource} depends, ` +
          `by constraint ${constraint}`;
    return finding("ping-cycle", { resource, id: constraint ?? location, cause });
  });
}
