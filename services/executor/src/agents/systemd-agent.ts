/**
 * Class `systemd`: controls units through `systemctl`. An operation observes the units, performs
 * the step that unit-steps.ts in `@quorate/ocf` chooses, and repeats this until it has a result or
 * times out. Only a known state printed by systemd is trusted. While systemd does not answer, as
 * during `daemon-reexec`, the state is unknown and the operation keeps asking.
 *
 * Source: systemctl(1); org.freedesktop.systemd1(5).
 */
import { existsSync } from "node:fs";
import { QuorateError, SERVICE_NAME, reasonOf } from "@quorate/core";
import type { RunOutcome } from "@quorate/executor";
import {
  AGENT_PATH,
  NO_REQUESTS,
  OCF_EXIT,
  type Observation,
  type Requests,
  SHOW_OUTPUT_MAX,
  type UnitProcesses,
  type UnitStatus,
  type UnitStep,
  activityOf,
  afterRequest,
  isTemplate,
  monitorStep,
  parseUnitStatuses,
  reloadStep,
  showArguments,
  startStep,
  stopStep,
  unitOf,
} from "@quorate/ocf";
import { type RunResult, type RunningProcess, TimeLimit, groupAlive } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";
import {
  type AgentRun,
  type AgentRunner,
  type SpawnRequest,
  notInstalled,
  outcomeOf,
  settled,
} from "./agent-run.ts";
import { runMarker } from "./reap-leftover-agents.ts";
import { type Missing, whatIsMissing } from "./missing-agent.ts";
import { spawnWithRetry } from "./spawn-with-retry.ts";
import { findUnitFailureCause } from "./unit-failure-cause.ts";
import { UnitObserver } from "./unit-observer.ts";
import type { UnitOverrides } from "./unit-overrides.ts";
import { readUnitProcesses } from "./unit-processes.ts";

/** The pause between two observations is a share of the time waited so far, within these limits. */
const POLL = { minMs: 10, maxMs: 250, share: 0.2 };
const REASON_LENGTH_MAX = 200;

type Decide = (observation: Observation, requests: Requests) => UnitStep;

const STEPS: ReadonlyMap<string, Decide> = new Map([
  ["monitor", monitorStep],
  ["start", startStep],
  ["stop", stopStep],
  ["reload", reloadStep],
]);

export interface SystemdOptions {
  /** The `systemctl` executable. */
  readonly systemctl: string;
  /** A path that exists if systemd is the service manager. Source: sd_booted(3). */
  readonly bootedMark: string;
  /** Where the control groups are mounted. Default: /sys/fs/cgroup. */
  readonly cgroups?: string;
  /** Manages the drop-ins of cluster-controlled units. Default: no drop-ins are written. */
  readonly overrides?: Pick<
    UnitOverrides,
    "hold" | "release" | "releaseSoon" | "releaseDue" | "isResource"
  >;
}

export function createSystemdRunner(options: SystemdOptions): AgentRunner {
  return (request) => {
    const { agent, task } = request.operation;
    const unit = unitOf(agent.type);
    if (!SERVICE_NAME.test(agent.type)) return notInstalled(`unit ${agent.type}`, request);
    if (isTemplate(unit)) {
      const exitReason = `${unit} is a template: name an instance, as in systemd:NAME@INSTANCE`;
      return settled(task === "stop" ? done(OCF_EXIT.ok) : done(OCF_EXIT.notInstalled, exitReason));
    }
    const decide = STEPS.get(task);
    if (decide === undefined) return settled(done(OCF_EXIT.unimplemented));
    return new UnitRun({ unit, request, options, decide }).begin();
  };
}

interface UnitRunParts {
  readonly unit: string;
  readonly request: SpawnRequest;
  readonly options: SystemdOptions;
  readonly decide: Decide;
}

/** One operation on a systemd unit. */
class UnitRun {
  readonly #unit: string;
  readonly #request: SpawnRequest;
  readonly #options: SystemdOptions;
  readonly #decide: Decide;
  readonly #limit: TimeLimit;
  readonly #observer: UnitObserver;
  /** Resolves when the operation is killed or its time is up. */
  readonly #over = Promise.withResolvers<null>();
  #isOver = false;
  #process: RunningProcess | null = null;
  /** The result of the most recent `systemctl` call. */
  #result: RunResult | null = null;
  #requests = NO_REQUESTS;
  /** The result of the most recent request, if that request failed. */
  #refusal: RunResult | null = null;
  #missing: Missing | null = null;
  #hasSeenLeave = false;
  /** The unit's state in the most recent observation. */
  #status: UnitStatus | null = null;

