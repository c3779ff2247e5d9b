/**
 * Recognises the differences from Pacemaker 3.0.0 that are deliberate. A difference counts as
 * deliberate only if both conditions hold:
 *
 * 1. The CIB and Pacemaker's own decision show the situation for which a rule exists, and the
 *    difference involves a resource or node in that situation. This rejects a rule that fires
 *    where it should not.
 * 2. Without those rules, the scheduler agrees with Pacemaker at every level. This rejects any
 *    other difference in the same case.
 */
import type { XmlElement } from "@quorate/cib";
import { child, children, descendants, isTrue, parseScore, parseXml } from "@quorate/cib";
import type { DeliberateRule } from "../src/model/deliberate-rules.ts";
import { DELIBERATE_RULES, withoutRules } from "../src/model/deliberate-rules.ts";
import { differences } from "./compare.ts";
import type { KitDecision } from "./conformance-format.ts";

interface Evidence {
  readonly cib: XmlElement;
  readonly pacemaker: KitDecision;
}

/** For each rule, returns the names of the primitives or nodes that are in its situation. */
const SUBJECTS: Readonly<Record<DeliberateRule, (evidence: Evidence) => readonly string[]>> = {
  "blocked-instance": blockedClones,
  "cloned-group": displacedClonedGroups,
  "inherited-colocations": ({ cib }) =>
    elements(cib, "group", "clone", "bundle")
      .filter((whole) => inheritsSeveralColocations(cib, whole))
      .flatMap((whole) => [whole, ...colocatedWith(cib, whole)])
      .flatMap(primitiveIds),
  "interleaved-apart": ({ cib }) =>
    interleaved(cib)
      .filter((whole) => constraintsOf(cib, whole, "rsc_colocation").some(hasNegativeScore))
      .flatMap(primitiveIds),
  "interleaved-node-max": ({ cib }) =>
    interleaved(cib)
      .filter((whole) => isColocatedWithNodeMax(cib, whole))
      .flatMap(primitiveIds),
  "interleaved-unpaired": ({ cib }) =>
    interleaved(cib)
      .filter((whole) => constraintsOf(cib, whole, "rsc_order", "rsc_colocation").length > 0)
      .flatMap(primitiveIds),
  "migration-spares": ({ cib }) =>
    valuesOf(cib, "multiple-active").some((value) => value === "block" || value === "stop_only")
      ? elements(cib, "lrm_resource")
          .filter((history) =>
            children(history).some((result) => result.attributes["operation"] === "migrate_to"),
          )
          .map(idOf)
      : [],
  "remote-without-quorum": remoteNodesFencedWithoutQuorum,
  "unexpected-only": ({ cib, pacemaker }) =>
    valuesOf(cib, "multiple-active").includes("stop_unexpected")
      ? Object.entries(pacemaker.before.resources)
          .filter(([, copies]) => copies.filter(({ node }) => node !== null).length > 1)
          .map(([id]) => withoutNumber(id))
      : [],
};

/**
 * Returns the fewest rules that explain the whole difference between Pacemaker's decision and that
 * of `decide`, which runs the scheduler on `xml`. Returns none if the decisions are equal, or if
 * they differ in any other way.
 */
export function deliberateCauses(
  xml: string,
  pacemaker: KitDecision,
  decide: () => KitDecision,
): readonly DeliberateRule[] {
  const parsed = parseXml(xml);
  if (!parsed.ok) return [];
  const lines = differences(pacemaker, decide());
  const candidates = DELIBERATE_RULES.filter((rule) =>
    SUBJECTS[rule]({ cib: parsed.value, pacemaker }).some((name) => mentions(lines, name)),
  );
  const explainsAll = (rules: readonly DeliberateRule[]): boolean =>
    differences(pacemaker, withoutRules(rules, decide)).length === 0;
  return nonEmptySubsets(candidates).find(explainsAll) ?? [];
}

/**
 * Pacemaker cannot start an instance of a clone, or the primary of a promotable clone, in one of
 * the cases of libs/scheduler/rules/3-actions.md U20.
 */
function blockedClones({ cib, pacemaker }: Evidence): readonly string[] {
  const actionsOf = (resource: XmlElement): KitDecision["actions"] =>
    pacemaker.actions.filter((action) =>
      primitiveIds(resource).includes(withoutNumber(String(action["resource"]))),
    );
  // The summary omits the blocked start of a running copy, and shows the stop that it causes
  const isBlocked = (resource: XmlElement): boolean =>
    actionsOf(resource).some(({ blocked, task }) => blocked === true || task === "stop");
  const runsSomewhere = (clone: XmlElement): boolean =>
    actionsOf(clone).some(({ blocked, to }) => blocked !== true && to !== undefined) ||
    Object.entries(pacemaker.after.resources).some(
      ([id, copies]) =>
        primitiveIds(clone).includes(withoutNumber(id)) && copies.some(({ node }) => node !== null),
    );
  const qualifies = (clone: XmlElement): boolean => {
    const isOrdered = constraintsOf(cib, clone, "rsc_order").length > 0;
    // An interleaved order removes the start of an unpaired instance from the summary
    if (isOrdered && interleaved(cib).includes(clone)) return true;
    const partners = colocatedWith(cib, clone);
    const isPromotable = valuesOf(clone, "promotable").some(isTrue);
    if (isPromotable && partners.some(isBlocked)) return true;
    if (!isBlocked(clone)) return false;
    if (runsSomewhere(clone)) return isOrdered || isPromotable || partners.length > 0;
    return child(clone, "group") !== null && partners.some(runsSomewhere);
  };
  return elements(cib, "clone").filter(qualifies).flatMap(primitiveIds);
}

