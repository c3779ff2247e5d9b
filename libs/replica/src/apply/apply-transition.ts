/**
 * Records each transition and its outcome, so that `quorate why` can answer from the replicated
 * state. A transition opens its grants, and revokes those that it has not used.
 * Below `INTERLOCK_LEVEL`, safety depends on the records too: see interrupted-migrations.ts.
 */
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import { addHolder, allHolders, removeHolders } from "../state/holder-ledger.ts";
import { type Applied, DECISIONS_PER_RESOURCE_MAX, type Replica } from "../state/replica.ts";

export function applyTransitionStarted(
  replica: Replica,
  command: Extract<Command, { kind: "transitionStarted" }>,
): Applied {
  replica.transition = command.transition;
  // A node may have left the view since the decision
  for (const grant of command.grants ?? [])
    if (replica.nodes.get(grant.source ?? grant.node)?.condition === "member")
      addHolder(replica.ledger, grant);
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
  { ledger }: Replica,
  command: Extract<Command, { kind: "transitionEnded" }>,
): Applied {
  const { transition, outcome, detail, atMs } = command;
  const revoked = new Set<string | undefined>(command.revoked);
  if (revoked.size > 0)
    removeHolders(
      ledger,
      allHolders(ledger).filter(({ grant }) => revoked.has(grant)),
    );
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
