/**
 * Works out on which nodes the location constraints allow a fence device to run. Those nodes are
 * expected to be able to reach the device. Only constraints on node names are evaluated, because
 * the result of a rule on attributes or time can change at any moment. Source: Pacemaker Explained,
 * "Deciding Which Nodes a Resource Can Run On".
 */
import {
  INFINITY_SCORE,
  type XmlElement,
  addScores,
  attribute,
  child,
  children,
  clusterValue,
  compilePattern,
  findById,
  makeCib,
  memoized,
  parseScore,
  readTags,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { coversNode, hasDynamicHosts } from "./devices-for-node.ts";

/** Warns if the device may run on no node, or only on a node that it is supposed to fence. */
export function placementProblems(
  root: XmlElement,
  { device, element }: { readonly device: FenceDevice; readonly element: XmlElement },
  nodes: readonly NodeName[],
): readonly string[] {
  const placement = nodes.length < 2 ? null : placementOf(root, element, nodes);
  if (placement === null) return [];
  const [only, ...others] = placement.nodes;
  const by = placement.constraints.length === 0 ? "" : ` (${placement.constraints.join(", ")})`;
  if (only === undefined) {
    return [
      `may run on no node${by}, so it is not monitored. ` +
        "Allow it on the nodes that can reach it",
    ];
  }
  if (others.length > 0 || !coversNode(device, only) || hasDynamicHosts(device)) return [];
  return [
    `may run only on ${only}${by}, which it is supposed to fence. If ${only} is lost, ` +
      "no other node is known to reach the device. Allow it on another node that can",
  ];
}

/**
 * Returns the members of `nodes` on which location constraints allow the device to run. Returns all
 * of `nodes` if the constraints cannot be evaluated.
 */
export function nodesAllowedFor(
  root: XmlElement,
  deviceId: string,
  nodes: readonly NodeName[],
): readonly NodeName[] {
  const configuration = child(root, "configuration");
  const element = configuration === null ? null : findById(configuration, deviceId);
  return (element === null ? null : placementOf(root, element, nodes))?.nodes ?? nodes;
}

/**
 * Returns the members of `nodes` that a constraint bans from the device with the score -INFINITY.
 * Constraints that depend on anything other than node names are ignored.
 */
export function nodesBannedFrom(
  root: XmlElement,
  device: XmlElement,
  nodes: readonly NodeName[],
): readonly NodeName[] {
  const all = locationsOf(root, device, nodes);
  return nodes.filter((node) =>
    all.some(({ scores }) => (scores?.get(node) ?? 0) <= -INFINITY_SCORE),
  );
}

interface DevicePlacement {
  readonly nodes: readonly NodeName[];
  /** Ids of the location constraints that apply to the device. */
  readonly constraints: readonly string[];
}

type Scores = ReadonlyMap<NodeName, number>;

/**
 * Works out where the device may run. Returns null if a constraint depends on anything other than
 * node names.
 */
function placementOf(
  root: XmlElement,
  device: XmlElement,
  nodes: readonly NodeName[],
): DevicePlacement | null {
  const all = locationsOf(root, device, nodes);
  const scores = new Map<NodeName, number>();
  for (const { scores: own } of all) {
    if (own === null) return null;
    for (const [node, score] of own) scores.set(node, addScores(scores.get(node) ?? 0, score));
  }
  const isOpen = clusterValue(makeCib(root), "symmetric-cluster");
  const allowed = nodes.filter((node) => (scores.get(node) ?? (isOpen ? 0 : -1)) >= 0);
  return { nodes: allowed, constraints: all.map(({ id }) => id) };
}

interface DeviceLocation {
  readonly id: string;
  /** Null if the constraint cannot be evaluated. */
  readonly scores: Scores | null;
}

/** By configuration, because the health rules ask about every device after each result. */
const matchesIn = memoized(() => new WeakMap<XmlElement, readonly Match[]>());

interface Match {
  readonly constraint: XmlElement;
  readonly matched: NonNullable<ReturnType<typeof matchConstraint>>;
}

/** Returns the device's location constraints. */
function locationsOf(
  root: XmlElement,
  device: XmlElement,
  nodes: readonly NodeName[],
): readonly DeviceLocation[] {
  const configuration = child(root, "configuration");
  const section = configuration === null ? null : child(configuration, "constraints");
  if (configuration === null || section === null) return [];
  const known = matchesIn(configuration);
  if (!known.has(device)) known.set(device, matchesOf(section, namesOf(configuration, device)));
  return known.get(device)!.map(({ constraint, matched }) => ({
    id: attribute(constraint, "id") ?? "",
    scores: readScores(configuration, constraint, { ...matched, nodes }),
  }));
}

function matchesOf(constraints: XmlElement, names: Names): readonly Match[] {
  return children(constraints, "rsc_location").flatMap((constraint) => {
    const matched = matchConstraint(constraint, names);
    return matched === null ? [] : { constraint, matched };
  });
}

interface Names {
  /**
   * Id of the top-level resource (the device, or its group or clone). `rsc-pattern` is matched
   * against this id.
   */
  readonly top: string;
  /**
   * All ids by which a constraint can refer to the device: its own, its parents', and their tags.
   */
  readonly all: ReadonlySet<string>;
}

function namesOf(configuration: XmlElement, device: XmlElement): Names {
  const resources = child(configuration, "resources");
  const path = resources === null ? [] : (pathTo(resources, device)?.slice(1) ?? []);
  const ids = path.map((element) => attribute(element, "id") ?? "");
  const tagged = [...readTags(configuration)].flatMap(([tag, names]) =>
    names.some((name) => ids.includes(name)) ? [tag] : [],
  );
  return { top: ids[0] ?? "", all: new Set([...ids, ...tagged]) };
}

/**
 * Returns the elements from `holder` down to `wanted`, inclusive, or null if `wanted` is not a
 * descendant.
 */
function pathTo(holder: XmlElement, wanted: XmlElement): readonly XmlElement[] | null {
  if (holder === wanted) return [holder];
  for (const element of holder.children) {
    const path = pathTo(element, wanted);
    if (path !== null) return [holder, ...path];
  }
  return null;
}

/**
 * Matches a location constraint against the device. Returns null if the constraint does not apply.
 * The returned `score` is null if the scores are set on the constraint's rules instead.
 */
function matchConstraint(
  constraint: XmlElement,
  { top, all }: Names,
): { readonly score: string | null } | null {
  const score = attribute(constraint, "score");
  const pattern = attribute(constraint, "rsc-pattern");
  if (pattern !== null) {
    const isInverted = pattern.startsWith("!");
    const match = compilePattern(isInverted ? pattern.slice(1) : pattern)?.match(top);
    return match === undefined || (match === null) !== isInverted ? null : { score };
  }
  const refersToDevice = (element: XmlElement, name: string): boolean =>
    all.has(attribute(element, name) ?? "");
  if (refersToDevice(constraint, "rsc")) return { score };
  const set = children(constraint, "resource_set").find((one) =>
    children(one, "resource_ref").some((reference) => refersToDevice(reference, "id")),
  );
  return set === undefined ? null : { score: attribute(set, "score") ?? score };
}

function readScores(
  configuration: XmlElement,
  constraint: XmlElement,
  { score, nodes }: { readonly score: string | null; readonly nodes: readonly NodeName[] },
): Scores | null {
  if (child(constraint, "lifetime") !== null) return null;
  // A fence device only has the Started role, so constraints on other roles do not apply.
  if (!["started", ""].includes(attribute(constraint, "role")?.toLowerCase() ?? ""))
    return new Map();
  const node = attribute(constraint, "node");
  if (node !== null && score !== null) return new Map([[node, parseScore(score)]]);
  const scores = new Map<NodeName, number>();
  for (const written of children(constraint, "rule")) {
    const rule = findById(configuration, attribute(written, "id-ref") ?? "") ?? written;
    const ruleScore = attribute(rule, "score");
    if (ruleScore === null) return null;
    for (const name of nodes) {
      const holds = passes(rule, name);
      if (holds === null) return null;
      if (holds) scores.set(name, addScores(scores.get(name) ?? 0, parseScore(ruleScore)));
    }
  }
  return scores;
}

/** Evaluates the rule for the node. Returns null if the rule depends on more than the node name. */
function passes(rule: XmlElement, node: NodeName): boolean | null {
  const parts = rule.children.map((part) =>
    part.name === "rule" ? passes(part, node) : isNamed(part, node),
  );
  if (parts.includes(null)) return null;
  const isEither = attribute(rule, "boolean-op")?.toLowerCase() === "or";
  return isEither ? parts.includes(true) : !parts.includes(false);
}

function isNamed(expression: XmlElement, node: NodeName): boolean | null {
  if (expression.name !== "expression" || attribute(expression, "attribute") !== "#uname") {
    return null;
  }
  const isSame = attribute(expression, "value")?.toLowerCase() === node.toLowerCase();
  const operation = attribute(expression, "operation");
  if (operation === "eq") return isSame;
  return operation === "ne" ? !isSame : null;
}
