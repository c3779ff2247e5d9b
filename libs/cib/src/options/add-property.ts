/** Adds a cluster property to a CIB, or changes it. */
import { freeId } from "../nvpair-edit.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import { attribute, child, children, makeElement } from "../xml/element.ts";
import { serializeXml } from "../xml/serialize-xml.ts";

export const BOOTSTRAP_SET = "cib-bootstrap-options";

/** Returns the operation that adds the property to a CIB that does not set it yet. */
export function addPropertyOperation(
  root: XmlElement,
  { name, value }: { readonly name: string; readonly value: string },
): CibOperation {
  const id = freeId(root, `${BOOTSTRAP_SET}-${name}`);
  const pair = makeElement("nvpair", { id, name, value });
  const set = makeElement("cluster_property_set", { id: BOOTSTRAP_SET }, [pair]);
  const xml = serializeXml(makeElement("crm_config", {}, [set]));
  return { kind: "modify", section: "crm_config", xml, allowCreate: true };
}

/** Returns the operation that sets the property in the default set, or else in the first set. */
export function setPropertyOperation(
  root: XmlElement,
  { name, value }: { readonly name: string; readonly value: string },
): CibOperation {
  const options =
    child(child(root, "configuration") ?? root, "crm_config") ?? makeElement("crm_config");
  const sets = children(options, "cluster_property_set");
  const set = sets.find((one) => attribute(one, "id") === BOOTSTRAP_SET) ?? sets[0];
  const pair = set?.children.find((one) => attribute(one, "name") === name);
  const setId = (set && attribute(set, "id")) ?? freeId(root, BOOTSTRAP_SET);
  const id = (pair && attribute(pair, "id")) ?? freeId(root, `${setId}-${name}`);
  const changed = makeElement("nvpair", { id, name, value });
  const xml = serializeXml(makeElement("cluster_property_set", { id: setId }, [changed]));
  return { kind: "modify", section: "crm_config", xml, allowCreate: true };
}
