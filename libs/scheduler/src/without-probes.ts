/**
 * Shrinks a CIB for what-if questions about placement. Most of a large status section only says
 * that a resource was never found on a node, and reading that takes much of the scheduler's time.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  updateStatus,
  withChildren,
} from "@quorate/cib";
import { withOption } from "./why/cib-edits.ts";

const NOT_RUNNING = "7";

/**
 * Removes the probes that found nothing, and turns probing off so that none is planned again. The
 * probes of clones stay, because promotion scores count only where an instance is known, and so do
 * those of fence devices.
 */
export function withoutNegativeProbes(cib: Cib): Cib {
  const configuration = child(cib.root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  const plain = new Set(resources === null ? [] : plainPrimitives(resources));
  const prune = (element: XmlElement): XmlElement =>
    withChildren(
      element,
      element.name === "lrm_resources"
        ? element.children.filter(
            (one) => !plain.has(attribute(one, "id")) || !one.children.every(isNegativeProbe),
          )
        : element.children.map((one) => (one.name === "transient_attributes" ? one : prune(one))),
    );
  return withOption("enable-startup-probes", "false")(updateStatus(cib, prune));
}

function plainPrimitives(parent: XmlElement): readonly (string | null)[] {
  const own = children(parent, "primitive").filter((one) => attribute(one, "class") !== "stonith");
  return [
    ...own.map((one) => attribute(one, "id")),
    ...children(parent, "group").flatMap(plainPrimitives),
  ];
}

function isNegativeProbe({ attributes }: XmlElement): boolean {
  const { operation, interval, "rc-code": rc, "op-status": status } = attributes;
  return operation === "monitor" && interval === "0" && rc === NOT_RUNNING && status === "0";
}
