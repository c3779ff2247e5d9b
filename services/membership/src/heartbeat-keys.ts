/**
 * Holds the keys for signing and verifying heartbeats (@quorate/runtime's key ring), and tracks
 * which members have the current key. The previous key is dropped once all members have the current
 * key. The membership service makes that decision because it receives heartbeats from every member.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { type KeyReport, KeyRollout, type MembershipReport } from "@quorate/membership";
import {
  type Clock,
  type LiveRing,
  type Logger,
  type QuorateConfig,
  keepCommonKey,
  keyId,
  openKeyRing,
  readCommonKey,
} from "@quorate/runtime";
import { claimedSender } from "./packet.ts";

export interface HeartbeatKeys {
  readonly ring: LiveRing;
  /** Records a packet from the node that verified with the current key. */
  noteCurrentKey(node: NodeName): void;
  /**
   * Returns true if a packet that failed verification names a reachable member as its sender.
   * During a key rotation, members send each heartbeat once per key, so such a packet is probably
   * the copy signed with a key that this node lacks.
   */
  isOtherKeyCopy(packet: Uint8Array): boolean;
  /**
   * Returns the state of the key rotation, and drops the previous key once it is no longer needed.
   * Call this method for every membership report.
   */
  report(report: MembershipReport): KeyReport;
  close(): void;
}

/**
 * Rate limit (token bucket) for decoding unauthenticated packets, because anyone can send any
 * number of them.
 */
const CLAIMS_BURST = 40;
const CLAIMS_PER_MS = 0.4;

export async function openHeartbeatKeys(options: {
  readonly config: Pick<QuorateConfig, "cluster" | "paths">;
  readonly log: Logger;
  readonly clock: Pick<Clock, "nowMs">;
}): Promise<HeartbeatKeys> {
  const { config, log, clock } = options;
  const rollout = new KeyRollout();
  let formerSinceMs = clock.nowMs();
  const ring = await openKeyRing({
    paths: config.paths,
    log,
    onChange() {
      rollout.reset();
      formerSinceMs = clock.nowMs();
    },
  });
  let isKept = (await readCommonKey(config.paths)) !== null;
  let isKeeping = false;
  let members: ReadonlySet<NodeName> = new Set();
  let heard: ReadonlySet<NodeName> = new Set();
  let claims = CLAIMS_BURST;
  let claimedAtMs = clock.nowMs();

  function keep(key: string): void {
    if (isKeeping) return;
    isKeeping = true;
    keepCommonKey(config.paths, key)
      .then(() => {
        isKept = true;
        return ring.reload();
      })
      .catch((error: unknown) =>
        log.warn({ error }, "could not store the cluster key that all nodes share"),
      )
      .finally(() => {
        isKeeping = false;
      });
  }

  function takeDecodeToken(nowMs: MonotonicMs): boolean {
    claims = Math.min(CLAIMS_BURST, claims + (nowMs - claimedAtMs) * CLAIMS_PER_MS);
    claimedAtMs = nowMs;
    if (claims < 1) return false;
    claims -= 1;
    return true;
  }

  return {
    ring,
    noteCurrentKey: (node) => rollout.noteCurrentKey(node, clock.nowMs()),
    isOtherKeyCopy(packet) {
      const nowMs = clock.nowMs();
      const sender = takeDecodeToken(nowMs) ? claimedSender(packet) : null;
      if (sender === null || sender.clusterId !== config.cluster) return false;
      if (!members.has(sender.from)) return false;
      rollout.noteUnknownKey(sender.from, nowMs);
      return heard.has(sender.from);
    },
    report({ peers, isIdle }) {
      const nowMs = clock.nowMs();
      if (isIdle === true) rollout.renew(nowMs);
      members = new Set(peers.map(({ node }) => node));
      const alive = peers.filter(({ state }) => state === "alive" || state === "leaving");
      heard = new Set(alive.map(({ node }) => node));
      const found = rollout.report([...members], heard, nowMs);
      const { key, former } = ring.ring;
      // Record the current key as the key that the cluster shares once a rotation is complete. If
      // no shared key has been recorded yet, record it as soon as one peer uses it.
      const isFirst = !isKept && found.lacking.length < members.size;
      const isOver = rollout.isComplete(found, nowMs) && former !== null;
      if (isFirst || isOver) keep(key);
      return { ...found, id: keyId(key), formerMs: former === null ? null : nowMs - formerSinceMs };
    },
    close: () => ring.close(),
  };
}
