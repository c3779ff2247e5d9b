/** Reads the agent and parameters of a primitive without the scheduler. Rules are ignored. */
import { type XmlElement, child, children, pathTo, readNvpairs } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { Definition } from "@quorate/executor";
import { definitionCopier } from "@quorate/replica";

/** Returns undefined if the primitive is not configured. */
export function configuredDefinition(
  configuration: XmlElement,
  id: ResourceId,
): Definition | undefined {
  const path = pathTo(child(configuration, "resources")!, id);
  const [primitive, ...ancestors] = path?.toReversed() ?? [];
  return primitive && definitionOf(definitionCopier(configuration)(primitive, ancestors));
}

/** Takes a result of `definitionCopier`, which lists its sets by precedence. */
export function definitionOf(copied: XmlElement): Definition {
  const sets = children(copied, "instance_attributes").toReversed();
  const { class: standard = "", provider = null, type = "" } = copied.attributes;
  return {
    agent: { class: standard, provider, type },
    parameters: Object.fromEntries(sets.flatMap((set) => [...readNvpairs(set)])),
  };
}
