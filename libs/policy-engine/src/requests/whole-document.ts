/**
 * Whole documents that clients hand in. The status changes all the time, and is no part of what
 * they change: a document that was read before such a change is as good as a new one.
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

/** The operation, with its document counted as read now if only the status has changed since. */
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
