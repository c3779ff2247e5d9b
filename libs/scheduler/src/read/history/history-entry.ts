/**
 * Parses and sorts the `lrm_rsc_op` entries of the operation history (see
 * libs/scheduler/rules/1-state.md F4, F5).
 */
import type { XmlElement } from "@quorate/cib";
import { children } from "@quorate/cib";

/** The `lrm_resource` elements of a `node_state`. */
export function historyElements(state: XmlElement): XmlElement[] {
  return children(state, "lrm").flatMap((lrm) =>
    children(lrm, "lrm_resources").flatMap((list) => children(list, "lrm_resource")),
  );
}

/** Outcome of an operation as the executor reported it (`op-status`). */
export const STATUS = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timeout: 2,
  notSupported: 3,
  error: 4,
  errorHard: 5,
  errorFatal: 6,
  notInstalled: 7,
  notConnected: 8,
  invalid: 9,
  noFenceDevice: 10,
  noSecrets: 11,
} as const;

export const STATUS_NAMES: Readonly<Record<number, string>> = {
  [-1]: "pending",
  0: "complete",
  1: "cancelled",
  2: "Timed Out",
  3: "not supported",
  4: "error",
  5: "error",
  6: "error",
  7: "not installed",
  8: "not connected",
  9: "invalid",
  10: "no fence device",
  11: "no secrets",
};

export const RC = {
  ok: 0,
  unknownError: 1,
  invalidParameter: 2,
  unimplemented: 3,
  permission: 4,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
  runningPromoted: 8,
  failedPromoted: 9,
  degraded: 190,
  degradedPromoted: 191,
  /** The executor could not run the agent. */
  neverRun: 192,
  stopBlocked: 201,
  possiblyRunning: 202,
  /** The placeholder exit code of an operation that is still in progress. */
  unknown: 193,
} as const;

export interface HistoryEntry {
  readonly element: XmlElement;
  readonly id: string;
  readonly key: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly callId: number;
  readonly status: number;
  readonly rc: number;
  /** The expected exit code, taken from the transition key. -1 if the key cannot be parsed. */
  readonly targetRc: number;
  /** `last-rc-change` in seconds; null when absent. */
  readonly changedAt: number | null;
}

export function isProbe(entry: Pick<HistoryEntry, "task" | "intervalMs">): boolean {
  return entry.task === "monitor" && entry.intervalMs === 0;
}

/** Parses an entry. Returns null if it has no operation or an invalid status. */
export function readHistoryEntry(element: XmlElement): HistoryEntry | null {
  const { id = "", operation, interval = "0" } = element.attributes;
  const status = integer(element.attributes["op-status"]);
  if (
    operation === undefined ||
    status === null ||
    status < STATUS.pending ||
    status > STATUS.noSecrets
  )
    return null;
  return {
    element,
    id,
    key: element.attributes["operation_key"] ?? id,
    task: operation,
    intervalMs: integer(interval) ?? 0,
    callId: integer(element.attributes["call-id"]) ?? 0,
    status,
    rc: integer(element.attributes["rc-code"]) ?? 0,
    targetRc: targetRcOf(element.attributes["transition-key"] ?? ""),
    changedAt: integer(element.attributes["last-rc-change"]),
  };
}

/** Returns the expected exit code, the third field of a transition key, or -1 if it is invalid. */
export function targetRcOf(key: string): number {
  const from = key.indexOf(":", key.indexOf(":") + 1) + 1,
    to = key.indexOf(":", from);
  return from === 0 || to === -1 ? -1 : (integer(key.slice(from, to)) ?? -1);
}

interface Transition {
  readonly number: number;
  readonly uuid: string;
}

/**
 * Returns the transition that an operation belonged to, or null if the entry's transition key
 * cannot be parsed.
 */
function transitionOf({ element: { attributes } }: HistoryEntry): Transition | null {
  const key =
    /^-?\d+:-?\d+;(.*)$/.exec(attributes["transition-magic"] ?? "")?.[1] ??
    attributes["transition-key"];
  const parts = key?.split(":") ?? [];
  return parts.length < 4 ? null : { number: integer(parts[1]) ?? -1, uuid: parts[3] ?? "" };
}

function integer(text: string | undefined): number | null {
  const value = Number.parseInt(text ?? "", 10);
  return Number.isNaN(value) ? null : value;
}

/** Returns the entries of an `lrm_resource`, oldest first. Ties are in reverse document order. */
export function historyEntries(history: XmlElement): readonly HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  for (let at = history.children.length - 1; at >= 0; at--) {
    const item = history.children[at],
      entry = item?.name === "lrm_rsc_op" ? readHistoryEntry(item) : null;
    if (entry !== null) entries.push(entry);
  }
  return entries.length < 2 ? entries : entries.sort((a, b) => compareEntries(a, b));
}

/**
 * Compares two history entries; negative if `a` happened before `b`. If either lacks `on_node`,
 * `sameNodeAssumed` says whether to treat them as coming from the same node.
 */
export function compareEntries(a: HistoryEntry, b: HistoryEntry, sameNodeAssumed = true): number {
  const nodes = [a.element.attributes["on_node"], b.element.attributes["on_node"]];
  const sameNode = nodes.includes(undefined) ? sameNodeAssumed : nodes[0] === nodes[1];
  if (sameNode && a.id === b.id) return 0;
  if (a.callId === -1 && b.callId === -1) return 0;
  if (sameNode && a.callId >= 0 && a.callId < b.callId) return -1;
  if (sameNode && b.callId >= 0 && a.callId > b.callId) return 1;
  if (a.callId < 0 || b.callId < 0) return comparePending(a, b);
  const { order = 0, isOneDc = false } = compareOwnTransitions(a, b) ?? {};
  return (isOneDc ? order : 0) || compareTimes(a.changedAt, b.changedAt) || order;
}

/**
 * Compares two results that Quorate has asked for, or returns null. Dates are too coarse for
 * them: the stop that follows a failed migration usually ends within the same second. Pacemaker
 * compares call ids there, but Quorate's history does not keep a `migrate_to` beside a later stop.
 * A new DC continues the numbers, but may repeat uncommitted ones, so they then only break a tie.
 */
function compareOwnTransitions(
  a: HistoryEntry,
  b: HistoryEntry,
): { readonly order: number; readonly isOneDc: boolean } | null {
  const isOwn = ({ element }: HistoryEntry): boolean =>
    element.attributes["crm-debug-origin"] === "quorate";
  const [own, other] = isOwn(a) && isOwn(b) ? [transitionOf(a), transitionOf(b)] : [null, null];
  if (own === null || other === null) return null;
  return { order: own.number - other.number, isOneDc: own.uuid === other.uuid };
}

function compareTimes(a: number | null, b: number | null): number {
  return a === null || b === null ? 0 : a - b;
}

/**
 * Compares two history entries, one of which is a pending operation. The pending operation counts
 * as later if both entries are from the same transition, or if they are from different DCs.
 */
function comparePending(a: HistoryEntry, b: HistoryEntry): number {
  const own = transitionOf(a),
    other = transitionOf(b);
  if (own === null || other === null) return 0;
  if (own.uuid !== other.uuid || own.number === other.number) return a.callId === -1 ? 1 : -1;
  if (own.number === -1 || own.number < other.number) return own.number === -1 ? 1 : -1;
  return other.number === -1 ? -1 : 1;
}
