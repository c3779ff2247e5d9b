/** The agent's record of the last primary: docs/internals/postgresql-proof.md. */
import type { NodeName } from "@quorate/core";

export type SyncRecord = Readonly<Partial<Record<string, string>>>;

/** A primary that has been shut down in order, and whose data is the database from now on. */
export interface RecordedSource {
  readonly node: NodeName;
  /** As pg_controldata prints it. */
  readonly system: string;
  readonly branch: string;
  /** The position of its last checkpoint, which follows all its commits. */
  readonly end: bigint;
  readonly standbys: readonly string[];
  readonly acks: number;
}

export function parseRecord(text: string): SyncRecord {
  const pairs = text.split(" ").filter((pair) => pair.includes("="));
  return Object.fromEntries(pairs.map((pair) => pair.split("=", 2) as [string, string]));
}

/** Returns the recorded primary and its standbys. */
export function recordedNodes({ primary = "", standbys = "" }: SyncRecord): readonly NodeName[] {
  return `${primary},${standbys}`.match(/[^,]+/g) ?? [];
}

/** SQL, and so the record, shows a system identifier with a sign. */
export function recordedSystem(system: string): string {
  return String(BigInt.asIntN(64, BigInt(system)));
}

/**
 * Returns a record under which no copy is promoted that lacks a commit of the source. It is
 * `unproven`, because the cluster has not promoted that server.
 */
export function recordOf(source: RecordedSource, previous: SyncRecord): string {
  const { node, system, branch, end, standbys, acks } = source;
  const generations = [previous["generation"], branch.split("@").at(-1)];
  return Object.entries({
    generation: Math.max(...generations.map((one) => Number(one) || 0)) + 1,
    primary: node,
    mode: acks > 0 ? "sync" : "async",
    standbys: standbys.filter((one) => one !== node).toSorted(),
    acks,
    system: recordedSystem(system),
    base: branch,
    floor: end,
    branch,
    unproven: 1,
  })
    .map(([key, value]) => `${key}=${String(value)}`)
    .join(" ");
}
