/**
 * What follows from stores that may be older than what they promised: that of this node takes no part
 * in elections, and it says so; alarms tell of those of others. See stale-store.ts.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { HardState } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { ClusterDiscovery } from "./cluster-discovery.ts";
import { StaleStores, staleStoreText, whyNotCampaign } from "./stale-store.ts";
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

  /** Another node says that its store is old. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#stores.note(node, nowMs);
  }

  /** Why this node's word does not count in the cluster now; "" when it does. */
  get why(): string {
    const { config, observations } = this.#options;
    if (!observations.raft.hasStaleStore) return "";
    const why = this.whyNotCampaign(observations.tickedAtMs);
    return `${staleStoreText(config.node)}${why === null ? "" : `; ${why}`}`;
  }

  /** Nodes that say the same of theirs. */
  get others(): readonly NodeName[] {
    const { store, observations } = this.#options;
    return this.#stores.among(store.electorate.voters, observations.tickedAtMs);
  }

  /** Null: it may be elected. */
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

  /** Tells the others, and gives the alarms that are due. */
  announce(time: Time): ReturnType<StaleStores["takeAlarms"]> {
    const { config, store, observations } = this.#options;
    const isOld = this.#stores.isAnnouncementDue(time.nowMs);
    if (isOld || (store.isMember && this.#stores.isReminderDue(time.nowMs))) {
      for (const to of store.electorate.voters)
        if (to !== config.node) store.sendHello(to, isOld ? { isOld } : {});
    }
    return observations.raft.leader === null ? [] : this.#stores.takeAlarms(time);
  }
}
