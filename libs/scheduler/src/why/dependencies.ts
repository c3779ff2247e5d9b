/**
 * Finds a resource's dependencies: earlier members of its group, and resources that mandatory
 * constraints require to run before or with it. Pure.
 */
import { type Cib, type XmlElement, attribute, child, parseScore, parseWord } from "@quorate/cib";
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
const INFINITY = 1_000_000;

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
      .flatMap(({ element }) =>
        child(element, "resource_set") === null
          ? namedByPair(element, own)
          : namedBySets(element, own),
      ),
  ];
}

function namedByPair(element: XmlElement, own: ReadonlySet<string>): Named[] {
  const {
    rsc = "",
    "with-rsc": primary,
    "with-rsc-role": role,
    score = "INFINITY",
    first,
    then = "",
    "first-action": task,
  } = element.attributes;
  if (element.name === "rsc_colocation")
    return primary !== undefined && own.has(rsc) && parseScore(score) >= INFINITY
      ? [{ id: primary, promoted: isPromoted(role) }]
      : [];
  return element.name === "rsc_order" &&
    first !== undefined &&
    own.has(then) &&
    isMandatory(element)
    ? [{ id: first, promoted: task === "promote" }]
    : [];
}

/**
 * Returns the dependencies from resource sets: all earlier members of an order constraint, or all
 * other members of a colocation.
 */
function namedBySets(element: XmlElement, own: ReadonlySet<string>): Named[] {
  const named = element.children.flatMap((set) =>
    set.children.flatMap((reference) => attribute(reference, "id") ?? []),
  );
  if (element.name === "rsc_order" && isMandatory(element))
    return named
      .slice(
        0,
        Math.max(
          0,
          named.findIndex((id) => own.has(id)),
        ),
      )
      .map((id) => ({ id, promoted: false }));
  const together =
    element.name === "rsc_colocation" &&
    parseScore(attribute(element, "score") ?? "INFINITY") >= INFINITY;
  return together ? named.filter((id) => !own.has(id)).map((id) => ({ id, promoted: false })) : [];
}

export function isMandatory({ attributes: { kind, score } }: XmlElement): boolean {
  return kind === undefined
    ? score === undefined || parseScore(score) > 0
    : parseWord(kind, ["Mandatory"]) !== null;
}

function isPromoted(role: string | undefined): boolean {
  return parseWord(role, ["Promoted", "Master"]) !== null;
}
