/**
 * The simulated resources and resource agents of a node. Resources and agents survive a daemon
 * crash, but not a power loss.
 */
import type { Prng } from "@quorate/core";
import type { Operation, RunOutcome } from "@quorate/executor";
import type { MachineClock } from "../world/machine-clock.ts";

/** One run of an agent of a workload. */
export interface AgentWork {
  readonly durationMs: number;
  /** Called after that time, unless the agent was killed. */
  readonly end: () => RunOutcome;
  /** Called if a restarted executor kills the agent. */
  readonly onKill: () => void;
}

/** One run of an agent. `key` is unique across executor restarts. */
export interface AgentRun {
  readonly key: string;
  readonly operation: Operation;
}

/**
 * The maximum duration of a slow agent run. It is below the operation timeouts of the simulated
 * resources.
 */
const SLOW_MS = 4_500;
const NOT_RUNNING = 7;
const RUNNING_PROMOTED = 8;

export class Agents {
  readonly #clock: MachineClock;
  readonly #prng: Prng;
  /** The resources that are really running. */
  readonly active: Set<string> = new Set();
  /** The running resources that are promoted. */
  readonly promoted: Set<string> = new Set();
  /** The chance, per thousand, that an agent run is slow and takes up to `SLOW_MS`. */
  slow = 0;
  /** Called when a resource has stopped or crashed. */
  onLoss: (resource: string) => void = () => {};
  /** The agent run in progress on each resource. */
  readonly #running = new Map<string, AgentRun>();
  /** The last run on each resource of a workload. */
  readonly #works = new Map<string, AgentWork>();

  constructor(clock: MachineClock, prng: Prng) {
    this.#clock = clock;
    this.#prng = prng;
  }

  get busy(): boolean {
    return this.#running.size > 0;
  }

  /** Returns the key of the run in progress on this resource, or null. */
  running(resource: string): string | null {
    return this.#running.get(resource)?.key ?? null;
  }

  /**
   * Runs the agent and calls `done` with the exit code, unless the agent is killed first. If
   * `fault` returns an exit code, the agent exits with that code and does no work.
   */
  run(run: AgentRun, fault: () => number | null, done: (rc: number) => void): void {
    const { resource, task } = run.operation;
    this.#running.set(resource, run);
    const isSlow = this.slow > 0 && this.#prng.below(1_000) < this.slow;
    this.#clock.afterWork(5 + this.#prng.below(isSlow ? SLOW_MS : 60), () => {
      // the agent was killed or the node lost power
      if (this.#running.get(resource) !== run) return;
      this.#running.delete(resource);
      done(fault() ?? this.#work(resource, task));
    });
  }

  /** Like `run`, for an agent of a workload. */
  perform(run: AgentRun, work: AgentWork, done: (outcome: RunOutcome) => void): void {
    const { resource } = run.operation;
    this.#running.set(resource, run);
    this.#works.set(resource, work);
    this.#clock.afterWork(work.durationMs, () => {
      if (this.#running.get(resource) !== run) return;
      this.#running.delete(resource);
      done(work.end());
    });
  }

  kill(resource: string, key: string): void {
    if (this.#running.get(resource)?.key !== key) return;
    this.#running.delete(resource);
    this.#works.get(resource)?.onKill();
  }

  killAll(keyPrefix: string): void {
    for (const [resource, { key }] of this.#running)
      if (key.startsWith(keyPrefix)) this.kill(resource, key);
  }

  /** Simulates a crash of the resource. */
  lose(resource: string): void {
    this.active.delete(resource);
    this.promoted.delete(resource);
    this.onLoss(resource);
  }

  /** Simulates a power loss. */
  clear(): void {
    this.active.clear();
    this.promoted.clear();
    this.#running.clear();
  }

  #work(resource: string, task: string): number {
    if (task === "start") this.active.add(resource);
    if (task === "stop") this.lose(resource);
    const needsProcess = task === "monitor" || task === "promote" || task === "demote";
    if (needsProcess && !this.active.has(resource)) return NOT_RUNNING;
    if (task === "promote") this.promoted.add(resource);
    if (task === "demote") this.promoted.delete(resource);
    return task === "monitor" && this.promoted.has(resource) ? RUNNING_PROMOTED : 0;
  }
}
