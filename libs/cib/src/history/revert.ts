/** Builds the change that restores an earlier configuration. Pure. */
import type { Cib, CibOperation, XmlElement } from "../types.ts";
import { attribute, child, withChildren, withSection, withoutChild } from "../xml/element.ts";
import { serializeXml } from "../xml/serialize-xml.ts";

/**
 * Returns the current document with the `earlier` configuration section, and without the status.
 * Only membership changes add or remove nodes, so the list of nodes stays as it is now. The
 * attributes of those nodes are restored.
 */
export function revertedDocument({ root }: Cib, earlier: XmlElement): XmlElement {
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  const past = new Map(
    (child(earlier, "nodes")?.children ?? []).map((node) => [attribute(node, "uname"), node]),
  );
  const restored = nodes?.children.map((node) => past.get(attribute(node, "uname")) ?? node) ?? [];
  const configuration =
    nodes === null ? earlier : withSection(earlier, withChildren(nodes, restored));
  return withSection(withoutChild(root, "status", null), configuration);
}

/** The operation is refused as stale if the configuration is newer than `document`. */
export function replaceOperation(document: XmlElement): CibOperation {
  return { kind: "replace", section: "all", xml: serializeXml(document), force: false };
}
