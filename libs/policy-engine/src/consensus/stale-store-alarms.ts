/**
 * Connects stale-store.ts to the engine: decides whether this node may campaign with a stale store,
 * announces the stale store, and tracks the peers that report one.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { HardState } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { ClusterDiscovery } from "./cluster-discovery.ts";
import { REMIND_MS, StaleStores, staleStoreText, whyNotCampaign } from "./stale-store.ts";
import type { LocalStore } from "./local-store.ts";

export interface StaleStoreAlarmsOptions {
  readonly config: Pick<EngineConfig, "node" | "voters">;
  readonly store: LocalStore;
  readonly discovery: ClusterDiscovery;
  readonly observations: Readonly<LocalObservations>;
  readonly saved: HardState;
}

export class StaleStoreAlarms {
  readonly #options: StaleStoreAlarmsOptions;
  readonly #stores: StaleStores;

  constructor(options: StaleStoreAlarmsOptions) {
    this.#options = options;
    this.#stores = new StaleStores(options.config.node);
    this.onHardState(options.saved);
  }

  onHardState({ doubt }: HardState): void {
    this.#stores.own = doubt ?? null;
  }

  /** Records that a peer has reported a stale store. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#stores.note(node, nowMs);
  }

  /**
   * A message saying that this node's store is stale, or an empty string if the store is current.
   */
  get why(): string {
    const { config, observations } = this.#options;
    if (!observations.raft.hasStaleStore) return "";
    const why = this.whyNotCampaign(observations.tickedAtMs);
    return `${staleStoreText(config.node)}${why === null ? "" : `; ${why}`}`;
  }

  /** The voters that have recently reported a stale store. */
  get others(): readonly NodeName[] {
    const { store, observations } = this.#options;
    return this.#stores.among(store.electorate.voters, observations.tickedAtMs);
  }

  /** Returns the reason why this node may not campaign, or null if it may. */
  whyNotCampaign(nowMs: MonotonicMs): string | null {
    const { config, store, discovery, observations } = this.#options;
    if (!observations.raft.hasStaleStore) return null;
    const { voters, learners } = store.electorate;
    return whyNotCampaign({
      members: [...voters, ...learners],
      listed: config.voters,
      report: observations.report,
      hasListened: discovery.hasListened(nowMs),
    });
  }

  /**
   * Sends the hellos that are due, and returns the alarms to submit. `peer` is the other node in
   * two-node mode, which gets the hellos even while it has no vote. `idleMs` is the time
   * without work in idle mode: no store changes then, so one round of reminders suffices.
   */
  announce(
    time: Time,
    peer: NodeName | null,
    idleMs: number,
  ): ReturnType<StaleStores["takeAlarms"]> {
    const { config, store, observations } = this.#options;
    const isOld = this.#stores.isAnnouncementDue(time.nowMs);
    const reminds = store.isMember && idleMs < 2 * REMIND_MS;
    if (isOld || (reminds && this.#stores.isReminderDue(time.nowMs))) {
      for (const to of peer === null ? store.electorate.voters : [peer])
        if (to !== config.node) store.sendHello(to, isOld ? { isOld } : {});
    }
    return observations.raft.leader === null ? [] : this.#stores.takeAlarms(time);
  }
}
