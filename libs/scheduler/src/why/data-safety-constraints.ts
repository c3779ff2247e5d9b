/**
 * Identifies constraints that protect data, which `quorate why` must never suggest removing.
 * Without them a file system could be mounted without its disk, a database could start without its
 * file system, or a stale replica could be promoted. Pure.
 */
import { type Cib, type XmlElement, attribute, child, orderKind, parseScore } from "@quorate/cib";
import { withoutConstraint } from "./cib-edits.ts";

const INFINITY = 1_000_000;

/**
 * Matches the ids of the constraints that DRBD adds while a replica is out of date and removes
 * after the resync.
 */
const DRBD_FENCE_ID = /^drbd-fence-by-handler-/;

export function isDrbdFenceConstraint({ name, attributes }: XmlElement): boolean {
  return name === "rsc_location" && DRBD_FENCE_ID.test(attributes["id"] ?? "");
}

/** Returns the CIB as it will be once DRBD has lifted its bans. For trials only. */
export function afterDrbdResync(cib: Cib): Cib {
  const configuration = child(cib.root, "configuration");
  const constraints = configuration === null ? null : child(configuration, "constraints");
  return (constraints?.children ?? [])
    .filter(isDrbdFenceConstraint)
    .reduce((rest, ban) => withoutConstraint(attribute(ban, "id") ?? "")(rest), cib);
}

export function protectsData(constraint: XmlElement): boolean {
  switch (constraint.name) {
    case "rsc_order":
      return orderKind(constraint) === "Mandatory";
    case "rsc_colocation":
      return parseScore(attribute(constraint, "score") ?? "INFINITY") >= INFINITY;
    case "rsc_ticket":
      return true;
    default:
      return isDrbdFenceConstraint(constraint);
  }
}
