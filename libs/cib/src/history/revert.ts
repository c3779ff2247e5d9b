/** Builds the change that restores an earlier configuration. Pure. */
import { configurationOf } from "../cib.ts";
import { clusterValue } from "../options/read-option.ts";
import type { Cib, CibOperation, XmlElement } from "../types.ts";
import { isTrue } from "../values.ts";
import {
  attribute,
  child,
  equalElements,
  withAttribute,
  withChildren,
  withSection,
  withoutChild,
} from "../xml/element.ts";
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

/**
 * Returns `earlier` with the current users and roles, enforced as they are now. It is the same
 * object if nothing differs.
 */
export function withAccessOf(cib: Cib, earlier: XmlElement): XmlElement {
  const [now, then] = [child(configurationOf(cib.root), "acls"), child(earlier, "acls")];
  const isEnforced = clusterValue(cib, "enable-acl");
  const enforced = (element: XmlElement): XmlElement => {
    const { name, value = "" } = element.attributes;
    if (name !== "enable-acl") return withChildren(element, element.children.map(enforced));
    return isTrue(value) === isEnforced
      ? element
      : withAttribute(element, "value", String(isEnforced));
  };
  const properties = child(earlier, "crm_config");
  const kept = properties === null ? earlier : withSection(earlier, enforced(properties));
  const isEmpty = (now?.children.length ?? 0) + (then?.children.length ?? 0) === 0;
  const withUsers = now === null ? withoutChild(kept, "acls", null) : withSection(kept, now);
  const wanted = isEmpty ? kept : withUsers;
  return equalElements(wanted, earlier) ? earlier : wanted;
}

/** The operation is refused as stale if the configuration is newer than `document`. */
export function replaceOperation(document: XmlElement): CibOperation {
  return { kind: "replace", section: "all", xml: serializeXml(document), force: false };
}
