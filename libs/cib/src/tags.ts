/** Reads CIB tags. A tag is a name for a set of resources or nodes. */
import type { XmlElement } from "./types.ts";
import { attribute, child, children } from "./xml/element.ts";

/** Maps each tag to its members. `root` is the CIB or its `configuration` section. */
export function readTags(root: XmlElement): ReadonlyMap<string, readonly string[]> {
  return new Map(tagsOf(root).map((tag) => [attribute(tag, "id") ?? "", namesIn(tag)]));
}

/** Returns the tag's members, or null if the tag does not exist. */
export function findTag(root: XmlElement, id: string): readonly string[] | null {
  const tag = tagsOf(root).find((one) => attribute(one, "id") === id);
  return tag === undefined ? null : namesIn(tag);
}

function tagsOf(root: XmlElement): readonly XmlElement[] {
  const tags = child(child(root, "configuration") ?? root, "tags");
  return tags === null ? [] : children(tags, "tag");
}

function namesIn(tag: XmlElement): readonly string[] {
  return [...new Set(children(tag, "obj_ref").flatMap((one) => attribute(one, "id") ?? []))];
}
