/** A restarted executor gets a request while it is killing an agent of the previous process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createExecutorCore } from "@quorate/executor";
import { silentLogger, systemClock } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { hostExecutor } from "./run-executor-loop.ts";

const authority = { term: 1, view: 1 };
const CLAIM = { kind: "claim", authority, dc: "n2" };
const PING = { kind: "acknowledge", authority, session: "old", reportSequence: 0 };
const operation = {
  transitionKey: "k",
  resource: "web",
  agent: { class: "ocf", provider: "p", type: "t" },
  task: "start",
  intervalMs: 0,
  timeoutMs: 60_000,
  targetRc: 0,
  parameters: {},
  meta: {},
};

function coreOf(session, stored) {
  const config = { parallelMax: 4, membershipLossMs: 5_000 };
  return createExecutorCore({ node: "n1", bootId: "b", session, config, stored });
}

/** The store of an executor that has died while the agent `pid` ran. */
function recordsOfRun(pid) {
  const core = coreOf("old", []);
  core.noteQuorum(true, 0);
  const start = { kind: "execute", authority, session: "old", sequence: 1, budgetMs: 1, operation };
  const records = [
    { kind: "restored" },
    ...[CLAIM, start].map((request, token) => ({ kind: "request", token, from: "bus", request })),
    { kind: "spawned", callId: 1, pid, startTime: null },
  ]
    .flatMap((input) => core.step(input, { nowMs: 0, wallMs: 0 }))
    .flatMap((effect) => effect.records ?? []);
  return new Map(records.map((record) => [record.key, record])).values();
}

test.each([PING, CLAIM])("$kind is not answered before a write has succeeded", async (request) => {
  const agent = spawn("sleep", ["60"], { detached: true, stdio: "ignore" });
  onTestFinished(() => void agent.kill());
  const killed = once(agent, "exit");
  const [restored, writing, written, answered] = Array.from({ length: 4 }, () =>
    Promise.withResolvers(),
  );
  const host = hostExecutor({
    core: coreOf("new", recordsOfRun(agent.pid)),
    store: {
      write() {
        writing.resolve();
        return written.promise;
      },
    },
    clock: systemClock,
    log: silentLogger,
    progress: restored.resolve,
    report() {},
    result() {},
  });
  onTestFinished(() => host.loop.stopTicks());
  host.loop.start();
  await restored.promise;
  host.loop.request(request, "bus", answered.resolve);
  await Promise.all([killed, writing.promise]);
  expect(await Promise.race([answered.promise, Promise.resolve("silent")])).toBe("silent");
  written.resolve();
  expect(await answered.promise).toMatchObject({ session: "new" });
  await host.stop();
});
