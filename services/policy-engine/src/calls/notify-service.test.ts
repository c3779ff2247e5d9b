/** Tests the `quorate notify` calls against a policy-engine. The tests play the notifier. */
import type { ClusterEvent, QuorateClient } from "@quorate/client";
import { eventId } from "@quorate/core";
import { RECIPIENTS_DOCUMENT, type Route, recipientsText } from "@quorate/notifier";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration><status/></cib>`;

const ops = { match: ["node.*"], severityMin: "warning" } as const;
const ROUTES: readonly Route[] = [
  { name: "ops/ada@example.org", sink: "ops", ...ops },
  { name: "ops/bob@example.org", sink: "ops", ...ops },
  { name: "tickets", match: ["*"], severityMin: "info" },
];
const by = "root";

let node: SingleNodeCluster;
let client: QuorateClient;
beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "mine", cib: CIB });
  ({ client } = node);
  const text = recipientsText(ROUTES.map((route) => ({ kind: "webhook", route })));
  await client.putDocument({ name: RECIPIENTS_DOCUMENT, expected: 0, text, by });
});
afterAll(() => node.stop());

async function events(): Promise<readonly ClusterEvent[]> {
  const found: ClusterEvent[] = [];
  const onEvent = (event: ClusterEvent): void => void found.push(event);
  await client.followEvents({ live: false, onEvent, onError() {} }).ended;
  return found;
}

async function newest(type: string): Promise<ClusterEvent> {
  return (await events()).findLast((event) => event.type === type)!;
}

function tell(type: string, data: Readonly<Record<string, string>>): Promise<void> {
  return client.raiseAlarm({ type, severity: "error", message: type, data });
}

test("lists a dead letter with its id, redelivers it and removes it", async () => {
  await client.raiseAlarm({ type: "test.note", severity: "info", message: "hello", data: {} });
  const note = await newest("test.note");
  const data = { sink: "ops", recipient: "ops/ada@example.org", event: eventId(note) };
  await tell("notifier.dead-letter", { ...data, type: "test.note", reason: "554 no" });
  const [letter] = await client.listDeadLetters();
  expect(letter).toMatchObject({ recipient: "ops/ada@example.org", reason: "554 no", event: note });
  await expect(
    client.takeDeadLetters({ ids: [letter!.id, 7_000], forget: true, by }),
  ).rejects.toThrow(
    /there is no dead letter 7000\. Nothing was changed\. See `quorate notify deadletters`/,
  );
  await client.takeDeadLetters({ ids: [letter!.id], forget: false, by });
  expect(await client.listDeadLetters()).toEqual([]);
  expect((await newest("notifier.redelivery")).original).toEqual(note);
});

test("a dead letter for a removed recipient can only be dropped", async () => {
  const data = { sink: "gone", recipient: "gone", type: "test.note", reason: "554 no" };
  await tell("notifier.dead-letter", { ...data, event: eventId(await newest("test.note")) });
  const ids = (await client.listDeadLetters()).map(({ id }) => id);
  const retry = client.takeDeadLetters({ ids, forget: false, by });
  await expect(retry).rejects.toThrow(/^.*gone: no such recipient any more/);
  await client.takeDeadLetters({ ids, forget: true, by });
  expect(await client.listDeadLetters()).toEqual([]);
});

test("lists recipients with their filters, delivery state and backlog", async () => {
  await tell("notifier.delivery-failing", { sink: "tickets", recipient: "tickets", reason: "503" });
  const [ada, , tickets] = await client.listRecipients();
  const gets = { match: ["node.*"], severityMin: "warning", nodes: [], resources: [] };
  expect(ada).toMatchObject({ name: "ops/ada@example.org", sink: "ops", gets, state: "ok" });
  expect(tickets).toMatchObject({ state: "failing", reason: "503", waiting: 0 });
  await tell("notifier.delivery-recovered", { sink: "tickets", recipient: "tickets" });
  expect((await client.listRecipients())[2]).toMatchObject({ state: "ok", sinceMs: null });
});

test("silences need a known recipient, and can be replaced and ended", async () => {
  const silence = { forMs: 3_600_000, reason: "new switch", by };
  await expect(client.silenceRecipients({ ...silence, recipients: ["op"] })).rejects.toThrow(
    /there is no recipient op\. Known recipients: ops\/ada@example\.org, /,
  );
  await client.silenceRecipients({ ...silence, recipients: ["ops"] });
  const untilMs = await client.silenceRecipients({ ...silence, recipients: ["ops"], reason: "x" });
  const silences = (await client.listRecipients()).map((one) => one.silences);
  expect(silences[0]).toMatchObject([{ recipient: "ops", untilMs, reason: "x", by }]);
  expect([silences[1], silences[2]]).toEqual([silences[0], []]);
  await expect(client.endSilences({ recipients: ["tickets"], by })).rejects.toThrow(/not silenced/);
  await client.endSilences({ recipients: [], by });
  expect((await client.listRecipients()).flatMap((one) => one.silences)).toEqual([]);
});

test("a recipient test returns the result that the notifier reports", async () => {
  const asked = client.testRecipient({ recipient: "tickets", by });
  const stream = client.followEvents({
    live: true,
    onError() {},
    onEvent(event) {
      if (event.type !== "notifier.test") return;
      const data = { sink: "tickets", recipient: "tickets", event: eventId(event) };
      void tell("notifier.test-ended", {
        ...data,
        outcome: "failed",
        elapsedMs: "9",
        reason: "no",
      });
    },
  });
  expect(await asked).toEqual({ delivered: false, elapsedMs: 9, reason: "no" });
  stream.close();
  await expect(client.testRecipient({ recipient: "nobody", by })).rejects.toThrow(/no recipient/);
});
