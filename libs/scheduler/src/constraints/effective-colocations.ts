/**
 * Lists the colocations that apply to a resource: its own, and those that it takes over from its
 * group, clone or bundle (see libs/scheduler/rules/2-assignment.md D7, D8). A caller must not
 * change the returned lists.
 */
import { replicaOfContainer } from "../model/bundle.ts";
import { applies } from "../model/deliberate-rules.ts";
import { INFINITY } from "../model/score.ts";
import { mayChange } from "../model/resource.ts";
import type { Colocation, Resource } from "../model/working-types.ts";
import { insertColocation } from "./colocation.ts";
import type { ColocationSide } from "./colocation.ts";

type List = readonly Colocation[];

/** Returns the colocations in which the resource follows another, most important primary first. */
export function asDependent(resource: Resource): List {
  return effective(resource, "thisWith");
}

/** Returns the colocations in which another follows the resource, most important one first. */
export function asPrimary(resource: Resource): List {
  return effective(resource, "withThis");
}

function effective(resource: Resource, side: ColocationSide): List {
  let list: List = own(resource, side);
  let group = resource.kind === "group" ? resource : null;
  for (let above = resource.parent; above !== null; above = above.parent) {
    if (above.kind === "bundle" && !takesFromBundle(resource, above)) break;
    if (above.kind === "group") {
      // A group follows with its first member and is followed with its last. The other members
      // are tied to these two.
      if (resource !== above.children.at(side === "thisWith" ? 0 : -1))
        return side === "thisWith" ? joined(list, behindUnmanaged(above, resource), side) : list;
      group = above;
    }
    const inherited = own(above, side);
    // If the resource has colocations of its own, Pacemaker 3.0.0 takes the first of its group,
    // clone or bundle in place of all the others
    const repeatsFirst = !applies("inherited-colocations") && list.length > 0;
    list = joined(list, repeatsFirst ? inherited.map(() => inherited[0]!) : inherited, side);
  }
  if (group?.group?.colocated !== true) return list;
  for (const member of group.children) {
    if (member === resource || !own(member, side).some(isExplicit)) continue;
    list = joined(list, own(member, side).filter(isExplicit), side);
  }
  return list;
}

/** Names both fields, because `resource[side]` is much slower. */
function own(resource: Resource, side: ColocationSide): List {
  return side === "thisWith" ? resource.thisWith : resource.withThis;
}

function isExplicit({ explicit }: Colocation): boolean {
  return explicit;
}

/**
 * A bundle's colocations place its containers. They apply to the resource inside only when its
 * roles are chosen.
 */
function takesFromBundle(resource: Resource, bundle: Resource): boolean {
  const inner = bundle.bundle?.inner ?? null;
  if (resource.parent === bundle && resource !== inner)
    return replicaOfContainer(resource) !== null;
  if (inner?.clone?.promotable !== true) return false;
  return resource === inner ? inner.choosesRoles : !resource.provisional;
}

/** Members after an unmanaged one need the group's mandatory colocations themselves. */
function behindUnmanaged(group: Resource, member: Resource): List {
  if (group.thisWith.length === 0) return group.thisWith;
  const first = group.children.find((child) => child === member || !mayChange(child));
  return first === member ? [] : group.thisWith.filter(({ score }) => score >= INFINITY);
}

function joined(list: List, more: List, side: ColocationSide): List {
  if (more.length === 0) return list;
  if (list.length === 0) return more;
  const all = [...list];
  for (const colocation of more) insertColocation(all, colocation, side);
  return all;
}
