/**
 * Makes a sole voter listen for its peer after a reboot. An administrator may have continued the
 * cluster on the peer, or this machine may have been rolled back; a packet from the peer reveals
 * both. Source: docs/adr/0029-two-nodes.md, rule 7.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { TwoNodeContext } from "./context.ts";

/** The wait for a silent peer. A peer that sends heartbeats gets the initial dead time. */
const LISTEN_MS = 10_000;

export class SoleVoterStart {
  readonly #context: TwoNodeContext;
  #isOver = false;
  #helloAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TwoNodeContext) {
    this.#context = context;
  }

  /** Call for a packet from the peer's store, once the packet's write counts have been checked. */
  onPeerAnswer(): void {
    this.#isOver = true;
  }

  /** Returns how much longer the sole voter must wait before it elects itself. */
  leftMs(peer: NodeName, nowMs: MonotonicMs): number {
    const { config, replica, observations } = this.#context;
    const { report } = observations;
    if (this.#isOver) return 0;
    if (report === null) return LISTEN_MS;
    // After a restart of the policy-engine alone, the machine has been running all the time
    if (replica.nodes.get(config.node)?.bootId === report.bootId) return 0;
    const isHeard = report.peers.some(({ node, state }) => node === peer && state === "alive");
    const limitMs = Math.max(LISTEN_MS, isHeard ? config.initialDeadTimeMs : 0);
    return Math.max(limitMs - observations.listenedMs(nowMs)!, 0);
  }

  /** Asks the peer for an answer while the wait lasts. Call at every tick of a sole voter. */
  tick(peer: NodeName, nowMs: MonotonicMs): void {
    const { config, store } = this.#context;
    if (this.leftMs(peer, nowMs) === 0) this.#isOver = true;
    if (this.#isOver || nowMs - this.#helloAtMs < config.helloIntervalMs) return;
    this.#helloAtMs = nowMs;
    store.sendHello(peer);
  }
}
