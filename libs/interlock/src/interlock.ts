/**
 * Decides whether one action may be sent now. Pure, and independent of the scheduler, so that a
 * wrong plan does no harm. Source: docs/internals/interlock.md.
 *
 * Rule 1: no copy or primary too many.
 * Rule 2: nothing is stopped or demoted under a user on the same node. A user that is only ordered
 * after a copy does not hold its recovery from a crash.
 */
import type { XmlElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { protectedUsesOf } from "./former-uses.ts";
import {
  isPingNode,
  isUniqueClone,
  leavesOrphansRunning,
  limitOf,
  requiresFencing,
} from "./limits.ts";
import type { PossibleCopy, Refusal, Role } from "./refusal.ts";
import { areTied } from "./ties.ts";
import type { Use } from "./uses.ts";

/** An operation, with the node that runs it. */
export interface Step {
  readonly task: string;
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The steps of a migration have `migrate_source` and `migrate_target`. */
  readonly meta?: Readonly<Record<string, string>>;
}

export interface Facts {
  /** The `configuration` section of the CIB. */
  readonly configuration: XmlElement;
  /** Returns all copies that a primitive may have, in the highest role that each may have. */
  readonly copiesOf: (primitive: ResourceId) => readonly PossibleCopy[];
  /** Returns the stops and demotions that were sent, and have no result yet. */
  readonly ending: () => readonly Step[];
  readonly isLost: (node: NodeName) => boolean;
  /** True if the node still runs although a fencing was confirmed. */
  readonly hasSurvivedFencing?: (node: NodeName) => boolean;
  /**
   * True if a monitor has found the copy not running, and the step's failure would fence no node.
   */
  readonly recoversCrash?: (step: Step) => boolean;
}

export class Interlock {
  readonly #facts: Facts;

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  /** Returns null if the step may be sent. */
  check(step: Step): Refusal | null {
    return this.checkCopies(step) ?? this.checkUsers(step);
  }

  /** Rule 1. Checks only the count that the step raises. */
  checkCopies(step: Step): Refusal | null {
    const gain = gainOf(step);
    if (gain === null) return null;
    const isStarted = gain.role === "promoted" && this.#roleOf(step) !== null;
    const holders =
      this.#unprobedUnder(step) ??
      this.#onFencingSurvivors(step) ??
      (gain.role === "promoted" ? this.#rivals(step, gain) : null) ??
      (isStarted ? null : this.#rivals(step, { ...gain, role: "started" }));
    return holders === null ? null : refusal("copies", step, holders);
  }

  /** Rule 2. A user also stays down until the stop or demotion underneath has ended. */
  checkUsers(step: Step): Refusal | null {
    const gain = gainOf(step);
    const holders = gain === null ? this.#holdingUsersOf(step) : this.#endingUnder(gain);
    return holders.length === 0 ? null : refusal("users", step, holders);
  }

  /** Returns the users that a stop or demotion would harm, each with the role that it must leave. */
  usersOf(step: Step): readonly PossibleCopy[] {
    return this.usesEndedBy(step).flatMap(({ users, userRole }) =>
      users
        .filter((user) => user !== primitiveOf(step))
        .flatMap((user) => this.#holdersOf(user))
        .filter((one) => one.node === step.node && has(one, userRole))
        .map((one) => ({ ...one, role: userRole })),
    );
  }

  /** Returns the uses that nothing serves after a stop or demotion. */
  usesEndedBy(step: Step): readonly Use[] {
    const role = step.task === "stop" || step.task === "demote" ? this.#roleOf(step) : null;
    if (role === null) return [];
    return protectedUsesOf(this.#facts.configuration, primitiveOf(step)).filter(
      (use) => has({ role }, use.role) && ends(step, use.role) && !this.#hasSubstitute(step, use),
    );
  }

  #holdingUsersOf(step: Step): readonly PossibleCopy[] {
    const { configuration, recoversCrash } = this.#facts;
    const users = this.usersOf(step);
    if (users.length === 0 || recoversCrash?.(step) !== true || this.#isGaining(step)) return users;
    return users.filter((user) => areTied(configuration, primitiveOf(step), primitiveOf(user)));
  }

  /** True if a granted operation of the copy is in progress, which outdates a monitor's answer. */
  #isGaining(step: Step): boolean {
    const own = this.#holdersOf(primitiveOf(step)).filter((one) => actsOn(step, one));
    return own.some(({ basis }) => basis === "granted");
  }

  /** Until its probe, a copy on the start's own node may run under other parameters. */
  #unprobedUnder(step: Step): readonly PossibleCopy[] | null {
    if (step.task !== "start") return null;
    const own = this.#copiesOf(primitiveOf(step)).filter((one) => actsOn(step, one));
    const unprobed = own.filter(({ basis }) => basis === "unprobed");
    return unprobed.length === 0 ? null : unprobed;
  }

  /** The cluster has acted as if these copies had ended, so it starts no further one. */
  #onFencingSurvivors(step: Step): readonly PossibleCopy[] | null {
    const { hasSurvivedFencing } = this.#facts;
    if (hasSurvivedFencing === undefined || !["start", "promote"].includes(step.task)) return null;
    const copies = this.#copiesOf(primitiveOf(step)).filter(({ node }) => hasSurvivedFencing(node));
    return copies.length === 0 ? null : copies;
  }

  /** Returns the copies that leave no room for `gain`, or null if there is room. */
  #rivals({ task, meta }: Step, gain: PossibleCopy): readonly PossibleCopy[] | null {
    const { configuration } = this.#facts;
    const primitive = primitiveOf(gain);
    const { isCloned, total, perNode } = limitOf(configuration, primitive, gain.role);
    const isUnique = gain.resource !== primitive;
    const isAnonymous = isCloned && !isUnique;
    const isSame = (one: PossibleCopy): boolean =>
      isAnonymous || one.resource === gain.resource || one.basis === "uncovered";
    const isOrphan = (one: PossibleCopy): boolean =>
      !isSame(one) && (!isUnique || !(numberOf(one) < total || gain.role === "promoted"));
    // The two ends of a migration count as one, but only for its own steps
    const isMigration = task.startsWith("migrate_");
    const own = [gain.node, ...(isMigration ? [meta?.["migrate_source"]] : [])];
    const isOwn = (one: PossibleCopy): boolean =>
      isSame(one) && own.includes(one.node) && !(isMigration && one.basis === "granted");
    const others = this.#copiesOf(primitive)
      .filter((one) => has(one, gain.role) && !isOwn(one))
      .filter((one) => one.basis !== "uncovered" || !isPingNode(configuration, one.node))
      .filter((one) => !isOrphan(one) || !leavesOrphansRunning(configuration));
    if (isAnonymous && others.length > 0 && isUniqueClone(configuration, primitive)) return others;
    if (!isUnique) return countOf(others, "node") < total ? null : others;

    const twins = others.filter(isSame);
    if (twins.length > 0) return twins;
    if (countOf(others, "resource") >= total) return others;
    // Two instances could not change places if each waited for the other to leave
    const local = isMigration ? [] : others.filter(({ node }) => node === gain.node);
    return countOf(local, "resource") < perNode ? null : local;
  }

  #endingUnder(user: PossibleCopy): readonly PossibleCopy[] {
    const concernsUser = ({ users, userRole }: Use): boolean =>
      has(user, userRole) && users.includes(primitiveOf(user));
    return this.#facts
      .ending()
      .filter((step) => step.node === user.node && this.usesEndedBy(step).some(concernsUser))
      .map(({ resource, node }) => ({ resource, node, role: "started", basis: "active" }));
  }

  /** True if another instance on the node, or an alternative, will still serve. */
  #hasSubstitute(step: Step, { role, alternatives }: Use): boolean {
    const { ending, isLost } = this.#facts;
    const siblings = this.#holdersOf(primitiveOf(step)).filter(({ node }) => node === step.node);
    return [...siblings, ...alternatives.flatMap((id) => this.#holdersOf(id))]
      .filter((one) => one.basis === "active" && has(one, role) && !isLost(one.node))
      .filter((one) => one.hasFailed !== true && !actsOn(step, one))
      .some((one) => !ending().some((other) => actsOn(other, one) && ends(other, role)));
  }

  #roleOf(step: Step): Role | null {
    const own = this.#holdersOf(primitiveOf(step)).filter((one) => actsOn(step, one));
    if (own.length === 0) return null;
    return own.some(({ role }) => role === "promoted") ? "promoted" : "started";
  }

  #copiesOf(primitive: ResourceId): readonly PossibleCopy[] {
    const { configuration, copiesOf, isLost } = this.#facts;
    return copiesOf(primitive).filter(
      ({ node, source }) => !isLost(source ?? node) || requiresFencing(configuration, primitive),
    );
  }

  /** Returns the copies that the ledger has. */
  #holdersOf(primitive: ResourceId): readonly PossibleCopy[] {
    const copies = this.#copiesOf(primitive);
    return copies.filter(({ basis }) => basis === "active" || basis === "granted");
  }
}

