/** What a store does that belongs to no cluster: it looks for one, or founds it with the others. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { StoredIdentity } from "../io/store-identity.ts";
import type { DiscoveredPeers } from "./bootstrap.ts";
import type { LocalStore } from "./local-store.ts";
import { unlistedNodes } from "./voters.ts";

export interface ClusterDiscoveryOptions {
  /** Its `voters` change when the configuration lists other nodes. */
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

  /** Why there is no cluster for this store yet. */
  get why(): string {
    return this.#why;
  }

  /** A cluster is there, and does not take it. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** Membership has listened for long enough to know who is there. */
  hasListened(nowMs: MonotonicMs): boolean {
    const { bootstrapListenMs = 0 } = this.#options.config;
    return bootstrapListenMs === 0 || (this.#listenedMs(nowMs) ?? -1) >= bootstrapListenMs;
  }

  /** Gives what is stored when it belongs to a cluster from now on. */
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

  /** Whoever is heard may know a cluster that this node belongs to, though its list is wrong. */
  #sayHello(nowMs: MonotonicMs): void {
    const { config, store } = this.#options;
    if (nowMs - this.#helloAtMs < config.helloIntervalMs) return;
    this.#helloAtMs = nowMs;
    const others = new Set<NodeName>([...config.voters, ...this.#discoveredPeers(nowMs).strangers]);
    others.delete(config.node);
    for (const to of others) store.sendHello(to);
  }

  #discoveredPeers(nowMs: MonotonicMs): DiscoveredPeers {
    const { observations, config } = this.#options;
    return {
      strangers: unlistedNodes(observations.report, config.voters),
      listened: this.hasListened(nowMs),
    };
  }

  #listenedMs(nowMs: MonotonicMs): number | null {
    return this.#options.observations.listenedMs(nowMs);
  }
}
