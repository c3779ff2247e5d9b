import { expect, test } from "vitest";
import {
  type AgentRun,
  type AgentRunner,
  type Ended,
  type SpawnRequest,
  settled,
} from "./agent-run.ts";
import { type YieldOptions, yieldToPacemaker } from "./yield-to-pacemaker.ts";

interface Case {
  readonly task: string;
  /** The exit code of the agent's monitor. Its other actions succeed. */
  readonly state?: number;
  readonly standard?: string;
  readonly active?: boolean;
}

/** Returns a function that runs an operation, and gives the agent's calls and the result. */
function executor(options: Partial<YieldOptions>): (given: Case) => Promise<string> {
  let [calls, monitorRc] = [[] as string[], 0];
  const agent: AgentRunner = ({ operation: { task } }) => {
    calls.push(task);
    return settled({ status: "done", rc: task === "monitor" ? monitorRc : 0, exitReason: "" });
  };
  const usual = { isPacemakerRunning: () => true, hasQuorum: () => true, nowMs: () => 0 };
  const run = yieldToPacemaker(agent, { ...usual, ...options });
  return async ({ task, state = 0, standard = "ocf", active = true }) => {
    [calls, monitorRc] = [[], state];
    const operation = { task, agent: { class: standard }, intervalMs: 0 };
    const { outcome } = await run({ operation, active } as SpawnRequest).ended;
    return `[${calls.join()}] ${outcome.rc}`;
  };
}

test.each<Case & { name: string; want: string }>([
  ...["start", "promote", "migrate_to", "migrate_from", "reload-agent"].map((task) => ({
    name: `${task} does not run`,
    task,
    want: "[] 192",
  })),
  { name: "a monitor runs", task: "monitor", state: 7, want: "[monitor] 7" },
  { name: "a notification runs", task: "notify", want: "[notify] 0" },
  { name: "a running resource is not reported stopped", task: "stop", want: "[monitor] 192" },
  { name: "nor is a failed one", task: "stop", state: 1, want: "[monitor] 192" },
  { name: "nor is an active one without an agent", task: "stop", state: 5, want: "[monitor] 192" },
  {
    name: "a crashed resource is really stopped",
    task: "stop",
    state: 7,
    want: "[monitor,stop] 0",
  },
  {
    name: "a stopped resource may move away",
    task: "stop",
    state: 7,
    active: false,
    want: "[monitor] 0",
  },
  {
    name: "so may one that cannot run",
    task: "stop",
    state: 5,
    active: false,
    want: "[monitor] 0",
  },
  { name: "a promoted instance stays promoted", task: "demote", state: 8, want: "[monitor] 192" },
  { name: "an unpromoted one needs no demote", task: "demote", want: "[monitor] 0" },
  { name: "a fence device starts", task: "start", standard: "stonith", want: "[start] 0" },
])("beside Pacemaker: $name", async ({ want, ...given }) => {
  expect(await executor({})(given)).toBe(want);
});

interface SlowStop {
  readonly run: AgentRun;
  /** The agent's actions that were killed. */
  readonly killed: readonly string[];
  /** Ends the agent's action. Throws if that action was never started. */
  readonly exit: (task: string, rc: number) => void;
}

/** Begins the stop of an active resource. Its probe has the pid 100, and its real stop 200. */
function slowStop(): SlowStop {
  const killed: string[] = [];
  const exits = new Map<string, (ended: Ended) => void>();
  const agent: AgentRunner = ({ operation: { task } }) => {
    const { promise: ended, resolve } = Promise.withResolvers<Ended>();
    exits.set(task, resolve);
    const pid = Promise.resolve(task === "stop" ? 200 : 100);
    return { pid, ended, kill: () => void killed.push(task) };
  };
  const options = { isPacemakerRunning: () => true, hasQuorum: () => true, nowMs: () => 0 };
  const request = { operation: { task: "stop", agent: { class: "ocf" } }, active: true };
  const exit = (task: string, rc: number): void => {
    const resolve = exits.get(task);
    if (resolve === undefined) throw new Error(`${task} was not started`);
    resolve({ outcome: { status: "done", rc, exitReason: "" }, lingeringGroup: null });
  };
  return { run: yieldToPacemaker(agent, options)(request as SpawnRequest), killed, exit };
}

test("the real stop of a crashed resource gives the pid and the result, and is killed", async () => {
  const { run, killed, exit } = slowStop();
  exit("monitor", 7);
  expect(await run.pid).toBe(200);
  run.kill();
  expect(killed).toEqual(["stop"]);
  exit("stop", 1);
  expect((await run.ended).outcome).toMatchObject({ status: "done", rc: 1 });
});

test("a stop that is killed during its probe neither runs nor succeeds", async () => {
  const { run, killed, exit } = slowStop();
  run.kill();
  exit("monitor", 7);
  expect((await run.ended).outcome.rc).toBe(192);
  expect([killed, await run.pid]).toEqual([["monitor"], null]);
  expect(() => exit("stop", 0)).toThrow("stop was not started");
});

test("without quorum a resource is stopped even beside Pacemaker", async () => {
  expect(await executor({ hasQuorum: () => false })({ task: "stop" })).toBe("[stop] 0");
});

test("operations run as soon as Pacemaker has stopped, and share one check a second", async () => {
  let [isRunning, checks, nowMs] = [true, 0, 0];
  const isPacemakerRunning = (): boolean => {
    checks += 1;
    return isRunning;
  };
  const run = executor({ isPacemakerRunning, nowMs: () => nowMs });
  expect(await run({ task: "start" })).toBe("[] 192");
  isRunning = false;
  expect([await run({ task: "start" }), await run({ task: "stop" })]).toEqual([
    "[start] 0",
    "[stop] 0",
  ]);
  expect(checks).toBe(2);
  [isRunning, nowMs] = [true, 1_000];
  expect(await run({ task: "start" })).toBe("[] 192");
});
