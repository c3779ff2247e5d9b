/** Finds the primitives that a group or a mandatory order stops before a given one. */
import { parseBoolean, parseScore, parseWord } from "@quorate/cib";
import { attributeValue } from "./attribute-value.ts";
import type { Draft, DraftElement } from "./draft.ts";
import { allResources, ancestorsOf } from "./resources.ts";

/** The ids of resources, tags or templates. Each of `later` stops before each of `earlier`. */
interface Link {
  readonly earlier: readonly string[];
  readonly later: readonly string[];
}

/** The returned function lists only direct dependents. */
export function stopDependents(draft: Draft): (primitive: string) => readonly string[] {
  const resources = allResources(draft);
  const primitivesOf = primitivesByName(draft, resources);
  const links = [
    ...resources.filter((one) => isOrderedGroup(draft, one)).flatMap(linksOfGroup),
    ...draft.items("constraints").flatMap(linksOfOrder),
  ];
  const linksFrom = new Map<string, Link[]>();
  for (const link of links)
    for (const id of link.earlier.flatMap(primitivesOf)) append(linksFrom, id, link);
  return (primitive) =>
    (linksFrom.get(primitive) ?? [])
      .flatMap(({ later }) => later.flatMap(primitivesOf))
      .filter((id) => id !== primitive);
}

function primitivesByName(
  draft: Draft,
  resources: readonly DraftElement[],
): (id: string) => readonly string[] {
  const byId = new Map<string, string[]>();
  for (const primitive of resources.filter(({ name }) => name === "primitive")) {
    const owners = [primitive, ...ancestorsOf(primitive)].map(({ id }) => id);
    for (const id of owners.concat(primitive.get("template") ?? [])) append(byId, id, primitive.id);
  }
  for (const { id, children } of draft.items("tags"))
    byId.set(
      id,
      children.flatMap((member) => byId.get(member.id) ?? []),
    );
  return (id) => byId.get(id) ?? [];
}

function isOrderedGroup(draft: Draft, resource: DraftElement): boolean {
  if (resource.name !== "group") return false;
  return !isFalse(attributeValue(draft, resource, { set: "meta_attributes", name: "ordered" }));
}

function linksOfGroup(group: DraftElement): readonly Link[] {
  return linksOfSteps(group.named("primitive").map(({ id }) => [id]));
}

function linksOfOrder(order: DraftElement): readonly Link[] {
  if (order.name !== "rsc_order" || !isMandatory(order)) return [];
  const sets = order.named("resource_set");
  const action = order.get("first-action") ?? sets[0]?.get("action");
  const isAboutStops = parseWord(action, ["stop", "demote"]) !== null;
  if (!isAboutStops && isFalse(order.get("symmetrical"))) return [];
  const pair = ["first", "then"].flatMap((name) => order.get(name) ?? []).map((id) => [id]);
  const steps = [...pair, ...sets.flatMap(stepsOfSet)];
  return linksOfSteps(isAboutStops ? steps.toReversed() : steps);
}

function stepsOfSet(set: DraftElement): readonly (readonly string[])[] {
  const ids = set.named("resource_ref").map(({ id }) => id);
  return isFalse(set.get("sequential")) ? [ids] : ids.map((id) => [id]);
}

function linksOfSteps(steps: readonly (readonly string[])[]): readonly Link[] {
  return steps.slice(1).map((later, at) => ({ earlier: steps[at]!, later }));
}

function isMandatory(order: DraftElement): boolean {
  const kind = order.get("kind");
  if (kind !== undefined) return parseWord(kind, ["Mandatory"]) !== null;
  return parseScore(order.get("score") ?? "INFINITY") !== 0;
}

function isFalse(text: string | null | undefined): boolean {
  return parseBoolean(text ?? "") === false;
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key) ?? [];
  list.push(item);
  lists.set(key, list);
}
