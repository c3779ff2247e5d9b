/**
 * Node attributes may change every second, so a change raises an event only if an alert in the CIB
 * selects that attribute.
 */
import { type Cib, type XmlElement, attribute, child, children } from "@quorate/cib";
import { CHANGE_DETAILS_LEVEL, DOCUMENTS_LEVEL, FAILURE_COUNTING_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Replica } from "../state/replica.ts";
import { nodeState, transientAttributes } from "../state/status-section.ts";

type Change = Pick<Extract<Command, { kind: "attribute" }>, "node" | "name" | "value" | "atMs">;

/** The prefix of the cluster's internal attributes. */
const INTERNAL = "#";
const FAILURE_ATTRIBUTE = /^(fail-count|last-failure)-/;

export function attributeEvents(
  { cib, featureLevel }: Replica,
  { node, name, value, atMs }: Change,
  previous: string | null,
): EventDraft[] {
  // older versions raise no such event, and all replicas must stay equal
  const isHealth = featureLevel >= FAILURE_COUNTING_LEVEL && name.startsWith("#health");
  if (featureLevel < DOCUMENTS_LEVEL || (name.startsWith(INTERNAL) && !isHealth)) return [];
  if (!alertsOf(cib).some((one) => asksFor(one, name))) return [];
  const message =
    value === null ? `attribute ${name} of ${node} was removed` : `${name} of ${node} is ${value}`;
  const details = featureLevel < CHANGE_DETAILS_LEVEL ? {} : { oldValue: previous ?? "" };
  const data = { name, value: value ?? "", ...details };
  return [draft("node.attribute-changed", "info", atMs, message, { node, data })];
}

/** Reports the fail counts that a command has changed on the side. `before` is the earlier CIB. */
export function failCountEvents(replica: Replica, before: Cib, command: Command): EventDraft[] {
  const { kind } = command;
  if (kind !== "results" && kind !== "joined" && kind !== "cleanup" && kind !== "attribute")
    return [];
  if (replica.featureLevel < FAILURE_COUNTING_LEVEL || alertsOf(before).length === 0) return [];
  const reported = command.kind === "attribute" ? command.name : null;
  return [...replica.nodes.keys()].toSorted().flatMap((node) => {
    const [old, current] = [nodeState(before, node), nodeState(replica.cib, node)];
    if (old === current || old === null || current === null) return [];
    const [previous, values] = [transientAttributes(old), transientAttributes(current)];
    return [...new Set([...previous.keys(), ...values.keys()])]
      .filter((name) => FAILURE_ATTRIBUTE.test(name) && name !== reported)
      .filter((name) => previous.get(name) !== values.get(name))
      .flatMap((name) => {
        const change = { node, name, value: values.get(name) ?? null, atMs: command.atMs };
        return attributeEvents(replica, change, previous.get(name) ?? null);
      });
  });
}

function alertsOf({ root }: Cib): readonly XmlElement[] {
  const configuration = child(root, "configuration");
  const alerts = configuration === null ? null : child(configuration, "alerts");
  return alerts === null ? [] : children(alerts, "alert");
}

function asksFor(alert: XmlElement, name: string): boolean {
  const select = child(alert, "select");
  const attributes = select === null ? null : child(select, "select_attributes");
  if (attributes === null) return false;
  const names = children(attributes, "attribute").map((one) => attribute(one, "name"));
  return names.length === 0 || names.includes(name);
}
