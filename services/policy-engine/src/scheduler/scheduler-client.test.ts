import { type EngineInput, decisionInBrief, planTransition } from "@quorate/policy-engine";
import { emptyCib, makeCib, parseXml } from "@quorate/cib";
import { silentLogger } from "@quorate/runtime";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { DecisionRecord } from "../store/decision-record.ts";
import { type SchedulerClient, createSchedulerClient } from "./scheduler-client.ts";

let client: SchedulerClient | null = null;
afterEach(() => client?.close());

/**
 * A fake scheduler thread. It fails for request tokens 1 to 4. For any other token N, it returns N
 * actions.
 */
const MISBEHAVING = `
import { parentPort } from "node:worker_threads";
parentPort.on("message", ({ kind, token }) => {
  if (kind !== "schedule") return;
  if (token === 1) throw new Error("out of order");
  if (token === 2) for (;;);
  if (token === 3) process.exit(9);
  if (token === 4) return parentPort.postMessage({ token, decision: null, problem: "no such node" });
  parentPort.postMessage({ token, decision: { graph: { actions: Array(token).fill({}) } } });
});`;

/** Sends the requests one by one. Each result is `TOKEN: N actions` or `TOKEN: ERROR`. */
async function answers(
  url: URL | null,
  tokens: readonly number[],
  timeoutMs = 100_000,
): Promise<readonly string[]> {
  const told: string[] = [];
  await new Promise<void>((resolve) => {
    const post = (input: EngineInput): void => {
      if (input.kind === "scheduled")
        told.push(`${input.token}: ${input.decision.graph.actions.length} actions`);
      if (input.kind === "scheduleFailed") told.push(`${input.token}: ${input.why}`);
      if (told.length < tokens.length) ask();
      else resolve();
    };
    const ask = (): void => client?.ask(tokens[told.length]!, emptyCib(), 0);
    client = createSchedulerClient({
      log: silentLogger,
      post,
      timeoutMs,
      ...(url === null ? {} : { url }),
    });
    ask();
  });
  return told;
}

const url = (code: string): URL => new URL(`data:text/javascript,${encodeURIComponent(code)}`);

test.each([
  {
    name: "an uncaught exception",
    tokens: [7, 1, 8],
    want: ["7: 7 actions", "1: out of order", "8: 8 actions"],
  },
  {
    name: "a thread that exits",
    tokens: [3, 8],
    want: ["3: its thread exited with code 9", "8: 8 actions"],
  },
  {
    name: "a scheduler error",
    tokens: [4, 8],
    want: ["4: no such node", "8: 8 actions"],
  },
])("$name fails one request, and the next succeeds", async ({ tokens, want }) => {
  expect(await answers(url(MISBEHAVING), tokens)).toEqual(want);
});

test("replaces a thread that hangs", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const told = answers(url(MISBEHAVING), [2, 8], 3_000);
  vi.advanceTimersByTime(3_000);
  expect(await told).toEqual(["2: it took more than 3000 ms", "8: 8 actions"]);
});

test("the real thread returns a decision", async () => {
  expect(await answers(null, [1])).toEqual(["1: 0 actions"]);
});

test("records a decision of the DC, but not one made without quorum", async () => {
  const kept: DecisionRecord[] = [];
  const told: string[] = [];
  await new Promise<void>((resolve) => {
    const keep = (record: DecisionRecord): void => {
      kept.push(record);
      resolve();
    };
    client = createSchedulerClient({
      log: silentLogger,
      post: (input) => void told.push(input.kind),
      timeoutMs: 100_000,
      keep,
    });
    client.ask(-1, emptyCib(), 0);
    client.ask(2, emptyCib(), 1_000, { trigger: "n2 was lost", transition: 9 });
  });
  expect(told).toEqual(["scheduled", "scheduled"]);
  expect(kept.map(({ head }) => head)).toMatchObject([
    { atMs: 1_000, trigger: "n2 was lost", transition: null, actions: 0 },
  ]);
});

