/**
 * An agent that is missing for a moment, as while its package is replaced, is no failure of its
 * resource: it is waited for, and then run with its full time. See `ProgramAbsences` for how long,
 * and for which agents. One that runs but lacks a part of itself is run again only where its
 * failure would hurt what runs here: a start that finds a program missing had better fail at once,
 * and be done on another node.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Operation, OperationResult } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { type Logger, ProgramAbsences, type Store, deferred } from "@quorate/runtime";
import type { AgentRun, AgentRunner, Ended, SpawnRequest } from "./agent-run.ts";

const LOOK_AGAIN_MS = 250;
/** What nobody but an absent agent "answers". */
const NO_ANSWER: ReadonlySet<number> = new Set([OCF_EXIT.notInstalled, OCF_EXIT.neverRun]);

export interface AwaitOptions {
  readonly log: Logger;
  readonly absences: ProgramAbsences;
  /** Asked before each further attempt: much may have changed while it was waited for. */
  readonly mayBegin: (operation: Operation) => boolean;
}

export function awaitAgents(run: AgentRunner, options: AwaitOptions): AgentRunner {
  return (request) => new Attempts(run, request, options).begin();
}

/** Those agents that worked in this boot, by the history of a former life of the executor. */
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

/** An agent may be there, and lack what one of its resources needs. */
function namesOf({ agent, resource }: Operation): {
  readonly agent: string;
  readonly part: string;
} {
  return {
    agent: `agent ${agent.class}:${agent.provider ?? ""}:${agent.type}`,
    part: `resource ${resource}`,
  };
}

/** One operation, until its agent was there for it. */
class Attempts {
  readonly #run: AgentRunner;
  readonly #request: SpawnRequest;
  readonly #options: AwaitOptions;
  readonly #given = new AbortController();
  readonly #pid = deferred<number | null>();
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
    const ended = this.#untilItRan();
    void ended.then(() => this.#pid.resolve(null));
    return {
      pid: this.#pid.promise,
      ended,
      lateStderr: ended.then(() => this.#current.lateStderr ?? ""),
      mayBeLeft: () => this.#mayBeLeft(),
      kill: () => {
        this.#given.abort();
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

  async #untilItRan(): Promise<Ended> {
    for (;;) {
      const ended = await this.#current.ended;
      if (!this.#isWorthWaiting(ended)) return ended;
      this.#sayThatItWaits(ended);
      this.#isWaiting = true;
      await sleep(LOOK_AGAIN_MS, undefined, { signal: this.#given.signal }).catch(() => undefined);
      this.#isWaiting = false;
      if (this.#given.signal.aborted) return ended;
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
    if (this.#given.signal.aborted) return false;
    const concernsWhatRuns = operation.intervalMs > 0 || operation.task === "stop";
    if (missing === "part" && !concernsWhatRuns && !this.#hasWaited) return false;
    return absences.mayReturn(names[missing], performance.now());
  }

  #sayThatItWaits({ outcome }: Ended): void {
    if (this.#hasWaited) return;
    this.#hasWaited = true;
    const { resource, task } = this.#request.operation;
    const why = outcome.exitReason;
    this.#options.log.warn({ resource, task, why }, "the agent is missing, and is waited for");
  }
}

function withheld(ended: Ended): Ended {
  const exitReason = "connected quorum was lost while its agent was waited for";
  return { ...ended, outcome: { status: "error", rc: OCF_EXIT.error, exitReason } };
}
