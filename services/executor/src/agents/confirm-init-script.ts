/**
 * Checks the answers of an init script before the cluster relies on them.
 *
 * - A stop succeeds only when `status` no longer reports the service as running. Many scripts send
 *   a signal and return.
 * - Under systemd, many scripts only call `systemctl`. They report success when processes outlive
 *   the unit, so "stopped" is confirmed as for class `systemd`. They also fail when systemd
 *   re-executes itself, and are then run again.
 * - Such a script reports a unit that is still starting as stopped. If the unit turns out to be
 *   running, `status` is run once more.
 */
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Operation } from "@quorate/executor";
import { OCF_EXIT, unitOfScript } from "@quorate/ocf";
import { TimeLimit } from "@quorate/runtime";
import type { AgentRun, AgentRunner, Ended, SpawnRequest } from "./agent-run.ts";

const POLL_MS = 250;
const PROBE = { task: "monitor", intervalMs: 0, targetRc: OCF_EXIT.notRunning };

export interface ConfirmOptions {
  readonly script: AgentRunner;
  /** A runner of class `systemd` that writes no drop-ins. */
  readonly systemd: AgentRunner;
  /** systemd's directory of runtime units, which exists if systemd is the service manager. */
  readonly bootedMark: string;
}

export function confirmInitScripts(options: ConfirmOptions): AgentRunner {
  return (request) => new ScriptRun(request, options).begin();
}

/** One operation on an init script. All its steps share the operation's timeout. */
class ScriptRun {
  readonly #request: SpawnRequest;
  readonly #options: ConfirmOptions;
  readonly #unit: string;
  readonly #limit: TimeLimit;
  #socketMark: number | null;
  #current: AgentRun;
  #lastScript: AgentRun;
  #isKilled = false;

  constructor(request: SpawnRequest, options: ConfirmOptions) {
    this.#request = request;
    this.#options = options;
    this.#unit = unitOfScript(request.operation.agent.type);
    this.#limit = new TimeLimit(request.operation.timeoutMs);
    this.#socketMark = this.#readSocketMark();
    this.#current = options.script(request);
    this.#lastScript = this.#current;
  }

  begin(): AgentRun {
    const { pid } = this.#current;
    const ended = this.#follow().finally(() => this.#limit.cancel());
    const kill = (): void => {
      this.#isKilled = true;
      this.#current.kill();
    };
    return { pid, ended, lateStderr: ended.then(() => this.#lastScript.lateStderr ?? ""), kill };
  }

  async #follow(): Promise<Ended> {
    const { task } = this.#request.operation;
    let wasRunning = false;
    for (;;) {
      const ended = await this.#lastScript.ended;
      if (ended.outcome.status !== "done" || (ended.missing ?? null) !== null) return ended;
      if (says(ended, OCF_EXIT.ok)) return task === "stop" ? this.#confirmStop(ended) : ended;
      if (!existsSync(this.#options.bootedMark) || this.#isKilled) return ended;
      // This also waits until systemd answers again
      const unit = await this.#onUnit(PROBE);
      const isKnown = says(unit, OCF_EXIT.ok) || says(unit, OCF_EXIT.notRunning);
      const mark = this.#readSocketMark();
      const mayHaveStarted = task === "monitor" && !wasRunning && says(unit, OCF_EXIT.ok);
      const isOutdated = mayHaveStarted || mark !== this.#socketMark;
      if (!isOutdated || this.#isOver() || unit.lingeringGroup !== null) {
        return task === "monitor" && !isKnown ? unit : ended;
      }
      wasRunning = says(unit, OCF_EXIT.ok);
      this.#socketMark = mark;
      this.#lastScript = this.#run(this.#options.script, {});
    }
  }

  async #confirmStop(stop: Ended): Promise<Ended> {
    const failed = ({ outcome, lingeringGroup }: Ended): Ended => ({
      ...stop,
      outcome,
      lingeringGroup,
    });
    if (existsSync(this.#options.bootedMark)) {
      const unit = await this.#onUnit({});
      if (!says(unit, OCF_EXIT.ok)) return failed(unit);
      // Debian's scripts exit with 0 for every action, including `status`, if their unit is masked
      if (this.#isMasked()) return stop;
    }
    while (!this.#isOver()) {
      const status = await this.#run(this.#options.script, PROBE).ended;
      if (status.lingeringGroup !== null) return failed(status);
      if (status.outcome.status !== "done") break;
      if (!says(status, OCF_EXIT.ok)) return stop;
      await sleep(POLL_MS);
    }
    const { agent } = this.#request.operation;
    const exitReason =
      `the init script ${agent.type} accepted the stop, ` +
      "but its status action does not report the service as stopped";
    return { ...stop, outcome: { status: "timeout", rc: OCF_EXIT.error, exitReason } };
  }

  #onUnit(change: Partial<Operation>): Promise<Ended> {
    const agent = { class: "systemd", provider: null, type: this.#unit };
    return this.#run(this.#options.systemd, { ...change, agent }).ended;
  }

  #run(runner: AgentRunner, change: Partial<Operation>): AgentRun {
    const timeoutMs = Math.max(1, Math.ceil(this.#limit.leftMs()));
    const operation = { ...this.#request.operation, timeoutMs, ...change };
    this.#current = runner({ ...this.#request, operation });
    return this.#current;
  }

  #isOver(): boolean {
    return this.#isKilled || this.#limit.leftMs() === 0;
  }

  /** systemd creates its private socket anew each time that it is executed. */
  #readSocketMark(): number | null {
    const socket = join(dirname(this.#options.bootedMark), "private");
    return statSync(socket, { throwIfNoEntry: false })?.ctimeMs ?? null;
  }

  #isMasked(): boolean {
    return ["/etc/systemd/system", this.#options.bootedMark]
      .map((directory) => join(directory, this.#unit))
      .some((file) => existsSync(file) && realpathSync(file) === "/dev/null");
  }
}

function says({ outcome }: Ended, rc: number): boolean {
  return outcome.status === "done" && outcome.rc === rc;
}
