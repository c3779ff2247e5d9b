/**
 * What the nodes have read from the metadata of fence agents that are not in the table. Each node
 * stores its readings in a transient attribute, so every copy of the CIB describes devices alike.
 * Source: docs/adr/0011-fencing.md.
 */
import { type XmlElement, child, children, readNvpairs } from "@quorate/cib";

export const AGENT_READINGS_ATTRIBUTE = "#fence-agents";

/** The actions that an agent's metadata declares. */
export interface DeclaredActions {
  readonly actions: readonly string[];
  /** True if `on` has `automatic="1"`: each node must run it to get access. */
  readonly isOnAutomatic: boolean;
}

/**
 * - `unavailable`: the agent could not be run, for example because it is not installed.
 * - `unreadable`: the agent ran, and printed no metadata with actions.
 */
export type AgentReading = DeclaredActions | "unreadable" | "unavailable";

/** Keyed by agent name. */
export type AgentReadings = ReadonlyMap<string, AgentReading>;

/** The actions that a description depends on. Others are not stored. */
const RELEVANT: readonly string[] = ["monitor", "reboot", "status"];

/** Returns null if the metadata declares no action at all, and so says nothing about the agent. */
export function declaredActionsOf(
  actions: readonly { readonly name: string; readonly isAutomatic?: true }[],
): DeclaredActions | null {
  if (actions.length === 0) return null;
  return {
    actions: RELEVANT.filter((wanted) => actions.some(({ name }) => name === wanted)),
    isOnAutomatic: actions.some(({ name, isAutomatic }) => name === "on" && isAutomatic === true),
  };
}

/** Returns the attribute's value, or null if there are no readings. */
export function formatAgentReadings(readings: AgentReadings): string | null {
  const entries = [...readings].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? null : JSON.stringify(Object.fromEntries(entries));
}

/** Skips entries that cannot be parsed, since a newer version may have written them. */
export function parseAgentReadings(text: string | null | undefined): AgentReadings {
  try {
    const entries: [string, unknown][] = Object.entries(JSON.parse(text ?? "{}") ?? {});
    return new Map(entries.filter((one): one is [string, AgentReading] => isReading(one[1])));
  } catch {
    return new Map();
  }
}

function isReading(value: unknown): boolean {
  if (typeof value === "string") return value === "unreadable" || value === "unavailable";
  const { actions, isOnAutomatic } = (value ?? {}) as Record<string, unknown>;
  return Array.isArray(actions) && typeof isOnAutomatic === "boolean";
}

/** Returns the combined readings of all nodes in the CIB's status section. */
export function publishedReadings(root: XmlElement): AgentReadings {
  const status = child(root, "status");
  const states = status === null ? [] : children(status, "node_state");
  return mergeReadings(states.map((state) => parseAgentReadings(readingsText(state))));
}

function readingsText(state: XmlElement): string | undefined {
  const holder = child(state, "transient_attributes");
  const set = holder === null ? null : child(holder, "instance_attributes");
  return set === null ? undefined : readNvpairs(set).get(AGENT_READINGS_ATTRIBUTE);
}

/**
 * Combines the readings of several nodes. If their copies of an agent differ, only the actions of
 * all copies count, because any node may be the one that runs it.
 */
export function mergeReadings(all: readonly AgentReadings[]): AgentReadings {
  const merged = new Map<string, AgentReading>();
  for (const [agent, reading] of all.flatMap((readings) => [...readings]))
    merged.set(agent, saferOf(merged.get(agent) ?? reading, reading));
  return merged;
}

function saferOf(a: AgentReading, b: AgentReading): AgentReading {
  if (typeof a === "string" || typeof b === "string") return laterReading(a, b);
  return {
    actions: a.actions.filter((action) => b.actions.includes(action)),
    isOnAutomatic: a.isOnAutomatic || b.isOnAutomatic,
  };
}

/** Returns `next`, unless it says less than `known`: a failure to read changes no description. */
export function laterReading(known: AgentReading, next: AgentReading): AgentReading {
  return typeof next !== "string" || known === "unavailable" ? next : known;
}
