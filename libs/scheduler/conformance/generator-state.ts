/** State shared by the parts of the CIB generator while a CIB is being built. */
import type { XmlElement } from "@quorate/cib";
import { makeElement } from "@quorate/cib";
import type { Dice } from "./seeded-random.ts";

export const FEATURES = [
  "primitives",
  "groups",
  "clones",
  "promotable",
  "sets",
  "tickets",
  "utilization",
  "migration",
  "remote",
  "bundles",
  "rules",
  "failures",
  "history",
  "templates",
  "unfencing",
  "locks",
  "options",
] as const;
export type Feature = (typeof FEATURES)[number];

/** The execution-date of every generated CIB, in seconds since the epoch. */
export const NOW = 1_750_000_000;

export type NodeCondition =
  | "online"
  | "standby"
  | "standby-transient"
  | "offline"
  | "lost"
  | "daemon-lost"
  | "pending"
  | "unseen"
  | "shutdown"
  | "maintenance";

export interface NodeDraft {
  readonly id: string;
  readonly name: string;
  readonly kind: "member" | "remote" | "guest";
  readonly condition: NodeCondition;
  readonly attributes: Readonly<Record<string, string>>;
  readonly utilization: Readonly<Record<string, string>>;
}

export interface OperationDraft {
  readonly name: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly role: string | null;
  readonly enabled: boolean;
}

export interface PrimitiveDraft {
  readonly id: string;
  /**
   * The agent's class, provider and type. The connection resource of a guest node also has a
   * `container` key, as in the operation history.
   */
  readonly agent: Readonly<Record<string, string>>;
  readonly parameters: Readonly<Record<string, string>>;
  readonly operations: readonly OperationDraft[];
  readonly device: boolean;
  readonly migratable: boolean;
  /** The remote or guest node that this resource connects to or hosts. */
  readonly connects: string | null;
}

export interface TopDraft {
  readonly kind: "primitive" | "group" | "clone" | "bundle";
  readonly id: string;
  readonly primitives: readonly string[];
  readonly unique: boolean;
  /** Number of instances; 1 if the resource is not cloned. */
  readonly max: number;
  readonly promotable: boolean;
}

export interface Draft {
  readonly dice: Dice;
  readonly features: ReadonlySet<Feature>;
  readonly fencing: boolean;
  readonly defaultTimeoutMs: number;
  readonly nodes: NodeDraft[];
  readonly tops: TopDraft[];
  readonly primitives: Map<string, PrimitiveDraft>;
  readonly tickets: readonly string[];
  readonly templates: XmlElement[];
  readonly tags: XmlElement[];
  nextId: number;
}

export function uniqueId(draft: Draft, prefix: string): string {
  return `${prefix}-${draft.nextId++}`;
}

/** Creates an element, omitting undefined attributes and null children. */
export function xml(
  name: string,
  attributes: Readonly<Record<string, string | undefined>>,
  children: readonly (XmlElement | null)[] = [],
): XmlElement {
  const given: Record<string, string> = {};
  for (const [key, value] of Object.entries(attributes))
    if (value !== undefined) given[key] = value;
  return makeElement(
    name,
    given,
    children.filter((child) => child !== null),
  );
}

/** Creates an attribute set of nvpairs. Returns null if `values` is empty. */
export function pairs(
  draft: Draft,
  name: string,
  values: Readonly<Record<string, string>>,
): XmlElement | null {
  const entries = Object.entries(values);
  if (entries.length === 0) return null;
  const id = uniqueId(draft, name.slice(0, 4));
  return xml(
    name,
    { id },
    entries.map(([key, value]) => xml("nvpair", { id: uniqueId(draft, "nv"), name: key, value })),
  );
}
