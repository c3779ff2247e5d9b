/**
 * Node attributes may change every second, so a change raises an event only if an alert in the CIB
 * selects that attribute.
 */
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import { CHANGE_DETAILS_LEVEL, DOCUMENTS_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Replica } from "../state/replica.ts";

/** The prefix of the cluster's internal attributes. */
const INTERNAL = "#";

export function attributeEvents(
  { cib, featureLevel }: Replica,
  { node, name, value, atMs }: Extract<Command, { kind: "attribute" }>,
  previous: string | null,
): EventDraft[] {
  // older versions raise no such event, and all replicas must stay equal
  if (featureLevel < DOCUMENTS_LEVEL || name.startsWith(INTERNAL)) return [];
  const configuration = child(cib.root, "configuration");
  const alerts = configuration === null ? null : child(configuration, "alerts");
  if (alerts === null || !children(alerts, "alert").some((one) => asksFor(one, name))) return [];
  const message =
    value === null ? `attribute ${name} of ${node} was removed` : `${name} of ${node} is ${value}`;
  const details = featureLevel < CHANGE_DETAILS_LEVEL ? {} : { oldValue: previous ?? "" };
  const data = { name, value: value ?? "", ...details };
  return [draft("node.attribute-changed", "info", atMs, message, { node, data })];
}

function asksFor(alert: XmlElement, name: string): boolean {
  const select = child(alert, "select");
  const attributes = select === null ? null : child(select, "select_attributes");
  if (attributes === null) return false;
  const names = children(attributes, "attribute").map((one) => attribute(one, "name"));
  return names.length === 0 || names.includes(name);
}
