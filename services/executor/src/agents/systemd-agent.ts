/**
 * Class `systemd`: controls units through `systemctl`. Only a known state printed by systemd is
 * trusted. A missing or unknown state is an error, because treating it as stopped could start the
 * unit a second time on another node. The exit code of `is-active` is ignored, because a bus
 * failure gives the same code as a stopped unit.
 *
 * Source: systemctl(1); org.freedesktop.systemd1(5), "ActiveState".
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
import { runMarker } from "./reap-leftover-agents.ts";
import { type Missing, whatIsMissing } from "./missing-agent.ts";
import { spawnWithRetry } from "./spawn-with-retry.ts";
import { unitOf } from "./unit-name.ts";
import type { UnitOverrides } from "./unit-overrides.ts";

const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@:\\+-]*$/;
/** Poll interval while a unit is activating or deactivating. */
const SETTLE_MS = 250;
/**
 * How long to keep retrying when systemd does not report a unit's state. systemd is briefly
 * unresponsive during `daemon-reexec`.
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
  /** The ActiveState reported by systemd. */
  readonly state: string;
}

export interface SystemdOptions {
  /** The `systemctl` executable. */
  readonly systemctl: string;
  /** A path that exists if systemd is the service manager. Source: sd_booted(3). */
  readonly bootedMark: string;
  /** Manages the drop-ins of cluster-controlled units. Default: no drop-ins are written. */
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
 * One operation on a systemd unit. Requests the state change, if any, then polls until the unit is
 * no longer activating or deactivating, all within the operation's timeout.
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
      this.#updateDropIn(result);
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

  async #watch(first: RunningProcess): Promise<RunOutcome> {
    const seen = await this.#settle(first);
    if ("status" in seen) return seen;
    return done(seen.activity === "running" ? OCF_EXIT.ok : OCF_EXIT.notRunning);
  }

  /**
   * Verifies the unit's state after the change. `systemctl` can succeed without doing anything (for
   * example in a chroot), and a service can exit right after starting.
   */
  async #change(first: RunningProcess, change: "start" | "stop" | "reload"): Promise<RunOutcome> {
    const result = await first.result;
    this.#timedOut = result.timedOut;
    // `systemctl stop` fails for a unit that is not installed, although such a unit is usually
    // stopped. In that case, ignore the failure and check the unit's state.
    if (change !== "stop" || result.code !== OCF_EXIT.notInstalled) {
      const outcome = this.#outcomeOf(result, (code) => ocfCodeOfLsb(change, code));
      if (outcome.status !== "done" || outcome.rc !== OCF_EXIT.ok) return outcome;
    }
    const seen = await this.#settle(this.#ask());
    if ("status" in seen) return seen;
    if (seen.activity === (change === "stop" ? "stopped" : "running")) return done(OCF_EXIT.ok);
    return done(OCF_EXIT.error, `${this.#unit} is ${seen.state} after its ${change}`);
  }

  /**
   * Polls until the unit is running or stopped. Returns a failure outcome if neither is confirmed.
   */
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
      const nowMs = performance.now() - this.#limit.extensionMs(); // excludes machine pauses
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
    const output = `${stdout}\n${stderr}`
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "")
      .join(" ");
    const answer =
      output === "" ? `nothing, exit code ${code}` : output.slice(0, REASON_LENGTH_MAX);
    return `cannot determine the state of ${this.#unit}: systemctl printed ${answer}`;
  }

  #ask(): RunningProcess {
    return this.#systemctl(["is-active", this.#unit]);
  }

  #systemctl(args: readonly string[]): RunningProcess {
    const timeoutMs = Math.max(1, Math.ceil(this.#limit.leftMs()));
    const env = { PATH: AGENT_PATH, LC_ALL: "C", ...runMarker(this.#request) };
    this.#process = spawnWithRetry({
      command: this.#options.systemctl,
      args,
      env,
      timeoutMs,
      cwd: "/",
    });
    return this.#process;
  }

  /**
   * Converts a `systemctl` result into an outcome. A missing `systemctl` normally gives "not
   * installed". It gives an error instead if the task is a stop or systemd is running, because the
   * unit may then be active.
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
      `cannot determine the state of ${this.#unit}: systemctl is not installed`,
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
