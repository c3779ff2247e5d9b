/**
 * Warns of a ping clone that depends on another resource. An instance deletes its attribute when it
 * stops. Rules on that attribute then move resources, which can stop or start an instance again.
 */
import type { Issue } from "@quorate/core";
import { configurationOf } from "../cib.ts";
import type { Cib, XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, child, children, descendants } from "../xml/element.ts";
import { liveIssue } from "./issue-for-element.ts";

/** Returns one warning for each such constraint. Tags and templates are not resolved. */
export function pingWarnings({ root }: Cib): readonly Issue[] {
  const section = (name: string): readonly XmlElement[] =>
    child(configurationOf(root), name)?.children ?? [];
  return section("resources").flatMap((clone) => {
    if (clone.name !== "clone") return [];
    const parent = child(clone, "group") ?? clone;
    const pings = children(parent, "primitive").filter(
      (primitive) =>
        /^pingd?$/.test(attribute(primitive, "type") ?? "") &&
        isReadBy(primitive, section("constraints")),
    );
    if (pings.length === 0) return [];
    const ids = [clone, parent, ...pings].map(idOf);
    return section("constraints")
      .filter((constraint) => dependentsOf(constraint).some((id) => ids.includes(id)))
      .map((constraint) => {
        const message =
          `constraint ${idOf(constraint)} makes the ping clone ${idOf(clone)} depend on another ` +
          "resource. A rule uses its attribute, so resources can restart or move endlessly. " +
          "Let the ping clone run independently";
        return liveIssue("warning", constraint, message);
      });
  });
}

/** True if a rule of these constraints reads the node attribute that the ping resource sets. */
function isReadBy(ping: XmlElement, constraints: readonly XmlElement[]): boolean {
  const parameter = children(ping, "instance_attributes")
    .flatMap((set) => set.children)
    .find((pair) => attribute(pair, "name") === "name");
  const name = parameter?.attributes["value"] ?? "pingd";
  return constraints
    .flatMap((constraint) => [...descendants(constraint)])
    .some(
      ({ attributes }) =>
        attributes["attribute"] === name || attributes["score-attribute"] === name,
    );
}

/** Returns the resources that a colocation or a mandatory order can keep from running. */
function dependentsOf(constraint: XmlElement): readonly string[] {
  const { name, attributes } = constraint;
  const {
    rsc = "",
    then = "",
    score,
    kind = score === "0" ? "Optional" : "Mandatory",
  } = attributes;
  const sets = children(constraint, "resource_set");
  // In a colocation, each set depends on the next one
  if (name === "rsc_colocation" && score !== "0")
    return [rsc, ...laterMembers([...sets].reverse())];
  if (name !== "rsc_order" || kind !== "Mandatory") return [];
  if ((attributes["then-action"] ?? attributes["first-action"]) === "stop") return [];
  return [then, ...laterMembers(sets.filter((set) => attribute(set, "action") !== "stop"))];
}

function laterMembers([first, ...rest]: readonly XmlElement[]): readonly string[] {
  if (first === undefined) return [];
  const isSequential = parseBoolean(attribute(first, "sequential")) !== false;
  const ofFirst = isSequential ? first.children.slice(1) : [];
  return [...ofFirst, ...rest.flatMap((set) => set.children)].map(idOf);
}

function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}
