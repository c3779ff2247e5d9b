import { expect, test } from "vitest";
import { ResourceQueues } from "./resource-queues.ts";

test("starts that hang leave slots for a stop and a monitor", () => {
  const queues = new ResourceQueues(16, () => false);
  const submit = (task: string, resource: string): void => {
    queues.add({
      operation: { task, resource, intervalMs: 0 },
      acceptedAtMs: 0,
      expiresAtMs: null,
    });
    const job = queues.takeNext();
    if (job !== null) queues.begin({ operation: job.operation, repeat: false });
  };
  for (let at = 0; at < 32; at++) submit("start", `target${at}`);
  expect(queues.runs()).toHaveLength(14);
  submit("stop", "db");
  expect(queues.running("db")).not.toBeNull();
  expect(queues.hasFreeSlot(true)).toBe(true);
});
