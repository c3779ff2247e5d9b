/** Answers `quorate why` with the plan that the DC executes, and with the actions that it holds. */
import { type Cib, configurationOf, topIdOf } from "@quorate/cib";
import { type Result, ok } from "@quorate/core";
import { nextTryText } from "@quorate/health";
import { configuredId } from "@quorate/replica";
import {
  type PublishedExplanation,
  type WhyQuestion,
  explainResource,
  publishedExplanation,
} from "@quorate/scheduler";
import { planTransition } from "../planning/plan-transition.ts";
import { knownHolds } from "../problems/reported-holds.ts";

export function explainWithHolds(
  cib: Cib,
  nowMs: number,
  question: WhyQuestion,
): Result<PublishedExplanation, string> {
  const decision = planTransition(cib, nowMs, "all");
  const holds = knownHolds(cib, decision).map(({ resource, node, summary, remedy, command }) => {
    return { resource: resource!, node: node!, summary, remedy, command };
  });
  const explained = explainResource(cib, nowMs, question, {
    decision,
    holds,
    plan: planTransition,
  });
  if (!explained.ok) return explained;
  const published = publishedExplanation(explained.value);
  const top = topIdOf(configurationOf(cib.root), configuredId(published.resource));
  const tries = decision.nextTries.filter(({ resource }) => resource === top);
  const lines = published.lines.toSpliced(1, 0, ...tries.map((one) => `  ${nextTryText(one)}.`));
  return ok({ ...published, lines });
}
