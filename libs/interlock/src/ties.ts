/** Tells a user that shares a node with its provider by design from one that is only ordered. */
import {
  INFINITY_SCORE,
  RESTORED_PREFIX,
  type XmlElement,
  child,
  descendants,
  memoized,
  parseScore,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { formerUses } from "./former-uses.ts";
import { resolved, resourcePath } from "./settings.ts";
import { primitivesNamed } from "./uses.ts";

/**
 * True if a group, a clone or mandatory colocations join the two primitives, in either direction or
 * through others. A tie that a recent change has removed may have been such a one, so it counts.
 */
export function areTied(
  configuration: XmlElement,
  provider: ResourceId,
  user: ResourceId,
): boolean {
  const former = formerUses(configuration).get(provider) ?? [];
  if (former.some(({ users }) => users.includes(user))) return true;
  const reached = new Set([topOf(configuration, provider)]);
  // The loop also visits the ids that it adds
  for (const top of reached)
    for (const tie of tiesOf(configuration))
      if (tie.has(top)) for (const id of tie) reached.add(id);
  return reached.has(topOf(configuration, user));
}

/** Returns the top-level resources that each tying constraint names. */
const tiesOf = memoized((configuration): readonly ReadonlySet<ResourceId>[] =>
  (child(configuration, "constraints")?.children ?? [])
    .map((constraint) => resolved(configuration, constraint))
    .filter(isTying)
    .map((constraint) => {
      const primitives = namesIn(constraint).flatMap((one) => primitivesNamed(configuration, one));
      return new Set(primitives.map((id) => topOf(configuration, id)));
    }),
);

/** The order of a deleted resource also stands for its group and its colocations. */
function isTying({ name, attributes, children }: XmlElement): boolean {
  if (name === "rsc_order") return attributes["id"]?.startsWith(RESTORED_PREFIX) === true;
  const scores = [attributes, ...children.map((set) => set.attributes)].map(({ score }) => score);
  return (
    name === "rsc_colocation" && scores.some((one) => parseScore(one ?? "0") >= INFINITY_SCORE)
  );
}

function namesIn(constraint: XmlElement): readonly string[] {
  const references = [...descendants(constraint)].filter(({ name }) => name === "resource_ref");
  return [
    ...["rsc", "with-rsc", "first", "then"].flatMap((name) => constraint.attributes[name] ?? []),
    ...references.flatMap(({ attributes }) => attributes["id"] ?? []),
  ];
}

function topOf(configuration: XmlElement, id: ResourceId): ResourceId {
  return resourcePath(configuration, id)[0]?.attributes["id"] ?? id;
}
