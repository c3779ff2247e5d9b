/** Decides where a service could run under the administrator's requests, with no fault present. */
import type { Requests } from "./requests.ts";
import type { Role, Tie } from "./rules.ts";

export interface Service {
  readonly id: string;
  readonly role: Role;
}

export interface Wishes {
  readonly requests: Requests;
  /** The nodes that were stopped or drained on request. */
  readonly withdrawn: readonly string[];
  /** Returns the nodes on which the service runs unmanaged or in maintenance. */
  readonly leftOn: (service: Service) => readonly string[];
  /** Returns the nodes on which a fault has ended such a copy. */
  readonly lostOn: (service: Service) => readonly string[];
}

/**
 * Returns no node if the outage of the service is intended. `users` lead to it, and end a cycle.
 */
export function placesOf(
  service: Service,
  wishes: Wishes,
  users: readonly Service[] = [],
): readonly string[] {
  const { id, role } = service;
  if (users.some((one) => one.id === id && one.role === role)) return [];
  const { rules, allowed, ties } = wishes.requests;
  const { isManaged, most } = rules.primitives.get(id)!;
  const left = wishes.leftOn(service);
  if (left.length >= most[role]) return left;
  const of = (other: Service): readonly string[] => placesOf(other, wishes, [...users, service]);
  let places = allowed.get(id)![role].filter((node) => !wishes.withdrawn.includes(node));
  if (!isManaged) places = wishes.lostOn(service).filter((node) => places.includes(node));
  if (role === "promoted")
    places = of({ id, role: "started" }).filter((node) => places.includes(node));
  for (const tie of ties) {
    if (tie.dependent !== id || tie.dependentRole !== role || tie.kind === "stops-before") continue;
    const hosts = tie.primaries.flatMap((one) => of({ id: one, role: tie.primaryRole }));
    if (tie.kind === "after" && hosts.length === 0) places = [];
    if (tie.kind === "with") places = places.filter((node) => hosts.includes(node));
    if (tie.kind === "apart" && places.length <= nodesTaken(tie, wishes.requests))
      places = places.filter((node) => !hosts.includes(node));
  }
  return [...left, ...places];
}

/** Returns the service, and all that it cannot run without. */
export function withPrimaries(service: Service, { ties }: Requests): readonly Service[] {
  const found = [service];
  const add = (id: string, role: Role): void => {
    if (!found.some((one) => one.id === id && one.role === role)) found.push({ id, role });
  };
  // The loop also visits the services that it adds
  for (const { id, role } of found) {
    add(id, "started");
    for (const { kind, dependent, dependentRole, primaries, primaryRole } of ties)
      if (kind !== "apart" && dependent === id && dependentRole === role)
        for (const primary of primaries) add(primary, primaryRole);
  }
  return found;
}

/** Returns the primitives whose work a start may await: all that constraints connect to it. */
export function awaitedBy(id: string, { links }: Requests): ReadonlySet<string> {
  const found = new Set([id]);
  // The loop also visits the ids that it adds
  for (const one of found)
    for (const other of links.filter((link) => link.includes(one)).flat()) found.add(other);
  return found;
}

function nodesTaken({ primaries, primaryRole }: Tie, { rules }: Requests): number {
  const { isUnique, cloneMax, most } = rules.primitives.get(primaries[0]!)!;
  return isUnique ? (cloneMax ?? Infinity) : most[primaryRole];
}
