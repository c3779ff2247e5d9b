/**
 * Lists the differences between two recordings of a scenario, one line each. Times, the order of
 * independent calls, and read-only calls that only one side makes are no differences.
 */
import { repetitionKey } from "./call-log.ts";
import { isInternalAttribute } from "./cluster-state.ts";
import { normalized } from "./normalize.ts";
import { type Call, type RecordedStep, type Recording, isReadOnly } from "./recording.ts";
import type { Scenario, Step } from "./scenario.ts";

export type Sides<T> = readonly [pacemaker: T, quorate: T];

const ALERT_FACTS = [
  "node",
  "rsc",
  "task",
  "interval",
  "rc",
  "status",
  "attribute_name",
  "attribute_value",
];

export function differencesOf(scenario: Scenario, recordings: Sides<Recording>): readonly string[] {
  const played = both(recordings, ({ steps }) =>
    steps.map((step) => ({ ...step, calls: step.calls.map(normalized) })),
  );
  const ofSteps = scenario.steps.flatMap((step, at) => {
    const sides = both(played, (steps) => steps[at]!);
    return stepDifferences(scenario, step, sides).map((text) => `step ${at + 1}: ${text}`);
  });
  // An alert may be delivered after its step has settled
  const alerts = both(played, (steps) => alertsOf(steps.flatMap(({ calls }) => calls)));
  return [...new Set([...ofSteps, ...callDifferences(alerts)])];
}

function stepDifferences(scenario: Scenario, step: Step, sides: Sides<RecordedStep>): string[] {
  const changes = both(sides, ({ calls }) => withoutRepetitions(calls.filter(isChange)));
  const facts = both(sides, ({ exits, state, calls }) => [
    ...state,
    ...exits.map((exit, at) => `command ${at + 1} exits with ${exit}`),
    ...timingFacts(scenario, step, calls.filter(isChange)),
  ]);
  const checks = both(sides, ({ calls }) => lastChecks(calls));
  return [
    ...callDifferences(changes),
    ...orderDifferences(scenario, pair(changes, labelOf).pairs),
    ...pair(checks, repetitionKey).pairs.flatMap(variableDifferences),
    ...unpairedLines(pair(facts, (line) => line).unpaired).filter(
      (line) => !line.startsWith("only Quorate: recurring "),
    ),
    // Otherwise two clusters that both hang would agree
    ...sides.flatMap(({ state }) => state.filter((line) => line === "the cluster did not settle")),
  ];
}

/** An aborted transition makes both cluster managers announce an action again, or unfence again. */
function withoutRepetitions(calls: readonly Call[]): readonly Call[] {
  const labels = calls.map(labelOf);
  const mayRepeat = (call: Call): boolean =>
    actionOf(call).startsWith("notify pre-") || labelOf(call).endsWith(" by itself");
  return calls.filter((call, at) => !mayRepeat(call) || labels.lastIndexOf(labels[at]!) === at);
}

/** An earlier run of a recurring operation may belong to the configuration before the step. */
function lastChecks(calls: readonly Call[]): readonly Call[] {
  const checks = calls.filter((one) => one.kind === "resource" && isReadOnly(one));
  return [...new Map(checks.map((one) => [repetitionKey(one), one])).values()];
}

function callDifferences(sides: Sides<readonly Call[]>): string[] {
  const { pairs, unpaired } = pair(sides, labelOf);
  const lines = both(unpaired, (calls) => calls.map(labelOf));
  return [...unpairedLines(lines), ...pairs.flatMap(variableDifferences)];
}

function unpairedLines([pacemaker, quorate]: Sides<readonly string[]>): string[] {
  return [
    ...pacemaker.map((line) => `only Pacemaker: ${line}`),
    ...quorate.map((line) => `only Quorate: ${line}`),
  ];
}

function variableDifferences(calls: Sides<Call>): string[] {
  const [theirs, ours] = both(calls, ({ variables }) => variables);
  const show = (value: string | undefined): string => JSON.stringify(value) ?? "unset";
  return [...new Set([...Object.keys(theirs), ...Object.keys(ours)])]
    .filter((name) => theirs[name] !== ours[name])
    .map((name) => {
      const values = `Pacemaker ${show(theirs[name])}, Quorate ${show(ours[name])}`;
      return `variable ${name} of ${labelOf(calls[0])}: ${values}`;
    });
}

