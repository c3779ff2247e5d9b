/** Calls functions of the agent, through deploy/ocf/lib/postgresql/rejoin-calls.sh. */
import type { RunResult } from "@quorate/runtime";
import { QuorateError } from "@quorate/core";
import { type Account, type ProgramOptions, complaintOf } from "../account.ts";

type Options = Omit<ProgramOptions, "env">;

export interface AgentShell {
  run(words: readonly string[], options?: Options): Promise<RunResult>;
  /** Resolves with the output. */
  must(words: readonly string[], options?: Options): Promise<string>;
  /** For the functions `print_*`. A variable that is not printed is empty. */
  read(words: readonly string[], options?: Options): Promise<(name: string) => string>;
}

export function agentShell(setup: {
  readonly root: Account;
  readonly calls: string;
  readonly env: Readonly<Record<string, string>>;
}): AgentShell {
  const { root, calls, env } = setup;
  // Each call has a session of its own, which a signal to this process group would not reach
  const run: AgentShell["run"] = (words, options) =>
    root.run(["setpriv", "--pdeathsig", "TERM", "bash", calls, ...words], { ...options, env });
  const must: AgentShell["must"] = async (words, options) => {
    const result = await run(words, options);
    if (result.code !== 0)
      throw failureOf(words[0] === "on_primary" ? words[2]! : words[0]!, result);
    return result.stdout;
  };
  return {
    run,
    must,
    async read(words, options) {
      const pairs = (await must(words, options)).matchAll(/(\w+)=([^\0]*)\0/g);
      const values = new Map(pairs.map(([, name, value]) => [name!, value!]));
      return (name) => values.get(name) ?? "";
    },
  };
}

export function failureOf(program: string, result: RunResult): QuorateError {
  return new QuorateError("QUORATE_SPAWN_FAILED", complaintOf(program, result));
}
