/**
 * Warns about clones that are expected to be promoted but lack the `promotable` meta attribute. No
 * instance is ever promoted, so dependents such as a file system on DRBD never start.
 */
import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { parseBoolean, parseWord } from "../values.ts";
import { attribute, child, descendants } from "../xml/element.ts";
import { liveIssue } from "./issue-for-element.ts";

/** Meta attributes that apply only to promotable clones. */
const PROMOTABLE_ONLY: ReadonlySet<string> = new Set([
  "master-max",
  "master-node-max",
  "promoted-max",
  "promoted-node-max",
]);

/** Returns at most one warning per clone, in document order. */
export function promotionWarnings(root: XmlElement): Issue[] {
  const configuration = child(root, "configuration") ?? root;
  const defaults = child(configuration, "rsc_defaults");
  if (defaults !== null && isPromotable(defaults)) return [];
  const asked = askedByConstraints(child(configuration, "constraints"));
  const resources = child(configuration, "resources")?.children ?? [];
  return resources.flatMap((clone) => {
    if (clone.name !== "clone" || isPromotable(clone)) return [];
    const why = reasonOf(clone, asked);
    if (why === null) return [];
    const id = attribute(clone, "id") ?? "";
    const message =
      `${id} is not promotable, but ${why}. No instance will be promoted until you set its ` +
      "meta attribute promotable to true";
    return [liveIssue("warning", clone, message)];
  });
}

/** True if the owner (a clone or `rsc_defaults`) sets `promotable`. */
function isPromotable(owner: XmlElement): boolean {
  return metaPairs(owner).some(
    (pair) =>
      attribute(pair, "name") === "promotable" &&
      parseBoolean(attribute(pair, "value") ?? "") === true,
  );
}

function metaPairs(owner: XmlElement): readonly XmlElement[] {
  return owner.children.flatMap((set) => (set.name === "meta_attributes" ? set.children : []));
}

/**
 * Returns the evidence that the clone is meant to be promoted, or null if there is none. A
 * constraint on the Promoted role is preferred over other evidence, because only such a constraint
 * also keeps other resources from starting.
 */
function reasonOf(clone: XmlElement, asked: ReadonlyMap<string, string>): string | null {
  const parts = [...descendants(clone)];
  const ids = [clone, ...parts].flatMap((part) => attribute(part, "id") ?? []);
  const constraint = ids.map((id) => asked.get(id)).find((found) => found !== undefined);
  if (constraint !== undefined) return `constraint ${constraint} requires a promoted instance`;
  const option = metaPairs(clone).map((pair) => attribute(pair, "name") ?? "");
  const only = option.find((name) => PROMOTABLE_ONLY.has(name));
  if (only !== undefined) return `its ${only} is for promotable clones only`;
  const monitor = parts.find((part) => part.name === "op" && isPromoted(attribute(part, "role")));
  if (monitor === undefined) return null;
  return `operation ${attribute(monitor, "id") ?? ""} is for its promoted instance`;
}

/** Maps each resource that a constraint expects to be promoted to the id of that constraint. */
function askedByConstraints(constraints: XmlElement | null): ReadonlyMap<string, string> {
  const asked = new Map<string, string>();
  for (const constraint of constraints?.children ?? []) {
    for (const resource of promotedBy(constraint)) {
      if (!asked.has(resource)) asked.set(resource, attribute(constraint, "id") ?? "");
    }
  }
  return asked;
}

function promotedBy(constraint: XmlElement): readonly string[] {
  const { rsc, "with-rsc": withRsc, first, then } = constraint.attributes;
  const is = (name: string): boolean => isPromoted(attribute(constraint, name));
  const does = (name: string): boolean => isPromotion(attribute(constraint, name));
  const named = [
    is("rsc-role") || is("role") ? rsc : undefined,
    is("with-rsc-role") ? withRsc : undefined,
    does("first-action") ? first : undefined,
    does("then-action") ? then : undefined,
  ];
  const ofParts = constraint.children.flatMap((part) => {
    if (part.name === "rule") return isPromoted(attribute(part, "role")) ? [rsc] : [];
    const isAsked = isPromoted(attribute(part, "role")) || isPromotion(attribute(part, "action"));
    return isAsked ? part.children.map((reference) => attribute(reference, "id")) : [];
  });
  return [...named, ...ofParts].filter((id) => id !== undefined && id !== null);
}

function isPromoted(role: string | null): boolean {
  return parseWord(role, ["Promoted", "Master"]) !== null;
}

function isPromotion(action: string | null): boolean {
  return parseWord(action, ["promote", "demote"]) !== null;
}
