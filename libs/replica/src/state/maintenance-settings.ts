/**
 * Reads which primitives and nodes an administrator may be working on by hand. No rule is
 * evaluated, so the result includes everything that might be in maintenance.
 */
import {
  type XmlElement,
  child,
  children,
  expandReferences,
  isTrue,
  memoized,
  parseBoolean,
  referenceResolver,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";

/** Each value is a text that changes whenever the maintenance may have ended. */
export interface MaintenanceSettings {
  readonly primitives: ReadonlyMap<ResourceId, string>;
  /** The `primitives`, without the disks that are merely disabled. */
  readonly unmanaged: readonly ResourceId[];
  readonly nodes: ReadonlyMap<NodeName, string>;
  /** True if a rule decides about a setting, so that maintenance can end without a change. */
  readonly hasRules: boolean;
}

interface Setting {
  readonly name: string;
  readonly text: string;
  /** True if it takes the resource out of the cluster's control. */
  readonly releases: boolean;
  readonly hasRule: boolean;
}

const RELEASES: Readonly<Record<string, (value: string) => boolean>> = {
  "maintenance-mode": isTrue,
  maintenance: isTrue,
  "is-managed": (value) => parseBoolean(value) === false,
};
/** A disabled disk is often mounted by hand, for a repair or a backup. */
const RELEASES_DISK: typeof RELEASES = {
  ...RELEASES,
  "target-role": (value) => value.toLowerCase() === "stopped",
};
const DISK_TYPE = /^Filesystem/;

export const maintenanceSettings: (configuration: XmlElement) => MaintenanceSettings = memoized(
  (configuration) => {
    const resolve = referenceResolver(configuration);
    const setsOf = (owners: readonly XmlElement[], name: string): readonly XmlElement[] =>
      owners.flatMap((one) => children(one, name)).map((set) => expandReferences(set, resolve));
    const resources = child(configuration, "resources")?.children ?? [];
    const templates = new Map(
      resources.filter(({ name }) => name === "template").map((one) => [idOf(one), one]),
    );
    const primitives = new Map<ResourceId, readonly Setting[]>();
    const visit = (element: XmlElement, inherited: readonly XmlElement[]): void => {
      if (!["primitive", "group", "clone", "master"].includes(element.name)) return;
      const template = templates.get(element.attributes["template"] ?? "") ?? element;
      const sets = [...inherited, ...setsOf([...new Set([template, element])], "meta_attributes")];
      for (const inner of element.children) visit(inner, sets);
      if (element.name !== "primitive" || template.attributes["class"] === "stonith") return;
      const isDisk = DISK_TYPE.test(template.attributes["type"] ?? "");
      primitives.set(idOf(element), settingsIn(sets, isDisk ? RELEASES_DISK : RELEASES));
    };
    const general = [
      ...setsOf(children(configuration, "crm_config"), "cluster_property_set"),
      ...setsOf(children(configuration, "rsc_defaults"), "meta_attributes"),
    ].filter((set) => settingsIn([set], RELEASES_DISK).length > 0);
    for (const resource of resources) visit(resource, general);
    const nodes = new Map(
      (child(configuration, "nodes")?.children ?? []).map((node) => [
        node.attributes["uname"] ?? "",
        settingsIn(setsOf([node], "instance_attributes"), RELEASES),
      ]),
    );
    const hasRules = [...primitives.values(), ...nodes.values()].some(
      (all) => all.some(({ releases }) => releases) && all.some(({ hasRule }) => hasRule),
    );
    const unmanaged = [...primitives]
      .filter(([, all]) => all.some(({ name, releases }) => releases && name in RELEASES))
      .map(([id]) => id);
    return { primitives: released(primitives), unmanaged, nodes: released(nodes), hasRules };
  },
);

function settingsIn(sets: readonly XmlElement[], tests: typeof RELEASES): readonly Setting[] {
  return sets.flatMap((set) => {
    const hasRule = child(set, "rule") !== null;
    return set.children.flatMap(({ attributes: { name = "", value = "" } }) => {
      if (!Object.hasOwn(tests, name)) return [];
      const text = `${name}=${value} ${set.attributes["score"] ?? ""} ${hasRule}`;
      return { name, text, releases: tests[name]!(value), hasRule };
    });
  });
}

function released(all: ReadonlyMap<string, readonly Setting[]>): ReadonlyMap<string, string> {
  return new Map(
    [...all]
      .filter(([, settings]) => settings.some(({ releases }) => releases))
      .map(([name, settings]) => [name, settings.map(({ text }) => text).join()]),
  );
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}
