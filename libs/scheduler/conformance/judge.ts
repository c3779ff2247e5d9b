/** What the scheduler and the reference make of one CIB, side by side. */
import { compareCase, differences, LEVELS } from "./compare.ts";
import type { Level } from "./compare.ts";
import { decideCase } from "./decide-case.ts";
import { NOW } from "./draft.ts";
import { askOracle } from "./oracle.ts";
import type { OracleAnswer } from "./oracle.ts";

export interface Verdict {
  readonly same: Readonly<Record<Level, boolean>>;
  /** Levels that differ; empty when the two agree. */
  readonly wrong: readonly Level[];
  readonly trouble: OracleAnswer["trouble"];
  /** The lines in which they differ: `-` only the reference has it, `+` only the scheduler. */
  readonly lines: readonly string[];
  /** The cluster as the reference leaves it. */
  readonly cibAfter: string;
}

/** Null when the reference refuses the CIB. Throws when the scheduler does. */
export async function judge(xml: string): Promise<Verdict | null> {
  const answer = await askOracle(xml);
  if (answer === null) return null;
  const now = /execution-date="(\d+)"/.exec(xml)?.[1] ?? String(NOW);
  const actual = decideCase(xml, { now: `@${now}` });
  const same = compareCase(answer.decision, actual);
  return {
    same,
    wrong: LEVELS.filter((level) => !same[level]),
    lines: differences(answer.decision, actual),
    trouble: answer.trouble,
    cibAfter: answer.cibAfter,
  };
}
