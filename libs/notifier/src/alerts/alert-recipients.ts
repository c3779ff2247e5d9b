/**
 * Converts the CIB's `alerts` section into notifier recipients: one per `recipient` element, or one
 * for an alert that has none. Source: Pacemaker Explained, "Alerts".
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
  /** Path of the alert agent. */
  readonly path: string;
  /** The destination passed to the agent, such as an address or a file. Empty if there is none. */
  readonly value: string;
  readonly timeoutMs: number;
  /** A date(1) format string. */
  readonly timestampFormat: string;
  /** Passed to the agent as environment variables with the same names. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The selected alert kinds. Empty if the alert or the recipient is disabled. */
  readonly kinds: readonly AlertKind[];
  /** The node attributes to report changes of, or null for all. */
  readonly attributes: readonly string[] | null;
}

/** The event types that belong to each of Pacemaker's alert kinds. */
export const EVENTS_OF_ALERTS: Readonly<Record<AlertKind, readonly string[]>> = {
  node: ["node.up", "node.left", "node.lost", "fencing.started"],
  fencing: [
    "fencing.succeeded",
    "fencing.failed",
    "fencing.confirmed",
    "fencing.unfenced",
    "fencing.unfencing-failed",
  ],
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
/** The default selection. Attribute alerts must be selected explicitly. */
const USUAL_KINDS: readonly AlertKind[] = ["node", "fencing", "resource"];

/** Returns the recipients defined in a CIB's `configuration` element, in document order. */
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

/** Returns the route that selects the events for an alert recipient. */
export function alertRoute({ name, kinds }: AlertRecipient): Route {
  return { name, match: kinds.flatMap((kind) => EVENTS_OF_ALERTS[kind]), severityMin: "info" };
}

/**
 * Builds one recipient. `elements` holds the `alert` element and, optionally, a `recipient` element
 * whose settings override those of the alert.
 */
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

/**
 * Merges an element's attribute sets. Skips sets with rules, which only the scheduler evaluates.
 */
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

/** Returns null if the element selects nothing, in which case the default selection applies. */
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
