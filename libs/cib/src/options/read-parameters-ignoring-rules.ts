/**
 * Reads a resource's parameters without evaluating rules, for callers that have no time or node
 * context.
 */
import { readNvpairs, setsByPrecedence } from "../nvpair.ts";
import type { XmlElement } from "../types.ts";
import { attribute, children, findById } from "../xml/element.ts";

/**
 * Merges the parameter sets of all `owners`, such as a template and its resource. With equal
 * scores, the later set wins.
 */
export function plainParameters(
  root: XmlElement,
  owners: readonly XmlElement[],
): Readonly<Record<string, string>> {
  const sets = owners
    .flatMap((owner) => children(owner, "instance_attributes"))
    .map((set) => referredSet(root, set));
  const parameters: Record<string, string> = {};
  for (const set of setsByPrecedence(
    { name: "", attributes: {}, children: sets, place: null },
    "instance_attributes",
  )) {
    for (const [name, value] of readNvpairs(set)) parameters[name] ??= value;
  }
  return parameters;
}

function referredSet(root: XmlElement, set: XmlElement): XmlElement {
  const reference = attribute(set, "id-ref");
  return (reference === null ? null : findById(root, reference)) ?? set;
}
