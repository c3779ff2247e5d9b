/**
 * Records each transition and its outcome, so that `quorate why` can answer from the replicated
 * state.
 */
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import { type Applied, DECISIONS_PER_RESOURCE_MAX, type Replica } from "../state/replica.ts";

export function applyTransitionStarted(
  replica: Replica,
  command: Extract<Command, { kind: "transitionStarted" }>,
): Applied {
  replica.transition = command.transition;
  for (const reason of command.reasons) {
    const before = replica.decisions.get(reason.resource) ?? [];
    const record = {
      transition: command.transition,
      atMs: command.atMs,
      trigger: command.trigger,
      reason,
    };
    replica.decisions.set(reason.resource, [...before, record].slice(-DECISIONS_PER_RESOURCE_MAX));
  }
  return { events: [], error: null };
}

export function applyTransitionEnded(
  _replica: Replica,
  command: Extract<Command, { kind: "transitionEnded" }>,
): Applied {
  const { transition, outcome, detail, atMs } = command;
  const severity = outcome === "failed" ? "warning" : "info";
  const word = outcome === "complete" ? "completed" : outcome;
  return {
    events: [
      draft(`transition.${word}`, severity, atMs, `Transition ${transition} ${word}: ${detail}`, {
        data: { transition: String(transition) },
      }),
    ],
    error: null,
  };
}
