/** Plans with amendments that may be given up, and keeps those that succeed and harm nothing. */
import type { ResourceId } from "@quorate/core";
import { type Amendment, type Placements, placementsOf } from "@quorate/scheduler";
import { linkedSets, topOf } from "../resource-state/related-resources.ts";
import type { Draft, Trial } from "./rules/rule.ts";

/** Each round but the last gives up at least one trial. */
const ROUNDS_MAX = 12;

/** Each list in `wanted` has alternatives, of which the first that succeeds is kept. */
export function runTrials(
  base: Draft,
  wanted: readonly (readonly Trial[])[],
  plan: (amendments: readonly Amendment[]) => Draft,
): Draft {
  let open = wanted.filter(({ length }) => length > 0);
  if (open.length === 0) return base;
  const before = placementsOf(base.decision, []);
  const setOf = linkedSets(base.resources);
  for (let round = 0; round < ROUNDS_MAX && open.length > 0; round += 1) {
    const trials = open.map(([first]) => first!);
    const draft = plan(trials.flatMap(({ amendments }) => amendments));
    const after = placementsOf(draft.decision, []);
    const harmed = new Set(harmedResources(before, after).map(setOf));
    const pinned = new Set(newPins(base, draft));
    const fails = ({ resources, isMet }: Trial): boolean =>
      resources.some((top) => harmed.has(setOf(top)) || pinned.has(top)) ||
      !isMet(draft.decision, after);
    let failed = new Set(trials.filter(fails));
    if (failed.size === 0 && harmed.size === 0) return draft;
    // A lack of capacity can stop an unrelated resource, which does not show whose fault it is
    if (failed.size === 0) failed = new Set(trials.slice(Math.floor(trials.length / 2)));
    open = open
      .map((list) => (failed.has(list[0]!) ? list.slice(1) : list))
      .filter(({ length }) => length > 0);
  }
  return base;
}

/** Returns the top-level resources that lose a copy or a primary. */
function harmedResources(before: Placements, after: Placements): readonly ResourceId[] {
  return [...before].flatMap(([top, was]) => {
    const is = after.get(top);
    const hasFewer = was.primitives
      .entries()
      .some(([id, nodes]) => (is?.primitives.get(id)?.length ?? 0) < nodes.length);
    return hasFewer || (is?.promotedOn.length ?? 0) < was.promotedOn.length ? top : [];
  });
}

/** A new pin means that another rule forbids the move. */
function newPins(base: Draft, { restrictions, resources }: Draft): readonly ResourceId[] {
  return restrictions
    .filter((one) => one.kind === "pin" && !base.isPinned(one))
    .map(({ resource }) => topOf(resources, resource));
}
