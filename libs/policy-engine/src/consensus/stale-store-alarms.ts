/**
 * What follows from stores that may be older than what they promised: that of this node takes no part
 * in elections, and it says so; alarms tell of those of others. See stale-store.ts.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { HardState } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { Situation } from "../io/local-observations.ts";
import type { Founding } from "./cluster-discovery.ts";
import { OldStores, oldStoreText, whyNotCampaign } from "./stale-store.ts";
import type { OwnStore } from "./local-store.ts";

export interface DoubtsOptions {
  readonly config: Pick<EngineConfig, "node" | "voters">;
  readonly store: OwnStore;
  readonly founding: Founding;
  readonly situation: Readonly<Situation>;
  readonly saved: HardState;
}

export class Doubts {
  readonly #options: DoubtsOptions;
  readonly #stores: OldStores;

  constructor(options: DoubtsOptions) {
    this.#options = options;
    this.#stores = new OldStores(options.config.node);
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
    const { config, situation } = this.#options;
    if (!situation.raft.hasStaleStore) return "";
    const why = this.whyNotCampaign(situation.tickedAtMs);
    return `${oldStoreText(config.node)}${why === null ? "" : `; ${why}`}`;
  }

  /** Nodes that say the same of theirs. */
  get others(): readonly NodeName[] {
    const { store, situation } = this.#options;
    return this.#stores.among(store.electorate.voters, situation.tickedAtMs);
  }

  /** Null: it may be elected. */
  whyNotCampaign(nowMs: MonotonicMs): string | null {
    const { config, store, founding, situation } = this.#options;
    if (!situation.raft.hasStaleStore) return null;
    const { voters, learners } = store.electorate;
    return whyNotCampaign({
      members: [...voters, ...learners],
      listed: config.voters,
      report: situation.report,
      hasListened: founding.hasListened(nowMs),
    });
  }

  /** Tells the others, and gives the alarms that are due. */
  tell(time: Time): ReturnType<OldStores["takeAlarms"]> {
    const { config, store, situation } = this.#options;
    const isOld = this.#stores.isToTell(time.nowMs);
    if (isOld || (store.hasPart && this.#stores.isToRemind(time.nowMs))) {
      for (const to of store.electorate.voters)
        if (to !== config.node) store.sendHello(to, isOld ? { isOld } : {});
    }
    return situation.raft.leader === null ? [] : this.#stores.takeAlarms(time);
  }
}
