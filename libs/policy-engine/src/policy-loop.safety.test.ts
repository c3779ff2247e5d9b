/** How the loop handles replies and timeouts. The simulation covers the rest. */
import type { ClusterEvent, Log } from "@quorate/core";
import type { FenceReply } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import type { Engine } from "./engine.ts";
import type { EngineEffect, EngineInput } from "./io/engine-io.ts";
import { type GatewayAnswer, PolicyLoop, type PolicyPorts } from "./policy-loop.ts";

const AWAKE = { pending: false, idleMode: { isIdle: false, deadlineMs: null } };
const REQUEST = {
  authority: { term: 1, view: 1 },
  fenceId: "f1",
  action: "off",
  target: "n3",
  targetBootId: "b3",
  devices: [],
  timeoutMs: 1_000,
} as const;
const ORDER = { kind: "fenceRequest", gateway: "n2", request: REQUEST } as const;

interface Bench {
  readonly loop: PolicyLoop;
  /** The engine's inputs other than ticks, and the log lines. */
  readonly story: string[];
  readonly gateway: () => GatewayAnswer;
}

/** Creates a loop around a fake engine that returns these effects from its first step. */
function bench(effects: readonly EngineEffect[]): Bench {
  const story: string[] = [];
  const left = [...effects];
  let gateway: GatewayAnswer | null = null;
  const step = (inputs: readonly EngineInput[]): readonly EngineEffect[] => {
    for (const input of inputs) if (input.kind !== "tick") story.push(shown(input));
    return left.splice(0);
  };
  const engine = { step, ...AWAKE, replica: { outbox: [] } } as unknown as Engine;
  const log = { info: (_: object, text: string) => void story.push(text), debug: () => {} };
  const askGateway: PolicyPorts["nodes"]["askGateway"] = (_to, _request, on) => void (gateway = on);
  const timers = { nowMs: () => 0, wallMs: () => 0, after: never, every: never };
  const ports = { timers, log: log as unknown as Log, nodes: { askGateway } };
  const options = { engine, tickMs: 50, restoredIndex: 7 };
  const loop = new PolicyLoop(options, ports as unknown as PolicyPorts);
  return { loop, story, gateway: () => gateway! };
}

const never = (): (() => void) => () => {};

function shown(input: EngineInput): string {
  return input.kind === "fenceReply"
    ? `${input.reply.fenceId}: ${input.reply.outcome}`
    : input.kind;
}

test("a fencing without an answer has an unknown outcome: it may have reached its gateway", () => {
  const { loop, story, gateway } = bench([ORDER]);
  loop.post({ kind: "tick" });
  gateway().onSilence("the connection broke");
  expect(story).toEqual(["f1: unknown"]);
});

test("an abandoned loop ignores replies", () => {
  const { loop, story, gateway } = bench([ORDER]);
  loop.post({ kind: "tick" });
  loop.abandon();
  gateway().onReply({ fenceId: "f1", outcome: "succeeded" } as FenceReply);
  expect(story).toEqual([]);
});

test("replayed events reach subscribers but are not logged as new", () => {
  const event = (index: number): ClusterEvent =>
    ({ index, ordinal: 0, type: "node.up", message: `event ${index}`, data: {} }) as ClusterEvent;
  const { loop, story } = bench([{ kind: "events", events: [event(6), event(7), event(8)] }]);
  loop.subscriptions.follow((events) => void story.push(`${events.length} published`));
  loop.post({ kind: "tick" });
  expect(story).toEqual(["event 8", "3 published"]);
});

test("a new subscriber gets no event before its entry is on disk", () => {
  const [old, fresh] = [7, 8].map((index) => ({ index, ordinal: 0, type: "node.up", data: {} }));
  const effects = [{ kind: "persist" }, { kind: "events", events: [fresh] }];
  const replica = { outbox: [old, fresh] };
  const engine = { step: () => effects.splice(0), ...AWAKE, replica } as unknown as Engine;
  let finishWrite: (failure: unknown) => void = () => {};
  const loop = new PolicyLoop({ engine, tickMs: 50, restoredIndex: 7 }, {
    timers: { nowMs: () => 0, wallMs: () => 0, after: never, every: never },
    log: { info: () => {} },
    store: { save: (_: unknown, written: typeof finishWrite) => void (finishWrite = written) },
  } as unknown as PolicyPorts);
  loop.post({ kind: "tick" });
  expect(loop.subscriptions.after({ index: 0, ordinal: 0 })).toEqual([old]);
  finishWrite(null);
  expect(loop.subscriptions.after({ index: 0, ordinal: 0 })).toEqual([old, fresh]);
});

test("the loop survives a write that stalls for an hour, and keeps the newest report", () => {
  const steps: (readonly EngineInput[])[] = [];
  const step = (inputs: readonly EngineInput[]) => {
    steps.push(inputs);
    return steps.length === 1 ? [{ kind: "persist" }] : [];
  };
  const engine = { step, ...AWAKE, replica: { outbox: [] } } as unknown as Engine;
  let nowMs = 0;
  let finishWrite: (failure: unknown) => void = () => {};
  const ports = {
    timers: { nowMs: () => nowMs, wallMs: () => 0, after: never, every: never },
    store: { save: (_: unknown, written: typeof finishWrite) => void (finishWrite = written) },
  };
  const options = { engine, tickMs: 50, restoredIndex: 0 };
  const loop = new PolicyLoop(options, ports as unknown as PolicyPorts);
  for (; nowMs < 3_600_000; nowMs += 50) {
    loop.post({ kind: "tick" });
    loop.post({ kind: "packet", packet: { kind: "raft" } } as EngineInput);
    loop.post({ kind: "membership", report: { sequence: nowMs } } as EngineInput);
  }
  loop.post({ kind: "scheduleFailed", token: 1, why: "" });
  expect(loop.diskWaitMs).toBe(3_600_000);
  finishWrite(null);
  const waited = steps[1]!;
  expect(loop.diskWaitMs).toBe(0);
  expect(waited.length).toBeLessThan(20_010);
  expect(waited.slice(-3)).toMatchObject([
    { kind: "tick" },
    { kind: "membership", report: { sequence: 3_599_950 } },
    { kind: "scheduleFailed" },
  ]);
  expect(waited.filter(({ kind }) => kind === "tick")).toHaveLength(1);
});
