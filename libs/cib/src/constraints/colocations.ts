/** The typed model of colocation constraints. It reads them as the scheduler does. */
import { referenceResolver } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { parseBoolean, parseScore } from "../values.ts";
import { children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { constraintsNamed, membersOf, roleNamed } from "./constraint-parts.ts";
import type { DependencySide } from "./orders.ts";

/** Each of `dependents` is placed relative to each of `primaries`. */
export interface Colocation {
  readonly constraint: XmlElement;
  /** Never 0. */
  readonly score: number;
  readonly dependents: DependencySide;
  readonly primaries: DependencySide;
}

/** Returns the colocations of a `configuration` section. Lifetimes are not evaluated. */
export const colocationsOf: (configuration: XmlElement) => readonly Colocation[] = memoized(
  (configuration) => {
    const resolve = referenceResolver(configuration);
    const constraints = constraintsNamed(configuration, "rsc_colocation");
    return constraints.flatMap((one) => colocationsIn(one, resolve));
  },
);

/** Returns the colocations of one constraint, which may be of any type. */
export function colocationsIn(
  constraint: XmlElement,
  resolve: (set: XmlElement) => XmlElement | null = (set) => set,
): readonly Colocation[] {
  if (constraint.name !== "rsc_colocation") return [];
  const { attributes } = constraint;
  const head = { constraint, score: parseScore(attributes["score"] ?? "0") };
  const side = (name: string): DependencySide => ({
    names: [attributes[name] ?? ""],
    role: roleNamed(attributes[`${name}-role`]),
  });
  const sets = children(constraint, "resource_set").flatMap((set) => resolve(set) ?? []);
  const all =
    sets.length === 0
      ? [{ ...head, dependents: side("rsc"), primaries: side("with-rsc") }]
      : sets.flatMap((set, at) => [
          ...(at === 0 ? [] : [{ ...head, ...sidesBetween(sets[at - 1]!, set) }]),
          ...colocationsWithin(set, head),
        ]);
  return all.filter(({ score }) => score !== 0);
}

/** Unlike the members of a set, each set depends on the next one. */
function sidesBetween(
  first: XmlElement,
  next: XmlElement,
): Pick<Colocation, "dependents" | "primaries"> {
  return {
    dependents: sideOf(first, membersOf(first).slice(0, isSequential(first) ? 1 : undefined)),
    primaries: sideOf(next, membersOf(next).slice(isSequential(next) ? -1 : 0)),
  };
}

function colocationsWithin(
  set: XmlElement,
  head: Pick<Colocation, "constraint" | "score">,
): readonly Colocation[] {
  if (!isSequential(set)) return [];
  const { score: own, ordering = "group" } = set.attributes;
  const score = own === undefined ? head.score : parseScore(own);
  const members = membersOf(set);
  return members.slice(1).map((name, at) => {
    const [later, earlier] = [[name], members.slice(score < 0 ? 0 : at, at + 1)];
    const isReversed = score > 0 && ordering !== "group";
    const [dependents, primaries] = isReversed ? [earlier, later] : [later, earlier];
    return {
      ...head,
      score,
      dependents: sideOf(set, dependents),
      primaries: sideOf(set, primaries),
    };
  });
}

function sideOf(set: XmlElement, names: readonly string[]): DependencySide {
  return { names, role: roleNamed(set.attributes["role"]) };
}

function isSequential({ attributes }: XmlElement): boolean {
  return parseBoolean(attributes["sequential"] ?? null) !== false;
}
