/**
 * The section `alerts` of the CIB as recipients of the notifier: one for each `recipient`, or for
 * an alert that has none. Source: Pacemaker Explained, "Alerts".
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  findById,
  parseBoolean,
  parseTimeMs,
  readNvpairs,
  setsByPrecedence,
} from "@quorate/cib";
import type { Route } from "../routing.ts";

export const ALERT_KINDS = ["node", "fencing", "resource", "attribute"] as const;
export type AlertKind = (typeof ALERT_KINDS)[number];

export interface AlertRecipient {
  /** `alerts/ALERT`, or `alerts/ALERT/RECIPIENT`. */
  readonly name: string;
  /** Of the agent. */
  readonly path: string;
  /** What the agent is to tell: an address, a file; empty: nobody is named. */
  readonly value: string;
  readonly timeoutMs: number;
  /** In the words of date(1). */
  readonly timestampFormat: string;
  /** The agent finds them in its environment, under the same names. */
  readonly parameters: Readonly<Record<string, string>>;
  /** None: it is disabled, and is told of nothing. */
  readonly kinds: readonly AlertKind[];
  /** Attributes of nodes that it is told of; null: all. */
  readonly attributes: readonly string[] | null;
}

/** Types of events by what Pacemaker calls them. */
export const EVENTS_OF_ALERTS: Readonly<Record<AlertKind, readonly string[]>> = {
  node: ["node.up", "node.left", "node.lost"],
  fencing: ["fencing.succeeded", "fencing.failed", "fencing.confirmed"],
  resource: [
    "resource.started",
    "resource.stopped",
    "resource.promoted",
    "resource.demoted",
    "resource.migrated",
    "resource.failed",
  ],
  attribute: ["node.attribute-changed"],
};

const PREFIX = "alerts";
const TIMEOUT_MS = 30_000;
const TIMESTAMP_FORMAT = "%H:%M:%S.%06N";
/** Attributes of nodes are told only to those that ask for them. */
const USUAL_KINDS: readonly AlertKind[] = ["node", "fencing", "resource"];

/** In the order of the document. `configuration`: of a CIB. */
export function alertRecipients(configuration: XmlElement): readonly AlertRecipient[] {
  const section = child(configuration, "alerts");
  if (section === null) return [];
  return children(section, "alert").flatMap((alert) => {
    const name = `${PREFIX}/${attribute(alert, "id") ?? ""}`;
    const recipients = children(alert, "recipient");
    if (recipients.length === 0) return [recipientOf(configuration, name, [alert])];
    return recipients.map((one) =>
      recipientOf(configuration, `${name}/${attribute(one, "id") ?? ""}`, [alert, one]),
    );
  });
}

/** What the notifier is to hand on. */
export function alertRoute({ name, kinds }: AlertRecipient): Route {
  return { name, match: kinds.flatMap((kind) => EVENTS_OF_ALERTS[kind]), severityMin: "info" };
}

/** `elements`: the alert, and the recipient, whose settings come first. */
function recipientOf(
  configuration: XmlElement,
  name: string,
  elements: readonly [XmlElement, XmlElement?],
): AlertRecipient {
  const [alert, recipient] = elements;
  const levels = recipient === undefined ? [alert] : [alert, recipient];
  const metas = levels.map((one) => pairsOf(configuration, one, "meta_attributes"));
  const meta = new Map(metas.flatMap((pairs) => [...pairs]));
  const parameters = levels.flatMap((one) => [
    ...pairsOf(configuration, one, "instance_attributes"),
  ]);
  const isDisabled = metas.some((pairs) => parseBoolean(pairs.get("enabled") ?? null) === false);
  const select = levels.map(selectionOf).findLast((one) => one !== null) ?? null;
  return {
    name,
    path: attribute(alert, "path") ?? "",
    value: recipient === undefined ? "" : (attribute(recipient, "value") ?? ""),
    timeoutMs: parseTimeMs(meta.get("timeout") ?? null) || TIMEOUT_MS,
    timestampFormat: meta.get("timestamp-format") ?? TIMESTAMP_FORMAT,
    parameters: Object.fromEntries(parameters),
    kinds: isDisabled ? [] : (select?.kinds ?? USUAL_KINDS),
    attributes: select?.attributes ?? null,
  };
}

/** Sets with rules are passed over: what holds at some times only is for the scheduler. */
function pairsOf(
  configuration: XmlElement,
  element: XmlElement,
  name: string,
): ReadonlyMap<string, string> {
  const sets = setsByPrecedence(element, name).map((set) => {
    const reference = attribute(set, "id-ref");
    return reference === null ? set : (findById(configuration, reference) ?? set);
  });
  const plain = sets.filter((set) => child(set, "rule") === null);
  return new Map(plain.toReversed().flatMap((set) => [...readNvpairs(set)]));
}

/** Null: it selects nothing, and gets what is usual. */
function selectionOf(element: XmlElement): Pick<AlertRecipient, "kinds" | "attributes"> | null {
  const select = child(element, "select");
  if (select === null) return null;
  const kinds = ALERT_KINDS.filter((kind) => child(select, SELECTORS[kind]) !== null);
  if (kinds.length === 0) return null;
  const attributes = child(select, SELECTORS.attribute);
  const names = attributes === null ? [] : children(attributes, "attribute");
  const known = names.flatMap((one) => attribute(one, "name") ?? []);
  return { kinds, attributes: known.length === 0 ? null : known };
}

const SELECTORS: Readonly<Record<AlertKind, string>> = {
  node: "select_nodes",
  fencing: "select_fencing",
  resource: "select_resources",
  attribute: "select_attributes",
};