  constructor({ unit, request, options, decide }: UnitRunParts) {
    this.#unit = unit;
    this.#request = request;
    this.#options = options;
    this.#decide = decide;
    this.#limit = new TimeLimit(request.operation.timeoutMs, { onExpiry: () => this.#end() });
    this.#observer = new UnitObserver(unit, {
      show: (units) => this.#show(units),
      isResource: (name) => options.overrides?.isResource(name) === true,
      processes: (status) => this.#processes(status),
    });
  }

  begin(): AgentRun {
    const ended = this.#follow().then((outcome) => {
      this.#limit.cancel();
      this.#updateDropIn(outcome);
      return { outcome, lingeringGroup: this.#lingeringGroup(), missing: this.#missing };
    });
    const kill = (): void => {
      this.#end();
      this.#process?.kill();
    };
    // No single process is the agent. A `systemctl` that outlives us is found by its marker.
    return { pid: Promise.resolve(null), ended, kill };
  }

  #end(): void {
    this.#isOver = true;
    this.#over.resolve(null);
  }

  async #follow(): Promise<RunOutcome> {
    const { task } = this.#request.operation;
    const { overrides } = this.#options;
    const beganMs = performance.now();
    if (task === "stop") overrides?.releaseSoon(this.#unit);
    let unfinished = timedOut("systemd did not answer");
    while (!this.#isOver) {
      try {
        const step = await this.#step();
        this.#missing = null;
        if (step.kind !== "wait" && step.kind !== "request")
          return await this.#withCause(this.#verdict(step));
        unfinished = timedOut(step.reason);
        if (this.#isUnitMissing()) return this.#verdict({ kind: "failed", reason: step.reason });
        if (step.kind === "request" && this.#requests.count === 1) continue;
      } catch (error) {
        if (this.#isOver || this.#result?.timedOut === true) break;
        unfinished = this.#unknown(error);
        if (!this.#mayAnswerLater()) break;
      }
      const shareMs = (performance.now() - beganMs) * POLL.share;
      await sleep(Math.min(Math.max(shareMs, POLL.minMs), POLL.maxMs));
    }
    return unfinished;
  }

  /** Decides the next step, and sends its request if it is one. */
  async #step(): Promise<UnitStep> {
    const { task, targetRc } = this.#request.operation;
    if (task === "monitor" && targetRc === OCF_EXIT.ok) {
      // `is-active` costs systemd much less than `show`, and settles the usual case
      const state = (await this.#systemctl(["is-active", this.#unit])).stdout.trim();
      const activity = activityOf(state);
      if (activity === null) throw this.#noAnswer(state);
      if (activity === "running") return { kind: "running" };
      if (activity === "changing")
        return { kind: "wait", reason: `${this.#unit} is still ${state}` };
    }
    const observation = await this.#observer.observe();
    this.#status = observation.self.status;
    if (observation.isLeaving && !this.#hasSeenLeave && task !== "monitor") {
      await this.#freeJobs();
      return this.#step();
    }
    const step = this.#decide(observation, this.#requests);
    if (step.kind !== "request") return step;
    for (const call of step.calls) {
      const result = await this.#systemctl(call);
      this.#refusal = result.code === 0 ? null : result;
    }
    this.#requests = afterRequest(this.#requests, observation, this.#refusal === null);
    return step;
  }

  /** Keeps this operation's jobs from waiting for the node's leave, which waits for them. */
  async #freeJobs(): Promise<void> {
    this.#hasSeenLeave = true;
    // A stop that was requested before a shutdown needs other options now
    this.#requests = { ...this.#requests, coveredJobs: new Set() };
    await Promise.race([this.#options.overrides?.releaseDue(), this.#over.promise]);
  }

  #verdict(step: Exclude<UnitStep, { kind: "wait" | "request" }>): RunOutcome {
    const { operation } = this.#request;
    if (step.kind !== "failed") {
      const isDown = operation.task === "monitor" && step.kind === "stopped";
      return done(isDown ? OCF_EXIT.notRunning : OCF_EXIT.ok);
    }
    // If systemd refused the request, its message says more than the unit's state
    if (this.#refusal === null || this.#requests.isAccepted)
      return done(OCF_EXIT.error, step.reason);
    this.#missing = operation.task === "stop" ? null : whatIsMissing(this.#refusal);
    const outcome = outcomeOf(this.#refusal, operation, () => OCF_EXIT.error);
    return done(this.#isUnitMissing() ? OCF_EXIT.notInstalled : OCF_EXIT.error, outcome.exitReason);
  }

  async #withCause(outcome: RunOutcome): Promise<RunOutcome> {
    const hasFailedStart = this.#request.operation.task === "start" && outcome.rc !== OCF_EXIT.ok;
    if (!hasFailedStart || !this.#requests.isAccepted || this.#status === null) return outcome;
    const cause = await findUnitFailureCause(this.#status, (units) => this.#show(units));
    return cause === null ? outcome : { ...outcome, cause };
  }

  /** True if systemd refused a start or reload because the unit or a dependency does not exist. */
  #isUnitMissing(): boolean {
    return this.#request.operation.task !== "stop" && this.#refusal?.code === OCF_EXIT.notInstalled;
  }

  /**
   * Installs or removes the unit's systemd drop-in (see unit-overrides.ts). This happens in the
   * background, so that it does not delay the start of the next resource.
   */
  #updateDropIn({ status, rc }: RunOutcome): void {
    const { task, intervalMs, targetRc } = this.#request.operation;
    const { overrides } = this.#options;
    if (overrides === undefined || status !== "done") return;
    const isProbe = task === "monitor" && intervalMs === 0;
    const isWanted = task === "monitor" ? !isProbe && targetRc === OCF_EXIT.ok : task !== "stop";
    if (isWanted && rc === OCF_EXIT.ok) void overrides.hold(this.#unit);
    if (isProbe && rc === OCF_EXIT.notRunning) void overrides.release(this.#unit);
  }

  async #show(units: readonly string[]): Promise<ReadonlyMap<string, UnitStatus>> {
    const { code, stdout } = await this.#systemctl(showArguments(units));
    const statuses = code === 0 ? parseUnitStatuses(units, stdout) : null;
    // The rest of the output is not reported, because command lines may contain secrets
    if (statuses === null) throw this.#noAnswer(/^ActiveState=(.*)/m.exec(stdout)?.[1] ?? "");
    return statuses;
  }

  /** Reading /proc can block, and must not keep the operation from timing out. */
  async #processes(status: UnitStatus): Promise<UnitProcesses> {
    const read = readUnitProcesses(status, this.#options.cgroups);
    const processes = await Promise.race([read, this.#over.promise]);
    if (processes === null) throw operationEnded();
    return processes;
  }

  #noAnswer(state: string): QuorateError {
    const output = `${state} ${this.#result?.stderr ?? ""}`.trim().replaceAll(/\s+/g, " ");
    const answer = output === "" ? `nothing, exit code ${this.#result?.code}` : output;
    const message = `systemctl printed ${answer.slice(0, REASON_LENGTH_MAX)}`;
    return new QuorateError("QUORATE_SPAWN_FAILED", message);
  }

  /** A missing `systemctl` is waited for in wait-for-missing-agent.ts. */
  #mayAnswerLater(): boolean {
    return this.#result?.spawnError === null && existsSync(this.#options.bootedMark);
  }

  /**
   * Returns the outcome for an unknown state. A missing `systemctl` gives "not installed", unless
   * the task is a stop or systemd is running, because the unit may then be active.
   */
  #unknown(error: unknown): RunOutcome {
    const { operation } = this.#request;
    const result = this.#result;
    const unknown = (why: string): RunOutcome =>
      done(OCF_EXIT.error, `cannot determine the state of ${this.#unit}: ${why}`);
    this.#missing = result === null ? null : whatIsMissing(result);
    if (result === null || result.spawnError === null) return unknown(reasonOf(error));
    const outcome = outcomeOf(result, operation, (code) => code);
    if (outcome.rc !== OCF_EXIT.notInstalled) return outcome;
    const why = "systemctl is not installed";
    const mayRun = operation.task === "stop" || existsSync(this.#options.bootedMark);
    return mayRun ? unknown(why) : { ...outcome, exitReason: why };
  }

  async #systemctl(args: readonly string[]): Promise<RunResult> {
    if (this.#isOver) throw operationEnded();
    this.#process = spawnWithRetry({
      command: this.#options.systemctl,
      args,
      env: { PATH: AGENT_PATH, LC_ALL: "C", ...runMarker(this.#request) },
      timeoutMs: Math.max(1, Math.ceil(this.#limit.leftMs())),
      outputLimit: SHOW_OUTPUT_MAX,
      cwd: "/",
    });
    this.#result = await this.#process.result;
    return this.#result;
  }

  #lingeringGroup(): number | null {
    const pid = this.#process?.pid ?? 0;
    return this.#result?.timedOut === true && pid > 0 && groupAlive(pid) ? pid : null;
  }
}

function done(rc: number, exitReason = ""): RunOutcome {
  return { status: "done", rc, exitReason };
}

function timedOut(exitReason: string): RunOutcome {
  return { status: "timeout", rc: OCF_EXIT.error, exitReason };
}

function operationEnded(): QuorateError {
  return new QuorateError("QUORATE_TIMEOUT", "the operation has ended");
}
