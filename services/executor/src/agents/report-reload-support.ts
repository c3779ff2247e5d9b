/**
 * Adds to the result of an OCF agent whether the agent can reload. The metadata is read beside the
 * operation, once for each version of the agent's file. The first operation is normally a probe, so
 * the start in a failover does not wait for it.
 */
import { readFileSync, statSync } from "node:fs";
import { type Operation, mayLeaveActive, reportsReload } from "@quorate/executor";
import { type ReloadSupport, parseMetaData, reloadSupport } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime";
import type { AgentRun } from "./agent-run.ts";

export interface ReloadQuestion {
  /** Path of the agent. */
  readonly command: string;
  readonly operation: Operation;
  /** Runs the agent's `meta-data` action. */
  readonly askMetaData: (timeoutMs: number) => Promise<RunResult>;
}

export type ReportReloadSupport = (run: AgentRun, question: ReloadQuestion) => AgentRun;

interface KnownAgent {
  readonly modifiedMs: number;
  readonly support: Promise<ReloadSupport | null>;
}

const META_DATA_TIMEOUT_MS = 5_000;
const AGENT_BYTES_MAX = 4 * 1_048_576;

export function createReloadReporter(): ReportReloadSupport {
  const agents = new Map<string, KnownAgent>();

  async function ask({ command, askMetaData }: ReloadQuestion): Promise<ReloadSupport | null> {
    const { stdout, code } = await askMetaData(META_DATA_TIMEOUT_MS);
    // The action did not run to completion, so the next operation asks again
    if (code === null) agents.delete(command);
    const parsed = code === 0 ? parseMetaData(stdout) : null;
    return parsed?.ok === true ? reloadSupport(parsed.value) : null;
  }

  function supportOf(question: ReloadQuestion): Promise<ReloadSupport | null> {
    const { command } = question;
    try {
      const { mtimeMs: modifiedMs, size } = statSync(command);
      const known = agents.get(command);
      if (known?.modifiedMs === modifiedMs) return known.support;
      // Most agents cannot reload, and need not be asked
      const mayReload = size > AGENT_BYTES_MAX || readFileSync(command).includes("reload");
      const support = mayReload ? ask(question) : Promise.resolve(null);
      agents.set(command, { modifiedMs, support });
      return support;
    } catch {
      return Promise.resolve(null); // the agent was just removed
    }
  }

  return (run, question) => {
    if (!mayLeaveActive(question.operation)) return run;
    const support = supportOf(question);
    const ended = run.ended.then(async (end) => {
      const reload = reportsReload(question.operation, end.outcome) ? await support : null;
      return reload === null ? end : { ...end, outcome: { ...end.outcome, reload } };
    });
    return { ...run, ended };
  };
}
