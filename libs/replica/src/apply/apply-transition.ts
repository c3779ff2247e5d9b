/**
 * Records each transition and its outcome, so that `quorate why` can answer from the replicated
 * state.
 */
import { UNVERIFIED_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import { lastMigration } from "../state/interrupted-migrations.ts";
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
    const all = [...before, record];
    // The last migration must outlast any number of attempts to fence its source
    const keepsFirst = replica.featureLevel >= UNVERIFIED_LEVEL && all[0] === lastMigration(all);
    all.splice(keepsFirst ? 1 : 0, all.length - DECISIONS_PER_RESOURCE_MAX);
    replica.decisions.set(reason.resource, all);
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
