/**
 * On the DC, looks for servers that share a node needlessly. While the CIB does not change, a tick
 * compares one reference, and a cluster without such servers never runs the scheduler for it.
 */
import { type Cib, configurationOf, descendants } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import type { Finding } from "@quorate/health";
import { isOpenRun } from "@quorate/replica";
import { SERVER_AGENT } from "../preview/settled-layout.ts";
import { schedulerInput } from "../snapshot/scheduler-input.ts";
import { type TaskContext, isDc } from "./task-context.ts";

/** Runs `sharedNodeFindings` outside the policy loop. Passes null if that failed. */
export type FindSharedNodes = (
  cib: Cib,
  onDone: (found: readonly Finding[] | null) => void,
) => void;

/** From a change to its evaluation, which therefore does not compete with a failover. */
const DELAY_MS = 15_000;

export class SharedNodeWatch {
  readonly #context: TaskContext;
  readonly #find: FindSharedNodes;
  #findings: readonly Finding[] | null = null;
  #evaluated: Cib | null = null;
  /** Null without a change, and infinite during an evaluation. */
  #dueMs: MonotonicMs | null = null;

  constructor(context: TaskContext, find: FindSharedNodes) {
    this.#context = context;
    this.#find = find;
  }

  /** Null until this node has looked as the DC. */
  get findings(): readonly Finding[] | null {
    return this.#findings;
  }

  tick(): void {
    if (!isDc(this.#context)) return void (this.#findings = this.#evaluated = null);
    const { engine, timers } = this.#context;
    const { cib, run } = engine.replica;
    // Rolling work moves servers together on purpose
    if (cib === this.#evaluated || isOpenRun(run)) return;
    this.#dueMs ??= timers.nowMs() + DELAY_MS;
    if (timers.nowMs() < this.#dueMs) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    const onDone = (found: readonly Finding[] | null): void => {
      this.#dueMs = null;
      this.#findings = found;
      this.#evaluated = found === null ? null : cib;
    };
    if (hasServers(cib)) this.#find(schedulerInput(engine.replica), onDone);
    else onDone([]);
  }
}

function hasServers({ root }: Cib): boolean {
  return [...descendants(configurationOf(root))].some(
    (one) => one.attributes["type"] === SERVER_AGENT,
  );
}
