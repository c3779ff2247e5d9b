/**
 * Class `systemd`: units, through `systemctl`. Only a state that systemd names counts. No answer,
 * or one that is not known, is an error: taken for "stopped", it would let the unit be started a
 * second time on another node. Exit codes of `is-active` are not read: without a bus it ends with
 * the code of a unit that does not run. Source: systemctl(1); org.freedesktop.systemd1(5),
 * "ActiveState".
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Operation, RunOutcome } from "@quorate/executor";
import { AGENT_PATH, OCF_EXIT, ocfCodeOfLsb } from "@quorate/ocf";
import { type RunResult, type RunningProcess, TimeLimit, groupAlive } from "@quorate/runtime";
import {
  type AgentRun,
  type AgentRunner,
  type SpawnRequest,
  notInstalled,
  outcomeOf,
  settled,
} from "./agent-run.ts";
import { runMarker } from "./leftover.ts";
import { type Missing, whatIsMissing } from "./missing-agent.ts";
import { runPatiently } from "./patient-run.ts";
import { unitOf } from "./unit-name.ts";
import type { UnitOverrides } from "./unit-overrides.ts";

const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@:\\+-]*$/;
/** How often a unit that is on its way up or down is asked again. */
const SETTLE_MS = 250;
/**
 * systemd answers nobody for a moment while it loads itself again (`daemon-reexec`): as long as
 * this, no state is no news.
 */
const SILENCE_MS_MAX = 2_000;
const REASON_LENGTH_MAX = 200;

type Activity = "running" | "stopped" | "changing";

const ACTIVITY: ReadonlyMap<string, Activity> = new Map([
  ["active", "running"],
  ["reloading", "running"],
  ["refreshing", "running"],
  ["inactive", "stopped"],
  ["failed", "stopped"],
  ["maintenance", "stopped"],
  ["activating", "changing"],
  ["deactivating", "changing"],
]);

interface Settled {
  readonly activity: "running" | "stopped";
  /** The word of systemd. */
  readonly state: string;
}

export interface SystemdOptions {
  /** Command to run. */
  readonly systemctl: string;
  /** It is there where systemd is the service manager. Source: sd_booted(3). */
  readonly bootedMark: string;
  /** Told what the cluster runs. Default: nobody is. */
  readonly overrides?: Pick<UnitOverrides, "hold" | "release">;
}

export function createSystemdRunner(options: SystemdOptions): AgentRunner {
  return (request) => {
    const { type } = request.operation.agent;
    if (!NAME.test(type)) return notInstalled(`unit ${type}`, request);
    const unit = unitOf(type);
    const run = new UnitRun(unit, request, options);
    switch (request.operation.task) {
      case "monitor":
        return run.begin(null);
      case "start":
      case "stop":
      case "reload":
        return run.begin(request.operation.task);
      default:
        return settled({ status: "done", rc: OCF_EXIT.unimplemented, exitReason: "" });
    }
  };
}

/**
 * One operation: the change, if it is one, and then the state until the unit has settled, all
 * within the operation's time.
 */
class UnitRun {
  readonly #unit: string;
  readonly #request: SpawnRequest;
  readonly #options: SystemdOptions;
  readonly #limit: TimeLimit;
  #process: RunningProcess | null = null;
  #timedOut = false;
  #killed = false;
  #missing: Missing | null = null;

  constructor(unit: string, request: SpawnRequest, options: SystemdOptions) {
    this.#unit = unit;
    this.#request = request;
    this.#options = options;
    this.#limit = new TimeLimit(request.operation.timeoutMs);
  }

  begin(change: "start" | "stop" | "reload" | null): AgentRun {
    const first = this.#begin(change);
    const outcome = first.then((process) =>
      change === null ? this.#watch(process) : this.#change(process, change),
    );
    const kill = (): void => {
      this.#killed = true;
      this.#process?.kill();
    };
    const ended = outcome.then((result) => {
      this.#limit.cancel();
      this.#tellSystemd(result);
      const lingeringGroup = this.#lingeringGroup();
      return { outcome: result, lingeringGroup, missing: this.#missing };
    });
    const isAgent = ({ pid }: RunningProcess): boolean => change !== null && pid > 0;
    const pid = first.then((process) => (isAgent(process) ? process.pid : null));
    return { pid, ended, kill };
  }

  async #begin(change: string | null): Promise<RunningProcess> {
    if (change === null) return this.#ask();
    if (change === "stop") await this.#options.overrides?.release(this.#unit);
    return this.#systemctl(["--no-ask-password", change, this.#unit]);
  }

