/** The faults of a database's copies beside their replication, and their conditions. */
import type { Finding } from "../condition.ts";
import { findingNamed } from "../finding.ts";
import type { CopyFacts } from "./copy-facts.ts";
import { type CopyId, findCopy } from "./running-copies.ts";

/** The catalogue's entry for each kind of fault, worst first. */
const ENTRIES = {
  settings: "database-fault/settings",
  access: "database-fault/access",
  space: "database-space/low",
  certificate: "database-certificate",
  override: "database-differs/override",
  differs: "database-differs/files",
  unchecked: "database-unchecked",
  kept: "kept-data",
} as const;

export type FaultKind = keyof typeof ENTRIES;

export interface CopyFault {
  readonly kind: FaultKind;
  /** It is replicated, so it must not change while the fault stays the same. */
  readonly cause: string;
}

export interface FaultyCopy extends CopyId {
  readonly faults?: readonly CopyFault[];
}

/** A running or stopped copy on which its node has reported. */
export interface InspectedCopy extends CopyId, CopyFacts {
  readonly faults: readonly CopyFault[];
}

export function withFaults<One extends CopyId>(
  copies: readonly One[],
  faulty: readonly FaultyCopy[],
): readonly (One & FaultyCopy)[] {
  return copies.map((copy) => {
    const { faults = [] } = findCopy(faulty, copy) ?? {};
    return faults.length === 0 ? copy : { ...copy, faults };
  });
}

/**
 * Returns the faults of a copy after a check. A previous one ends only when the facts show that,
 * or with its server, so that a check that times out does not end an alert.
 */
export function lastingFaults(
  previous: readonly CopyFault[],
  now: InspectedCopy | undefined,
  isRunning: boolean,
): readonly CopyFault[] {
  if (now?.isExempt === true) return [];
  const unknown = previous.filter(({ kind }) => {
    if (kind === "space" || kind === "kept") return now?.storage === undefined;
    return kind !== "unchecked" && isRunning && !now?.server;
  });
  return [...(now?.faults ?? []), ...unknown];
}

export function isFaultKind(kind: string): kind is FaultKind {
  return Object.hasOwn(ENTRIES, kind);
}

/** Worst first. */
export function faultFindings(copies: readonly FaultyCopy[]): readonly Finding[] {
  return Object.entries(ENTRIES).flatMap(([kind, entry]) =>
    copies.flatMap((copy) => {
      const { resource, primitive: id, node, faults = [] } = copy;
      const values = { resource, id, node, advice: spaceAdvice(copy) };
      return faults
        .filter((fault) => fault.kind === kind)
        .map(({ cause }) => findingNamed(entry, Object.assign({ cause }, values)));
    }),
  );
}

export function spaceAdvice({ faults = [] }: FaultyCopy): string {
  const kept = faults.find(({ kind }) => kind === "kept");
  const advice = "Enlarge the disk or free some space, but never delete a file in pg_wal";
  return kept === undefined ? advice : `${advice}. This previous data is kept: ${kept.cause}`;
}
