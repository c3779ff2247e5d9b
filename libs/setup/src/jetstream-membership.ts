/**
 * Decides whether a nats-server has joined JetStream's Raft group. After a race at its start, a
 * server older than 2.11 sends no Raft messages until it is restarted. It still receives them and
 * serves the bus, so its own report looks healthy. A server that was removed from the group stays
 * out too, because the leader remembers the removal. Source: nats-server, raft.go, `trackPeer`.
 */
import { isNatsServerOlderThan } from "@quorate/core";
import type { StreamReplica } from "./jetstream-replicas.ts";

/** One server's view of the group. */
export interface JetStreamReport {
  readonly server: string;
  readonly version: string;
  readonly leader: string | null;
  readonly groupSize: number;
  /** Only in the leader's report: the time since the last Raft message of each server. */
  readonly followers: readonly { readonly server: string; readonly silentMs: number }[];
  /** Only in the leader's report: the other members, whether or not they have sent a message. */
  readonly peers: readonly string[];
  readonly replicas: readonly StreamReplica[];
}

export type JetStreamMembership =
  | { readonly kind: "member" | "unknown" }
  /** Both limits count checks in a row. The report is for a server that was already restarted. */
  | {
      readonly kind: "left-out";
      readonly restartAfterChecks: number;
      readonly reportAfterChecks: number;
    };

/** Checks are at least 5 s apart, so these outlast several elections. */
const RESTART_AFTER_CHECKS = 6;
/** Two minutes between two servers' turns. Nodes begin their checks up to a minute apart. */
const TURN_CHECKS = 24;
/** From this version on, a server forgets a removal after five minutes. */
const FORGETS_REMOVALS_VERSION = "2.10.28";

/**
 * `reports` must have been requested through `server`, so that each proves a working route.
 * `runningMs` is a lower bound of its uptime: older Raft messages may be from its previous process.
 */
export function jetStreamMembership(
  { server, runningMs }: { readonly server: string; readonly runningMs: number },
  reports: readonly JetStreamReport[],
): JetStreamMembership {
  const own = reports.find((report) => report.server === server);
  if (own === undefined) return { kind: "unknown" };
  const leader = reports.find((report) => report.leader === report.server);
  if (leader !== undefined) {
    const hasSent = leader.followers.some(
      (follower) => follower.server === server && follower.silentMs < runningMs,
    );
    const isRefused = refusedServers(reports).includes(server);
    if (!isRefused && (leader === own || hasSent)) return { kind: "member" };
    // The leaders restart first. The race at the start of a new group can look like a refusal
    const checks = isRefused ? TURN_CHECKS : RESTART_AFTER_CHECKS;
    return { kind: "left-out", restartAfterChecks: checks, reportAfterChecks: checks };
  }
  const canElect = reports.every(
    (report) => report.leader === null && reports.length > Math.max(1, report.groupSize / 2),
  );
  // With an empty store, version 2.15 waits for every configured server, and a restart cannot help
  const hasStartRace = /^2\.(?:\d|10)\./.test(own.version);
  if (!canElect || !hasStartRace) return { kind: "unknown" };
  // A majority elects no leader, and any of its servers may be the cause. They take turns, so that
  // the bus stays up, and none is reported before all have had their turn.
  const turn = reports.filter((report) => report.server < server).length;
  return {
    kind: "left-out",
    restartAfterChecks: RESTART_AFTER_CHECKS + turn * TURN_CHECKS,
    reportAfterChecks: reports.length * TURN_CHECKS,
  };
}

/** Returns the reporting servers from which no leader has had a Raft message. */
export function unjoinedServers(reports: readonly JetStreamReport[]): readonly string[] {
  const leader = reports.find((report) => report.leader === report.server);
  const joined = [leader?.server, ...(leader?.followers ?? []).map(({ server }) => server)];
  return reports.map(({ server }) => server).filter((server) => !joined.includes(server));
}

/** Whether the group has a member for each node, and if not, whether a restart would help. */
export type JetStreamAdmission =
  | { readonly kind: "complete" | "incomplete" }
  /** `leader` refuses `servers` for as long as its process runs. */
  | { readonly kind: "refused"; readonly leader: string; readonly servers: readonly string[] };

export function jetStreamAdmission(
  nodes: readonly string[],
  reports: readonly JetStreamReport[],
): JetStreamAdmission {
  const leader = reports.find((report) => report.leader === report.server);
  if (leader === undefined) return { kind: "incomplete" };
  const servers = refusedServers(reports).filter((server) => nodes.includes(server));
  if (servers.length === 0) {
    const members = [leader.server, ...leader.peers];
    return { kind: nodes.every((node) => members.includes(node)) ? "complete" : "incomplete" };
  }
  // No leader adds itself, in any version
  const isLasting =
    servers.includes(leader.server) ||
    isNatsServerOlderThan(leader.version, FORGETS_REMOVALS_VERSION);
  return isLasting ? { kind: "refused", leader: leader.server, servers } : { kind: "incomplete" };
}

/**
 * Returns the servers that have copied the group's log, but are no members. They have learned the
 * size of a group that is complete without them. Such a server can even win an election.
 */
function refusedServers(reports: readonly JetStreamReport[]): readonly string[] {
  const leader = reports.find((report) => report.leader === report.server);
  if (leader === undefined || leader.peers.length + 1 < leader.groupSize) return [];
  const isRefused = (report: JetStreamReport): boolean =>
    report === leader
      ? leader.peers.length >= leader.groupSize
      : report.leader === leader.server &&
        report.groupSize === leader.groupSize &&
        !leader.peers.includes(report.server);
  return reports.filter(isRefused).map(({ server }) => server);
}
