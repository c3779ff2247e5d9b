/** Compares a resource's operation timeouts with those advised in its agent's metadata. */
import type { Issue } from "@quorate/core";
import { readNvpairs } from "../nvpair.ts";
import type { XmlElement } from "../types.ts";
import { DEFAULT_TIMEOUT_MS, parseIntervalMs, readIntervalMs, parseWord } from "../values.ts";
import { attribute, child, children, descendants } from "../xml/element.ts";
import { templateOf } from "./agent-warnings.ts";
import { liveIssue } from "./issue-for-element.ts";

/** One `<action>` of the agent's metadata. Missing attributes are null. */
export interface AdvisedOperation {
  readonly name: string;
  readonly timeoutMs: number | null;
  readonly intervalMs: number | null;
  readonly role: string | null;
  /**
   * The monitor depth (OCF_CHECK_LEVEL). A monitor with a depth above 0 is a thorough check that
   * runs only if it is configured.
   */
  readonly depth: number;
  /** Set if another machine may know of a greater need, so that a longer stored timeout stays. */
  readonly isMinimum?: true;
}

/** Returns the operations advised by the agent of a primitive or template, or null if unknown. */
export type Advice = (resource: XmlElement) => readonly AdvisedOperation[] | null;

/** Returns the timeout in `op_defaults`, ignoring sets with rules, or null if there is none. */
export function defaultTimeoutMs(root: XmlElement): number | null {
  const configuration = child(root, "configuration");
  const defaults = configuration === null ? null : child(configuration, "op_defaults");
  const plain = (defaults === null ? [] : children(defaults, "meta_attributes")).filter(
    (set) => child(set, "rule") === null,
  );
  const written = plain.flatMap((set) => readNvpairs(set).get("timeout") ?? []);
  return readIntervalMs(written[0] ?? null);
}

/** Returns one warning for each resource with an operation timeout below its agent's advice. */
export function timeoutWarnings(root: XmlElement, advice: Advice): Issue[] {
  const defaultMs = defaultTimeoutMs(root) ?? DEFAULT_TIMEOUT_MS;
  const resources = child(child(root, "configuration") ?? root, "resources");
  const primitives = [...descendants(resources ?? root)].filter(({ name }) => name === "primitive");
  return primitives.flatMap((primitive) => {
    const template = templateOf(root, primitive);
    const advised = advice(template ?? primitive) ?? [];
    const own = [primitive, ...(template === null ? [] : [template])].flatMap(operationsOf);
    const short = advised.flatMap((one) => shortText(one, own, defaultMs) ?? []);
    if (short.length === 0) return [];
    const message =
      `the agent of ${attribute(primitive, "id")} advises ${[...new Set(short)].join(", ")}. ` +
      "An operation that times out counts as failed, and a failed stop gets the node fenced";
    return [liveIssue("warning", primitive, message)];
  });
}

const ALWAYS: ReadonlySet<string> = new Set(["start", "stop"]);

/**
 * Describes a timeout that is shorter than the agent advises, such as `60 s for stop (timeout is 20
 * s)`. Returns null if the timeout is long enough.
 */
function shortText(
  advised: AdvisedOperation,
  operations: readonly XmlElement[],
  defaultMs: number,
): string | null {
  const { name, timeoutMs, depth } = advised;
  const given = operations.filter(
    (op) => attribute(op, "name") === name && appliesToRole(op, advised),
  );
  if (timeoutMs === null || depth > 0 || (given.length === 0 && !ALWAYS.has(name))) return null;
  const times = given.map((op) => readIntervalMs(timeoutOf(op)) ?? defaultMs);
  const leastMs = times.length === 0 ? defaultMs : Math.min(...times);
  if (leastMs >= timeoutMs) return null;
  return `${timeoutMs / 1_000} s for ${name} (timeout is ${leastMs / 1_000} s)`;
}

/**
 * True if the agent's advised timeout applies to the operation's role. An agent may advise a
 * different monitor timeout for each role.
 */
function appliesToRole(operation: XmlElement, { role }: AdvisedOperation): boolean {
  const own = attribute(operation, "role");
  if (role === null || own === null) return true;
  const isPromoted = (word: string): boolean => parseWord(word, ["Promoted", "Master"]) !== null;
  return isPromoted(own) === isPromoted(role);
}

function operationsOf(resource: XmlElement): readonly XmlElement[] {
  return children(resource, "operations").flatMap((list) => children(list, "op"));
}

/** Returns the operation's timeout, from its XML attribute or its meta attributes. */
export function timeoutOf(operation: XmlElement): string | null {
  const options = children(operation, "meta_attributes").map((set) => readNvpairs(set));
  const inside = options.flatMap((pairs) => pairs.get("timeout") ?? []);
  return attribute(operation, "timeout") ?? inside[0] ?? null;
}

export function isRecurring(operation: XmlElement): boolean {
  return parseIntervalMs(attribute(operation, "interval") ?? "0") > 0;
}
