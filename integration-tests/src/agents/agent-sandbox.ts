/**
 * A sandbox for running one resource agent without a cluster. The sandbox has private network,
 * mount and PID namespaces. Its /run starts empty, so every sandbox can use the same paths there.
 * Loop devices are not namespaced, so a test must detach each loop device that it attaches. Needs
 * root.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Run } from "@quorate/machine";
import { type RunResult, createProcessStarter, silentLogger } from "@quorate/runtime";
import { afterAll } from "vitest";
import { unshareArgs } from "../testbed/private-namespaces.ts";
import { firstChild } from "../testbed/processes.ts";

export interface AgentSandbox {
  /**
   * Runs a program in the sandbox as root, in /. Its environment inherits nothing from the test.
   */
  run(
    command: readonly string[],
    environment?: Record<string, string>,
    timeoutMs?: number,
  ): Promise<RunResult>;
  /** Like `run`, with the whole environment and the timeout given. */
  readonly start: Run;
  /** Runs a shell script in the sandbox, in /run, and returns its output. Throws if it fails. */
  shell(script: string): Promise<string>;
  /** The command prefix that enters only the sandbox's network namespace. */
  readonly inNetwork: readonly string[];
  remove(): Promise<void>;
}

const LIMIT_MS = 60_000;

/**
 * Starts programs through a small helper process, because forking the large test process would
 * dominate the run time.
 */
const starter = createProcessStarter(silentLogger);
afterAll(() => starter.close());

/**
 * The sandbox's PATH. The last directory holds fakes of programs that agents require and that this
 * machine may lack.
 */
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/run/stand-ins";

/** The sandbox's init script. It also reaps the background processes that agents leave behind. */
const INIT = `set -e
mount --make-rprivate /
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lock /run/resource-agents /run/stand-ins
printf '#!/bin/sh\\n' >/run/stand-ins/modprobe
chmod 755 /run/stand-ins/modprobe
ip link set lo up
echo ready
while :; do sleep 1000 & wait $!; done`;

export async function startAgentSandbox(): Promise<AgentSandbox> {
  const holder = spawn("unshare", [...unshareArgs("--net"), "sh", "-c", INIT], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { PATH },
  });
  const ended = once(holder, "exit");
  await Promise.race([once(holder.stdout, "data"), ended]);
  if (holder.exitCode !== null)
    throw new Error("cannot create the namespaces for an agent sandbox");
  const target = ["--target", String(firstChild(holder.pid!))];
  const inside = [...target, "--net", "--mount", "--pid", "--"];

  const run: AgentSandbox["run"] = (command, environment = {}, timeoutMs = LIMIT_MS) => {
    const args = [...inside, ...command];
    const env = { PATH, LC_ALL: "C", ...environment };
    return starter.run({ command: "nsenter", args, env, timeoutMs, cwd: "/" }).result;
  };
  return {
    run,
    inNetwork: ["nsenter", ...target, "--net", "--"],
    start: ({ command, args, ...options }) =>
      starter.run({ ...options, command: "nsenter", args: [...inside, command, ...args] }),
    async shell(script) {
      const { code, stdout, stderr } = await run(["sh", "-ec", `cd /run\n${script}`]);
      if (code !== 0) throw new Error(`exit code ${code} from: ${script}\n${stdout}${stderr}`);
      return stdout;
    },
    async remove() {
      holder.kill("SIGKILL"); // kills the sandbox's init, and with it all its processes
      await ended;
    },
  };
}
