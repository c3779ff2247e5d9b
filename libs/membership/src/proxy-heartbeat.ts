/**
 * Proxy heartbeats, which the policy-engine sends while its node's membership process is down.
 * Source: decision "Failure detection".
 */
import type { SessionId } from "@quorate/core";
import type { Beat, LinkName, MembershipReport, Progress } from "./types.ts";

export interface DaemonDownOptions {
  readonly clusterId: string;
  /**
   * The last report of the membership process. The report holds the peers' session ids, which
   * heartbeats must echo.
   */
  readonly report: MembershipReport;
  readonly link: LinkName;
  /** The policy-engine's own session, not that of the membership process. */
  readonly session: SessionId;
  /**
   * The heartbeat's sequence number. It must keep increasing within `session`, even across separate
   * outages of the membership process.
   */
  readonly sequence: number;
  readonly progress: Progress;
}

/**
 * Builds the proxy heartbeat that the policy-engine sends to all peers every `beatIntervalMs` while
 * it gets no reports from the membership process. Proxy heartbeats keep this node from being
 * suspected for up to `DAEMON_DOWN_MS_MAX` after its last real heartbeat. A peer ignores them if
 * that peer has restarted since, already suspects this node, or knows this node under another boot
 * id. A proxy heartbeat lists no peers as reachable or suspected, because this node receives no
 * heartbeats during the outage.
 */
export function daemonDownBeat({
  clusterId,
  report,
  link,
  session,
  sequence,
  progress,
}: DaemonDownOptions): Beat {
  const echoes = Object.fromEntries(
    report.peers.flatMap((peer) => (peer.session === null ? [] : [[peer.node, peer.session]])),
  );
  const { node, bootId } = report;
  return {
    clusterId,
    from: node,
    bootId,
    session,
    sequence,
    link,
    echoes,
    hears: [],
    suspects: [],
    suspectedLives: {},
    progress,
    state: "daemon-down",
  };
}
