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
  expect(queues.hasFreeSlot(true)).toBe(true);
  submit("stop", "db");
  expect(queues.running("db")).not.toBeNull();
});

test("starts and recurring monitors that hang together leave a slot for a stop", () => {
  const queues = new ResourceQueues(16, () => false);
  const operationOf = (task: string, resource: string, intervalMs = 0) => ({
    task,
    resource,
    intervalMs,
  });
  for (let at = 0; at < 16; at++) {
    if (queues.hasFreeSlot(true))
      queues.begin({ operation: operationOf("monitor", `old${at}`, 10_000), repeat: true });
    queues.add({ operation: operationOf("start", `new${at}`), acceptedAtMs: 0, expiresAtMs: null });
    const job = queues.takeNext();
    if (job !== null) queues.begin({ operation: job.operation, repeat: false });
  }
  queues.add({ operation: operationOf("promote", "sql"), acceptedAtMs: 0, expiresAtMs: null });
  queues.add({ operation: operationOf("stop", "db"), acceptedAtMs: 0, expiresAtMs: null });
  expect(queues.takeNext()?.operation.task).toBe("stop");
});