  /** Nobody waits for it: the next resource can start meanwhile. */
  #tellSystemd({ status, rc }: RunOutcome): void {
    const { task, intervalMs, targetRc } = this.#request.operation;
    const { overrides } = this.#options;
    if (overrides === undefined || status !== "done") return;
    const isProbe = task === "monitor" && intervalMs === 0;
    const isWanted = task === "monitor" ? !isProbe && targetRc === OCF_EXIT.ok : task !== "stop";
    if (isWanted && rc === OCF_EXIT.ok) void overrides.hold(this.#unit);
    if (isProbe && rc === OCF_EXIT.notRunning) void overrides.release(this.#unit);
  }

  async #watch(first: RunningProcess): Promise<RunOutcome> {
    const seen = await this.#settle(first);
    if ("status" in seen) return seen;
    return done(seen.activity === "running" ? OCF_EXIT.ok : OCF_EXIT.notRunning);
  }

  /**
   * `systemctl` can end well without having done anything (in a chroot, say), and a service can end
   * right after its start.
   */
  async #change(first: RunningProcess, change: "start" | "stop" | "reload"): Promise<RunOutcome> {
    const result = await first.result;
    this.#timedOut = result.timedOut;
    // A stop of a unit that is not there fails, and may be done all the same: the state will tell.
    if (change !== "stop" || result.code !== OCF_EXIT.notInstalled) {
      const outcome = this.#outcomeOf(result, (code) => ocfCodeOfLsb(change, code));
      if (outcome.status !== "done" || outcome.rc !== OCF_EXIT.ok) return outcome;
    }
    const seen = await this.#settle(this.#ask());
    if ("status" in seen) return seen;
    if (seen.activity === (change === "stop" ? "stopped" : "running")) return done(OCF_EXIT.ok);
    return done(OCF_EXIT.error, `${this.#unit} is ${seen.state} after its ${change}`);
  }

  /** Asks until the unit is up or down; an outcome when that cannot be told. */
  async #settle(first: RunningProcess): Promise<Settled | RunOutcome> {
    let silentSinceMs: number | null = null;
    let state = "";
    let process = first;
    for (;;) {
      const result = await process.result;
      this.#timedOut = result.timedOut;
      if (result.timedOut && ACTIVITY.has(state)) return this.#unsettled(state);
      if (result.code === null) return this.#outcomeOf(result, (code) => code);
      state = result.stdout.trim();
      const activity = ACTIVITY.get(state);
      if (activity === "running" || activity === "stopped") return { activity, state };
      const nowMs = performance.now() - this.#limit.extensionMs(); // without pauses
      silentSinceMs = activity === undefined ? (silentSinceMs ?? nowMs) : null;
      this.#missing = activity === undefined ? whatIsMissing(result) : null;
      const over = this.#killed || this.#limit.leftMs() <= SETTLE_MS;
      if (silentSinceMs !== null && (over || nowMs - silentSinceMs >= SILENCE_MS_MAX))
        return done(OCF_EXIT.error, this.#unknown(result));
      if (over) return this.#unsettled(state);
      await sleep(SETTLE_MS);
      process = this.#ask();
    }
  }

  #unsettled(state: string): RunOutcome {
    const { timeoutMs } = this.#request.operation;
    return {
      status: "timeout",
      rc: OCF_EXIT.error,
      exitReason: `${this.#unit} was still ${state} after ${timeoutMs} ms`,
    };
  }

  #unknown({ stdout, stderr, code }: RunResult): string {
    const said = `${stdout}\n${stderr}`
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "")
      .join(" ");
    const answer = said === "" ? `nothing, exit code ${code}` : said.slice(0, REASON_LENGTH_MAX);
    return `it is not known whether ${this.#unit} runs: systemctl said ${answer}`;
  }

  #ask(): RunningProcess {
    return this.#systemctl(["is-active", this.#unit]);
  }

  #systemctl(args: readonly string[]): RunningProcess {
    const timeoutMs = Math.max(1, Math.ceil(this.#limit.leftMs()));
    const env = { PATH: AGENT_PATH, LC_ALL: "C", ...runMarker(this.#request) };
    this.#process = runPatiently({
      command: this.#options.systemctl,
      args,
      env,
      timeoutMs,
      cwd: "/",
    });
    return this.#process;
  }

  /**
   * Without `systemctl` nothing can run here as a unit, unless systemd itself is there: then it is
   * only out of reach.
   */
  #outcomeOf(result: RunResult, code: (exitCode: number) => number): RunOutcome {
    const { operation } = this.#request;
    this.#missing = whatIsMissing(result);
    const outcome = outcomeOf(result, operation, code);
    if (result.spawnError === null || outcome.rc !== OCF_EXIT.notInstalled) return outcome;
    if (!mayRun(operation, this.#options.bootedMark))
      return { ...outcome, exitReason: "systemctl is not installed" };
    return done(
      OCF_EXIT.error,
      `it is not known whether ${this.#unit} runs: systemctl is not installed`,
    );
  }

  #lingeringGroup(): number | null {
    const pid = this.#process?.pid ?? 0;
    return this.#timedOut && pid > 0 && groupAlive(pid) ? pid : null;
  }
}

function mayRun({ task }: Operation, bootedMark: string): boolean {
  return task === "stop" || existsSync(bootedMark);
}

function done(rc: number, exitReason = ""): RunOutcome {
  return { status: "done", rc, exitReason };
}
