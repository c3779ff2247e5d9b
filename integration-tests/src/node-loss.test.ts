/**
 * Tests the main failover path: a node is lost in various ways and fenced, its resource group moves
 * to another node, and the lost node rejoins.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EventPosition } from "@quorate/client";
import { type ClusterEvent, compareEvents, eventId } from "@quorate/core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { isHeldByNobody, ownersOf } from "./testbed/double-active-resource-detector.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";

const SECRET = "webhook-secret-of-the-tests";
const NOTIFIED_TYPES = ["node.lost", "fencing.*", "group.*"];

let cluster: TestCluster;
let mail: MailSink;
let webhook: WebhookSink;
/**
 * The position in the event log before the first node loss. Earlier events were already delivered.
 */
let beforeLoss: EventPosition;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 5,
    groups: 4,
    sinks: async ({ hostAddress, dir }) => {
      [mail, webhook] = await Promise.all([
        startMailSink({ address: hostAddress }),
        startWebhookSink({ address: hostAddress, secret: SECRET }),
      ]);
      const secretFile = join(dir, "webhook.secret");
      writeFileSync(secretFile, SECRET, { mode: 0o600 });
      return [
        {
          name: "mail",
          kind: "email",
          match: NOTIFIED_TYPES,
          smtp: { host: hostAddress, port: mail.port },
          from: "quorate@test.example",
          to: ["admin@test.example"],
        },
        { name: "hook", kind: "webhook", match: NOTIFIED_TYPES, url: webhook.url, secretFile },
      ];
    },
  });
});
afterAll(async () => {
  await cluster?.close();
  await Promise.all([mail?.close(), webhook?.close()]);
});
beforeEach(async () => {
  await cluster.settled();
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

/** Waits until the group has failed over, and checks that the events occurred in a safe order. */
async function expectFailover({
  node,
  group,
  mark,
  lostMs,
}: {
  node: string;
  group: number;
  mark: EventPosition;
  lostMs: number;
}): Promise<string> {
  const resource = `server${group}`;
  const first = (type: string, about: { node?: string; resource?: string }): ClusterEvent => {
    const [found] = cluster.events.find({ type, after: mark, ...about });
    if (found === undefined) throw new Error(`no ${type} of ${about.node ?? about.resource}`);
    return found;
  };
  await cluster.until(
    `${resource} to run again`,
    async () =>
      cluster.events.find({ type: "group.failover-completed", resource, after: mark }).length > 0,
    STEP_TIMEOUT_MS,
  );
  const story = [
    first("node.lost", { node }),
    first("fencing.started", { node }),
    first("fencing.succeeded", { node }),
    first("resource.started", { resource: `${resource}_*` }),
    first("group.failover-completed", { resource }),
  ];
  expect([...story].sort(compareEvents)).toEqual(story);
  for (const event of story)
    measured(`since the loss of ${node}: ${event.message.split("; ")[0]}`, event.atMs - lostMs);
  const off = cluster.switchings.findLast((switching) => switching.node === node);
  expect(off, "the outlet was really switched").toMatchObject({ powered: false });
  // The queried node may lag slightly behind the node that reported the event
  const target = await cluster.until(
    `the status to say where ${resource} runs`,
    () => cluster.nodeOf(group),
    STEP_TIMEOUT_MS,
  );
  expect(ownersOf(cluster, group), "and the kernels agree").toEqual({
    address: [target],
    disk: [target],
    server: [target],
  });
  return target;
}

test("a crashed node is fenced, and the fencing confirmed, before its group starts on the spare; no other group is touched", async () => {
  mail.setFault({ kind: "busy" }); // for the next test
  webhook.setFault({ kind: "status", status: 503 });
  const mark = cluster.events.mark();
  beforeLoss = mark;
  const lostMs = Date.now();
  await cluster.crash("node2");
  expect(await expectFailover({ node: "node2", group: 1, mark, lostMs })).toBe("node5");
  const touched = cluster.events
    .find({ after: mark })
    .filter(
      ({ type, resource }) =>
        type.startsWith("resource.") && !(resource ?? "").startsWith("server1_"),
    );
  expect(touched.map(({ message }) => message)).toEqual([]);
});

test("the mails and webhooks of a failover arrive at least once and in order, although the recipients were down during it", async () => {
  const expectedIds = [
    "node.lost",
    "fencing.started",
    "fencing.succeeded",
    "group.failover-completed",
  ]
    .flatMap((type) => cluster.events.find({ type, after: beforeLoss }))
    .sort(compareEvents)
    .map(eventId);
  expect(expectedIds).toHaveLength(4);
  const isExpected = (id: string): boolean => expectedIds.includes(id);
  const byMail = (): string[] =>
    [...new Set(mail.mails().map(({ headers }) => headers["x-quorate-id"] ?? ""))].filter(
      isExpected,
    );
  const byWebhook = (): string[] =>
    [...new Set(webhook.events().map(({ event }) => String(event?.["id"])))].filter(isExpected);
  await sleep(3_000); // long enough for attempts to fail
  expect([byMail(), byWebhook()]).toEqual([[], []]);
  mail.setFault({ kind: "none" });
  webhook.setFault({ kind: "none" });
  const healedMs = Date.now();
  await cluster.until(
    "all mails and calls",
    async () => byMail().length >= expectedIds.length && byWebhook().length >= expectedIds.length,
    STEP_TIMEOUT_MS,
  );
  measured("since the sinks are back: everything delivered", Date.now() - healedMs);
  expect(byMail()).toEqual(expectedIds);
  expect(byWebhook()).toEqual(expectedIds);
  expect(
    webhook.events().every(({ verified }) => verified),
    "signed",
  ).toBe(true);
});

test("a fenced node that is switched on again rejoins; its group stays where it is", async () => {
  const mark = cluster.events.mark();
  const startedMs = Date.now();
  await cluster.powerOn("node2");
  await cluster.until(
    "node2 to join",
    async () => cluster.events.find({ type: "node.joined", node: "node2", after: mark }).length > 0,
    STEP_TIMEOUT_MS,
  );
  measured("from power on to joined", Date.now() - startedMs);
  await cluster.settled();
  expect(await cluster.nodeOf(1)).toBe("node5");
  expect(cluster.events.find({ type: "resource.stopped", after: mark })).toEqual([]);
});

// Skipped without root and private namespaces
test.runIf(KIND === "namespaces")(
  "a node that is cut off is fenced before its group starts elsewhere, and rejoins when it is switched on",
  async () => {
    const mark = cluster.events.mark();
    const lostMs = Date.now();
    await cluster.machine("node3").disconnect();
    const target = await expectFailover({ node: "node3", group: 2, mark, lostMs });
    expect(target).not.toBe("node3");
    expect(cluster.machine("node3").isOn(), "the power switch took its power").toBe(false);
    await cluster.powerOn("node3"); // powering on also reconnects the node's cable
    await cluster.settled();
  },
);

test("while the fence device refuses, nothing of a lost node starts elsewhere; when it works again, everything does", async () => {
  const node = "node4";
  cluster.pdu.setFault(cluster.outletOf(node), "refuse");
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await (KIND === "namespaces" ? cluster.machine(node).disconnect() : cluster.crash(node));
  // A crash takes a moment, during which the testbed may still see the group's resources on the
  // crashed node
  const goneMs = KIND === "namespaces" ? lostMs : Date.now() + 1;
  await cluster.until(
    "two failed attempts",
    async () => cluster.events.find({ type: "fencing.failed", node, after: mark }).length >= 2,
    STEP_TIMEOUT_MS,
  );
  await sleep(2_000);
  expect(
    cluster.events.find({ type: "resource.started", resource: "server3_*", after: mark }),
  ).toEqual([]);
  expect(cluster.owners.heldSince(3, goneMs), "only the lost node ever held it").toEqual(
    new Set([node].filter(() => KIND === "namespaces")),
  );
  expect((await cluster.status("node1")).nodes.find(({ name }) => name === node)).toMatchObject({
    unclean: true,
    state: "UNCLEAN (offline)",
  });
  if (KIND === "namespaces") {
    // The node is alive without quorum, so it must stop its resources (no-quorum-policy=stop)
    await cluster.until(
      "the node that is cut off to stop its group",
      async () => isHeldByNobody(ownersOf(cluster, 3)),
      STEP_TIMEOUT_MS,
    );
    measured(
      "since it was cut off: it has stopped its group by itself",
      (cluster.owners.lastHeldMs(3, node) ?? lostMs) - lostMs,
    );
    expect(cluster.machine(node).isOn()).toBe(true);
    expect((await cluster.status(node)).haveQuorum).toBe(false);
  }
  cluster.pdu.setFault(cluster.outletOf(node), "none");
  await expectFailover({ node, group: 3, mark, lostMs });
  await cluster.powerOn(node);
});

test("a slow start on another node does not delay a failover", async () => {
  const home = `<rsc_location id="slow-home" rsc="slow" node="node1" score="INFINITY"/>`;
  const mayStart = join(cluster.layout.dir, "slow-may-start");
  const agents = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(agents, { recursive: true });
  writeFileSync(join(agents, "Slow"), slowAgent(mayStart), { mode: 0o755 });
  const waiting = `<meta_attributes id="slow-meta"><nvpair id="slow-role" name="target-role" value="Stopped"/></meta_attributes>`;
  const start = `<operations><op id="slow-start" name="start" interval="0" timeout="120s"/></operations>`;
  const slow = `<primitive id="slow" class="ocf" provider="test" type="Slow">${waiting}${start}</primitive>`;
  const change = async (verb: string, section: string, xml: string): Promise<void> =>
    expect(
      await cluster.cli("node1", "cib", verb, "--section", section, "--xml-text", xml),
    ).toMatchObject({ code: 0 });
  await change("create", "resources", slow);
  await change("create", "constraints", home);
  expect(await cluster.cli("node1", "resource", "enable", "slow")).toMatchObject({ code: 0 });
  await cluster.until("its start to begin", async () => isRunning("/Slow\0start"), STEP_TIMEOUT_MS);
  const node = (await cluster.nodeOf(2))!;
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await cluster.crash(node);
  await expectFailover({ node, group: 2, mark, lostMs });
  expect(isRunning("/Slow\0start"), "the slow start goes on").toBe(true);
  writeFileSync(mayStart, "");
  await cluster.until(
    "it to have started, once",
    async () =>
      cluster.events.find({ type: "resource.started", resource: "slow", after: mark }).length === 1,
    STEP_TIMEOUT_MS,
  );
  await change("delete", "constraints", home);
  await change("delete", "resources", slow);
  await cluster.powerOn(node);
  await cluster.settled();
});

test("when the DC crashes, another is elected and recovers the old DC's resources", async () => {
  const before = await cluster.status();
  const dc = before.dc!;
  const groups = [0, 1, 2, 3].filter((group) =>
    before.resources.find(({ id }) => id === `server${group}`)?.nodes.includes(dc),
  );
  // Make sure that the DC runs a group, so that there is something to recover
  const [witness] = groups.length > 0 ? groups : [0];
  if (groups.length === 0) {
    expect(await cluster.cli(dc, "resource", "move", "server0", dc)).toMatchObject({ code: 0 });
    await cluster.until(
      "server0 to run beside the DC",
      async () => (await cluster.nodeOf(0)) === dc,
      STEP_TIMEOUT_MS,
    );
    expect(await cluster.cli(dc, "resource", "clear", "server0")).toMatchObject({ code: 0 });
  }
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await cluster.crash(dc);
  const [elected] = await cluster.until(
    "another DC",
    async () => nonEmpty(cluster.events.find({ type: "dc.elected", after: mark })),
    STEP_TIMEOUT_MS,
  );
  measured("since the crash of the DC: another is elected", elected!.atMs - lostMs);
  expect(elected!.node).not.toBe(dc);
  await expectFailover({ node: dc, group: witness!, mark, lostMs });
  const lastElected = (): string | null | undefined =>
    // Use the last election, because a busy machine may have caused more than one
    cluster.events.find({ type: "dc.elected" }).at(-1)?.node;
  await cluster.until(
    "the status to name the DC that was elected last",
    async () => (await cluster.status()).dc === lastElected(),
    STEP_TIMEOUT_MS,
  );
  await cluster.powerOn(dc);
  await cluster.settled();
});

/** Returns an agent whose start blocks until `file` exists. */
function slowAgent(file: string): string {
  return `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
start)
  until [ -e "${file}" ]; do sleep 0.1; done
  : > "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
`;
}

/** True if some process has `words` in its command line. */
function isRunning(words: string): boolean {
  return readdirSync("/proc").some((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(words);
    } catch {
      return false; // the process has exited
    }
  });
}

function nonEmpty<T>(items: readonly T[]): readonly T[] | null {
  return items.length === 0 ? null : items;
}
