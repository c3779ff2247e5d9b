/** Runs the steps in a journal, and records each one on all nodes before it begins. */
import { CommandFailure } from "@quorate/cli";
import { type Journal, type JournalStep, nextStep, stepsOf } from "@quorate/setup";
import type { Handover } from "./handover.ts";

export interface Step {
  readonly title: string;
  /** May be repeated after any interruption. Returns what to add to the journal. */
  run(journal: Journal): Promise<Partial<Journal> | void>;
}

const ADVICE = {
  takeover: "To continue: quorate takeover\nTo go back: quorate takeover undo",
  undo: "To continue: quorate takeover undo",
} as const;

/** Returns the names of the steps that it ran. */
export async function runSteps(
  handover: Handover,
  start: Journal,
  steps: Readonly<Partial<Record<JournalStep, Step>>>,
): Promise<readonly JournalStep[]> {
  const all = stepsOf(start);
  const done: JournalStep[] = [];
  try {
    let journal = await handover.store(start);
    while (journal.step !== null) {
      const step = steps[journal.step]!;
      handover.say(`[${all.indexOf(journal.step) + 1}/${all.length}] ${step.title}`);
      const learnt = await step.run(journal);
      done.push(journal.step);
      journal = await handover.store(nextStep({ ...journal, ...learnt }));
    }
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    const state = "Resources keep running, but do not fail over while maintenance mode is on.";
    throw new CommandFailure(error.exit, `${error.message}\n${state}\n${ADVICE[start.direction]}`);
  }
  return done;
}
