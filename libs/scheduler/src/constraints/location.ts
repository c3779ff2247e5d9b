/**
 * Reads location constraints and node health, and applies them to the score tables (see
 * libs/scheduler/rules/2-assignment.md C3 to C8, G4).
 */
import { type XmlElement, compilePattern, parseScore, parseWord, readMeta } from "@quorate/cib";
import { attributesFor, placedParts } from "../model/bundle.ts";
import type { Cluster, LocationConstraint } from "../model/cluster.ts";
import { nodeContext } from "../model/cluster.ts";
import { plainContext, noteRecheck } from "../model/cluster.ts";
import { findNode } from "../model/find-node.ts";
import { inNameOrder } from "../model/sort-by-name.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { topOf } from "../model/resource.ts";
import { parseRole } from "../model/role.ts";
import { DISCOVERY } from "../model/score-table.ts";
import type { Discovery, ScoreTable } from "../model/score-table.ts";
import { addScores } from "../model/score.ts";
import { resourceParameters } from "../read/operations.ts";
import { anyRulePasses, expand, rulePasses } from "../read/rules.ts";
import type { RuleContext } from "../read/rules.ts";
import type { Role } from "../types.ts";
import { expandReference, findConstrained, readSetsOf } from "./constrained-resources.ts";

/**
 * Adds node health scores as a location constraint for every top-level resource. Location
 * constraints are applied in reverse order, so these constraints, which are created first, are
 * applied last.
 */
export function addHealthLocations(cluster: Cluster): void {
  const { strategy, ...health } = cluster.options.health;
  if (strategy === "none") return;
  for (const node of cluster.nodes) {
    let sum = health.base;
    for (const [name, value] of inNameOrder(node.attributes))
      if (name.startsWith("#health")) sum = addScores(sum, parseScore(value, health));
    if (sum === 0) continue;
    for (const resource of cluster.resources) {
      if (sum < 0 && readMeta("allow-unhealthy-nodes", resource.meta.get("allow-unhealthy-nodes")))
        continue;
      cluster.locations.push({
        id: strategy,
        resource,
        scores: [{ node, score: sum }],
        role: "Unknown",
        discovery: DISCOVERY.always,
        text: `health of ${node.name} (${node.health})`,
      });
    }
  }
}

export function readLocation(cluster: Cluster, element: XmlElement): void {
  if (!lifetimePasses(cluster, element)) return;
  const { rsc, "rsc-pattern": pattern } = element.attributes;
  const role = element.attributes["role"];
  if (pattern !== undefined) {
    readPattern(cluster, element, pattern);
    return;
  }
  const sets = readSetsOf(cluster, element);
  if (sets.length > 0) {
    for (const set of sets) {
      for (const resource of set.resources) {
        addLocation(cluster, element, resource, {
          role: set.element.attributes["role"] ?? role,
          score: set.element.attributes["score"],
          submatches: [],
        });
      }
    }
    return;
  }
  for (const id of rsc === undefined ? [] : expandReference(cluster, rsc).ids) {
    const resource = findConstrained(cluster, id);
    if (resource !== null)
      addLocation(cluster, element, resource, { role, score: undefined, submatches: [] });
  }
}

export function lifetimePasses(cluster: Cluster, element: XmlElement): boolean {
  const lifetime = element.children.find((item) => item.name === "lifetime");
  return (
    lifetime === undefined ||
    anyRulePasses(
      lifetime,
      plainContext(cluster, (atMs) => noteRecheck(cluster, atMs)),
    )
  );
}

function readPattern(cluster: Cluster, element: XmlElement, pattern: string): void {
  const inverted = pattern.startsWith("!");
  const compiled = compilePattern(inverted ? pattern.slice(1) : pattern);
  if (compiled === null) {
    cluster.warnings.push(
      `Location constraint ${element.attributes["id"] ?? ""}: the pattern ${pattern} cannot be read; the constraint is ignored`,
    );
    return;
  }
  for (const resource of cluster.resources) {
    const match = compiled.match(resource.id);
    if ((match !== null) === inverted) continue;
    addLocation(cluster, element, resource, {
      role: element.attributes["role"],
      score: undefined,
      submatches: match ?? [],
    });
  }
}

interface LocationOptions {
  readonly role: string | undefined;
  readonly score: string | undefined;
  readonly submatches: readonly string[];
}

function addLocation(
  cluster: Cluster,
  element: XmlElement,
  resource: Resource,
  { role: roleText, score: setScore, submatches }: LocationOptions,
): void {
  const { id = "", node: nodeName } = element.attributes;
  const score = setScore ?? element.attributes["score"];
  const role = readRoleFilter(roleText);
  if (role === null) {
    cluster.warnings.push(
      `Location constraint ${id}: the role ${roleText ?? ""} does not exist; the constraint is ignored`,
    );
    return;
  }
  const discovery = readDiscovery(element.attributes["resource-discovery"]);
  if (nodeName !== undefined && score !== undefined) {
    const node = findNode(cluster, nodeName);
    if (node === null) return;
    noteExclusive(resource, discovery);
    cluster.locations.push({
      id,
      resource,
      scores: [{ node, score: parseScore(score) }],
      role,
      discovery,
      text: `location constraint ${id}`,
    });
    return;
  }
  for (const rule of element.children) {
    const resolved = rule.name === "rule" ? cluster.ids.resolve(rule) : null;
    if (resolved !== null)
      addRuleLocation(cluster, { id, rule: resolved, resource, role, discovery, submatches });
  }
}

