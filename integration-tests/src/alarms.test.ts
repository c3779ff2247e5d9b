/** Tests that somebody is paged if the DC lacks the recipient, and if nothing can be committed. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { CloudEvent } from "@quorate/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const TOLERANCE_MS = 10_000;
const TOKEN = "integration-key-4f1c9b";

let cluster: TestCluster;
let chat: WebhookSink;
let pager: WebhookSink;
let watcher: WebhookSink;
/** The first DC, whose quorate.yaml loses its recipients, and its peer. */
let bare: string;
let peer: string;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 2,
    groups: 2,
    programs: "services",
    properties: { "two-node": "true", "pause-tolerance": `${TOLERANCE_MS}ms` },
    sinks: async ({ hostAddress: address }) => {
      chat = await startWebhookSink({ address });
      pager = await startWebhookSink({ address });
      watcher = await startWebhookSink({ address });
      return [{ name: "chat", kind: "webhook", url: chat.url }];
    },
  });
  bare = (await cluster.status()).dc!;
  peer = bare === "node1" ? "node2" : "node1";
});
afterAll(async () => {
  await cluster?.close();
  await Promise.all([chat?.close(), pager?.close(), watcher?.close()]);
});

async function quorate(...args: string[]): Promise<string> {
  const done = await cluster.cli(bare, ...args);
  expect(done, done.stderr).toMatchObject({ code: 0 });
  return done.stdout;
}

const configOf = (node: string): string => join(cluster.machine(node).place.dir, "quorate.yaml");

/** Waits for the first event of this type, and with these facts, that the chat has received. */
function told(type: string, facts: Readonly<Record<string, string>> = {}) {
  const isMeant = (event: CloudEvent): boolean =>
    event.type === `org.quorate.${type}` &&
    Object.entries(facts).every(([name, value]) => event.data.facts[name] === value);
  const find = async () => {
    const found = chat.events().find(({ event }) => isMeant(event as unknown as CloudEvent));
    return found === undefined
      ? null
      : { ...found, ...(found.event as unknown as CloudEvent).data };
  };
  return cluster.until(type, find, STEP_TIMEOUT_MS);
}

/** The keys of the incidents that PagerDuty would show as open. */
function openPages(): readonly unknown[] {
  const open = new Set<unknown>();
  for (const { event } of pager.events())
    open[event?.["event_action"] === "trigger" ? "add" : "delete"](event?.["dedup_key"]);
  return [...open];
}

test("a DC that lacks a recipient is reported to it, until the recipient is cluster-wide", async () => {
  const config = JSON.parse(readFileSync(configOf(bare), "utf8")) as object;
  writeFileSync(configOf(bare), JSON.stringify({ ...config, notifier: {} }));
  await cluster.machine(bare).stopProgram("notifier");
  cluster.machine(bare).startProgram("notifier");
  const problem = await told("cluster.problem", { problem: "recipients" });
  expect([problem.node, (await cluster.status()).dc]).toEqual([bare, bare]);
  expect(problem.facts["remedy"]).toContain("`quorate notify add ");
  expect(await quorate("notify", "list")).toMatch(/^chat +webhook +MISSING ON SOME NODES/m);
  expect((await cluster.cli(bare, "check")).stdout).toContain(`${bare} cannot alert chat`);

  await quorate("notify", "add", configOf(peer));
  await told("cluster.problem-ended", { problem: "recipients" });
  expect(await quorate("notify", "list")).toMatch(/^chat +webhook +ok.*\n.*cluster-wide/m);
});

test("a backup restores the cluster-wide recipients with their secrets", async () => {
  const [tokenFile, file, backup] = ["token", "add.yaml", "backup.xml"].map((name) =>
    join(cluster.layout.dir, name),
  ) as [string, string, string];
  writeFileSync(tokenFile, `${TOKEN}\n`);
  const sinks = [
    { name: "pager", kind: "webhook", form: "pagerduty", url: pager.url, tokenFile },
    { name: "watcher", kind: "heartbeat", url: watcher.url, intervalSeconds: 1 },
  ];
  writeFileSync(file, JSON.stringify(sinks));
  await quorate("notify", "add", file);
  writeFileSync(tokenFile, "no node reads this file");
  await quorate("backup", backup);
  await quorate("cib", "verify", backup);
  await quorate("notify", "remove", "pager");
  const isListed = async (): Promise<boolean> =>
    (await cluster.client(bare).listRecipients()).some(({ name }) => name === "pager");
  await cluster.until("the pager to go", async () => !(await isListed()));
  expect(await quorate("restore", backup)).toContain("recipient pager is added");
  await cluster.until("the pager to return", isListed);
  await quorate("notify", "test", "pager");
  expect(pager.events().at(-1)?.event).toMatchObject({ routing_key: TOKEN });
  await cluster.until("heartbeats", async () => watcher.events().length > 1);
});

test("the survivor of two nodes pages when its peer dies together with its fence device", async () => {
  const { resources } = await cluster.settled();
  const group = resources.find(({ kind, nodes }) => kind === "group" && nodes.includes(peer))!;
  expect(JSON.stringify(chat.events())).not.toContain("seenBy");
  cluster.pdu.setFault("all", "hang");
  const diedAtMs = Date.now();
  await cluster.crash(peer);
  const alarm = await told("cluster.problem", { seenBy: bare });
  measured(
    `from the loss to the alarm, with a tolerance of ${TOLERANCE_MS} ms`,
    alarm.atMs - diedAtMs,
  );
  expect(alarm.atMs - diedAtMs).toBeGreaterThan(TOLERANCE_MS);
  expect(alarm.facts["remedy"]).toContain(`\`quorate fence confirm ${peer}\``);
  expect(await quorate("why", group.id)).toContain(`last seen on ${peer}, which does not respond`);
  const key = `test/cluster.problem/${bare}//cannot-commit`;
  await cluster.until("the page", async () => openPages().includes(key));
  const heartbeats = watcher.events().length;
  await sleep(10_000);
  expect(watcher.events()).toHaveLength(heartbeats);

  const confirmedAtMs = Date.now();
  await quorate("fence", "confirm", peer, "--yes-i-have-checked-that-it-is-off");
  const { message } = await told("group.failover-completed");
  const outageMs = 1_000 * Number(/(\d+) s after \S+ fell silent/.exec(message)?.[1]);
  expect(outageMs).toBeGreaterThan(confirmedAtMs - diedAtMs - 2_000);
  await cluster.until("the page to close", async () => !openPages().includes(key));
  await cluster.until("heartbeats", async () => watcher.events().length > heartbeats);
});

test("no log or event contains the secret of a cluster-wide recipient", async () => {
  const logs = globSync(join(cluster.layout.dir, "*/log/*.log"));
  expect(logs.length).toBeGreaterThan(0);
  expect(logs.filter((file) => readFileSync(file, "utf8").includes(TOKEN))).toEqual([]);
  expect((await quorate("events")) + JSON.stringify(chat.events())).not.toContain(TOKEN);
});
