/**
 * A sandbox for running one resource agent without a cluster: private network, mounts and processes
 * that end with it. /run starts empty, so paths there are the same in every sandbox. Loop devices
 * are not namespaced: a test that attaches one must detach it. Needs root.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type RunResult, createProcessStarter, silentLogger } from "@quorate/runtime";
import { afterAll } from "vitest";
import { unshareArgs } from "../testbed/private-namespaces.ts";
import { firstChild } from "../testbed/processes.ts";

export interface AgentSandbox {
  /** Runs a program there as root, in /. Nothing is inherited by its environment but PATH. */
  run(command: readonly string[], environment?: Record<string, string>): Promise<RunResult>;
  /** Runs a shell script there, in /run, and gives its output. Throws when it fails. */
  shell(script: string): Promise<string>;
  remove(): Promise<void>;
}

const LIMIT_MS = 60_000;

/** A case starts many programs, and each would cost more in this process than it does itself. */
const starter = createProcessStarter(silentLogger);
afterAll(() => starter.close());

/** The last place has what agents insist on and this machine may lack. */
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/run/stand-ins";

/** The first process reaps what agents leave in the background. */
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
  if (holder.exitCode !== null) throw new Error("no namespaces can be made for an agent");
  const inside = ["--target", String(firstChild(holder.pid!)), "--net", "--mount", "--pid", "--"];

  const run: AgentSandbox["run"] = (command, environment = {}) => {
    const args = [...inside, ...command];
    const env = { PATH, LC_ALL: "C", ...environment };
    return starter.run({ command: "nsenter", args, env, timeoutMs: LIMIT_MS, cwd: "/" }).result;
  };
  return {
    run,
    async shell(script) {
      const { code, stdout, stderr } = await run(["sh", "-ec", `cd /run\n${script}`]);
      if (code !== 0) throw new Error(`exit code ${code} of: ${script}\n${stdout}${stderr}`);
      return stdout;
    },
    async remove() {
      holder.kill("SIGKILL"); // the first process dies with it, and all others with that
      await ended;
    },
  };
}
