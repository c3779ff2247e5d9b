/** Finds the resources whose agent is named as in 2007, and is chosen when they are loaded. */
import type { XmlElement } from "../types.ts";
import { child, children, descendants } from "../xml/element.ts";

/** `given` is a document or fragment before its upgrade. */
export function heartbeatNamed(given: XmlElement): readonly XmlElement[] {
  return [...new Set([given, ...descendants(given)])].filter(hasHeartbeatName);
}

/** The other scripts of the provider `external` fall back to our agents when they are run. */
function hasHeartbeatName(element: XmlElement): boolean {
  const { name, attributes } = element;
  if (name !== "primitive" || attributes["class"] !== "ocf") return false;
  const { provider, type } = attributes;
  if (provider === "heartbeat" && type === "IPaddr") return hasHeartbeatSyntax(element);
  return provider === undefined || (provider === "external" && type === "Filesystem");
}

/** In a later CIB, as in a takeover, the name means today's agent. */
function hasHeartbeatSyntax(primitive: XmlElement): boolean {
  return children(primitive, "instance_attributes").some(
    (set) => child(set, "attributes") !== null,
  );
}
