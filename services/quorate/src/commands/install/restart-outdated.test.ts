import { createCli } from "@quorate/cli";
import type { ClusterStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import type { LocalServices, ServiceState } from "./local-services.ts";
import { type RestartOptions, restartOutdated } from "./restart-outdated.ts";

type States = Readonly<Record<string, ServiceState["state"]>>;

const OLD: States = { "policy-engine": "outdated", executor: "outdated", notifier: "outdated" };
const HEALTHY = {
  dc: "n1",
  haveQuorum: true,
  votes: { present: 3, expected: 3, needed: 2 },
  nodes: [{ name: "n1", online: true, unclean: false, state: "online" }],
  resources: [],
  pendingFencing: [],
};
const BUS_DOWN = {};
const N2_OFF = { nodes: [{ name: "n2", online: false, unclean: false, state: "OFFLINE" }] };

/** `fault` returns the status fields that differ from a healthy cluster after the given calls. */
function restart(
  states: States,
  options: RestartOptions = {},
  fault: (calls: readonly string[]) => object = () => ({}),
): { readonly calls: readonly string[]; readonly done: Promise<number> } {
  const calls: string[] = [];
  const services: LocalServices = {
    list: async () =>
      Object.entries(states).map(([name, state]) => ({
        unit: `quorate-${name}.service`,
        state,
        isEnabled: true,
      })),
    control: async (verb, unit) => void calls.push(`${verb} ${unit.slice(8, -8)}`),
    status: async () => ({ ...HEALTHY, ...fault(calls) }) as object as ClusterStatus,
    isBusUp: async () => fault(calls) !== BUS_DOWN,
  };
  const cli = createCli(fakeCliEnvironment({ cwd: "/", write: () => {} }), () => undefined);
  return { calls, done: restartOutdated(cli, services, { seconds: 0.1, ...options }) };
}

test.each<{ name: string; states: States; dryRun?: boolean; want: string }>([
  {
    name: "the notifier is stopped while the other services restart",
    states: OLD,
    want: "stop notifier, restart policy-engine, restart executor, restart notifier",
  },
  {
    name: "an interrupted run is resumed",
    states: { "policy-engine": "current", executor: "outdated", notifier: "stopped" },
    want: "stop notifier, restart executor, restart notifier",
  },
  { name: "current services stay", states: { executor: "current", notifier: "current" }, want: "" },
  {
    name: "a stopped node stays stopped",
    states: { "nats-server": "outdated", executor: "stopped", notifier: "stopped" },
    want: "",
  },
  { name: "a dry run restarts nothing", states: OLD, dryRun: true, want: "" },
])("$name", async ({ states, dryRun = false, want }) => {
  const { calls, done } = restart(states, { dryRun });
  expect([await done, calls.join(", ")]).toEqual([0, want]);
});

test.each([
  { fault: N2_OFF, says: "n2 is OFFLINE" },
  { fault: { votes: { present: 2, expected: 3, needed: 2 } }, says: "only 2 of 3 votes" },
])("nothing is restarted while $says", async ({ fault, says }) => {
  const { calls, done } = restart(OLD, {}, () => fault);
  await expect(done).rejects.toThrow(says);
  expect(calls).toEqual([]);
});

test("a resource without a promoted instance does not hold up the restarts", async () => {
  const unpromoted = { kind: "resource-unpromoted", severity: "critical", summary: "no primary" };
  const { calls, done } = restart(OLD, {}, () => ({ conditions: [unpromoted] }));
  expect([await done, calls.length]).toEqual([0, 4]);
});

test("a node that goes offline ends the restarts, and the notifier runs again", async () => {
  const { calls, done } = restart(OLD, {}, (made) => (made.length > 1 ? N2_OFF : {}));
  await expect(done).rejects.toThrow("n2 is OFFLINE");
  expect(calls).toEqual(["stop notifier", "restart policy-engine", "restart notifier"]);
});

test("a nats-server that does not come back ends the restarts", async () => {
  const { calls, done } = restart({ "nats-server": "outdated", ...OLD }, {}, () => BUS_DOWN);
  await expect(done).rejects.toThrow("nats-server does not answer");
  expect(calls).toEqual(["stop notifier", "restart nats-server", "restart notifier"]);
});

function startingOn(pendingNode: string): object {
  const disk = { id: "disk", pendingTask: "Starting", pendingNode, children: [] };
  return { node: "n1", resources: [{ id: "db", pendingTask: null, children: [disk] }] };
}

test.each(["executor", "node"])("quorate-%s is not restarted under a local start", async (name) => {
  const { calls, done } = restart({ [name]: "outdated" }, {}, () => startingOn("n1"));
  await expect(done).rejects.toThrow("disk (Starting)");
  expect(calls).toEqual([]);
});

test("a start on another node does not hold up the restarts", async () => {
  const { calls, done } = restart(OLD, {}, () => startingOn("n2"));
  expect([await done, calls.length]).toEqual([0, 4]);
});
