/**
 * Adds to a resource the timeouts and the monitor operation that its agent's metadata advises,
 * unless the user specified them. Otherwise, as in Pacemaker, every operation would time out after
 * 20 s and the resource would never be monitored.
 */
import {
  type AdvisedOperation,
  type Advice,
  type XmlElement,
  attribute,
  child,
  children,
  defaultTimeoutMs,
  descendants,
  equalElements,
  isRecurring,
  makeElement,
  parseWord,
  timeoutOf,
  withChildren,
  withSection,
} from "@quorate/cib";
import { completeIds } from "./complete-ids.ts";

const WRITTEN: ReadonlySet<string> = new Set([
  "start",
  "stop",
  "monitor",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
]);
const INTERVAL_MS = 60_000;
const ROLES = ["Promoted", "Unpromoted", "Master", "Slave", "Started", "Stopped"] as const;

/**
 * Returns the CIB `after`, in which each new resource has the operations that its agent advises. A
 * redefined resource gets an advised operation only if its old definition had that operation, so
 * applying the same text twice changes nothing.
 */
export function withAdvisedOperations(
  before: XmlElement,
  after: XmlElement,
  advice: Advice,
): XmlElement {
  const configuration = child(after, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  if (configuration === null || resources === null) return after;
  const old = new Map(definitionsOf(before).map((one) => [attribute(one, "id"), one]));
  const defaultMs = defaultTimeoutMs(after);
  const advise = (element: XmlElement): XmlElement => {
    const known = old.get(attribute(element, "id")) ?? null;
    if (known === element) return element;
    if (isDefinition(element)) {
      const advised = (advice(element) ?? []).map((one) => withoutCoveredTimeout(one, defaultMs));
      return withOperations(element, advised, known === null ? null : operationsOf(known));
    }
    const inside = element.children.map(advise);
    const isSame = inside.every((inner, at) => inner === element.children[at]);
    return isSame ? element : withChildren(element, inside);
  };
  const changed = advise(resources);
  if (changed === resources) return after;
  return withSection(after, completeIds(withSection(configuration, changed)));
}

/** Returns the primitives and templates that name an agent and are new or changed in `after`. */
export function changedDefinitions(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  const old = new Map(definitionsOf(before).map((one) => [attribute(one, "id"), one]));
  return definitionsOf(after).filter((one) => {
    const known = old.get(attribute(one, "id"));
    return known === undefined || !equalElements(known, one);
  });
}

function definitionsOf(root: XmlElement): readonly XmlElement[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  return resources === null ? [] : [...descendants(resources)].filter(isDefinition);
}

function isDefinition({ name, attributes }: XmlElement): boolean {
  return (name === "primitive" || name === "template") && attributes["type"] !== undefined;
}

function operationsOf(resource: XmlElement): readonly XmlElement[] {
  return children(resource, "operations").flatMap((list) => children(list, "op"));
}

/** Drops the advised timeout if the default in `op_defaults` is at least as long. */
function withoutCoveredTimeout(
  advised: AdvisedOperation,
  defaultMs: number | null,
): AdvisedOperation {
  const isCovered = defaultMs !== null && defaultMs >= (advised.timeoutMs ?? 0);
  return isCovered ? { ...advised, timeoutMs: null } : advised;
}

/**
 * Adds the advised operations to a resource. `old` holds the operations of the definition being
 * replaced, or is null for a new resource.
 */
function withOperations(
  resource: XmlElement,
  advised: readonly AdvisedOperation[],
  old: readonly XmlElement[] | null,
): XmlElement {
  const list = child(resource, "operations") ?? makeElement("operations");
  if (advised.length === 0 || attribute(list, "id-ref") !== null) return resource;
  const isKept = (op: XmlElement): boolean => old === null || old.some((one) => isEqual(one, op));
  const given = list.children.map((op) => {
    const timed = op.name === "op" ? withTimeout(op, advised) : op;
    return timed !== op && isKept(timed) ? timed : op;
  });
  const added = advised
    .filter(({ name, depth }) => WRITTEN.has(name) && depth === 0)
    .flatMap((one) => newOperation(one, given) ?? [])
    .filter(isKept);
  const operations = [...given, ...added];
  const isSame = operations.every((op, at) => op === list.children[at]);
  return isSame ? resource : withSection(resource, withChildren(list, operations));
}

function isEqual(one: XmlElement, other: XmlElement): boolean {
  const keys = ["name", "interval", "role", "timeout"];
  return keys.every((key) => attribute(one, key) === attribute(other, key));
}

function withTimeout(op: XmlElement, advised: readonly AdvisedOperation[]): XmlElement {
  if (timeoutOf(op) !== null) return op;
  const own = advised.filter(({ name }) => name === attribute(op, "name"));
  const role = attribute(op, "role");
  const fit = own.find((one) => one.role !== null && parseWord(one.role, [role ?? ""]) !== null);
  const timeoutMs = (fit ?? own[0])?.timeoutMs ?? null;
  if (timeoutMs === null) return op;
  return { ...op, attributes: { ...op.attributes, timeout: timeText(timeoutMs) } };
}

/**
 * Builds the `op` element for an advised operation. Returns null if the user already defined that
 * operation or the agent advises no timeout.
 */
function newOperation(advised: AdvisedOperation, given: readonly XmlElement[]): XmlElement | null {
  const { name, timeoutMs, intervalMs, role } = advised;
  const own = given.filter((op) => attribute(op, "name") === name);
  const isMonitor = name === "monitor";
  if (isMonitor ? own.some(isRecurring) : own.length > 0 || timeoutMs === null) return null;
  const timeout = own.map(timeoutOf)[0] ?? (timeoutMs === null ? null : timeText(timeoutMs));
  const known = parseWord(role, ROLES);
  return makeElement("op", {
    name,
    interval: isMonitor ? timeText(intervalMs || INTERVAL_MS) : "0",
    ...(timeout === null ? {} : { timeout }),
    ...(known === null ? {} : { role: known }),
  });
}

function timeText(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
}