/** A fake scheduler thread that answers with the number of warm-up requests it received. */
const COUNTING = `
import { parentPort } from "node:worker_threads";
let rehearsals = 0;
parentPort.on("message", ({ kind, token }) => {
  if (kind === "warmUp") rehearsals += 1;
  else parentPort.postMessage({ token, decision: null, problem: String(rehearsals) });
});`;

test("stops sending warm-up requests at the limit", async () => {
  const counted = new Promise((resolve) => {
    const post = (input: EngineInput): void => resolve("why" in input ? input.why : input);
    client = createSchedulerClient({
      log: silentLogger,
      post,
      timeoutMs: 100_000,
      url: url(COUNTING),
    });
  });
  for (let run = 0; run < 500; run++) client?.warmUp(emptyCib(), 0);
  client?.ask(1, emptyCib(), 0);
  expect(await counted).toBe("60");
});

function largeCib(count: number) {
  const primitive = (_: unknown, at: number): string =>
    `<primitive id="r${at}" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m${at}">
    <nvpair id="n${at}" name="requires" value="nothing"/></meta_attributes></primitive>`;
  const { value } = parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
    <resources>${Array.from({ length: count }, primitive).join("")}</resources><constraints/>
    </configuration><status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    </status></cib>`);
  return makeCib(value);
}

test("large CIBs and their decisions arrive whole and in order", async () => {
  const cibs = [largeCib(1_400), largeCib(1), largeCib(700)];
  const inputs: EngineInput[] = [];
  await new Promise<void>((resolve) => {
    const post = (input: EngineInput): void => {
      if (inputs.push(input) === cibs.length) resolve();
    };
    client = createSchedulerClient({ log: silentLogger, post, timeoutMs: 100_000 });
    for (const [token, cib] of cibs.entries()) client.ask(token, cib, 0);
  });
  const decisions = cibs.map((cib) => decisionInBrief(planTransition(cib, 0, "acted")));
  expect(decisions[0]!.graph.actions.length).toBeGreaterThan(1_000);
  expect(inputs).toEqual(
    decisions.map((decision, token) => ({ kind: "scheduled", token, decision })),
  );
});

const CONFIRMATION = { trigger: "confirmation", isConfirmation: true, transition: 1 };
const LOSS = { trigger: "n2 was lost", isConfirmation: false, transition: 1 };

test("the thread abandons a confirmation for the DC's next request, but for no other", async () => {
  const inputs: EngineInput[] = [];
  const post = (input: EngineInput): void => void inputs.push(input);
  client = createSchedulerClient({ log: silentLogger, post, timeoutMs: 100_000 });
  client.ask(1, largeCib(1), 0, CONFIRMATION);
  client.ask(2, largeCib(1), 0, LOSS);
  client.ask(3, largeCib(1), 0, CONFIRMATION);
  client.ask(4, largeCib(1), 0);
  await expect
    .poll(() => inputs.map(({ kind }) => kind))
    .toEqual(["scheduleFailed", "scheduled", "scheduled", "scheduled"]);
});

test("a confirmation is stored only if it has an operation", async () => {
  const [answered, stored] = [[], []];
  client = createSchedulerClient({
    log: silentLogger,
    post: ({ kind }) => answered.push(kind),
    keep: ({ head }) => stored.push(head.atMs),
    timeoutMs: 100_000,
  });
  const requests = [
    [largeCib(0), CONFIRMATION],
    [largeCib(0), LOSS],
    [largeCib(1), CONFIRMATION],
  ];
  for (const [at, [cib, about]] of requests.entries()) {
    client.ask(at, cib, at, about);
    await expect.poll(() => answered[at]).toBe("scheduled");
  }
  await expect.poll(() => stored.toSorted((a, b) => a - b)).toEqual([1, 2]);
});
