/** Finds the resources whose agent is named as in 2007, and is chosen when they are loaded. */
import type { XmlElement } from "../types.ts";
import { descendants } from "../xml/element.ts";

/** `given` is a document or fragment before its upgrade. */
export function heartbeatNamed(given: XmlElement): readonly XmlElement[] {
  return [...new Set([given, ...descendants(given)])].filter(hasHeartbeatName);
}

/** The other scripts of the provider `external` fall back to our agents when they are run. */
function hasHeartbeatName({ name, attributes }: XmlElement): boolean {
  if (name !== "primitive" || attributes["class"] !== "ocf") return false;
  const { provider, type } = attributes;
  return provider === undefined || (provider === "external" && type === "Filesystem");
}
