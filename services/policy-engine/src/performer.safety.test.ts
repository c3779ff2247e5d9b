import type { EngineInput } from "@quorate/controller";
import { type ClusterEvent, QuorateError, busSubjects } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type PerformerOptions, createPerformer } from "./performer.ts";

test.each(["QUORATE_DISCONNECTED", "QUORATE_TIMEOUT"] as const)(
  "a fencing whose request ended with %s has an unknown outcome: it may have reached its gateway",
  async (code) => {
    const bus = { request: () => Promise.reject(new QuorateError(code, "the connection broke")) };
    const input = await new Promise<EngineInput>((post) => {
      const performer = createPerformer({
        bus,
        detours: { busTo: () => bus },
        subjects: busSubjects("c"),
        log: silentLogger,
        post,
      } as unknown as PerformerOptions);
      performer.perform({
        kind: "fenceRequest",
        gateway: "n2",
        request: {
          authority: { term: 1, view: 1 },
          fenceId: "f1",
          action: "off",
          target: "n3",
          targetBootId: "b3",
          devices: [],
          timeoutMs: 1_000,
        },
      });
    });
    expect(input).toMatchObject({
      kind: "fenceReply",
      reply: { fenceId: "f1", outcome: "unknown" },
    });
  },
);

test("events of before the start are not logged as new, but reach who follows them", () => {
  const logged: string[] = [];
  const published: number[] = [];
  const log = { ...silentLogger, info: (_: object, message: string) => void logged.push(message) };
  const publish = (events: readonly ClusterEvent[]): void => void published.push(events.length);
  const outbox = { publish };
  const options = { log, outbox, restoredIndex: 7 } as unknown as PerformerOptions;
  const event = (index: number): ClusterEvent => ({
    index,
    ordinal: 0,
    type: "node.up",
    severity: "info",
    atMs: 0,
    node: null,
    resource: null,
    message: `event ${index}`,
    data: {},
  });
  createPerformer(options).perform({ kind: "events", events: [event(6), event(7), event(8)] });
  expect([logged, published]).toEqual([["event 8"], [3]]);
});

test.each([
  { name: "done", reboot: () => Promise.resolve(), want: ["this machine is rebooted"] },
  {
    name: "refused",
    reboot: () => Promise.reject(new Error("not allowed")),
    want: ["this machine is rebooted", "this machine was NOT rebooted"],
  },
  { name: "unknown", want: ["this machine is rebooted", "this machine was NOT rebooted"] },
])("a node that must end itself says what became of it: $name", async ({ reboot, want }) => {
  const said: string[] = [];
  const log = { ...silentLogger, error: (_: object, message: string) => void said.push(message) };
  const options = {
    log,
    ...(reboot === undefined ? {} : { reboot }),
  } as unknown as PerformerOptions;
  createPerformer(options).perform({ kind: "rebootMachine", why: "no quorum" });
  await new Promise((resolve) => setImmediate(resolve));
  expect(said).toEqual(want);
});
