/**
 * An index from each resource to its top-level parent and its primitives, built once per
 * configuration.
 */
import { type Cib, type XmlElement, attribute, child } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";

export interface ResourceIndex {
  /**
   * The XML element from which the index was built. The index is rebuilt when this element changes.
   */
  readonly source: XmlElement;
  /**
   * Maps each resource id to the id of its top-level resource. Look up a clone instance (`id:0`)
   * without its instance number.
   */
  readonly topOf: ReadonlyMap<ResourceId, ResourceId>;
  /**
   * Maps each resource id to the primitives that the resource contains, in CIB order. A primitive
   * maps to itself.
   */
  readonly primitivesOf: ReadonlyMap<ResourceId, readonly ResourceId[]>;
  readonly elementOf: ReadonlyMap<ResourceId, XmlElement>;
}

/** The part of a replica that the index is built from and cached in. */
interface Indexed {
  readonly cib: Cib;
  index: ResourceIndex | null;
}

const COLLECTIVE = new Set(["group", "clone", "master", "bundle"]);

export function resourceIndex(replica: Indexed): ResourceIndex {
  const source = resourcesElement(replica.cib);
  if (replica.index === null || replica.index.source !== source) replica.index = readIndex(source);
  return replica.index;
}

/** Returns `id` without its clone instance number. */
export function configuredId(id: ResourceId): ResourceId {
  return id.replace(/:\d+$/, "");
}

function resourcesElement(cib: Cib): XmlElement {
  const configuration = child(cib.root, "configuration");
  return (configuration === null ? null : child(configuration, "resources")) ?? cib.root;
}

function readIndex(source: XmlElement): ResourceIndex {
  const topOf = new Map<ResourceId, ResourceId>();
  const primitivesOf = new Map<ResourceId, readonly ResourceId[]>();
  const elementOf = new Map<ResourceId, XmlElement>();
  const visit = (element: XmlElement, top: ResourceId): ResourceId[] => {
    const id = attribute(element, "id") ?? "";
    topOf.set(id, top);
    elementOf.set(id, element);
    const primitives =
      element.name === "primitive"
        ? [id]
        : element.children.filter(isResource).flatMap((inner) => visit(inner, top));
    primitivesOf.set(id, primitives);
    return primitives;
  };
  for (const element of source.children.filter(isResource))
    visit(element, attribute(element, "id") ?? "");
  return { source, topOf, primitivesOf, elementOf };
}

function isResource(element: XmlElement): boolean {
  return element.name === "primitive" || COLLECTIVE.has(element.name);
}
