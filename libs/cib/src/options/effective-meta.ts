/**
 * Resolves a resource's effective meta attribute: its own value, else that of an enclosing
 * resource, else `rsc_defaults`. Pure.
 */
import { readNvpairs, setsByPrecedence } from "../nvpair.ts";
import type { Cib, XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";

const COLLECTIVE: ReadonlySet<string> = new Set(["group", "clone", "master", "bundle"]);

export function effectiveMeta(
  { root }: Pick<Cib, "root">,
  resource: string,
  name: string,
): string | null {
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

/**
 * Returns a meta attribute set directly on `owner`. Attribute sets with rules are skipped, because
 * rules can depend on the time.
 */
export function ownMeta(owner: XmlElement, name: string): string | null {
  for (const set of setsByPrecedence(owner, "meta_attributes")) {
    const value = children(set, "rule").length > 0 ? undefined : readNvpairs(set).get(name);
    if (value !== undefined) return value;
  }
  return null;
}

/**
 * Returns the resource with this id and its ancestors, outermost first, or null if it does not
 * exist.
 */
export function pathTo(resources: XmlElement, id: string): readonly XmlElement[] | null {
  return pathsIn(resources).get(id) ?? null;
}

const pathsIn = memoized((resources): ReadonlyMap<string | null, readonly XmlElement[]> => {
  const paths = new Map<string | null, readonly XmlElement[]>();
  const visit = (parent: XmlElement, above: readonly XmlElement[]): void => {
    for (const inner of parent.children) {
      const [id, path] = [attribute(inner, "id"), above.concat([inner])];
      if (!paths.has(id)) paths.set(id, path);
      if (COLLECTIVE.has(inner.name)) visit(inner, path);
    }
  };
  visit(resources, []);
  return paths;
});
