/** Plans with amendments that may be given up, and keeps those that succeed and harm nothing. */
import type { ResourceId } from "@quorate/core";
import { type Amendment, type Placements, placementsOf } from "@quorate/scheduler";
import { topOf } from "../resource-state/related-resources.ts";
import { type Interruption, placeKey } from "../snapshot/facts.ts";
import { interruptionsIn } from "./rules/placement-cycles.ts";
import type { Draft, Trial, Trials } from "./rules/rule.ts";

type Alternatives = readonly Trial[];

/** Limits the time that one decision spends on trials. */
const PLANS_MAX = 24;

export function runTrials(
  base: Draft,
  { wanted, guards, isGentle }: Trials,
  plan: (amendments: readonly Amendment[]) => Draft,
): Draft {
  // Usually all trials succeed together, so they begin as one batch
  const batches: (readonly Alternatives[])[] = [wanted.filter(({ length }) => length > 0)].filter(
    ({ length }) => length > 0,
  );
  if (batches.length === 0) return base;
  const before = placementsOf(base.decision, []);
  let [best, kept]: [Draft, readonly Trial[]] = [base, []];
  for (let plans = 0; plans < PLANS_MAX && batches.length > 0; plans += 1) {
    const batch = batches.shift()!;
    const trials = [...kept, ...batch.map(([first]) => first!)];
    const draft = plan([
      ...base.tried,
      ...trials.flatMap(({ amendments }) => amendments),
      ...guards,
    ]);
    const after = placementsOf(draft.decision, []);
    const placed = new Set(trials.flatMap(({ resources }) => resources));
    const harmed = new Set([
      ...harmedResources(before, after, placed),
      ...newPins(base, draft),
      ...(isGentle ? newInterruptions(base, draft) : []),
    ]);
    const fails = ({ resources, isMet }: Trial): boolean =>
      resources.some((top) => harmed.has(top)) || !isMet(draft.decision, after);
    if (harmed.size === 0 && !trials.some(fails)) [best, kept] = [draft, trials];
    else batches.unshift(...nextBatches(batch, fails).filter(({ length }) => length > 0));
  }
  return best;
}

/** Gives up the trials that have failed. If only other resources suffer, it halves the batch. */
function nextBatches(
  batch: readonly Alternatives[],
  fails: (trial: Trial) => boolean,
): readonly (readonly Alternatives[])[] {
  const isGivenUp = ([first]: Alternatives): boolean => batch.length === 1 || fails(first!);
  const half = Math.ceil(batch.length / 2);
  if (!batch.some(isGivenUp)) return [batch.slice(0, half), batch.slice(half)];
  const rest = batch.map((list) => (isGivenUp(list) ? list.slice(1) : list));
  return [rest.filter(({ length }) => length > 0)];
}

/** Returns the resources that lose a copy or a primary, or whose primary moves without a trial. */
function harmedResources(
  before: Placements,
  after: Placements,
  placed: ReadonlySet<ResourceId>,
): readonly ResourceId[] {
  return [...before].flatMap(([top, was]) => {
    const { primitives, promotedOn = [] } = after.get(top) ?? {};
    const hasFewer =
      promotedOn.length < was.promotedOn.length ||
      was.primitives
        .entries()
        .some(([id, { length }]) => (primitives?.get(id)?.length ?? 0) < length);
    const isDragged = !placed.has(top) && was.promotedOn.some((node) => !promotedOn.includes(node));
    return hasFewer || isDragged ? top : [];
  });
}

/** Returns the resources that are interrupted only with the trials. */
function newInterruptions(base: Draft, { decision, resources }: Draft): readonly ResourceId[] {
  const keyOf = (step: Interruption): string => `${step.task} ${placeKey(step)}`;
  const known = new Set(interruptionsIn(base.decision.graph.actions).map(keyOf));
  return interruptionsIn(decision.graph.actions)
    .filter((step) => !known.has(keyOf(step)))
    .map(({ resource }) => topOf(resources, resource));
}

/** A new pin means that another rule forbids the move. */
function newPins(base: Draft, { restrictions, resources }: Draft): readonly ResourceId[] {
  return restrictions
    .filter((one) => one.kind === "pin" && !base.isPinned(one))
    .map(({ resource }) => topOf(resources, resource));
}
