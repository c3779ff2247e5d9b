/** Resolves the names in a constraint, which may stand for tags and templates, to resources. */
import { type XmlElement, configurationOf, resourcesNamedBy } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { Replica } from "@quorate/replica";

export type Indexed = Pick<Replica, "cib" | "index">;

export function constrainedResources(
  { cib }: Indexed,
  constraint: XmlElement,
): readonly ResourceId[] {
  return resourcesNamedBy(configurationOf(cib.root), constraint);
}