/**
 * Parses the role of a location constraint. Only Promoted and Stopped restrict the constraint to a
 * role. Any other valid role gives Unknown, which matches every role. Returns null for an invalid
 * role.
 */
function readRoleFilter(text: string | undefined): Role | null {
  if (text === undefined) return "Unknown";
  const role = parseRole(text);
  return role === "Started" || role === "Unpromoted" ? "Unknown" : role;
}

function readDiscovery(text: string | undefined): Discovery {
  return DISCOVERY[parseWord(text, ["never", "exclusive"]) ?? "always"];
}

/**
 * Records that the resource has a constraint with resource-discovery=exclusive. The flag is set
 * even if the constraint's role or rule does not match, in which case the resource is banned from
 * every node.
 */
function noteExclusive(resource: Resource, discovery: Discovery): void {
  if (discovery === DISCOVERY.exclusive) resource.exclusiveDiscovery = true;
}

interface RuleLocation {
  readonly id: string;
  readonly rule: XmlElement;
  readonly resource: Resource;
  readonly role: Role;
  readonly discovery: Discovery;
  readonly submatches: readonly string[];
}

function addRuleLocation(
  cluster: Cluster,
  { id, rule, resource, role: given, discovery, submatches }: RuleLocation,
): void {
  const roleText = rule.attributes["role"];
  const role = roleText === undefined ? given : readRoleFilter(roleText);
  if (role === null) return;
  noteExclusive(resource, discovery);
  const assumed = new Map(
    cluster.assumed.flatMap(({ constraint, onlyFor, name, value }) =>
      constraint === id && (onlyFor === undefined || onlyFor === topOf(resource).id)
        ? [[name, value]]
        : [],
    ),
  );
  const scores: { node: Node; score: number }[] = [];
  for (const node of cluster.nodes) {
    const context = locationContext(cluster, node, resource, submatches);
    const own = attributesFor(resource, node);
    const attribute = (name: string): string | undefined =>
      assumed.get(name) ?? node.attributes.get(name);
    if (!rulePasses(rule, assumed.size === 0 ? context : { ...context, attribute })) continue;
    const values = assumed.size === 0 ? own : new Map([...own, ...assumed]);
    const score = ruleScore(rule, values, submatches);
    if (score !== null) scores.push({ node, score });
  }
  if (scores.length > 0)
    cluster.locations.push({
      id,
      resource,
      scores,
      role,
      discovery,
      text: `location constraint ${id}`,
    });
}

/** Returns null if the node lacks the `score-attribute`, so that the rule has no effect there. */
function ruleScore(
  rule: XmlElement,
  attributes: ReadonlyMap<string, string>,
  submatches: readonly string[],
): number | null {
  const { score, "score-attribute": attribute } = rule.attributes;
  if (score !== undefined) return parseScore(score);
  if (attribute === undefined) return 0;
  const value = attributes.get(expand(attribute, submatches));
  return value === undefined || value === "" ? null : parseScore(value);
}

function locationContext(
  cluster: Cluster,
  node: Node,
  resource: Resource,
  submatches: readonly string[],
): RuleContext {
  const context = nodeContext(cluster, node);
  return {
    ...context,
    submatches,
    parameter: (name) => resourceParameters(cluster, resource, context).get(name),
    meta: (name) => resource.meta.get(name),
  };
}

/** Applies the location constraints in reverse document order. */
export function applyLocations(cluster: Cluster): void {
  for (const constraint of cluster.locations.toReversed())
    applyLocation(constraint, constraint.resource);
}

/** Returns the scores that a later group member would have if it got its group's constraints. */
export function withGroupLocations(
  cluster: Cluster,
  member: Resource,
  own: ScoreTable,
): ScoreTable {
  const scores = own.copy();
  for (const { resource, role, scores: given } of cluster.locations.toReversed()) {
    if (resource !== member.parent || (role !== "Unknown" && role !== member.nextRole)) continue;
    for (const { node, score } of given) scores.add(node.index, score, 0);
  }
  return scores;
}

function applyLocation(constraint: LocationConstraint, resource: Resource): void {
  if (constraint.role !== "Unknown" && constraint.role !== resource.nextRole) return;
  addScoresOf(constraint, resource, 1);
  if (resource.kind === "bundle") {
    for (const part of placedParts(resource)) addScoresOf(constraint, part, 1);
  } else if (resource.kind === "clone") {
    for (const instance of resource.children) applyLocation(constraint, instance);
  } else if (resource.kind === "group") {
    resource.children.forEach((member, position) =>
      addScoresOf(
        constraint,
        member,
        position === 0 || resource.group?.colocated === false ? 1 : 0,
      ),
    );
  }
}

/**
 * Adds the constraint's node scores, multiplied by `factor`. A factor of 0 only marks the nodes as
 * allowed, and is used for all but the first member of a colocated group.
 */
function addScoresOf(constraint: LocationConstraint, resource: Resource, factor: 0 | 1): void {
  for (const { node, score } of constraint.scores) {
    resource.scores.add(node.index, score * factor, 0);
    if (factor === 1)
      resource.terms.push({
        node: node.index,
        term: { source: "location", id: constraint.id, score, text: constraint.text },
      });
    resource.scores.strengthenDiscovery(node.index, constraint.discovery);
  }
  if (constraint.discovery === DISCOVERY.exclusive) resource.exclusiveDiscovery = true;
}
