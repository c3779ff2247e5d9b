/**
 * Who votes: the roster, which the founding of the cluster fixed (bootstrap.ts). The list in the
 * configuration founds a cluster and tells addresses. A voter that counted by a list of its own
 * would find a majority where there is none, so a list that was edited since changes no vote.
 */
import { type NodeName, QuorateError } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { StoredIdentity } from "../io/store-identity.ts";

type Roster = StoredIdentity["roster"];

/** Who belongs to the cluster, as far as a store or another node says. */
export type KnownMembers = Pick<StoredIdentity, "roster" | "learners">;

/** Who votes, as far as this node knows. */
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
   * The configuration has another list. That of the cluster itself may be ahead of who belongs to
   * it.
   */
  list(nodes: readonly NodeName[], isOfCluster: boolean): void {
    this.#listed = nodes;
    this.#isOfCluster = isOfCluster;
  }

  /** Before a cluster is known, who will vote when it is made. */
  get voters(): readonly NodeName[] {
    return votersOf(this.#listed, this.#known.roster);
  }

  /** Members that do not vote yet. */
  get learners(): readonly NodeName[] {
    return Object.keys(this.#known.learners ?? {}).sort();
  }

  /** Null while no cluster is known. One that refused this store counts. */
  get roster(): readonly NodeName[] | null {
    return this.#known.roster === null ? null : namesOf(this.#known.roster);
  }

  /** What is wrong with the configured list; "" when nothing is. */
  get listWarning(): string {
    if (this.#isOfCluster) return "";
    const members = [...this.voters, ...this.learners];
    return listWarning(this.#node, { listed: this.#listed, members });
  }

  /** True when that is news. */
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
 * In the order of the list while it names the same nodes: version 0.1.0 applies the log in that
 * order, and replicas must be equal.
 */
export function votersOf(listed: readonly NodeName[], roster: Roster): readonly NodeName[] {
  const names = roster === null ? listed : namesOf(roster);
  const isSame = names.length === listed.length && names.every((name) => listed.includes(name));
  return isSame ? listed : names;
}

/**
 * A store votes under the name under which it was taken in, and no copy of it under another.
 * @throws QuorateError QUORATE_UNSAFE
 */
export function checkOwnName(node: NodeName, { storeId, roster, learners }: StoredIdentity): void {
  const stores = { ...roster, ...learners };
  if (roster === null || stores[node] === storeId) return;
  const owner = Object.keys(stores).find((name) => stores[name] === storeId);
  if (owner === undefined) return; // it was removed, and says so
  const message =
    `this store is that of ${owner}, and \`node\` in quorate.yaml is ${node}: it would vote in ` +
    `the name of another. Write ${owner} there, or give ${node} the data directory that is its own`;
  throw new QuorateError("QUORATE_UNSAFE", message, { details: { node, owner } });
}

/** Whom membership hears, or knows from a roster of before, though the list does not have them. */
export function unlistedNodes(
  report: MembershipReport | null,
  listed: readonly NodeName[],
): readonly NodeName[] {
  if (report === null) return [];
  const known = [...report.peers.map(({ node }) => node), ...(report.strangers ?? [])];
  return known.filter((name) => !listed.includes(name)).sort();
}

/** What an administrator must know of a list that is not the roster; "" when it is. */
export function listWarning(
  node: NodeName,
  { listed, members }: { listed: readonly NodeName[]; members: readonly NodeName[] },
): string {
  const missing = members.filter((name) => !listed.includes(name)).sort();
  const extra = listed.filter((name) => !members.includes(name)).sort();
  const differences = [
    ...(missing.length === 0 ? [] : [`lacks ${missing.join(", ")}`]),
    ...(extra.length === 0 ? [] : [`has ${extra.join(", ")}, not of this cluster`]),
  ];
  if (differences.length === 0) return "";
  return (
    `\`nodes\` in quorate.yaml of ${node} ${differences.join(" and ")}. This changes no vote: ` +
    `${[...members].sort().join(", ")} belong to the cluster. Write these there, and ` +
    `reload the services of ${node}`
  );
}
