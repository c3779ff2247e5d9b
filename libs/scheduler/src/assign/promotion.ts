/**
 * Chooses which instances of a promotable clone to promote, after they have been assigned to nodes
 * (see libs/scheduler/rules/2-assignment.md E12, E13, E17, E18).
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster, LocationConstraint } from "../model/cluster.ts";
import type { CloneSettings } from "../model/resource-definition-types.ts";
import { mergeSort } from "../model/merge-sort.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, PromotionState, Resource } from "../model/working-types.ts";
import { leavesOf, mayChange } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { INFINITY, addScores, scoreText } from "../model/score.ts";
import { banEverywhere } from "../read/resources.ts";
import type { Role, ScoreTerm } from "../types.ts";
import { singleAssignedNode } from "./colocation-scores.ts";
import { considerDependent } from "./dependent-preferences.ts";
import { instanceComparison } from "./instance-order.ts";
import { attributeName, promotionScore, unranked } from "./promotion-scores.ts";
import { colocateRole } from "./role-colocation.ts";

/**
 * A clone instance that is a candidate for promotion. If the instance is a group, its role is
 * derived from the roles of its members.
 */
interface Contender {
  readonly instance: Resource;
  readonly promotion: PromotionState;
  /**
   * The instance's assigned node. Null if the instance has no node, or is a group whose members are
   * on different nodes.
   */
  readonly node: Node | null;
}

const UNSET = "no agent or constraint has set a promotion score there";

export function chooseRoles(cluster: Cluster, clone: Resource): void {
  if (clone.clone === null) return;
  const locations = cluster.locations.filter((constraint) => constraint.role === "Promoted");
  const contenders = clone.children.map((instance) =>
    rateInstance(cluster, clone, instance, locations),
  );
  // The `merging` flag keeps colocation chains from looping back into this clone while roles are
  // chosen. During node assignment such loops are allowed.
  clone.merging = true;
  clone.choosesRoles = true;
  addClonePreferences(cluster, clone, contenders);
  const compareInstances = instanceComparison(cluster, clone);
  const sorted = mergeSort(
    contenders,
    (a, b) =>
      b.promotion.index - a.promotion.index ||
      rank(roleOf(b.instance)) - rank(roleOf(a.instance)) ||
      compareInstances(a.instance, b.instance),
  );
  clone.merging = false;
  clone.children = sorted.map(({ instance }) => instance);
  promoteBest(cluster, clone, clone.clone, sorted);
}

function addPromotionTerm(promotion: PromotionState, term: ScoreTerm): void {
  promotion.priority = addScores(promotion.priority, term.score);
  promotion.terms.push(term);
}

/** Returns the instance's current role. For a group, returns the highest role among the members. */
function roleOf(instance: Resource): Role {
  return highest(leavesOf(instance).map((leaf) => leaf.role));
}

function nextRoleOf(instance: Resource): Role {
  return highest(leavesOf(instance).map((leaf) => leaf.nextRole));
}

function highest(roles: readonly Role[]): Role {
  return roles.reduce((a, b) => (rank(b) > rank(a) ? b : a), "Unknown");
}

/**
 * Computes the instance's promotion priority on its assigned node, from the node attribute,
 * Promoted-role location constraints and colocations.
 */
function rateInstance(
  cluster: Cluster,
  clone: Resource,
  instance: Resource,
  locations: readonly LocationConstraint[],
): Contender {
  // Treat Started members as Unpromoted, but only if no member of the instance has a higher role
  // than Started.
  if (roleOf(instance) === "Started")
    for (const leaf of leavesOf(instance)) if (leaf.role === "Started") leaf.role = "Unpromoted";
  const promotion = instance.promotion ?? unranked(instance);
  instance.promotion = promotion;
  const node = singleAssignedNode(instance);
  const contender = { instance, promotion, node };
  if (node === null) return contender;
  const nextRole = nextRoleOf(instance);
  setStart(contender, nextRole, promotionScore(cluster, clone, instance, node));
  for (const constraint of locations) {
    if (
      constraint.resource !== instance &&
      constraint.resource !== clone &&
      constraint.resource !== clone.parent
    )
      continue;
    const match = constraint.scores.find((one) => one.node === node);
    if (match !== undefined)
      addPromotionTerm(promotion, {
        source: "location",
        id: constraint.id,
        score: match.score,
        text: constraint.text,
      });
  }
  for (const colocation of asDependent(instance)) colocateRole(cluster, instance, colocation);
  promotion.index = nextRole === "Promoted" ? INFINITY : promotion.priority;
  return contender;
}

function setStart({ instance, promotion }: Contender, nextRole: Role, score: number | null): void {
  if (nextRole === "Promoted") return;
  promotion.terms.length = 0;
  if (nextRole === "Unknown" || nextRole === "Started") {
    promotion.priority = score ?? -1;
    promotion.terms.push({
      source: "promotion",
      id: attributeName(instance),
      score: promotion.priority,
      text: score === null ? UNSET : `its promotion score there is ${score}`,
    });
  } else {
    promotion.priority = -INFINITY;
    promotion.terms.push({
      source: "target-role",
      id: "target-role",
      score: -INFINITY,
      text: "it must stay unpromoted",
    });
  }
}

/**
 * Adds the clone's own node scores to the promotion ranking. These scores come from location
 * constraints without a role and from the resources colocated with the Promoted role.
 */
