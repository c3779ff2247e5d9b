/** The one result type of all health rules. Source: docs/adr/0046-one-model-of-health.md. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";

/** Worst first. `info` needs no action: it is advice, or a deliberate or accepted state. */
export const SEVERITIES = ["critical", "warning", "info"] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface Subject {
  readonly node: NodeName | null;
  readonly resource: ResourceId | null;
}

/** A rule's current observation. `finding` makes one from the catalogue. */
export interface Finding extends Subject {
  /** Such as `disk`. With the subject, it identifies an alert. */
  readonly kind: string;
  /** The case within the kind, such as `full`. Empty if there is only one. */
  readonly reason: string;
  readonly severity: Severity;
  /** How it is known: `observed`, `simulated`, `checked` or `drilled`. */
  readonly evidence: string;
  /** The values from which the summary and the remedy are made. */
  readonly facts: Readonly<Record<string, string>>;
  readonly summary: string;
  /** Empty if there is nothing to do. */
  readonly remedy: string;
  /** A command that repairs or diagnoses it. It never contains an agent's output. */
  readonly command: string | null;
  /** The summary and the remedy as one message. */
  readonly text: string;
  /** A more exact message, on the node that observes it. It is not replicated. */
  readonly detail?: string;
  /** Replaces the catalogue's delay, where that depends on the resource. */
  readonly delayMs?: number;
  /** The type of an event that has already opened an alert for the same fault. */
  readonly repeats?: string;
}

export interface Condition extends Finding {
  /** Null if the cluster has not recorded its beginning. */
  readonly sinceMs: WallMs | null;
  /** Set if it has ended and returned several times. */
  readonly isFlapping?: true;
  /** Set if an administrator has accepted it. Its severity is then `info`. */
  readonly accepted?: { readonly by: string; readonly untilMs: WallMs | null };
}

/** A condition that has lasted for its delay, and is replicated to all nodes. */
export interface Recorded extends Condition {
  readonly sinceMs: WallMs;
  /** Set if it is no longer found but may not be over, because something worse hides it. */
  readonly isMasked?: true;
}

export function conditionKey({ kind, node, resource }: Subject & { kind: string }): string {
  return [kind, node ?? "", resource ?? ""].join("\n");
}

/** Returns a short name, such as `redundancy db on node2`. */
export function conditionTitle({ kind, node, resource }: Finding): string {
  return `${kind} ${[resource, node].filter((name) => name !== null).join(" on ")}`.trimEnd();
}

/** Negative if `a` is worse than `b`. */
export function compareSeverities(a: Finding, b: Finding): number {
  return SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
}

/** Sorts the worst first, and among equals the oldest. */
export function compareRecorded(a: Recorded, b: Recorded): number {
  const byKey = conditionKey(a) < conditionKey(b) ? -1 : 1;
  return compareSeverities(a, b) || a.sinceMs - b.sinceMs || byKey;
}
