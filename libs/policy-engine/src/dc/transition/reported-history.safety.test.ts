/**
 * An executor omits superseded results from the history that it reports. The omission must not
 * change the resulting CIB.
 */
import { type Cib, attribute, emptyCib } from "@quorate/cib";
import { FEATURE_LEVEL, Prng } from "@quorate/core";
import { type OperationResult, type StoredRecord, createExecutorCore } from "@quorate/executor";
import { expect, test } from "vitest";
import { applyCommand, createReplica, historyOf, nodeState } from "@quorate/replica";

const TIME = { nowMs: 0, wallMs: 0 };
const TASKS = [
  "start",
  "stop",
  "monitor",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
  "reload-agent",
];

/** Returns a random stored history: the last result of each operation. */
function someResults(prng: Prng): OperationResult[] {
  const results = new Map<string, OperationResult>();
  for (let callId = 1; callId <= 25; callId += 1) {
    const resource = `r${prng.below(3)}`;
    const task = TASKS[prng.below(TASKS.length)]!;
    const meta: Record<string, string> = task.startsWith("migrate")
      ? { migrate_source: "a", migrate_target: "b" }
      : {};
    const agent = { class: "ocf", provider: "test", type: "Dummy" };
    const operation = {
      transitionKey: `1:${callId}:0:x`,
      resource,
      agent,
      task,
      intervalMs: 0,
      timeoutMs: 9,
      targetRc: 0,
      parameters: {},
      meta,
    };
    const rc = prng.below(4) === 0 ? 1 : 0;
    const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
    results.set(`${resource}/${task}/0`, {
      operation,
      callId,
      status: "done",
      rc,
      exitReason: "",
      ...times,
    });
  }
  return [...results.values()];
}

function reported(results: readonly OperationResult[]): readonly OperationResult[] {
  const stored: StoredRecord[] = [
    { key: "life", value: JSON.stringify({ format: 1, bootId: "boot" }) },
    ...results.map((result) => ({
      key: `history/${result.operation.resource}/${result.operation.task}/0`,
      value: JSON.stringify(result),
    })),
  ];
  const core = createExecutorCore({
    node: "a",
    bootId: "boot",
    session: "s",
    config: { parallelMax: 4, membershipLossMs: 9 },
    stored,
  });
  const request = { kind: "claim", authority: { term: 1, view: 1 }, dc: "a" } as const;
  const effects = core.step({ kind: "request", token: 1, from: "bus", request }, TIME);
  const reply = effects.flatMap((effect) => (effect.kind === "reply" ? [effect.reply] : []))[0];
  if (reply?.kind !== "claimed") throw new Error("not claimed");
  return reply.history;
}

function believed(history: readonly OperationResult[]): string[] {
  const replica = createReplica(["a"], emptyCib());
  replica.featureLevel = FEATURE_LEVEL;
  const member = { node: "a", bootId: "boot" };
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "a", members: [member], gone: [] });
  applyCommand(replica, 2, { kind: "joined", atMs: 1, ...member, session: "s", history });
  return entriesOf(replica.cib);
}

function entriesOf(cib: Cib): string[] {
  const entries = historyOf(nodeState(cib, "a")!).flatMap(({ children }) => children);
  return entries
    .map((entry) => `${attribute(entry, "id")} ${JSON.stringify(entry.attributes)}`)
    .toSorted();
}

test("omitting superseded results never changes the CIB", () => {
  let leftOut = 0;
  for (let seed = 0; seed < 300; seed += 1) {
    const all = someResults(new Prng(seed));
    const some = reported(all);
    leftOut += all.length - some.length;
    expect(believed(some), `seed ${seed}`).toEqual(believed(all));
  }
  expect(leftOut).toBeGreaterThan(300);
});
