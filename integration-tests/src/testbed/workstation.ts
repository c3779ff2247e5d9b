/** A user on another machine, who has logged in to a test cluster with `secure: true`. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { connectTo, processEnvironment } from "@quorate/cli";
import { runCli } from "../../../services/quorate/src/run-cli.ts";
import type { TestCluster } from "./test-cluster.ts";

export interface Workstation {
  /** The user's home directory. */
  readonly home: string;
  /** Runs `quorate` in the test process. `text` is its standard output and standard error. */
  run(...args: string[]): Promise<{ readonly code: number; readonly text: string }>;
}

export async function logInAs(
  cluster: TestCluster,
  user: string,
  role: string,
): Promise<Workstation> {
  const home = join(cluster.layout.dir, `home-${user}`);
  mkdirSync(home);
  const env = { HOME: home };
  const run: Workstation["run"] = async (...args) => {
    let text = "";
    const write = (part: string): void => void (text += part);
    const terminal = { isTerminal: false, isTyped: false, write, writeError: write };
    const connect = (address: string): ReturnType<typeof connectTo> => connectTo(address, env);
    const code = await runCli(
      args,
      { ...processEnvironment(), env, ...terminal, connect },
      "0.0.0",
    );
    return { code, text };
  };
  const invited = await cluster.cli("node1", "user", "add", user, "--role", role);
  const [, login = ""] = /quorate (login .*)/.exec(invited.stdout) ?? [];
  const { code, text } = await run(...login.split(" "));
  if (code !== 0) throw new Error(`${user} could not log in: ${invited.stderr}${text}`);
  return { home, run };
}
