/**
 * A meta attribute as it is in force: of the resource, of what it stands in, or the default. Pure.
 */
import { readNvpairs, setsByPrecedence } from "../nvpair.ts";
import type { Cib, XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";

export function effectiveMeta({ root }: Cib, resource: string, name: string): string | null {
  const configuration = child(root, "configuration") ?? root;
  const resources = child(configuration, "resources");
  const owners = resources === null ? null : pathTo(resources, resource);
  const defaults = child(configuration, "rsc_defaults");
  for (const owner of [...(owners ?? []).toReversed(), ...(defaults === null ? [] : [defaults])]) {
    const value = ownMeta(owner, name);
    if (value !== null) return value;
  }
  return null;
}

/** Sets with rules depend on the time, and are left out. */
export function ownMeta(owner: XmlElement, name: string): string | null {
  for (const set of setsByPrecedence(owner, "meta_attributes")) {
    const value = children(set, "rule").length > 0 ? undefined : readNvpairs(set).get(name);
    if (value !== undefined) return value;
  }
  return null;
}

/** From the outermost resource down to the one with this id; null: there is none. */
export function pathTo(resources: XmlElement, id: string): readonly XmlElement[] | null {
  for (const inner of resources.children) {
    if (attribute(inner, "id") === id) return [inner];
    const below = ["group", "clone", "master", "bundle"].includes(inner.name)
      ? pathTo(inner, id)
      : null;
    if (below !== null) return [inner, ...below];
  }
  return null;
}
