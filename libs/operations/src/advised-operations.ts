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
  parseIntervalMs,
  parseWord,
  timeoutOf,
  withAttribute,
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
const WRITTEN_KEYS: ReadonlySet<string> = new Set(["id", "name", "interval", "role", "timeout"]);
const INTERVAL_MS = 60_000;
const ROLES = ["Promoted", "Unpromoted", "Master", "Slave", "Started", "Stopped"] as const;

/**
 * Returns the CIB `after`, in which each new resource has the operations that its agent advises. A
 * resource in `redefined` keeps those that it may have got that way, and gains none. With
 * `isExact`, it counts as new.
 */
export function withAdvisedOperations(
  before: XmlElement,
  after: XmlElement,
  advice: Advice,
  {
    redefined,
    isExact,
  }: { readonly redefined: ReadonlySet<string | null>; readonly isExact: boolean },
): XmlElement {
  const configuration = child(after, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  if (configuration === null || resources === null) return after;
  const old = new Map(definitionsOf(before).map((one) => [attribute(one, "id"), one]));
  const [oldDefaultMs, defaultMs] = [defaultTimeoutMs(before), defaultTimeoutMs(after)];
  const advise = (element: XmlElement): XmlElement => {
    const known = old.get(attribute(element, "id")) ?? null;
    if (known === element && defaultMs === oldDefaultMs && !isExact) return element;
    if (isDefinition(element)) {
      const offered = advice(element)?.map((one) => atLeastAsStored(one, known)) ?? null;
      const isReset = isExact && redefined.has(attribute(element, "id")) && offered !== null;
      if (known === null || isReset)
        return withOperations(element, newOperations(element, offered ?? [], defaultMs));
      if (!redefined.has(attribute(element, "id"))) return element;
      const operations = keptOperations(element, known, { advised: offered, defaultMs });
      const kept = withOperations(element, operations);
      // These timeouts were left out because the old default covered them
      const advised = offered ?? [];
      const uncovered = advised.filter(
        (one) => isCovered(one, oldDefaultMs) && !isCovered(one, defaultMs),
      );
      const timed = newOperations(
        kept,
        advised.filter((one) => uncovered.some(({ name }) => name === one.name)),
        defaultMs,
      );
      return withOperations(
        kept,
        timed.filter((op, at) => at < operations.length || !isRecurring(op)),
      );
    }
    const inside = element.children.map(advise);
    const isSame = inside.every((inner, at) => inner === element.children[at]);
    return isSame ? element : withChildren(element, inside);
  };
  const changed = advise(resources);
  if (changed === resources) return after;
  return withSection(after, completeIds(withSection(configuration, changed)));
}

/** Returns the primitives and templates that are new or changed, or inherit a new timeout. */
export function changedDefinitions(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  if (defaultTimeoutMs(before) !== defaultTimeoutMs(after)) return definitionsOf(after);
  const old = new Map(definitionsOf(before).map((one) => [attribute(one, "id"), one]));
  return definitionsOf(after).filter((one) => {
    const known = old.get(attribute(one, "id"));
    return known === undefined || !equalElements(known, one);
  });
}

export function definitionsOf(root: XmlElement): readonly XmlElement[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  return resources === null ? [] : [...descendants(resources)].filter(isDefinition);
}

function isDefinition({ name, attributes }: XmlElement): boolean {
  return (name === "primitive" || name === "template") && attributes["type"] !== undefined;
}

function operationsOf(resource: XmlElement): readonly XmlElement[] {
  return children(resource, "operations").flatMap((list) => children(list, "op"));
}

/** Units may differ between nodes, so none shortens the timeout that another has derived. */
function atLeastAsStored(advised: AdvisedOperation, known: XmlElement | null): AdvisedOperation {
  if (advised.isMinimum !== true || known === null) return advised;
  const stored = operationsOf(known)
    .filter((op) => attribute(op, "name") === advised.name)
    .map((op) => parseIntervalMs(timeoutOf(op) ?? "0"));
  return { ...advised, timeoutMs: Math.max(advised.timeoutMs ?? 0, ...stored) };
}

/** Drops the advised timeout if the default in `op_defaults` is at least as long. */
function withoutCoveredTimeout(
  advised: AdvisedOperation,
  defaultMs: number | null,
): AdvisedOperation {
  return isCovered(advised, defaultMs) ? { ...advised, timeoutMs: null } : advised;
}

function isCovered({ timeoutMs }: AdvisedOperation, defaultMs: number | null): boolean {
  return defaultMs !== null && defaultMs >= (timeoutMs ?? 0);
}

function withOperations(resource: XmlElement, operations: readonly XmlElement[]): XmlElement {
  const list = child(resource, "operations") ?? makeElement("operations");
  const isSame = operations.every((op, at) => op === list.children[at]);
  if (isSame || attribute(list, "id-ref") !== null) return resource;
  return withSection(resource, withChildren(list, operations));
}

function newOperations(
  resource: XmlElement,
  all: readonly AdvisedOperation[],
  defaultMs: number | null,
): readonly XmlElement[] {
  const advised = all.map((one) => withoutCoveredTimeout(one, defaultMs));
  const given = operationsOf(resource).map((op) => withTimeout(op, advised));
  const added = advised
    .filter(({ name, depth }) => WRITTEN.has(name) && depth === 0)
    .flatMap((one) => newOperation(one, given) ?? []);
  return [...given, ...added];
}

/**
 * Nothing records which operations were added, so all that could have been are kept. Their timeouts
 * follow today's advice and default. If the agent cannot be asked, they stay as they are.
 */
function keptOperations(
  resource: XmlElement,
  known: XmlElement,
  {
    advised,
    defaultMs,
  }: { readonly advised: ReturnType<Advice>; readonly defaultMs: number | null },
): readonly XmlElement[] {
  const old = operationsOf(known);
  const timeouts = advised?.map((one) => withoutCoveredTimeout(one, defaultMs));
  const given = operationsOf(resource).map((op) => {
    const earlier =
      old.find((one) => agree(one, op, "name", "interval", "role")) ??
      old.find((one) => agree(one, op, "name"));
    const timeout = earlier?.attributes["timeout"];
    if (timeout === undefined || timeoutOf(op) !== null) return op;
    return timeouts === undefined
      ? withAttribute(op, "timeout", timeout)
      : withTimeout(op, timeouts);
  });
  const isAdvised = (op: XmlElement): boolean =>
    advised?.some((one) => one.name === attribute(op, "name") && one.timeoutMs !== null) ?? true;
  const kept = old
    .filter((op) => couldBeAdded(op) && (isRecurring(op) || isAdvised(op)))
    .filter((op) => !given.some((one) => replaces(one, op)));
  const retimed = kept.map((op) => {
    // A monitor beside a written probe has the probe's timeout
    if (timeouts === undefined || given.some((one) => agree(one, op, "name"))) return op;
    const { timeout: _timeout, ...attributes } = op.attributes;
    return isAdvised(op) ? withTimeout({ ...op, attributes }, timeouts) : op;
  });
  return [...given, ...retimed];
}

/** A primary needs a monitor of its own. */
function replaces(given: XmlElement, old: XmlElement): boolean {
  if (!agree(given, old, "name")) return false;
  if (!isRecurring(old)) return true;
  const watchesPrimary = (op: XmlElement): boolean =>
    parseWord(attribute(op, "role"), ["Promoted", "Master"]) !== null;
  if (!watchesPrimary(old)) return isRecurring(given);
  return watchesPrimary(given) || intervalOf(given) === intervalOf(old);
}

function intervalOf(op: XmlElement): number {
  return parseIntervalMs(attribute(op, "interval") ?? "0");
}

function couldBeAdded(op: XmlElement): boolean {
  const name = attribute(op, "name") ?? "";
  const isPlain =
    op.children.length === 0 && Object.keys(op.attributes).every((key) => WRITTEN_KEYS.has(key));
  return isPlain && WRITTEN.has(name) && isRecurring(op) === (name === "monitor");
}

function agree(a: XmlElement, b: XmlElement, ...keys: readonly string[]): boolean {
  return keys.every((key) => attribute(a, key) === attribute(b, key));
}

function withTimeout(op: XmlElement, advised: readonly AdvisedOperation[]): XmlElement {
  if (timeoutOf(op) !== null) return op;
  const own = advised.filter(({ name }) => name === attribute(op, "name"));
  const role = attribute(op, "role");
  const ofRole = own.filter(
    (one) => one.role === role || parseWord(one.role, [role ?? ""]) !== null,
  );
  const plain = ofRole.filter(({ depth }) => depth === 0);
  const fit = plain.find((one) => timeText(one.intervalMs ?? 0) === attribute(op, "interval"));
  const timeoutMs = (fit ?? plain[0] ?? ofRole[0] ?? own[0])?.timeoutMs ?? null;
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
