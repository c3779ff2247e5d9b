/** An invalid command, for example from a mistake in the CIB, must not block later commands. */
import { type ExecutorRequest, type Operation, createExecutorCore } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { expect, test } from "vitest";
import { ExecutorLink } from "./executor-link.ts";
import type { OutgoingRequest } from "../../io/effects.ts";
import { operationOf } from "../../io/action-to-operation.ts";

const AUTHORITY = { term: 1, view: 1 };
const ACTION: Action = {
  id: 0,
  kind: "rsc",
  task: "start",
  key: "r_start_0",
  node: "n",
  resource: "r",
  intervalMs: 0,
  timeoutMs: 20_000,
  targetRc: 0,
  canFail: false,
  priority: 0,
  parameters: {},
  meta: {},
  agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
  after: [],
  reason: "",
};

/**
 * Sends the actions to a real executor core. Returns the operations that the executor runs or
 * rejects.
 */
function carriedOut(actions: readonly Partial<Action>[]): string {
  const executor = createExecutorCore({
    node: "n",
    bootId: "b",
    session: "x",
    config: { parallelMax: 4, membershipLossMs: 60_000 },
    stored: [],
  });
  let token = 0;
  let nowMs = 0;
  const steps: string[] = [];
  const link = new ExecutorLink({ node: "n", authority: AUTHORITY, nextToken: () => ++token }, 0);
  const ask = (requests: readonly OutgoingRequest[]): void =>
    requests.forEach(({ request, token: asked }) => give(request, asked));
  const give = (request: ExecutorRequest, asked: number): void => {
    for (const effect of executor.step(
      { kind: "request", token: asked, from: "bus", request },
      { nowMs, wallMs: 1_000 },
    )) {
      if (effect.kind === "spawn") steps.push(`runs ${describe(effect.operation)}`);
      if (effect.kind === "result")
        steps.push(
          `${effect.result.status} of ${describe(effect.result.operation)}: ${effect.result.exitReason}`,
        );
      if (effect.kind === "reply") ask(link.receive(effect.token, effect.reply, nowMs).send);
    }
  };
  executor.noteQuorum(true, nowMs);
  ask([link.claim(AUTHORITY, "dc", nowMs)]);
  actions.forEach((change, id) =>
    ask(
      link.send(
        `1/${id}`,
        {
          kind: "execute",
          budgetMs: 20_000,
          operation: operationOf({ ...ACTION, id, ...change }, { transition: 1, session: "dc" }),
        },
        nowMs,
      ),
    ),
  );
  for (; nowMs < 3_000; nowMs += 300) ask(link.tick("dc", nowMs));
  return steps.join(" | ");
}

function describe({ task, resource, timeoutMs }: Operation): string {
  return `${task} ${resource} (${timeoutMs} ms)`;
}

test.each<{ name: string; first: Partial<Action>; want: string }>([
  {
    name: "a task that no agent has",
    first: { task: "custom", intervalMs: 0 },
    want: "error of custom r (20000 ms): unknown task: custom",
  },
  {
    name: "a start that recurs",
    first: { task: "start", intervalMs: 7_000 },
    want: "error of start r (20000 ms): start cannot be a recurring operation",
  },
  {
    name: "a timeout of 0, which is replaced by the default",
    first: { timeoutMs: 0 },
    want: "runs start r (20000 ms)",
  },
])("$name: reported once, and later commands still run", ({ first, want }) => {
  expect(carriedOut([first, { resource: "q" }])).toBe(`${want} | runs start q (20000 ms)`);
});
