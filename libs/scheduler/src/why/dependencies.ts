/**
 * Finds a resource's dependencies: earlier members of its group, and resources that mandatory
 * constraints require to run before or with it. Pure.
 */
import {
  type Cib,
  type DependencySide,
  INFINITY_SCORE,
  type XmlElement,
  colocationsIn,
  dependenciesOf,
  ordersIn,
} from "@quorate/cib";
import { type Relations, relationsOf } from "./related-resources.ts";

export interface Need {
  readonly relations: Relations;
  /** True if the dependency must have a promoted instance, not just be running. */
  readonly promoted: boolean;
}

interface Named {
  readonly id: string;
  readonly promoted: boolean;
}

/**
 * The maximum number of dependencies to look up. More dependencies add little to an explanation,
 * and each lookup scans the whole CIB.
 */
const NEEDS_MAX = 20;

/** Returns the direct and indirect dependencies of a resource, nearest first. */
export function needsOf(cib: Cib, relations: Relations): Need[] {
  const found = new Map<string, Need>();
  const own = new Set([relations.id, ...relations.primitives]);
  let front: readonly Relations[] = [relations];
  while (front.length > 0) {
    const next: Relations[] = [];
    for (const { id, promoted } of front.flatMap((one) => directNeeds(cib, one))) {
      const known = found.get(id);
      if (known !== undefined && promoted) found.set(id, { ...known, promoted });
      const needed =
        own.has(id) || known !== undefined || found.size >= NEEDS_MAX ? null : relationsOf(cib, id);
      if (needed === null) continue;
      found.set(id, { relations: needed, promoted });
      next.push(needed);
    }
    front = next;
  }
  return [...found.values()];
}

function directNeeds(cib: Cib, { id, chain, primitives, constraints }: Relations): Named[] {
  const group = chain[1] === undefined ? null : relationsOf(cib, chain[1]);
  const before =
    group?.kind === "group" ? group.primitives.slice(0, group.primitives.indexOf(id)) : [];
  const own = new Set([...chain, ...primitives]);
  return [
    ...before.toReversed().map((one) => ({ id: one, promoted: false })),
    ...constraints
      .filter(({ distance }) => distance === 0)
      .flatMap(({ element }) => namedBy(element, own)),
  ];
}

function namedBy(constraint: XmlElement, own: ReadonlySet<string>): Named[] {
  const isOwn = ({ names }: DependencySide): boolean => names.some((name) => own.has(name));
  const ordered = dependenciesOf(ordersIn(constraint))
    .filter(({ users, ordersStarts }) => ordersStarts && isOwn(users))
    .map(({ providers }) => providers);
  const colocated = colocationsIn(constraint)
    .filter(({ score, dependents }) => score >= INFINITY_SCORE && isOwn(dependents))
    .map(({ primaries }) => primaries);
  return [...ordered, ...colocated].flatMap(({ names, role }) =>
    names.map((id) => ({ id, promoted: role === "promoted" })),
  );
}
