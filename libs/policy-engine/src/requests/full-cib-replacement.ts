/**
 * Handles a client's replacement of the whole CIB. The status section changes constantly and
 * clients cannot edit it, so a status update must not make the client's copy count as outdated.
 */
import {
  type Cib,
  type CibOperation,
  attribute,
  parseXml,
  serializeXml,
  withAttribute,
  withoutChild,
} from "@quorate/cib";

/**
 * Sets `num_updates` in the client's document to the current value, if only the status section has
 * changed since the client read the CIB.
 */
export function asReadNow(
  operation: CibOperation,
  { version }: Pick<Cib, "version">,
): CibOperation {
  if (operation.kind !== "replace" || operation.section !== "all") return operation;
  const document = parseXml(operation.xml);
  if (!document.ok) return operation;
  const root = document.value;
  const numberOf = (name: string): number => Number(attribute(root, name) ?? "0");
  const isSame =
    numberOf("admin_epoch") === version.adminEpoch && numberOf("epoch") === version.epoch;
  if (!isSame || numberOf("num_updates") >= version.numUpdates) return operation;
  const renewed = withAttribute(root, "num_updates", String(version.numUpdates));
  return { ...operation, xml: serializeXml(renewed) };
}

/** The document without its status section. */
export function configurationText({ root }: Pick<Cib, "root">): string {
  return serializeXml(withoutChild(root, "status", null));
}
