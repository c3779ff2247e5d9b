/** Adds a cluster property to a CIB. */
import { freeId } from "../nvpair-edit.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import { makeElement } from "../xml/element.ts";
import { serializeXml } from "../xml/serialize-xml.ts";

const BOOTSTRAP_SET = "cib-bootstrap-options";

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
