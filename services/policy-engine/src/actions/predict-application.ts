/** Predicts the actions of a new configuration, also those that maintenance defers. Pure. */
import { configurationOf, makeCib } from "@quorate/cib";
import {
  Draft,
  type PredictedApplication,
  type Replacement,
  afterMaintenance,
  allResources,
  orRefusal,
  replacementBy,
  stopsBefore,
} from "@quorate/operations";
import { type ChangeEffect, fencingText, predictEffect, stepTexts } from "@quorate/policy-engine";
import { configuredId } from "@quorate/replica";
import { readState, withAssumedDigests } from "@quorate/scheduler";

const HARMLESS: ReadonlySet<string> = new Set(["Start", "Promote", "Reload"]);
const NO_EFFECT: ChangeEffect = { fencing: [], actions: [], dropped: [], moves: [], warnings: [] };

export function predictApplication(change: Replacement, nowMs: number): PredictedApplication {
  const now = predict(change, nowMs);
  const before = afterMaintenance(change.before);
  if (configurationOf(before) === configurationOf(change.before)) return now;
  const later = predict({ before, after: afterMaintenance(change.after) }, nowMs);
  const both = (key: keyof PredictedApplication): readonly string[] => {
    const known = new Set(now[key]);
    const deferred = later[key].filter((text) => !known.has(text));
    return [...known, ...deferred.map((text) => `${text} when the maintenance ends`)];
  };
  return { ...now, actions: both("actions"), interruptions: both("interruptions") };
}

function predict(change: Replacement, nowMs: number): PredictedApplication {
  const cib = withAssumedDigests(makeCib(change.before), nowMs);
  const facts = { nowMs, state: () => readState(cib, nowMs) };
  // A refusal is about an unmanaged resource, which is an obstacle of its own
  const stops = orRefusal(() => stopsBefore([{ kind: "delete", ids: [] }], change, facts));
  const { fencing, actions, warnings } =
    predictEffect(cib, nowMs, {
      changes: [replacementBy(change.after)],
      transient: [],
      stops: stops.ok ? stops.value : [],
    }) ?? NO_EFFECT;
  const remaining = new Set(allResources(new Draft(change.after)).map(({ id }) => id));
  // The step of a removed group may stand for members that remain
  for (const group of allResources(new Draft(change.before)))
    if (group.all("primitive").some(({ id }) => remaining.has(id))) remaining.add(group.id);
  const fenced = new Set(fencing.map(({ node }) => node));
  const textsOf = (steps: typeof actions): readonly string[] => [
    ...fencing.map(fencingText),
    ...stepTexts(steps, fenced),
  ];
  const interrupting = actions.filter(
    ({ task, resource }) => !HARMLESS.has(task) && remaining.has(configuredId(resource)),
  );
  return { actions: textsOf(actions), interruptions: textsOf(interrupting), warnings };
}
