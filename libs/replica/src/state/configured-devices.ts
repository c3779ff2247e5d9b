/** Reads the parameter `device` of the file system resources. No rule is evaluated. */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  configurationOf,
  descendants,
  expandReferences,
  memoized,
  referenceResolver,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { usesDisk } from "@quorate/ocf";

export interface ConfiguredDevices {
  readonly provider: string;
  /** All values that `device` can have. Never empty. */
  readonly values: readonly string[];
}

export function configuredDevices({ root }: Cib): ReadonlyMap<ResourceId, ConfiguredDevices> {
  return devicesIn(configurationOf(root));
}

const devicesIn = memoized((configuration): ReadonlyMap<ResourceId, ConfiguredDevices> => {
  const resolve = referenceResolver(configuration);
  const all = [...descendants(child(configuration, "resources") ?? configuration)];
  const named = (wanted: string): readonly XmlElement[] =>
    all.filter(({ name }) => name === wanted);
  const templates = new Map(named("template").map((one) => [one.attributes["id"], one]));
  return new Map(
    named("primitive").flatMap((primitive) => {
      const template = templates.get(primitive.attributes["template"]) ?? primitive;
      const { class: kind = "", provider = "", type = "" } = template.attributes;
      if (!usesDisk({ class: kind, type })) return [];
      const values = [...new Set([primitive, template])]
        .flatMap((owner) => children(owner, "instance_attributes"))
        .flatMap((set) => expandReferences(set, resolve).children)
        .filter(({ attributes }) => attributes["name"] === "device")
        .map(({ attributes }) => attributes["value"] ?? "");
      return values.length === 0
        ? []
        : [[primitive.attributes["id"]!, { provider, values }] as const];
    }),
  );
});
