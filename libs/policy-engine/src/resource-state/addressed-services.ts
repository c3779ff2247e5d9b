/** Finds the resources that must share a node with floating addresses. */
import {
  type Cib,
  INFINITY_SCORE,
  colocationsOf,
  configurationOf,
  isSingle,
  memoized,
  partition,
  primitivesNamed,
} from "@quorate/cib";
import type { DependencySide } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type FloatingAddress, addressesIn } from "./floating-addresses.ts";

export interface AddressedService {
  readonly addresses: readonly FloatingAddress[];
  /** The top-level primitives and groups. */
  readonly singles: readonly ResourceId[];
  /** The clones whose primary belongs to it. Any other instance of a clone stays where it is. */
  readonly primaries: readonly ResourceId[];
}

export function addressedServices({ root }: Cib): readonly AddressedService[] {
  return servicesIn(configurationOf(root));
}

const servicesIn = memoized((configuration): readonly AddressedService[] => {
  const membersOf = ({ names, role }: DependencySide): readonly ResourceId[] =>
    primitivesNamed(configuration, names)
      .map(({ top }) => top.attributes["id"] ?? "")
      .filter((top) => role === "promoted" || isSingle(configuration, top));
  const ties = colocationsOf(configuration)
    .filter(({ score }) => score >= INFINITY_SCORE)
    .filter(({ constraint }) => (constraint.attributes["node-attribute"] ?? "#uname") === "#uname")
    .map(({ dependents, primaries }) => [membersOf(dependents), membersOf(primaries)])
    .filter((sides) => sides.every(({ length }) => length > 0))
    .map((sides) => sides.flat());
  const setOf = partition(ties);
  const addresses = addressesIn(configuration);
  const members = Map.groupBy(new Set([...addresses.map(({ top }) => top), ...ties.flat()]), setOf);
  return Array.from(
    Map.groupBy(addresses, ({ top }) => setOf(top)),
    ([set, own]) => ({
      addresses: own,
      singles: members.get(set)!.filter((top) => isSingle(configuration, top)),
      primaries: members.get(set)!.filter((top) => !isSingle(configuration, top)),
    }),
  );
});
