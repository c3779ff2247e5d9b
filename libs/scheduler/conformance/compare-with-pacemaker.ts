/** Runs the scheduler and Pacemaker on one CIB and compares their decisions. */
import type { DeliberateRule } from "../src/model/deliberate-rules.ts";
import { compareCase, differences, LEVELS } from "./compare.ts";
import type { Level } from "./compare.ts";
import type { KitDecision } from "./conformance-format.ts";
import { deliberateCauses } from "./deliberate-differences.ts";
import { decideCase } from "./run-one-case.ts";
import { NOW } from "./generator-state.ts";
import { askOracle } from "./crm-simulate-oracle.ts";
import type { OracleAnswer } from "./crm-simulate-oracle.ts";

export interface Verdict {
  readonly same: Readonly<Record<Level, boolean>>;
  /**
   * The parts of the decision (see `LEVELS`) in which the scheduler and Pacemaker differ. Empty if
   * the two agree.
   */
  readonly wrong: readonly Level[];
  /** The rules that explain the whole difference. Empty if there is none, or it is unintended. */
  readonly causes: readonly DeliberateRule[];
  readonly graphProblem: OracleAnswer["graphProblem"];
  /** The diff: `-` marks lines only in Pacemaker's decision, `+` only in the scheduler's. */
  readonly lines: readonly string[];
  /** The CIB after Pacemaker has simulated its transition. */
  readonly cibAfter: string;
}

/** Returns null if Pacemaker rejects the CIB. Throws if the scheduler rejects it. */
export async function compareWithPacemaker(xml: string): Promise<Verdict | null> {
  const answer = await askOracle(xml);
  if (answer === null) return null;
  const now = /execution-date="(\d+)"/.exec(xml)?.[1] ?? String(NOW);
  const decide = (): KitDecision => decideCase(xml, { now: `@${now}` });
  const actual = decide();
  const same = compareCase(answer.decision, actual);
  const wrong = LEVELS.filter((level) => !same[level]);
  return {
    same,
    wrong,
    causes: wrong.length === 0 ? [] : deliberateCauses(xml, answer.decision, decide),
    lines: differences(answer.decision, actual),
    graphProblem: answer.graphProblem,
    cibAfter: answer.cibAfter,
  };
}
