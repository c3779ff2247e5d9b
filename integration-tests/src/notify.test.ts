/** Tests `quorate notify` on nodes other than the DC, which is the node that delivers events. */
import type { DeadLetterStatus, RecipientStatus } from "@quorate/client";
import type { RunResult } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
let tickets: WebhookSink;
let pager: WebhookSink;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    sinks: async ({ hostAddress: address }) => {
      [tickets, pager] = await Promise.all([
        startWebhookSink({ address }),
        startWebhookSink({ address }),
      ]);
      return [
        { name: "tickets", kind: "webhook", match: ["test.*"], url: tickets.url },
        { name: "pager", kind: "webhook", match: ["test.*"], url: pager.url },
      ];
    },
  });
});
afterAll(async () => {
  await cluster?.close();
  await Promise.all([tickets?.close(), pager?.close()]);
});

/** Runs the command on a node other than the DC. The notifier on such a node delivers no events. */
async function quorate(...args: string[]): Promise<RunResult> {
  const { dc, nodes } = await cluster.status();
  const other = nodes.find(({ name, online }) => online && name !== dc)!;
  const done = await cluster.cli(other.name, ...args);
  expect(done, done.stderr).toMatchObject({ code: 0 });
  return done;
}

async function answerOf<T>(...args: string[]): Promise<T> {
  return JSON.parse((await quorate(...args, "--output-as", "json")).stdout) as T;
}

const happens = (message: string): Promise<RunResult> =>
  quorate("alarm", "--type", "test.note", "--message", message);

/** Returns the sink's events as `TYPE message`, in order of arrival and without duplicates. */
function delivered(sink: WebhookSink): readonly string[] {
  const texts = sink.events().map(({ event }) => {
    const { type, data } = event as { type: string; data: { message: string } };
    return `${type.replace("org.quorate.", "")} ${data.message}`;
  });
  return [...new Set(texts)];
}

test("every node lists the recipients, and a test message reaches each of them at once", async () => {
  const names = await cluster.until("the list", async () => {
    const list = await answerOf<readonly RecipientStatus[]>("notify", "list");
    return list.length > 0 && list.map(({ name }) => name);
  });
  expect(names).toEqual(["tickets", "pager", "jetstream"]);
  const { stdout } = await quorate("notify", "test");
  expect(stdout.trim().split("\n").toSorted()).toEqual([
    expect.stringMatching(/^pager +delivered after \d+ ms$/),
    expect.stringMatching(/^tickets +delivered after \d+ ms$/),
  ]);
  for (const sink of [tickets, pager]) {
    expect(delivered(sink)).toEqual([expect.stringMatching(/^notifier\.test This is a test/)]);
  }
  const copy = await quorate("notify", "test", "jetstream");
  expect(copy.stdout).toMatch(/^jetstream +delivered after \d+ ms$/m);
});

test("a dead letter survives the loss of the delivering node, and can be retried", async () => {
  tickets.setFault({ kind: "status", status: 400, text: "poison" });
  await happens("poison");
  const letters = (): Promise<readonly DeadLetterStatus[]> => answerOf("notify", "deadletters");
  const [letter] = await cluster.until("the dead letter", async () => {
    const found = await letters();
    return found.length > 0 && found;
  });
  expect(letter).toMatchObject({ recipient: "tickets", event: { message: "poison" } });
  const { dc } = await cluster.status();
  await cluster.crash(dc!);
  tickets.setFault({ kind: "none" });
  await cluster.until(
    "another DC",
    async () => {
      const now = await cluster.status();
      return now.dc !== null && now.dc !== dc && now.haveQuorum;
    },
    STEP_TIMEOUT_MS,
  );
  await quorate("notify", "retry", String(letter!.id));
  await cluster.until("the event", async () => delivered(tickets).includes("test.note poison"));
  expect(await letters()).toEqual([]);
  expect(delivered(pager).filter((text) => text.includes("poison"))).toEqual(["test.note poison"]);
});

test("a silenced recipient gets one summary when the silence ends, while others get every event", async () => {
  await quorate("notify", "silence", "tickets", "--for", "1h", "--reason", "new switch");
  await happens("first");
  await happens("second");
  await cluster.until("the pager", async () => delivered(pager).includes("test.note second"));
  expect(delivered(tickets).filter((text) => /first|second/.test(text))).toEqual([]);
  expect((await quorate("notify", "list")).stdout).toMatch(/silenced until .*: new switch/);
  await quorate("notify", "silence", "--end", "tickets");
  const summary = await cluster.until(
    "the summary",
    async () => delivered(tickets).find((text) => text.startsWith("notifier.summary")) ?? null,
  );
  expect(summary).toMatch(/2 events during a silence: 2 x test\.note/);
  await happens("third");
  await cluster.until("what follows", async () => delivered(tickets).includes("test.note third"));
});