/** Pacemaker takes a running instance of a cloned group off its node. */
function displacedClonedGroups({ cib, pacemaker }: Evidence): readonly string[] {
  const displaced = pacemaker.actions
    .filter(({ from, to }) => from !== undefined && from !== to)
    .map((action) => withoutNumber(String(action["resource"])));
  return elements(cib, "clone")
    .filter((clone) => child(clone, "group") !== null)
    .map(primitiveIds)
    .filter((members) => members.some((id) => displaced.includes(id)))
    .flat();
}

/** Pacemaker fences or unfences a remote node without quorum, while another node is offline. */
function remoteNodesFencedWithoutQuorum({ cib, pacemaker }: Evidence): readonly string[] {
  const { nodes } = pacemaker.before;
  const isAnyOffline = Object.values(nodes).some(({ flags = [] }) => !flags.includes("online"));
  if (isTrue(cib.attributes["have-quorum"] ?? null) || !isAnyOffline) return [];
  return pacemaker.fencing.map(({ node }) => node).filter((name) => nodes[name]?.type === "remote");
}

/** A set or tag may stand for several colocations. */
function inheritsSeveralColocations(cib: XmlElement, whole: XmlElement): boolean {
  const colocations = constraintsOf(cib, whole, "rsc_colocation");
  return colocations.length > 1 || colocatedWith(cib, whole).length > 1;
}

function isColocatedWithNodeMax(cib: XmlElement, whole: XmlElement): boolean {
  const partners = colocatedWith(cib, whole);
  const hasNodeMax = (resource: XmlElement): boolean =>
    valuesOf(resource, "clone-node-max").some((value) => value !== "1");
  return partners.length > 0 && [whole, ...partners].some(hasNodeMax);
}

function interleaved(cib: XmlElement): readonly XmlElement[] {
  return elements(cib, "clone", "bundle").filter((whole) =>
    valuesOf(whole, "interleave").some(isTrue),
  );
}

/** Returns the other top-level resources that share a colocation with the resource. */
function colocatedWith(cib: XmlElement, resource: XmlElement): readonly XmlElement[] {
  const own = constraintsOf(cib, resource, "rsc_colocation");
  return elements(cib, "resources")
    .flatMap((section) => children(section))
    .filter((other) => other !== resource)
    .filter((other) =>
      constraintsOf(cib, other, "rsc_colocation").some((colocation) => own.includes(colocation)),
    );
}

/** Returns the constraints that name the resource or a member, directly or by a set or tag. */
function constraintsOf(
  cib: XmlElement,
  resource: XmlElement,
  ...kinds: readonly string[]
): readonly XmlElement[] {
  const ids = elements(resource, "primitive", "group", "clone", "bundle").map(idOf);
  const tags = elements(cib, "tag").filter((tag) =>
    children(tag).some((reference) => ids.includes(idOf(reference))),
  );
  const names = new Set([...ids, ...tags.map(idOf)]);
  return elements(cib, ...kinds).filter((constraint) =>
    [
      ...["rsc", "with-rsc", "first", "then"].map((side) => constraint.attributes[side] ?? ""),
      ...elements(constraint, "resource_ref").map(idOf),
    ].some((name) => names.has(name)),
  );
}

function hasNegativeScore(constraint: XmlElement): boolean {
  return elements(constraint, constraint.name, "resource_set").some(
    ({ attributes }) => parseScore(attributes["score"] ?? "0") < 0,
  );
}

/** A bundle's own id stands for its containers, addresses and connections. */
function primitiveIds(resource: XmlElement): readonly string[] {
  return elements(resource, "primitive", "bundle").map(idOf);
}

function valuesOf(root: XmlElement, name: string): readonly string[] {
  return elements(root, "nvpair")
    .filter(({ attributes }) => attributes["name"] === name)
    .map(({ attributes }) => attributes["value"] ?? "");
}

/** Includes `root` itself, if it has one of the names. */
function elements(root: XmlElement, ...names: readonly string[]): readonly XmlElement[] {
  return [...new Set([root, ...descendants(root)])].filter(({ name }) => names.includes(name));
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}

function withoutNumber(id: string): string {
  return id.replace(/:\d+$/, "");
}

/** Finds a name also as the start of an instance's id, an action's key or a bundle's part. */
function mentions(lines: readonly string[], name: string): boolean {
  const pattern = new RegExp(`[" ]${RegExp.escape(name)}(?:[":_ ,-]|$)`);
  return lines.some((line) => pattern.test(line));
}

/** Returns the smaller subsets first. */
function nonEmptySubsets<T>(items: readonly T[]): readonly (readonly T[])[] {
  const subsets: T[][] = [[]];
  for (const item of items) subsets.push(...subsets.map((subset) => [...subset, item]));
  return subsets.slice(1).toSorted((a, b) => a.length - b.length);
}
