/**
 * Waits for an agent that is briefly missing, for example during a package upgrade, instead of
 * failing its resource. Once the agent is back, it runs with its full timeout. `ProgramAbsences`
 * decides which agents are waited for, and for how long.
 *
 * If the agent runs but lacks a dependency, only stops and recurring monitors are retried, because
 * their failure would disrupt a running resource. A start fails at once, so that the resource can
 * start on another node.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Operation, OperationResult } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { type Logger, ProgramAbsences, type Store } from "@quorate/runtime";
import type { AgentRun, AgentRunner, Ended, SpawnRequest } from "./agent-run.ts";

const RETRY_MS = 250;
/** Exit codes which indicate that the agent is missing. */
const NO_ANSWER: ReadonlySet<number> = new Set([OCF_EXIT.notInstalled, OCF_EXIT.neverRun]);

export interface AwaitOptions {
  readonly log: Logger;
  readonly absences: ProgramAbsences;
  /** Checked before each retry, because quorum may have been lost during the wait. */
  readonly mayBegin: (operation: Operation) => boolean;
}

export function awaitAgents(run: AgentRunner, options: AwaitOptions): AgentRunner {
  return (request) => new Attempts(run, request, options).begin();
}

/** Reads the stored history to find the agents that worked before the executor restarted. */
export function knownAgents(store: Pick<Store, "range">): ProgramAbsences {
  const results = Array.from(
    store.range("history/"),
    ([, value]) => JSON.parse(Buffer.from(value).toString()) as OperationResult,
  );
  const answered = results.filter(({ status, rc }) => status === "done" && !NO_ANSWER.has(rc));
  return new ProgramAbsences(
    answered.flatMap(({ operation }) => Object.values(namesOf(operation))),
  );
}

/**
 * Returns the keys under which a missing agent (`agent`) and a missing dependency (`part`) are
 * tracked. Dependencies are tracked per resource, because an installed agent may lack a dependency
 * that only one of its resources needs.
 */
function namesOf({ agent, resource }: Operation): {
  readonly agent: string;
  readonly part: string;
} {
  return {
    agent: `agent ${agent.class}:${agent.provider ?? ""}:${agent.type}`,
    part: `resource ${resource}`,
  };
}

/** Retries one operation until its agent is available. */
class Attempts {
  readonly #run: AgentRunner;
  readonly #request: SpawnRequest;
  readonly #options: AwaitOptions;
  readonly #cancelled = new AbortController();
  readonly #pid = Promise.withResolvers<number | null>();
  #current: AgentRun;
  #isWaiting = false;
  #hasWaited = false;

  constructor(run: AgentRunner, request: SpawnRequest, options: AwaitOptions) {
    this.#run = run;
    this.#request = request;
    this.#options = options;
    this.#current = this.#attempt();
  }

  begin(): AgentRun {
    const ended = this.#retryUntilAvailable();
    void ended.then(() => this.#pid.resolve(null));
    return {
      pid: this.#pid.promise,
      ended,
      lateStderr: ended.then(() => this.#current.lateStderr ?? ""),
      mayBeLeft: () => this.#mayBeLeft(),
      kill: () => {
        this.#cancelled.abort();
        this.#current.kill();
      },
    };
  }

  #mayBeLeft(): boolean {
    if (this.#isWaiting) return this.#request.operation.intervalMs > 0;
    return this.#current.mayBeLeft?.() === true;
  }

  #attempt(): AgentRun {
    const run = this.#run(this.#request);
    void run.pid.then((pid) => {
      if (pid !== null) this.#pid.resolve(pid);
    });
    return run;
  }

  async #retryUntilAvailable(): Promise<Ended> {
    for (;;) {
      const ended = await this.#current.ended;
      if (!this.#isWorthWaiting(ended)) return ended;
      this.#logWaiting(ended);
      this.#isWaiting = true;
      await sleep(RETRY_MS, undefined, { signal: this.#cancelled.signal }).catch(() => undefined);
      this.#isWaiting = false;
      if (this.#cancelled.signal.aborted) return ended;
      if (!this.#options.mayBegin(this.#request.operation)) return withheld(ended);
      this.#current = this.#attempt();
    }
  }

  #isWorthWaiting({ missing = null }: Ended): boolean {
    const { absences } = this.#options;
    const { operation } = this.#request;
    const names = namesOf(operation);
    if (missing === null) {
      for (const name of Object.values(names)) absences.noteWorked(name);
      return false;
    }
    if (this.#cancelled.signal.aborted) return false;
    const concernsWhatRuns = operation.intervalMs > 0 || operation.task === "stop";
    if (missing === "part" && !concernsWhatRuns && !this.#hasWaited) return false;
    return absences.mayReturn(names[missing], performance.now());
  }

  #logWaiting({ outcome }: Ended): void {
    if (this.#hasWaited) return;
    this.#hasWaited = true;
    const { resource, task } = this.#request.operation;
    const why = outcome.exitReason;
    this.#options.log.warn(
      { resource, task, why },
      "the agent is missing; waiting for it to return",
    );
  }
}

function withheld(ended: Ended): Ended {
  const exitReason = "quorum was lost while waiting for the missing agent";
  return { ...ended, outcome: { status: "error", rc: OCF_EXIT.error, exitReason } };
}
