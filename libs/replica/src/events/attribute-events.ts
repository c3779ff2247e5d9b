/**
 * Attributes of nodes may change every second. Who is to be told of them says so in the CIB, and
 * for nobody else it is an event.
 */
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import { DOCUMENTS_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Replica } from "../state/replica.ts";

/** Notes that the cluster makes for itself. */
const INTERNAL = "#";

export function attributeEvents(
  { cib, featureLevel }: Replica,
  { node, name, value, atMs }: Extract<Command, { kind: "attribute" }>,
): EventDraft[] {
  if (featureLevel < DOCUMENTS_LEVEL || name.startsWith(INTERNAL)) return []; // as older programs
  const configuration = child(cib.root, "configuration");
  const alerts = configuration === null ? null : child(configuration, "alerts");
  if (alerts === null || !children(alerts, "alert").some((one) => asksFor(one, name))) return [];
  const message =
    value === null ? `${node} has no ${name} any more` : `${name} of ${node} is ${value}`;
  const data = { name, value: value ?? "" };
  return [draft("node.attribute-changed", "info", atMs, message, { node, data })];
}

function asksFor(alert: XmlElement, name: string): boolean {
  const select = child(alert, "select");
  const attributes = select === null ? null : child(select, "select_attributes");
  if (attributes === null) return false;
  const names = children(attributes, "attribute").map((one) => attribute(one, "name"));
  return names.length === 0 || names.includes(name);
}
