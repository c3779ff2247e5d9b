/**
 * A monotonic clock that a test shares with the services that it starts. It advances in small
 * steps, and only when all of them are running, so a slow machine cannot make a deadline pass.
 * Timers still fire in real time. The time is the size of a file, which changes atomically.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** Well below the heartbeat interval. */
const STEP_MS = 25;
const PRELOAD = join(import.meta.dirname, "stepped-clock-preload.ts");

export interface SteppedClock {
  nowMs(): number;
  wallMs(): number;
  /** Starts Node.js with this clock as its `performance.now`. */
  spawnNode(args: readonly string[], env: NodeJS.ProcessEnv): ChildProcess;
  /** Advances by one step, once each of these children has run its event loop. */
  step(children: readonly ChildProcess[]): Promise<void>;
}

export function createSteppedClock(dir: string): SteppedClock {
  const file = join(dir, "clock");
  let nowMs = 0;
  writeFileSync(file, "");
  return {
    nowMs: () => nowMs,
    wallMs: () => Date.now(),
    spawnNode: (args, env) =>
      spawn(process.execPath, ["--import", PRELOAD, ...args], {
        env: { ...env, STEPPED_CLOCK_FILE: file },
        stdio: ["ignore", "ignore", "inherit", "ipc"],
      }),
    async step(children) {
      await sleep(STEP_MS); // so that no timer fires late by this clock
      await Promise.all(children.map(ping));
      nowMs += STEP_MS;
      truncateSync(file, nowMs);
    },
  };
}

function ping(child: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    const onExit = (): void => reject(new Error(`process ${child.pid} has exited`));
    child.once("exit", onExit).once("message", () => {
      child.off("exit", onExit);
      resolve();
    });
    child.send("ping", (error) => void (error !== null && reject(error)));
  });
}
