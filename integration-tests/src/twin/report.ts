/** Compares the recordings of a run, and prints the result. */
import { PACEMAKER_DIFFERENCES } from "@quorate/setup";
import { differencesOf } from "./compare.ts";
import { asVerifiedReboot, explanationOf } from "./explanations.ts";
import type { Recording } from "./recording.ts";
import type { Scenario } from "./scenario.ts";

export interface RecordedScenario {
  readonly scenario: Scenario;
  readonly pacemaker: Recording | null;
  readonly quorate: Recording | null;
}

export interface Difference {
  readonly line: string;
  /** The id of the deliberate difference, or null if the line is unexplained. */
  readonly id: string | null;
}

export function judge({ scenario, pacemaker, quorate }: RecordedScenario): readonly Difference[] {
  if (pacemaker === null || quorate === null) {
    const side = pacemaker === null ? "Pacemaker" : "Quorate";
    return [{ line: `there is no current recording of ${side}`, id: null }];
  }
  const steps = pacemaker.steps.map((step) => ({
    ...step,
    calls: step.calls.map(asVerifiedReboot),
  }));
  const lines = differencesOf(scenario, [{ ...pacemaker, steps }, quorate]);
  return lines.map((line) => ({ line, id: explanationOf(scenario.name, line, lines) }));
}

/** Returns true if no difference is unexplained. `isVerbose` prints the explained ones too. */
export function report(
  recorded: readonly RecordedScenario[],
  { isVerbose }: { readonly isVerbose: boolean },
): boolean {
  const print = (text: string): void => void process.stdout.write(`${text}\n`);
  const verdicts = recorded.map((one) => ({ name: one.scenario.name, differences: judge(one) }));
  const countWith = (wanted: string | null): number =>
    verdicts.filter(({ differences }) => differences.some(({ id }) => id === wanted)).length;
  for (const { name, differences } of verdicts) {
    const shown = differences.filter(({ id }) => isVerbose || id === null);
    if (shown.length > 0) print(`\n${name}`);
    for (const { line, id } of shown) print(`  ${line}${id === null ? "" : ` [${id}]`}`);
  }
  print("\nScenarios with a deliberate difference (docs/reference/pacemaker-differences.md):");
  for (const { id } of PACEMAKER_DIFFERENCES.filter((one) => countWith(one.id) > 0))
    print(`${String(countWith(id)).padStart(5)}  ${id}`);
  const failed = countWith(null);
  print(`\ntwin: ${verdicts.length - failed} passed, ${failed} failed`);
  return failed === 0;
}
