/**
 * Bootstraps a cluster, and makes sure that the same nodes never create two clusters.
 *
 * Every node's store (its Raft data on disk) gets a random id when it is created. The member list
 * (`roster`) is fixed once all configured voters have reported an empty store and the same
 * configuration, and only the listed store ids may vote. A wiped store has a new id, so its node
 * can never vote twice in one term. Source: decision "Consensus".
 */
import { FEATURE_LEVEL, type NodeName } from "@quorate/core";
import { joinAdvice } from "./join-advice.ts";
import type { Hello, StoredIdentity } from "../io/store-identity.ts";

export type BootstrapStep =
  | { readonly kind: "waiting"; readonly why: string }
  /** The caller must persist `identity`, then start Raft. */
  | { readonly kind: "initialise"; readonly identity: StoredIdentity }
  /** `roster` is the member list of the cluster that rejected this store. */
  | { readonly kind: "refused"; readonly why: string; readonly roster: StoredIdentity["roster"] };

/** The peers that this node has discovered before it belongs to a cluster. */
export interface DiscoveredPeers {
  /** Reachable nodes that use the same cluster name but are not in the configured list. */
  readonly unknownPeers: readonly NodeName[];
  /** True once this node has listened long enough to have seen every running peer. */
  readonly listened: boolean;
}

const NO_OTHER_PEERS: DiscoveredPeers = { unknownPeers: [], listened: true };

export class Bootstrap {
  readonly #node: NodeName;
  readonly #voters: readonly NodeName[];
  readonly #configHash: string;
  readonly #hash: (text: string) => string;
  #identity: StoredIdentity;
  readonly #hellos = new Map<NodeName, Hello>();

  /**
   * `hash` derives the cluster's UUID from the member list, and may be any stable digest function.
   */
  constructor(options: {
    node: NodeName;
    voters: readonly NodeName[];
    configHash: string;
    identity: StoredIdentity;
    hash: (text: string) => string;
  }) {
    this.#node = options.node;
    this.#voters = [...options.voters].sort();
    this.#configHash = options.configHash;
    this.#identity = options.identity;
    this.#hash = options.hash;
  }

  get clusterUuid(): string | null {
    return this.#identity.clusterUuid;
  }

  hello(): Hello {
    const { storeId, clusterUuid, roster, foundingLevel, learners, changedAt, founders } =
      this.#identity;
    return {
      node: this.#node,
      storeId,
      initialised: clusterUuid !== null,
      configHash: this.#configHash,
      clusterUuid,
      roster,
      featureLevel: FEATURE_LEVEL,
      ...(foundingLevel === undefined ? {} : { foundingLevel }),
      ...(changedAt === undefined ? {} : { learners: learners ?? {}, changedAt }),
      ...(founders === undefined ? {} : { founders }),
    };
  }

  get identity(): StoredIdentity {
    return this.#identity;
  }

  /** Call after the identity has been persisted. */
  initialised(identity: StoredIdentity): void {
    this.#identity = identity;
  }

  /**
   * Records a peer's hello message and returns the next bootstrap step. A hello from a node outside
   * the configured list is ignored, unless that node already belongs to a cluster.
   */
  receive(hello: Hello): BootstrapStep {
    const counts = hello.initialised || this.#voters.includes(hello.node);
    if (counts && hello.node !== this.#node) this.#hellos.set(hello.node, hello);
    return this.step();
  }

  step({ unknownPeers, listened }: DiscoveredPeers = NO_OTHER_PEERS): BootstrapStep {
    if (this.#identity.clusterUuid !== null)
      return { kind: "waiting", why: "the cluster is already running" };
    const running = [...this.#hellos.values()].filter(({ initialised }) => initialised);
    const [found] = running;
    if (found !== undefined) return this.#join(running.find((hello) => this.#isIn(hello)) ?? found);
    const missing = this.#voters.filter((node) => node !== this.#node && !this.#hellos.has(node));
    if (missing.length > 0)
      return { kind: "waiting", why: `first start: waiting for ${missing.join(", ")}` };
    const other = [...this.#hellos.values()]
      .filter(({ configHash }) => configHash !== this.#configHash)
      .map(({ node }) => node);
    if (other.length > 0)
      return {
        kind: "waiting",
        why: `first start: the node list or cluster name differs on ${other.sort().join(", ")}; make quorate.yaml agree on all nodes`,
      };
    // A node with an empty store and an incomplete node list would create a second cluster beside
    // the real cluster
    if (unknownPeers.length > 0) return { kind: "waiting", why: unlisted(unknownPeers) };
    if (!listened) return { kind: "waiting", why: "first start: listening for other nodes" };
    const roster: Record<NodeName, string> = {};
    for (const node of this.#voters)
      roster[node] = node === this.#node ? this.#identity.storeId : this.#hellos.get(node)!.storeId;
    const levels = [...this.#hellos.values()].map((hello) => hello.featureLevel ?? 0);
    const foundingLevel = Math.min(FEATURE_LEVEL, ...levels);
    return {
      kind: "initialise",
      identity: { ...this.#withRoster(roster), foundingLevel, founders: this.#voters },
    };
  }

  #isIn({ roster, learners }: Hello): boolean {
    const { storeId } = this.#identity;
    return roster?.[this.#node] === storeId || learners?.[this.#node] === storeId;
  }

  /** Joins an existing cluster, provided that its member list contains this store's id. */
  #join(running: Hello): BootstrapStep {
    const { roster, clusterUuid, foundingLevel, learners, changedAt, founders } = running;
    if (roster !== null && this.#isIn(running)) {
      const made = this.#withRoster(roster);
      const founded = foundingLevel === undefined ? {} : { foundingLevel };
      const changed = changedAt === undefined ? {} : { learners: learners ?? {}, changedAt };
      const first = founders === undefined ? {} : { founders };
      return {
        kind: "initialise",
        identity: {
          ...made,
          clusterUuid: clusterUuid ?? made.clusterUuid,
          ...founded,
          ...changed,
          ...first,
        },
      };
    }
    const isKnown = roster === null || { ...roster, ...learners }[this.#node] !== undefined;
    return { kind: "refused", why: isKnown ? refusal(this.#node) : unknown(this.#node), roster };
  }

  #withRoster(roster: Readonly<Record<NodeName, string>>): StoredIdentity {
    const text = [
      this.#configHash,
      ...this.#voters.map((node) => `${node}=${roster[node] ?? ""}`),
    ].join("\n");
    return { storeId: this.#identity.storeId, clusterUuid: this.#hash(text), roster };
  }
}

function refusal(node: NodeName): string {
  return [
    `${node} cannot vote: the cluster knows a different store for ${node}.`,
    "This store is empty or was replaced, so its earlier votes and log entries are lost.",
    `Restore the data directory that ${node} last used (not an older copy).`,
    `If it is gone, run on another node: quorate node replace ${node}`,
  ].join(" ");
}

function unlisted(unknownPeers: readonly NodeName[]): string {
  const names = unknownPeers.join(", ");
  return (
    `first start: found ${names} on the network, but not under \`nodes\` in quorate.yaml. ` +
    "Refusing to create a second cluster. List the same nodes in quorate.yaml everywhere, " +
    "and stop any node that does not belong or give it another cluster name"
  );
}

function unknown(node: NodeName): string {
  return `${node} is not a member of the existing cluster. To add it, ${joinAdvice(node)}`;
}
