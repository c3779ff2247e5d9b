/**
 * Constraints that keep data whole: without one, a file system would be mounted where its disk is
 * not, a database would start without its file system, or a stale replica would be promoted. No
 * advice may take them away. Pure.
 */
import { type XmlElement, attribute, parseScore } from "@quorate/cib";
import { isMandatory } from "./needs.ts";

const INFINITY = 1_000_000;

/** DRBD writes them when a replica is out of date, and removes them when it is not any more. */
const OF_DRBD = /^drbd-fence-by-handler-/;

export function isOfDrbd({ name, attributes }: XmlElement): boolean {
  return name === "rsc_location" && OF_DRBD.test(attributes["id"] ?? "");
}

export function keepsDataWhole(constraint: XmlElement): boolean {
  switch (constraint.name) {
    case "rsc_order":
      return isMandatory(constraint);
    case "rsc_colocation":
      return parseScore(attribute(constraint, "score") ?? "INFINITY") >= INFINITY;
    case "rsc_ticket":
      return true;
    default:
      return isOfDrbd(constraint);
  }
}
