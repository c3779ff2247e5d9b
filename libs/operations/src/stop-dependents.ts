/** Finds the primitives that a group or a mandatory order stops before a given one. */
import {
  type XmlElement,
  configurationOf,
  dependenciesOf,
  ordersOf,
  parseBoolean,
  primitivesNamed,
} from "@quorate/cib";
import { attributeValue } from "./attribute-value.ts";
import { Draft, type DraftElement } from "./draft.ts";
import { allResources } from "./resources.ts";

/** The ids of resources, tags or templates. Each of `later` stops before each of `earlier`. */
interface Link {
  readonly earlier: readonly string[];
  readonly later: readonly string[];
}

/** The returned function lists only direct dependents. */
export function stopDependents(root: XmlElement): (primitive: string) => readonly string[] {
  const [draft, configuration] = [new Draft(root), configurationOf(root)];
  const primitivesOf = (names: readonly string[]): readonly string[] =>
    primitivesNamed(configuration, names).map(({ id }) => id);
  const links: readonly Link[] = [
    ...allResources(draft)
      .filter((one) => isOrderedGroup(draft, one))
      .flatMap(linksOfGroup),
    ...dependenciesOf(ordersOf(configuration))
      .filter(({ ordersStops }) => ordersStops)
      .map(({ providers, users }) => ({ earlier: providers.names, later: users.names })),
  ];
  const linksFrom = Map.groupBy(
    links.flatMap(({ earlier, later }) => primitivesOf(earlier).map((id) => ({ id, later }))),
    ({ id }) => id,
  );
  return (primitive) =>
    (linksFrom.get(primitive) ?? [])
      .flatMap(({ later }) => primitivesOf(later))
      .filter((id) => id !== primitive);
}

function isOrderedGroup(draft: Draft, resource: DraftElement): boolean {
  if (resource.name !== "group") return false;
  const ordered = attributeValue(draft, resource, { set: "meta_attributes", name: "ordered" });
  return parseBoolean(ordered ?? "") !== false;
}

function linksOfGroup(group: DraftElement): readonly Link[] {
  const ids = group.named("primitive").map(({ id }) => id);
  return ids.slice(1).map((id, at) => ({ earlier: [ids[at]!], later: [id] }));
}
