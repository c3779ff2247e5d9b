/**
 * Proxy heartbeats, which the policy-engine sends while its node's membership process is down.
 * Source: decision D3.
 */
import type { SessionId } from "@quorate/core";
import type { Beat, LinkName, MembershipReport, Progress } from "./types.ts";

export interface DaemonDownOptions {
  readonly clusterId: string;
  /**
   * The last report of the membership process. It holds the peers' sessions, which heartbeats must
   * echo.
   */
  readonly report: MembershipReport;
  readonly link: LinkName;
  /** The policy-engine's own session, not that of the membership process. */
  readonly session: SessionId;
  /** Increases within `session`, across all outages of the membership process. */
  readonly sequence: number;
  readonly progress: Progress;
}

/**
 * Builds the proxy heartbeat to send to all peers every `beatIntervalMs` while membership's reports
 * are missing. It keeps this node from being suspected for up to `DAEMON_DOWN_MS_MAX` after its
 * last real heartbeat. A peer ignores it if that peer has restarted since, already suspects this
 * node, or knows it under another boot id. It lists no peers as reachable or suspected, because
 * this node receives no heartbeats meanwhile.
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
