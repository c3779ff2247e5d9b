/**
 * Starting a cluster for the first time without ever starting two. Every store draws an identity
 * when it is made. A voter takes part in elections only when its identity is in the roster, and the
 * roster is fixed when all configured voters were heard with empty stores and the same
 * configuration. A store that was wiped has a new identity, is not in the roster, and so can never
 * vote twice in one term. Source: decision D1.
 */
import { FEATURE_LEVEL, FIRST_LEVEL, type NodeName } from "@quorate/core";
import { joinAdvice } from "./join-advice.ts";
import type { Hello, StoredIdentity } from "../io/store-identity.ts";

export type BootstrapStep =
  | { readonly kind: "waiting"; readonly why: string }
  /** Make this durable, then start. */
  | { readonly kind: "initialise"; readonly identity: StoredIdentity }
  /** `roster`: of the cluster that refuses this store. */
  | { readonly kind: "refused"; readonly why: string; readonly roster: StoredIdentity["roster"] };

/** Who else is there while there is no cluster here. */
export interface DiscoveredPeers {
  /** Nodes of this cluster's name that the list does not have. */
  readonly strangers: readonly NodeName[];
  /** It has listened for long enough to hear whoever is there. */
  readonly listened: boolean;
}

const NO_OTHER_PEERS: DiscoveredPeers = { strangers: [], listened: true };

export class Bootstrap {
  readonly #node: NodeName;
  readonly #voters: readonly NodeName[];
  readonly #configHash: string;
  readonly #hash: (text: string) => string;
  #identity: StoredIdentity;
  readonly #hellos = new Map<NodeName, Hello>();

  /** `hash`: any stable digest; names the cluster after its roster. */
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

  /** What all nodes knew when they made the cluster. */
  get foundingLevel(): number {
    return this.#identity.foundingLevel ?? FIRST_LEVEL;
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

  /** The identity was made durable. */
  initialised(identity: StoredIdentity): void {
    this.#identity = identity;
  }

  /**
   * Takes a hello of another node and says what follows. Nothing once the cluster runs here. Of a
   * node that is not listed counts only which cluster it belongs to.
   */
  receive(hello: Hello): BootstrapStep {
    const counts = hello.initialised || this.#voters.includes(hello.node);
    if (counts && hello.node !== this.#node) this.#hellos.set(hello.node, hello);
    return this.step();
  }

  step({ strangers, listened }: DiscoveredPeers = NO_OTHER_PEERS): BootstrapStep {
    if (this.#identity.clusterUuid !== null) return { kind: "waiting", why: "the cluster runs" };
    const running = [...this.#hellos.values()].filter(({ initialised }) => initialised);
    const [found] = running;
    if (found !== undefined) return this.#join(running.find((hello) => this.#isIn(hello)) ?? found);
    const missing = this.#voters.filter((node) => node !== this.#node && !this.#hellos.has(node));
    if (missing.length > 0)
      return { kind: "waiting", why: `first start: not heard yet: ${missing.join(", ")}` };
    const other = [...this.#hellos.values()]
      .filter(({ configHash }) => configHash !== this.#configHash)
      .map(({ node }) => node);
    if (other.length > 0)
      return {
        kind: "waiting",
        why: `first start: another node list or cluster name on ${other.sort().join(", ")}; make the configurations equal`,
      };
    // An empty store and a shortened list would make a second cluster beside the real one
    if (strangers.length > 0) return { kind: "waiting", why: unlisted(strangers) };
    if (!listened) return { kind: "waiting", why: "first start: listening for other nodes" };
    const roster: Record<NodeName, string> = {};
    for (const node of this.#voters)
      roster[node] = node === this.#node ? this.#identity.storeId : this.#hellos.get(node)!.storeId;
    const levels = [...this.#hellos.values()].map((hello) => hello.featureLevel ?? FIRST_LEVEL);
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

  /**
   * Somebody fixed the roster already; this store belongs to the cluster only if its identity
   * stands there.
   */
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
    `${node} takes no part in decisions: the cluster exists, and knows another store of ${node}.`,
    "This one is empty or was replaced, and has forgotten what it promised the others.",
    `Put the data directory back that ${node} had last, but no older copy.`,
    `If it is lost, run on another node: quorate node replace ${node}`,
  ].join(" ");
}

function unlisted(strangers: readonly NodeName[]): string {
  const names = strangers.join(", ");
  return (
    `first start: ${names} can be heard too, and \`nodes\` in quorate.yaml lacks them. No cluster ` +
    "is made beside another: write all nodes there, the same on each of them. Who is not to belong " +
    "to this cluster must be stopped, or have another cluster name"
  );
}

function unknown(node: NodeName): string {
  return `${node} takes no part: the cluster exists without it. To add it, ${joinAdvice(node)}`;
}
