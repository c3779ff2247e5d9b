/**
 * Compares one server's replica of a stream with the others. nats-server never does, so a replica
 * that has lost messages gives readers other answers whenever it leads. The servers report only
 * counts, sizes and times, so other contents of the same size go unnoticed.
 */

interface StreamEnd {
  readonly sequence: number;
  /** By the clock of the reporting server. */
  readonly ageMs: number;
}

/** One server's report of its replica. */
export interface StreamReplica {
  readonly stream: string;
  readonly leader: string | null;
  /** The time since the last Raft message of each server. Complete only in the leader's report. */
  readonly followers: readonly { readonly server: string; readonly silentMs: number }[];
  readonly messages: number;
  readonly bytes: number;
  readonly first: StreamEnd;
  readonly last: StreamEnd;
  /** The leader's time stamp of the last message, which every replica stores. */
  readonly lastStoredAtMs: number;
}

export type ReplicaComparison =
  | { readonly kind: "same" | "unknown" }
  | {
      readonly kind: "differs";
      readonly peer: string;
      /** Describes the difference, such as "fewer events". */
      readonly cause: string;
      /** The distance of the two last sequence numbers. It shrinks while a replica catches up. */
      readonly gap: number;
    };

interface Held extends StreamReplica {
  readonly server: string;
}

/** The leader gets a message from each working follower every second. */
const SILENT_MS_MAX = 10_000;
/** A newer message may still be on its way to a replica. */
const IN_FLIGHT_MS = 5_000;
/** Each server deletes old messages by its own clock. */
const EXPIRY_MARGIN_MS = 3_600_000;

/** The replica of `server` differs unless it agrees with most replicas that follow the leader. */
export function compareReplica(
  { server, stream, maxAgeMs }: { server: string; stream: string; maxAgeMs: number },
  reports: readonly { readonly server: string; readonly replicas: readonly StreamReplica[] }[],
): ReplicaComparison {
  const all = reports
    .flatMap((report) => report.replicas.map((one) => ({ ...one, server: report.server })))
    .filter((replica) => replica.stream === stream)
    .toSorted((a, b) => (a.server < b.server ? -1 : 1));
  const leader = all.find((replica) => replica.leader === replica.server);
  if (leader === undefined) return { kind: "unknown" };
  const own = all.find((replica) => replica.server === server);
  // The stream may have fewer replicas than the cluster has servers
  if (own === undefined) return { kind: "same" };
  const heard = leader.followers.filter(({ silentMs }) => silentMs < SILENT_MS_MAX);
  const working = all.filter(
    (replica) => replica === leader || heard.some((one) => one.server === replica.server),
  );
  if (!working.includes(own) || working.length < 2) return { kind: "unknown" };
  const differing = working.filter((other) => !isSame(own, other, maxAgeMs));
  if (2 * differing.length < working.length) return { kind: "same" };
  const gapTo = (other: Held): number => Math.abs(other.last.sequence - own.last.sequence);
  const isBusy = (other: Held): boolean =>
    gapTo(other) > 0 && Math.min(own.last.ageMs, other.last.ageMs) < IN_FLIGHT_MS;
  if (differing.some(isBusy)) return { kind: "unknown" };
  const peer = differing[0]!;
  return { kind: "differs", peer: peer.server, cause: causeOf(own, peer), gap: gapTo(peer) };
}

function isSame(one: Held, other: Held, maxAgeMs: number): boolean {
  if (one.last.sequence !== other.last.sequence) return false;
  const hasBoth = one.messages > 0 && other.messages > 0;
  if (hasBoth && one.lastStoredAtMs !== other.lastStoredAtMs) return false;
  const longer = one.first.sequence < other.first.sequence ? one : other;
  const isExpiring = longer.first.ageMs > maxAgeMs - EXPIRY_MARGIN_MS;
  if (one.first.sequence !== other.first.sequence && isExpiring) return true;
  return one.messages === other.messages && one.bytes === other.bytes;
}

/** Has no numbers, because a condition's facts must not change with every event. */
function causeOf(own: Held, peer: Held): string {
  if (own.messages === peer.messages) return "other events";
  return own.messages < peer.messages ? "fewer events" : "more events";
}