function addClonePreferences(
  cluster: Cluster,
  clone: Resource,
  contenders: readonly Contender[],
): void {
  for (const { promotion, node } of contenders) {
    if (promotion.index >= 0 && node !== null)
      clone.scores.add(node.index, promotion.index, node.baseScore);
  }
  for (const colocation of asPrimary(clone))
    if (colocation.primaryRole === "Promoted") considerDependent(cluster, clone, colocation);
  const ticket = cluster.promotionTickets.get(clone);
  if (ticket !== undefined) banEverywhere(cluster, clone, ticket);
  for (const { instance, promotion, node } of contenders) {
    if (ticket !== undefined) promotion.terms.push(ticket);
    if (!mayChange(instance) && nextRoleOf(instance) === "Promoted") promotion.index = INFINITY;
    else if (promotion.index >= 0 && node !== null)
      promotion.index = indexOnNode(clone, node, promotion);
  }
}

/**
 * Returns the clone's score on the node, and records the contributions to that score in
 * `promotion`, so that the score can be explained later.
 */
function indexOnNode(clone: Resource, node: Node, promotion: PromotionState): number {
  const index = clone.scores.get(node.index);
  let known = promotion.index;
  for (const { node: number, term } of clone.terms) {
    if (number !== node.index || term.score === 0) continue;
    promotion.terms.push(term);
    known = addScores(known, term.score);
  }
  const rest = index - known;
  if (rest !== 0 && Math.abs(index) < INFINITY)
    promotion.terms.push({
      source: "promotion",
      id: clone.id,
      score: rest,
      text: "scores of other instances on the same node",
    });
  return index;
}

/**
 * Promotes the best-ranked instances, up to promoted-max. The remaining instances run unpromoted.
 */
function promoteBest(
  cluster: Cluster,
  clone: Resource,
  settings: CloneSettings,
  sorted: readonly Contender[],
): void {
  const perNode = new Map<Node, number>();
  let promoted = 0;
  for (const contender of sorted) {
    const { promotion, node } = contender;
    const obstacle =
      promotion.index < 0
        ? lowest(promotion)
        : promoted >= settings.promotedMax && mayChange(clone)
          ? `promoted-max is ${settings.promotedMax} and other instances outrank ` +
            `its promotion score of ${scoreText(promotion.index)}`
          : obstacleTo(cluster, clone, contender, node === null ? 0 : (perNode.get(node) ?? 0));
    promotion.obstacle = obstacle;
    if (obstacle === null && node !== null) {
      promoted++;
      perNode.set(node, (perNode.get(node) ?? 0) + 1);
      setRole(
        contender,
        "Promoted",
        `it is promoted on ${node.name}: its promotion score ${scoreText(promotion.index)} is among the best`,
      );
    } else {
      setRole(
        contender,
        node === null ? "Stopped" : "Unpromoted",
        `it is not promoted: ${obstacle ?? "it does not run"}`,
      );
    }
  }
}

function lowest({ index, terms }: PromotionState): string {
  const worst = terms.toSorted((a, b) => a.score - b.score)[0];
  const score = `its promotion score is ${scoreText(index)}`;
  // An unset score counts as -1. Any other score of the agent needs no explanation
  const isPlain = worst?.source === "promotion" && worst.score === index && worst.text !== UNSET;
  return worst === undefined || isPlain ? score : `${score}: ${worst.text}`;
}

/**
 * Returns the reason why the instance, or one of its group members, cannot be promoted. Returns
 * null if nothing prevents the promotion.
 */
function obstacleTo(
  cluster: Cluster,
  clone: Resource,
  { instance, promotion, node }: Contender,
  there: number,
): string | null {
  for (const member of instance.children) {
    // The colocations of a group's role count for its first member too.
    const follows = member === instance.children[0] || instance.group?.colocated === false;
    const obstacle = obstacleOf(cluster, clone, member, {
      node: member.assigned,
      priority: addScores(member.settings.priority, follows ? promotion.colocated : 0),
      there,
    });
    if (obstacle !== null) return `${member.id} cannot be promoted: ${obstacle}`;
  }
  return obstacleOf(cluster, clone, instance, { node, priority: promotion.priority, there });
}

interface Candidacy {
  readonly node: Node | null;
  readonly priority: number;
  /** The number of instances already chosen for promotion on the candidate's node. */
  readonly there: number;
}

function obstacleOf(
  cluster: Cluster,
  clone: Resource,
  resource: Resource,
  { node, priority, there }: Candidacy,
): string | null {
  if (node === null) return "it does not run";
  const isPromoted = roleOf(resource) === "Promoted";
  if (!mayChange(resource))
    return isPromoted ? null : `it is ${resource.pinned ? "held" : "not managed"}`;
  if (priority < 0) return `its priority is ${scoreText(priority)}`;
  if (!isAvailable(node)) return `${node.name} is unavailable`;
  const container = node.kind === "guest" ? (node.connection?.container ?? null) : null;
  if (container !== null && container.assigned === null)
    return `${container.id}, which hosts ${node.name}, is not running`;
  if (!clone.scores.has(node.index)) return `${clone.id} is not allowed on ${node.name}`;
  if (there >= (clone.clone?.promotedNodeMax ?? 0) && mayChange(clone))
    return `promoted-node-max is ${clone.clone?.promotedNodeMax ?? 0}`;
  const frozen = !cluster.haveQuorum && cluster.options.noQuorumPolicy === "freeze" && !isPromoted;
  return frozen ? "the cluster has no quorum and no-quorum-policy is freeze" : null;
}

function setRole({ instance, promotion }: Contender, role: Role, choice: string): void {
  promotion.choice = choice;
  instance.nextRole = role;
  for (const leaf of leavesOf(instance)) {
    if (role !== "Promoted") leaf.nextRole = leaf.assigned === null ? "Stopped" : "Unpromoted";
    else if (leaf.nextRole === "Unknown") leaf.nextRole = role;
  }
}
