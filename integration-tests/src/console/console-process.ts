/** Enables a test node's console with the real command, and runs the real service beside it. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { loadConfig } from "@quorate/runtime";
import { freePorts } from "@quorate/fixtures/free-ports";
import { installation } from "@quorate/fixtures/installation";

export interface ConsoleProcess {
  readonly url: string;
  readonly pid: number;
  /** Runs `quorate console login`, and returns its link. */
  link(...options: string[]): Promise<string>;
  kill(): Promise<void>;
}

/**
 * `nodeDir` has the node's quorate.yaml. Browsers separate cookies by host and not by port, so each
 * console needs its own loopback address.
 */
export async function startConsoleProcess(nodeDir: string, host: string): Promise<ConsoleProcess> {
  const bin = join(dirname(installation.program("quorate")), "..", "bin");
  const env = { PATH: process.env["PATH"], QUORATE_CONFIG: join(nodeDir, "quorate.yaml") };
  async function command(...args: string[]): Promise<Record<"url" | "link", string>> {
    const words = ["console", ...args, "--output-as", "json"];
    const { stdout } = await promisify(execFile)(join(bin, "quorate"), words, { env });
    return JSON.parse(stdout) as Record<"url" | "link", string>;
  }
  // The service runs as the user nobody, who must be able to reach the node's sockets
  const { run } = loadConfig({ file: null, env }).paths;
  for (let dir = run; dir.startsWith(join(tmpdir(), "quorate-")); dir = dirname(dir))
    chmodSync(dir, 0o711);
  const [port] = await freePorts(1);
  const { url } = await command("enable", "--listen", `${host}:${port}`, "--no-start");
  const child = spawn(join(bin, "quorate-console"), { env, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  await Promise.race([once(child.stdout, "data"), exited]);
  if (child.exitCode !== null) throw new Error("quorate-console did not start");
  child.stdout.pipe(process.stderr);
  return {
    url,
    pid: child.pid!,
    link: async (...options) => (await command("login", ...options)).link,
    async kill() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}
