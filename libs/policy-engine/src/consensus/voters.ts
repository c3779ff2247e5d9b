/**
 * Determines who votes. After bootstrap (bootstrap.ts) only the stored member list counts, and the
 * configured node list only supplies addresses. A node that counted votes by an edited list could
 * see a majority where there is none.
 */
import { type NodeName, QuorateError } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { StoredIdentity } from "../io/store-identity.ts";

type Roster = StoredIdentity["roster"];

/** The cluster's members, according to this store or to a peer. */
export type KnownMembers = Pick<StoredIdentity, "roster" | "learners">;

/** The voters and learners that this node knows of. */
export class Electorate {
  readonly #node: NodeName;
  #listed: readonly NodeName[];
  #isOfCluster = false;
  #known: KnownMembers;

  constructor(options: { node: NodeName; listed: readonly NodeName[]; known: KnownMembers }) {
    this.#node = options.node;
    this.#listed = options.listed;
    this.#known = options.known;
  }

  /**
   * Sets the configured node list. `isOfCluster` is true if the list comes from the cluster rather
   * than from a local file; such a list may name nodes that have not joined yet.
   */
  setListedNodes(nodes: readonly NodeName[], isOfCluster: boolean): void {
    this.#listed = nodes;
    this.#isOfCluster = isOfCluster;
  }

  /** The voters in the stored member list, or the configured nodes before bootstrap. */
  get voters(): readonly NodeName[] {
    return votersOf(this.#listed, this.#known.roster);
  }

  /** Members that do not vote yet. */
  get learners(): readonly NodeName[] {
    return Object.keys(this.#known.learners ?? {}).sort();
  }

  /**
   * The sorted voters, or null if no cluster is known. The voters may belong to a cluster that
   * rejected this node's store.
   */
  get roster(): readonly NodeName[] | null {
    return this.#known.roster === null ? null : namesOf(this.#known.roster);
  }

  /** A warning if the configured list differs from the members, otherwise an empty string. */
  get listWarning(): string {
    if (this.#isOfCluster) return "";
    const members = [...this.voters, ...this.learners];
    return listWarning(this.#node, { listed: this.#listed, members });
  }

  /** Returns true if the voters or learners changed. */
  learn(known: KnownMembers): boolean {
    const before = this.#text;
    this.#known = known;
    return this.#text !== before;
  }

  get #text(): string {
    return this.roster === null ? "" : `${this.roster.join(" ")}; ${this.learners.join(" ")}`;
  }
}

function namesOf(roster: NonNullable<Roster>): readonly NodeName[] {
  return Object.keys(roster).sort();
}

/**
 * Returns the voters. If the configuration names exactly these nodes, they are returned in the
 * configured order, because version 0.1.0 applies the log with that order and all replicas must be
 * equal.
 */
export function votersOf(listed: readonly NodeName[], roster: Roster): readonly NodeName[] {
  const names = roster === null ? listed : namesOf(roster);
  const isSame = names.length === listed.length && names.every((name) => listed.includes(name));
  return isSame ? listed : names;
}

/**
 * Rejects a store that was admitted under another node's name, so that a copy cannot vote twice.
 * @throws QuorateError QUORATE_UNSAFE
 */
export function checkOwnName(node: NodeName, { storeId, roster, learners }: StoredIdentity): void {
  const stores = { ...roster, ...learners };
  if (roster === null || stores[node] === storeId) return;
  const owner = Object.keys(stores).find((name) => stores[name] === storeId);
  if (owner === undefined) return; // a removed store is reported elsewhere
  const message =
    `this store belongs to ${owner}, but \`node\` in quorate.yaml is ${node}. ` +
    `Set \`node\` to ${owner}, or give ${node} its own data directory`;
  throw new QuorateError("QUORATE_UNSAFE", message, { details: { node, owner } });
}

/** Returns the nodes that the membership service knows of but that are missing from `listed`. */
export function unlistedNodes(
  report: MembershipReport | null,
  listed: readonly NodeName[],
): readonly NodeName[] {
  if (report === null) return [];
  const known = [...report.peers.map(({ node }) => node), ...(report.strangers ?? [])];
  return known.filter((name) => !listed.includes(name)).sort();
}

/** Returns a warning if the configured list differs from the members, otherwise an empty string. */
export function listWarning(
  node: NodeName,
  { listed, members }: { listed: readonly NodeName[]; members: readonly NodeName[] },
): string {
  const missing = members.filter((name) => !listed.includes(name)).sort();
  const extra = listed.filter((name) => !members.includes(name)).sort();
  const differences = [
    ...(missing.length === 0 ? [] : [`lacks ${missing.join(", ")}`]),
    ...(extra.length === 0 ? [] : [`lists non-members (${extra.join(", ")})`]),
  ];
  if (differences.length === 0) return "";
  return (
    `\`nodes\` in quorate.yaml of ${node} ${differences.join(" and ")}. Voting is not affected: ` +
    `the members are ${[...members].sort().join(", ")}. List exactly these nodes, then ` +
    `reload the services on ${node}`
  );
}
