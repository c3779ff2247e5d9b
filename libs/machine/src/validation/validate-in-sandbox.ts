/**
 * Runs an agent's `validate-all` where its changes to files cannot last. The action is meant to
 * change nothing, but Debian's pgsql, for one, edits postgresql.conf.
 */
import { pathsIn } from "@quorate/health";
import type { RunResult } from "@quorate/runtime";
import { destinationsIn } from "./link-destinations.ts";
import { SANDBOX_CALLS, SANDBOX_FAILED, SANDBOX_SCRIPT } from "./sandbox-script.ts";

export type SandboxedValidation =
  /** `obstacle` is set if the agent failed, and the sandbox may be the reason. */
  | { readonly run: RunResult; readonly obstacle: string | null }
  /** The agent did not run. */
  | { readonly run: null; readonly obstacle: string };

type Env = Record<string, string>;

const PERL = "/usr/bin/perl";
const NOTES = /^(?:sandbox: .*\n)*/;

export async function validateInSandbox(
  agent: string,
  env: Env,
  call: (command: string, args: readonly string[], env: Env) => Promise<RunResult>,
): Promise<SandboxedValidation> {
  const numbers = SANDBOX_CALLS[process.arch]?.map(String);
  if (numbers === undefined) return unavailable(`${process.arch} is not supported`);
  const result = await call(PERL, ["-e", SANDBOX_SCRIPT, ...numbers, agent, "validate-all"], env);
  if (result.spawnError !== null) return unavailable(`cannot run ${PERL}`);
  const [, failure] = /^sandbox: (.*)/m.exec(result.stderr) ?? [];
  if (result.code === SANDBOX_FAILED && failure !== undefined) return unavailable(failure);
  const [notes = ""] = NOTES.exec(result.stdout) ?? [];
  const run = { ...result, stdout: result.stdout.slice(notes.length) };
  const hasFailed = run.code !== 0 && run.code !== null;
  return { run, obstacle: hasFailed ? await obstacleOf(run, notes, env) : null };
}

function unavailable(reason: string): SandboxedValidation {
  return { run: null, obstacle: `validate-all needs a sandbox (${reason})` };
}

async function obstacleOf(run: RunResult, notes: string, env: Env): Promise<string | null> {
  const output = `${run.stdout}\n${run.stderr}`;
  if (/^sandbox: read-only$/m.test(notes) && /read-only|writ/i.test(output))
    return "validate-all needs to write, which its sandbox allows only for root";
  if (/No space left on device|\/(?:proc|sys|dev)\/.*Read-only file system/.test(output))
    return "validate-all writes more than its sandbox allows";
  const hidden = [...notes.matchAll(/^sandbox: hidden (.*)/gm)].map(([, path]) => path);
  if (hidden.length === 0) return null;
  const text = [output, ...Object.values(env)].join("\n");
  const paths = [...Object.values(env), ...pathsIn(text), ...(await destinationsIn(text))];
  const needed = hidden.find((mount) => paths.some((path) => `${path}/`.startsWith(`${mount}/`)));
  return needed === undefined ? null : `validate-all cannot see the mount ${needed} in its sandbox`;
}