/** Returns the copy that the step may create or promote, or null. */
export function gainOf({ task, resource, node, meta }: Step): PossibleCopy | null {
  const copy = { resource, node, role: "started", basis: "granted" } as const;
  if (task === "start" || task === "migrate_from") return copy;
  if (task === "migrate_to") return { ...copy, node: meta?.["migrate_target"] ?? node };
  return task === "promote" ? { ...copy, role: "promoted" } : null;
}

function refusal(
  rule: Refusal["rule"],
  { task, resource, node }: Step,
  holders: readonly PossibleCopy[],
): Refusal {
  return { rule, task, resource, node, holders };
}

function has({ role }: Pick<PossibleCopy, "role">, wanted: Role): boolean {
  return wanted === "started" || role === "promoted";
}

function ends({ task }: Step, role: Role): boolean {
  return task === "stop" || (task === "demote" && role === "promoted");
}

/** A copy keeps its number for a while after its clone has ceased to be unique. */
function actsOn(step: Step, copy: PossibleCopy): boolean {
  return step.node === copy.node && [copy.resource, primitiveOf(copy)].includes(step.resource);
}

function countOf(copies: readonly PossibleCopy[], key: "node" | "resource"): number {
  return new Set(copies.map((one) => one[key])).size;
}

function primitiveOf({ resource }: Pick<Step, "resource">): ResourceId {
  return resource.replace(/:\d+$/, "");
}

/** Returns the instance number, or NaN. */
function numberOf({ resource }: PossibleCopy): number {
  return Number(/:(\d+)$/.exec(resource)?.[1]);
}
