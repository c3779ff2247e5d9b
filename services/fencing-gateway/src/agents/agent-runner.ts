/**
 * Finds and runs the executables of fence agents and plug-ins. If an executable that has worked on
 * this node is briefly missing, as during a package upgrade, we wait for it to reappear instead of
 * failing the device. The wait uses at most half of the run's timeout, leaving the rest for the
 * agent.
 */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  ProgramAbsences,
  type RunOptions,
  type RunResult,
  type RunningProcess,
  readAgentEnvironment,
  runProcess,
  withAgentEnvironment,
} from "@quorate/runtime";
import { isAborted } from "../device-adapter.ts";

const POLL_INTERVAL_MS = 100;
/** Errors that mean the agent, its interpreter or a library is missing or being written. */
const CANNOT_RUN = /\b(?:ENOENT|ENOTDIR|EACCES|ETXTBSY|ESTALE)\b/;
const LACKS_LIBRARY = /error while loading shared libraries|ModuleNotFoundError|can't open file /;

export interface AgentCall extends Omit<RunOptions, "command"> {
  /** An executable to run instead of the agent. Default: the agent itself. */
  readonly command?: string;
}

export class AgentRunner {
  readonly #directories: readonly string[];
  readonly #absences = new ProgramAbsences();
  readonly #running = new Set<RunningProcess>();
  #isClosed = false;

  readonly #environment: string;

  /**
   * `directories` are searched in order. `environment` is the path of a file with variables for all
   * agents.
   */
  constructor(directories: readonly string[], environment: string = "") {
    this.#directories = directories;
    this.#environment = environment;
  }

  /**
   * Returns null if the agent is not installed, or if `options.signal` was aborted before it
   * started.
   */
  async run(name: string, options: AgentCall): Promise<RunResult | null> {
    const startedMs = performance.now();
    for (;;) {
      const elapsedMs = performance.now() - startedMs;
      const timeoutMs = Math.max(1, Math.ceil(options.timeoutMs - elapsedMs));
      const result = await this.#attempt(name, { ...options, timeoutMs });
      if (result !== null && !isIncomplete(result)) {
        this.#absences.noteWorked(name);
        return result;
      }
      if (isAborted(options.signal)) return result;
      const nowMs = performance.now();
      const isInTime = nowMs - startedMs < options.timeoutMs / 2;
      if (this.#isClosed || !isInTime || !this.#absences.mayReturn(name, nowMs)) return result;
      await sleep(POLL_INTERVAL_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const process of this.#running) process.kill();
  }

  async #attempt(name: string, options: AgentCall): Promise<RunResult | null> {
    const agent = await this.#find(name);
    if (agent === null || isAborted(options.signal)) return null;
    const env = withAgentEnvironment(options.env, readAgentEnvironment(this.#environment));
    const process = runProcess({ command: agent, cwd: "/", ...options, env });
    this.#running.add(process);
    const result = await process.result;
    this.#running.delete(process);
    return result;
  }

  async #find(name: string): Promise<string | null> {
    for (const directory of this.#directories) {
      const file = join(directory, name);
      if (await hasContent(file)) return file;
    }
    return null;
  }
}

/**
 * True if the file exists and is not empty. A power cut can leave an empty file, which a shell
 * would run as a successful script.
 */
async function hasContent(file: string): Promise<boolean> {
  try {
    return (await stat(file)).size > 0;
  } catch {
    return false;
  }
}

function isIncomplete({ spawnError, code, stderr }: RunResult): boolean {
  if (spawnError !== null) return CANNOT_RUN.test(spawnError);
  return code !== null && code !== 0 && LACKS_LIBRARY.test(stderr);
}
