/**
 * Keeps each resource's held definitions, and the agent calls of the runs in progress. The list is
 * stored in the record of each result, so that every release deletes it with the history.
 */
import type { ResourceId } from "@quorate/core";
import { type AgentCalls, agentCalls, singleCall } from "./agent-calls.ts";
import type { RunOutcome } from "./effect.ts";
import { hasSucceeded, heldAfter } from "./held-definitions.ts";
import type { Run } from "./resource-queues.ts";
import type { StoredResult } from "./store-records.ts";
import type { Definition, Held, Operation, OperationResult } from "./types.ts";

/** The next call of the agent, or the outcome of the attempt. */
export type AttemptStep = { readonly call: Operation } | { readonly outcome: RunOutcome };

export class DefinitionTracker {
  readonly #held = new Map<ResourceId, Held>();
  readonly #calls = new WeakMap<Run, AgentCalls>();
  readonly #foundAs = new WeakMap<Run, Definition>();

  constructor(history: readonly StoredResult[]) {
    for (const { held, ...result } of history.toSorted((a, b) => a.callId - b.callId)) {
      if (held === undefined) this.onResultWithoutRun(result);
      else this.#set(result.operation.resource, held);
    }
  }

  of(resource: ResourceId): Held {
    return this.#held.get(resource) ?? [];
  }

  /** Begins an attempt of the run. */
  begin(run: Run, operation: Operation): AttemptStep {
    const held = this.of(operation.resource);
    if (operation.intervalMs > 0) return { call: singleCall(operation, held) };
    const calls = agentCalls(operation, held);
    this.#calls.set(run, calls);
    return this.#follow(run, calls.next());
  }

  /** Call when an agent has exited. */
  afterAgent(run: Run, outcome: RunOutcome): AttemptStep {
    const calls = run.cancelled ? undefined : this.#calls.get(run);
    return calls === undefined ? { outcome } : this.#follow(run, calls.next(outcome));
  }

  #follow(run: Run, next: ReturnType<AgentCalls["next"]>): AttemptStep {
    if (next.done !== true) return { call: next.value };
    this.#calls.delete(run);
    this.#set(run.operation.resource, next.value.held);
    if (next.value.foundAs !== undefined) this.#foundAs.set(run, next.value.foundAs);
    return { outcome: next.value.outcome };
  }

  /** Returns the operation for the run's result, whose digest tells the scheduler what runs. */
  reported(run: Run): Operation {
    const { agent, parameters } = this.#foundAs.get(run) ?? run.operation;
    return this.#foundAs.has(run) ? { ...run.operation, agent, parameters } : run.operation;
  }

  /** Call for the result of a run that an earlier process has begun, or an earlier release. */
  onResultWithoutRun({ operation, status, rc, exitReason }: OperationResult): void {
    if (status === "cancelled") return;
    const outcome = { status: status === "lost" ? "error" : status, rc, exitReason } as const;
    const { resource, task } = operation;
    const isOver = task === "stop" && hasSucceeded(outcome);
    this.#set(resource, isOver ? [] : heldAfter(this.of(resource), operation, outcome));
  }

  forget(resource: ResourceId): void {
    this.#held.delete(resource);
  }

  #set(resource: ResourceId, held: Held): void {
    if (held.length === 0) this.#held.delete(resource);
    else this.#held.set(resource, held);
  }
}
