/** The current configuration. Its addresses may change while the policy-engine runs. */
import type { ListedNodes } from "@quorate/policy-engine";
import { type QuorateConfig, findNetwork, witnessesOf } from "@quorate/runtime";

/**
 * Returns the nodes listed in the local configuration. In the result, `isOfCluster` is true if that
 * list matches the cluster's shared node list.
 */
export function listedNodes(config: QuorateConfig): ListedNodes {
  const voters = config.nodes.map(({ name }) => name);
  const network = findNetwork(config.paths).network ?? config.initialNetwork;
  const common = network?.nodes.map(({ name }) => name) ?? [];
  const isOfCluster = voters.toSorted().join(" ") === common.toSorted().join(" ");
  return { voters, witnesses: witnessesOf(config), isOfCluster };
}

type Follower = (config: QuorateConfig) => void;

export class LiveConfig {
  #present: QuorateConfig;
  readonly #followers = new Set<Follower>();

  constructor(config: QuorateConfig) {
    this.#present = config;
  }

  get present(): QuorateConfig {
    return this.#present;
  }

  use(config: QuorateConfig): void {
    this.#present = config;
    for (const follower of this.#followers) follower(config);
  }

  /**
   * Calls `follower` now with the current configuration, and again after each change. Returns a
   * function that unsubscribes it.
   */
  follow(follower: Follower): () => void {
    follower(this.#present);
    this.#followers.add(follower);
    return () => void this.#followers.delete(follower);
  }
}
