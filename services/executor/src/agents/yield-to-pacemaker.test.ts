import { expect, test } from "vitest";
import { type AgentRunner, type SpawnRequest, settled } from "./agent-run.ts";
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
  ...["start", "promote", "migrate_to", "migrate_from", "reload-agent", "notify"].map((task) => ({
    name: `${task} does not run`,
    task,
    want: "[] 192",
  })),
  { name: "a monitor runs", task: "monitor", state: 7, want: "[monitor] 7" },
  { name: "a running resource is not reported stopped", task: "stop", want: "[monitor] 192" },
  { name: "nor is a failed one", task: "stop", state: 1, want: "[monitor] 192" },
  { name: "nor is an active one without an agent", task: "stop", state: 5, want: "[monitor] 192" },
  { name: "a stopped resource may move away", task: "stop", state: 7, want: "[monitor] 0" },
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
