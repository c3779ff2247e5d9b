/**
 * Runs while this node's store belongs to no cluster: finds an existing cluster, or bootstraps a
 * new cluster with the node's peers.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { StoredIdentity } from "../io/store-identity.ts";
import type { DiscoveredPeers } from "./bootstrap.ts";
import type { LocalStore } from "./local-store.ts";
import { unlistedNodes } from "./voters.ts";

export interface ClusterDiscoveryOptions {
  /** `voters` is updated in place when the configured node list changes. */
  readonly config: Pick<EngineConfig, "node" | "voters" | "bootstrapListenMs" | "helloIntervalMs">;
  readonly store: LocalStore;
  readonly observations: Readonly<LocalObservations>;
  readonly out: StepOutput;
}

export class ClusterDiscovery {
  readonly #options: ClusterDiscoveryOptions;
  #helloAtMs = Number.NEGATIVE_INFINITY;
  #why = "";
  #isRefused = false;

  constructor(options: ClusterDiscoveryOptions) {
    this.#options = options;
  }

  /** The reason why this store has not joined a cluster yet. */
  get why(): string {
    return this.#why;
  }

  /** True if a cluster exists and has rejected this store. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** True once the membership service has listened long enough to know all running peers. */
  hasListened(nowMs: MonotonicMs): boolean {
    const { bootstrapListenMs = 0 } = this.#options.config;
    return bootstrapListenMs === 0 || (this.#listenedMs(nowMs) ?? -1) >= bootstrapListenMs;
  }

  /** Returns the persisted identity if the store has just joined a cluster, otherwise null. */
  tick(nowMs: MonotonicMs): StoredIdentity | null {
    const { store, out } = this.#options;
    this.#sayHello(nowMs);
    const step = store.bootstrap.step(this.#discoveredPeers(nowMs));
    if (step.kind === "initialise") {
      store.persist({ identity: step.identity });
      return step.identity;
    }
    this.#isRefused = step.kind === "refused";
    if (step.kind === "refused") store.learn({ roster: step.roster });
    if (step.why !== this.#why) {
      this.#why = step.why;
      out.log(step.kind === "refused" ? "error" : "info", step.why);
    }
    return null;
  }

  /**
   * Sends a hello to every reachable peer, because a peer may know this node's cluster even if the
   * configured node list is wrong.
   */
  #sayHello(nowMs: MonotonicMs): void {
    const { config, store } = this.#options;
    if (nowMs - this.#helloAtMs < config.helloIntervalMs) return;
    this.#helloAtMs = nowMs;
    const others = new Set<NodeName>([
      ...config.voters,
      ...this.#discoveredPeers(nowMs).unknownPeers,
    ]);
    others.delete(config.node);
    for (const to of others) store.sendHello(to);
  }

  #discoveredPeers(nowMs: MonotonicMs): DiscoveredPeers {
    const { observations, config } = this.#options;
    return {
      unknownPeers: unlistedNodes(observations.report, config.voters),
      listened: this.hasListened(nowMs),
    };
  }

  #listenedMs(nowMs: MonotonicMs): number | null {
    return this.#options.observations.listenedMs(nowMs);
  }
}