/** Reports the dependent calls that Pacemaker ran one after the other, and Quorate did not. */
function orderDifferences(scenario: Scenario, pairs: readonly Sides<Call>[]): string[] {
  const precedes = (first: Call, then: Call): boolean =>
    (first.endMs ?? first.beginMs + 1) <= then.beginMs;
  return pairs.flatMap(([first, ourFirst]) =>
    pairs
      .filter(([then]) => then !== first && areDependent(scenario, first, then))
      .filter(([then, ourThen]) => precedes(first, then) && !precedes(ourFirst, ourThen))
      .map(([then]) => `order: only Pacemaker ends ${labelOf(first)} before ${labelOf(then)}`),
  );
}

function areDependent({ dependent = [] }: Scenario, a: Call, b: Call): boolean {
  if (a.subject !== b.subject)
    return dependent.some((set) => set.includes(a.subject) && set.includes(b.subject));
  return a.node === b.node || actionOf(a) !== actionOf(b);
}

function timingFacts(scenario: Scenario, { delayMs }: Step, calls: readonly Call[]): string[] {
  const counted = calls.filter(({ action }) => action === scenario.countsConcurrency);
  const runningAt = ({ beginMs }: Call): number =>
    counted.filter((one) => one.beginMs <= beginMs && beginMs < (one.endMs ?? Infinity)).length;
  const isDelayed = (calls[0]?.beginMs ?? 0) >= (delayMs ?? Infinity);
  return [
    ...(isDelayed ? ["the first call is delayed"] : []),
    ...(counted.length > 0 ? [`${Math.max(...counted.map(runningAt))} calls run at once`] : []),
  ];
}

/** Pacemaker reports an event of a node, a fencing or an attribute from several nodes. */
function alertsOf(calls: readonly Call[]): readonly Call[] {
  const alerts = calls
    .filter(({ kind }) => kind === "alert")
    .filter(({ variables }) => !isInternalAttribute(variables["CRM_alert_attribute_name"] ?? ""));
  const labels = alerts.map(labelOf);
  return alerts.filter(
    (one, at) => one.action === "resource" || labels.indexOf(labels[at]!) === at,
  );
}

function labelOf(call: Call): string {
  const { kind, node, subject, action, exit, variables } = call;
  const result = exit === 0 ? "" : ` (${exit === null ? "killed" : `exit ${exit}`})`;
  if (kind === "resource") return `call ${subject} ${actionOf(call)} on ${node}${result}`;
  // Which of the other nodes drives a device is arbitrary
  const target = variables["(target)"];
  if (kind === "fence")
    return `fence ${subject} ${action} ${target}${node === target ? " by itself" : ""}${result}`;
  const facts = ALERT_FACTS.flatMap((name) => variables[`CRM_alert_${name}`] ?? []);
  const state = action === "node" ? [variables["CRM_alert_desc"]] : [];
  return `alert to ${subject}: ${[action, ...facts, ...state].join(" ")}${result}`;
}

function actionOf({ action, variables }: Call): string {
  if (action !== "notify") return action;
  const meta = (name: string): string => variables[`OCF_RESKEY_CRM_meta_notify_${name}`] ?? "";
  return `notify ${meta("type")}-${meta("operation")}`;
}

function isChange(call: Call): boolean {
  return call.kind !== "alert" && !isReadOnly(call);
}

/** Pairs the items of equal keys, in their order. */
function pair<T>(
  [theirs, ours]: Sides<readonly T[]>,
  keyOf: (item: T) => string,
): { readonly pairs: readonly Sides<T>[]; readonly unpaired: Sides<readonly T[]> } {
  const [pairs, onlyTheirs, onlyOurs]: [Sides<T>[], T[], T[]] = [[], [], [...ours]];
  for (const item of theirs) {
    const at = onlyOurs.findIndex((other) => keyOf(other) === keyOf(item));
    if (at === -1) onlyTheirs.push(item);
    else pairs.push([item, onlyOurs.splice(at, 1)[0]!]);
  }
  return { pairs, unpaired: [onlyTheirs, onlyOurs] };
}

function both<T, U>([pacemaker, quorate]: Sides<T>, map: (side: T) => U): Sides<U> {
  return [map(pacemaker), map(quorate)];
}
