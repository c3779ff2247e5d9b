/** Tests failures of the helper process. spawn.test.ts covers normal process behaviour. */
import { readFileSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { silentLogger } from "../logger.ts";
import { groupAlive } from "./process-group.ts";
import { createProcessStarter } from "./process-starter.ts";

const env = { PATH: process.env["PATH"] ?? "/usr/bin:/bin" };
const shell = (script: string) => ({ command: "sh", args: ["-c", script], env, timeoutMs: 30_000 });

/**
 * Returns the pid of the current test's helper process, once the helpers of earlier tests have
 * exited.
 */
async function findHelper(): Promise<number> {
  await expect.poll(helpers).toHaveLength(1);
  return helpers()[0]!;
}

function helpers(): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const isOurs = new RegExp(`\\) [^ZX] ${process.pid} `).test(
          readFileSync(`/proc/${pid}/stat`, "latin1"),
        );
        return isOurs && readFileSync(`/proc/${pid}/cmdline`, "latin1").startsWith("perl\0");
      } catch {
        return false;
      }
    });
}

test("if the helper dies, its running processes are killed and the next process still starts", async () => {
  const starter = createProcessStarter(silentLogger);
  const daemon = starter.run(shell("sleep 60 & true"));
  expect(await daemon.result).toMatchObject({ code: 0 });
  const agent = starter.run(shell("sleep 60 & sleep 60"));
  await agent.started;
  const helper = await findHelper();
  process.kill(helper, "SIGKILL");
  expect(await agent.result).toMatchObject({ code: null, signal: "SIGKILL", timedOut: false });
  expect([groupAlive(agent.pid), groupAlive(daemon.pid)]).toEqual([false, true]);
  daemon.kill();
  expect(await starter.run(shell("echo next")).result).toMatchObject({ stdout: "next\n" });
  starter.close();
});

test("a process queued on a helper that dies never runs, and fails with EAGAIN", async () => {
  const starter = createProcessStarter(silentLogger);
  expect(await starter.run(shell("true")).result).toMatchObject({ code: 0 });
  const helper = await findHelper();
  process.kill(helper, "SIGSTOP");
  const waiting = starter.run(shell("echo never"));
  process.kill(helper, "SIGKILL");
  const result = { code: null, stdout: "", spawnError: expect.stringContaining("EAGAIN") };
  expect(await waiting.result).toMatchObject(result);
  starter.close();
});

test("a process that times out before the helper starts it never runs", async () => {
  const starter = createProcessStarter(silentLogger);
  expect(await starter.run(shell("true")).result).toMatchObject({ code: 0 });
  const helper = await findHelper();
  process.kill(helper, "SIGSTOP");
  const late = starter.run({ ...shell("sleep 60"), timeoutMs: 50 });
  setTimeout(() => process.kill(helper, "SIGCONT"), 300);
  expect(await late.result).toMatchObject({ code: null, timedOut: true, stdout: "" });
  expect(groupAlive(late.pid)).toBe(false);
  starter.close();
});

test("passes unusual variables unchanged, and runs many processes at once", async () => {
  const starter = createProcessStarter(silentLogger);
  const odd = { ...env, "a-b.c": "x=y\n'z' \"ü\"", EMPTY: "" };
  const printed = starter.run({ ...shell(""), command: "env", args: [], env: odd });
  const { stdout } = await printed.result;
  expect(stdout).toContain(`a-b.c=x=y\n'z' "ü"\n`);
  expect(stdout).toContain("EMPTY=\n");
  const runs = Array.from({ length: 100 }, (_, at) => starter.run(shell(`echo ${at}; exit ${at}`)));
  const results = await Promise.all(runs.map(({ result }) => result));
  expect(results.map(({ code, stdout: text }) => [code, text])).toEqual(
    runs.map((_, at) => [at, `${at}\n`]),
  );
  starter.close();
});

test("children get the umask that was asked for", async () => {
  const starter = createProcessStarter(silentLogger, 0o026);
  const { stdout } = await starter.run(shell("umask")).result;
  starter.close();
  expect(stdout).toBe("0026\n");
});
