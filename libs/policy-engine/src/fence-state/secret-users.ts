/** Finds the fence devices and resources that have a parameter `secret:NAME`. */
import { type XmlElement, attribute, secretUses } from "@quorate/cib";
import { type ResourceId, secretNameIn } from "@quorate/core";
import { allFenceDevices } from "@quorate/fencing-gateway";

/** Returns their sorted ids, by the name of the secret. Disabled ones count too. */
export function secretUsers(root: XmlElement): ReadonlyMap<string, readonly ResourceId[]> {
  const uses = [
    ...allFenceDevices(root).flatMap(({ id, parameters }) =>
      Object.values(parameters)
        .flatMap((value) => secretNameIn(value) ?? [])
        .map((name) => ({ id, name })),
    ),
    ...secretUses(root).map(({ resource, name }) => ({ id: attribute(resource, "id")!, name })),
  ];
  const byName = [...Map.groupBy(uses, ({ name }) => name)];
  return new Map(byName.map(([name, all]) => [name, [...new Set(all.map(({ id }) => id))].sort()]));
}
