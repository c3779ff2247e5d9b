import { expect, test } from "vitest";
import { parseConfig } from "./config.ts";
import type { ServiceName } from "./referenced-files.ts";
import { planReload } from "./plan-reload.ts";

const BASE = { cluster: "c", node: "n1", nodes: [{ name: "n1", address: "10.0.0.1" }] };

function config(more: object) {
  const text = JSON.stringify({ ...BASE, nats: { servers: ["nats://10.0.0.1:4222"] }, ...more });
  return parseConfig({ file: "q.yaml", text, env: {} });
}

const running = config({});
const next = config({
  log: { level: "debug" },
  membership: { deadTimeMs: 900, commandDeadTimeMs: 9_000 },
  executor: { parallelMax: 4 },
  notifier: { timeoutMs: 900 },
});

test.each<{ service: ServiceName; taken: string[]; waiting: string[] }>([
  { service: "membership", taken: ["membership.deadTimeMs", "log.level"], waiting: [] },
  { service: "notifier", taken: ["notifier.timeoutMs", "log.level"], waiting: [] },
  { service: "executor", taken: ["log.level"], waiting: ["executor.parallelMax"] },
  { service: "fencing-gateway", taken: ["log.level"], waiting: [] },
  {
    service: "policy-engine",
    taken: ["log.level"],
    waiting: ["membership.deadTimeMs", "membership.commandDeadTimeMs"],
  },
  {
    service: "node",
    taken: ["membership.deadTimeMs", "notifier.timeoutMs", "log.level"],
    waiting: ["membership.commandDeadTimeMs", "executor.parallelMax"],
  },
])("$service applies the reloadable keys and lists the keys that need a restart", (want) => {
  const { taken, waiting } = planReload({ service: want.service, running, next });
  expect({ taken, waiting }).toEqual({ taken: want.taken, waiting: want.waiting });
});

test("keys that need a restart are not applied, and are listed again on the next reload", () => {
  const plan = planReload({ service: "node", running, next });
  expect(plan.config.membership).toEqual({ ...running.membership, deadTimeMs: 900 });
  expect(plan.config.executor).toEqual(running.executor);
  const again = planReload({ service: "node", running: plan.config, next });
  expect([again.taken, again.waiting]).toEqual([[], plan.waiting]);
});
