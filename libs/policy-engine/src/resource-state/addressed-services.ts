/** Finds the resources that must share a node with floating addresses. */
import {
  type Cib,
  type XmlElement,
  INFINITY_SCORE,
  colocationsOf,
  configurationOf,
  effectiveMeta,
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
  /** True if any colocation lets its scores influence a promotion, even one outside `primaries`. */
  readonly swaysPromotion: boolean;
}

export function addressedServices({ root }: Cib): readonly AddressedService[] {
  return servicesIn(configurationOf(root));
}

const servicesIn = memoized((configuration): readonly AddressedService[] => {
  const topsOf = ({ names }: DependencySide): readonly ResourceId[] =>
    primitivesNamed(configuration, names).map(({ top }) => top.attributes["id"] ?? "");
  const membersOf = (side: DependencySide): readonly ResourceId[] =>
    topsOf(side).filter((top) =>
      side.role === "promoted" ? hasOnePrimary(configuration, top) : isSingle(configuration, top),
    );
  const colocations = colocationsOf(configuration);
  const withPrimary = colocations.filter(({ primaries }) => primaries.role === "promoted");
  // An address is of no use away from its primary, so any positive score ties them
  const ties = [
    ...colocations.filter(({ score }) => score >= INFINITY_SCORE),
    ...withPrimary.filter(({ score }) => score > 0),
  ]
    .filter(({ constraint }) => (constraint.attributes["node-attribute"] ?? "#uname") === "#uname")
    .map(({ dependents, primaries }) => [membersOf(dependents), membersOf(primaries)])
    .filter((sides) => sides.every(({ length }) => length > 0))
    .map((sides) => sides.flat());
  const setOf = partition(ties);
  const addresses = addressesIn(configuration);
  const members = Map.groupBy(new Set([...addresses.map(({ top }) => top), ...ties.flat()]), setOf);
  const swaying = new Set(withPrimary.flatMap(({ dependents }) => topsOf(dependents)).map(setOf));
  return Array.from(
    Map.groupBy(addresses, ({ top }) => setOf(top)),
    ([set, own]) => ({
      addresses: own,
      singles: members.get(set)!.filter((top) => isSingle(configuration, top)),
      primaries: members.get(set)!.filter((top) => !isSingle(configuration, top)),
      swaysPromotion: swaying.has(set),
    }),
  );
});

function hasOnePrimary(configuration: XmlElement, clone: ResourceId): boolean {
  const meta = (name: string): string | null => effectiveMeta({ root: configuration }, clone, name);
  return (meta("promoted-max") ?? meta("master-max") ?? "1") === "1";
}
