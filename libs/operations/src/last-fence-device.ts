/** Says what follows from deleting the last fence device. */
import {
  type XmlElement,
  attribute,
  clusterValue,
  hasSelfFencing,
  makeCib,
  resourcesOf,
} from "@quorate/cib";

export function lastFenceDeviceWarnings(before: XmlElement, after: XmlElement): readonly string[] {
  const hasDevice = (root: XmlElement): boolean =>
    resourcesOf(root).some((one) => attribute(one, "class") === "stonith");
  if (hasDevice(after) || !hasDevice(before) || hasSelfFencing(after)) return [];
  if (!clusterValue(makeCib(after), "stonith-enabled")) return [];
  return [
    "no fence device is left, so nothing is started, stopped or recovered from now on. " +
      "Add one with `quorate fence create`",
  ];
}
