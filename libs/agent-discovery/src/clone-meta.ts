/** Tells a validating agent about its clone, as a start would. */
import { type XmlElement, attribute, child, configurationOf, loadCib, pathTo } from "@quorate/cib";
import { cloneMetaOf } from "@quorate/scheduler";

const cache = new WeakMap<XmlElement, ReturnType<typeof cloneMetaOf>>();

export function cloneMetaFor(
  root: XmlElement,
  resource: XmlElement,
): Readonly<Record<string, string>> {
  const id = attribute(resource, "id") ?? "";
  const [outermost = resource] =
    pathTo(child(configurationOf(root), "resources") ?? root, id) ?? [];
  if (outermost.name === "primitive" || outermost.name === "group") return {};
  if (!cache.has(root)) {
    // The scheduler reads only valid documents
    const loaded = loadCib(root);
    cache.set(root, loaded.ok ? cloneMetaOf(loaded.value.cib, Date.now()) : new Map());
  }
  return cache.get(root)!.get(id) ?? {};
}
