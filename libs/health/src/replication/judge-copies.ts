/** Compares the nodes' readings of their copies. Source: docs/adr/0047-replication-checks.md. */
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { blocksWork } from "../report.ts";
import type { CopyFacts } from "./copy-facts.ts";
import { type CopyFault, type FaultyCopy, faultFindings } from "./copy-faults.ts";
import type { CopyId } from "./running-copies.ts";

/** A node's reading of its own copy. The texts must not change while the fault stays the same. */
export type CopyReading = Position & { readonly facts?: CopyFacts };

type Position =
  /** `unchecked`: the check cannot apply, as without credentials. */
  | { readonly kind: "failed" | "unchecked"; readonly cause: string }
  | {
      readonly kind: "read";
      readonly isPrimary: boolean;
      /** Set if the copy knows by itself that its data is not current. */
      readonly dataFault?: string;
      /** Set unless it follows a primary. That is a fault only if another copy is one. */
      readonly linkFault?: string;
      /** Set if it sees that a peer's data is not current. */
      readonly peerFault?: string;
      /** For a database: how far it has applied each stream of changes, as a decimal number. */
      readonly position?: Readonly<Record<string, string>>;
      /** How much of all changes it has applied, as a decimal number, also without a link. */
      readonly progress?: { readonly unit: LagUnit; readonly amount: string };
      /** Set on a primary whose commits wait, because it has too few synchronous replicas. */
      readonly isBlocked?: true;
      /** Set if it is meant to store nothing, as a diskless DRBD client. */
      readonly isClient?: true;
    };

export const LAG_UNITS = ["bytes", "transactions"] as const;
export type LagUnit = (typeof LAG_UNITS)[number];

/** How far a replica is behind the position that its primary had when the check began. */
export interface Lag {
  readonly unit: LagUnit;
  /** Rounded to two digits. */
  readonly amount: number;
}

export interface ReadCopy extends CopyId {
  readonly reading: CopyReading;
}

/** Worst first. `lagging`: it follows the primary, but has not reached its position. */
export const COPY_STATES = [
  "stale",
  "lagging",
  "failed",
  "unchecked",
  "client",
  "current",
] as const;

export interface Copy extends FaultyCopy {
  readonly state: (typeof COPY_STATES)[number];
  /** Empty for `client` and `current`. */
  readonly cause: string;
  /** Set for a database's replica that is not current, if both positions are known. */
  readonly lag?: Lag;
  /** Set for a primary that acknowledges no commit. It is `current` nevertheless. */
  readonly isBlocked?: true;
}

export interface CopyStatus extends Copy {
  /** True if an administrator has accepted the condition of its state. */
  readonly accepted: boolean;
  readonly faults?: readonly (CopyFault & { readonly accepted: boolean })[];
}

/** Keeps the order. */
export function judgeCopies(all: readonly ReadCopy[]): readonly Copy[] {
  return all.map(({ resource, primitive, node, reading }) => {
    const peers = all.filter((one) => one.primitive === primitive && one.node !== node);
    const others = peers.map((one) => one.reading);
    const judged = judge(reading, others);
    const lag = judged.state === "current" ? null : lagOf(reading, others);
    const isBlocked = reading.kind === "read" && reading.isBlocked === true;
    return {
      resource,
      primitive,
      node,
      ...judged,
      ...(lag && { lag }),
      ...(isBlocked && { isBlocked }),
    };
  });
}

export function blockedCommitFindings(copies: readonly Copy[]): readonly Finding[] {
  return copies
    .filter(({ isBlocked }) => isBlocked === true)
    .map(({ resource, primitive: id, node }) => finding("commits-blocked", { resource, id, node }));
}

export function worstFirst<One extends Copy>(copies: readonly One[]): readonly One[] {
  return copies.toSorted((a, b) => COPY_STATES.indexOf(a.state) - COPY_STATES.indexOf(b.state));
}

/** Worst first. */
export function replicationFindings(copies: readonly Copy[]): readonly Finding[] {
  return worstFirst(copies).flatMap(({ resource, primitive: id, node, state, cause }) =>
    state === "current" || state === "client"
      ? []
      : finding(`replication/${state}`, { resource, id, node, cause }),
  );
}

/** Returns the findings on the states, and then those on the faults that hold work. */
export function copyFindings(copies: readonly Copy[]): readonly Finding[] {
  return [...replicationFindings(copies), ...faultFindings(copies).filter(blocksWork)];
}

/** Like `copyFindings`, but without those that an administrator has accepted. */
export function unacceptedFindings(copies: readonly CopyStatus[]): readonly Finding[] {
  return copyFindings(
    copies.map((copy) => ({
      ...copy,
      state: copy.accepted ? "current" : copy.state,
      faults: (copy.faults ?? []).filter(({ accepted }) => !accepted),
    })),
  );
}

function lagOf(own: CopyReading, others: readonly CopyReading[]): Lag | null {
  const goal = others.filter((one) => one.kind === "read").find((one) => one.isPrimary)?.progress;
  if (own.kind !== "read" || own.isPrimary || !own.progress || goal === undefined) return null;
  const behind = Number(BigInt(goal.amount) - BigInt(own.progress.amount));
  return { unit: goal.unit, amount: Number(Math.max(behind, 0).toPrecision(2)) };
}

function judge(own: CopyReading, others: readonly CopyReading[]): Pick<Copy, "state" | "cause"> {
  const [peer] = others;
  // With more peers, the fault could be that of another one
  if (own.kind === "unchecked" && others.length === 1 && peer?.kind === "read" && peer.peerFault)
    return { state: "stale", cause: peer.peerFault };
  if (own.kind !== "read") return { state: own.kind, cause: own.cause };
  if (own.isClient === true) return { state: "client", cause: "" };
  if (own.dataFault !== undefined) return { state: "stale", cause: own.dataFault };
  const read = others.filter((one) => one.kind === "read");
  const primary = read.find(({ isPrimary }) => isPrimary);
  const mayHavePrimary = primary !== undefined || (!own.isPrimary && read.length < others.length);
  if (own.linkFault !== undefined && mayHavePrimary)
    return { state: "stale", cause: own.isPrimary ? "there are two primaries" : own.linkFault };
  const { position } = own;
  // A replica that was made writable still follows the real primary, at any distance
  if (own.isPrimary && primary?.linkFault !== undefined)
    return { state: "stale", cause: "there are two primaries" };
  if (own.isPrimary || (position ?? own.linkFault) === undefined)
    return { state: "current", cause: "" };
  if (position === undefined || primary?.position === undefined)
    return { state: "unchecked", cause: "no primary has reported its position" };
  const isBehind = Object.entries(primary.position).some(
    ([stream, wanted]) => BigInt(position[stream] ?? -1) < BigInt(wanted),
  );
  return isBehind
    ? { state: "lagging", cause: "it lags behind the primary" }
    : { state: "current", cause: "" };
}
