/** The delivery to a recipient moves to a node that reaches it, whichever node is the DC. */
import { HANDOVER_LEVEL } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import { expect, test } from "vitest";
import { World } from "./world.ts";

function cluster(foundingLevel?: number) {
  const usual = { seed: 1, nodes: 3, groups: 1, mutation: null, backgroundTasks: true };
  const world = new World({ ...usual, foundingLevel });
  const nodes = [...world.nodes.values()];
  const run = (forMs: number): void => world.run(world.queue.nowMs + forMs);
  for (const node of nodes) node.powerOn();
  run(15_000);
  const { recipients } = world;
  recipients.senders.clear();
  const startMs = world.queue.nowMs;
  const dc = nodes.find(({ engine }) => engine?.raftStatus.role === "leader")!;
  return {
    recipients,
    run,
    nodes,
    dc,
    others: nodes.filter((node) => node !== dc),
    cut: ({ name }: { readonly name: string }, sink = "mail") =>
      recipients.cut.add(`${name} ${sink}`),
    /** Raises an event that both recipients get. */
    raise: (message: string): void => {
      const requestId = `alarm-${world.nextNumber()}`;
      const what = { type: "node.note", severity: "error", message, data: {} } as const;
      const about = { node: null, resource: null, atMs: dc.time().wallMs };
      dc.request(requestId, { kind: "alarm", requestId, ...what, ...about }, () => {});
    },
    received: (name: string, type = "node.note") =>
      recipients.received
        .filter(({ sink, atMs, event }) => sink === name && atMs >= startMs && event.type === type)
        .map(({ event }) => event.message),
    /** The committed marks of all nodes. */
    marks: () =>
      nodes.flatMap(({ name }) => {
        const text = transientAttribute(dc.engine!.replica.cib, name, "#unreached");
        return JSON.parse(text ?? "[]") as unknown[];
      }),
    problems: () => dc.reachableEngine?.tasks?.problems.problems.map(({ kind }) => kind),
  };
}

test("another node takes over only the recipient that the DC cannot reach, and keeps it", () => {
  const { recipients, run, dc, others, cut, raise, received, problems } = cluster();
  cut(dc);
  raise("first");
  run(7_000);
  expect(received("mail")).toEqual(["first"]);
  recipients.cut.clear();
  run(200_000);
  raise("second");
  run(500);
  for (const sink of ["mail", "everything"]) expect(received(sink)).toEqual(["first", "second"]);
  expect(Object.fromEntries(recipients.senders)).toEqual({
    mail: [dc.name, others[0]!.name],
    everything: [dc.name],
  });
  expect([dc.engine?.raftStatus.role, problems()]).toEqual(["leader", []]);
});

test("nothing is handed over while a notifier of the previous release may run", () => {
  const { recipients, run, dc, cut, raise } = cluster(HANDOVER_LEVEL - 1);
  cut(dc);
  raise("first");
  run(15_000);
  expect(recipients.senders.get("mail")).toEqual([dc.name]);
});

test("delivery finds the only node that reaches the recipient, and survives its loss", () => {
  const { recipients, run, dc, others, cut, raise, received } = cluster();
  cut(dc);
  cut(others[0]!);
  raise("first");
  run(14_000);
  expect(received("mail")).toEqual(["first"]);
  recipients.cut.clear();
  others[1]!.powerOff();
  run(20_000);
  expect(received("mail", "node.lost")).toHaveLength(1);
  expect(recipients.missing).toBe("");
});

test("a recipient that is down is a condition, and the nodes take slow turns until it is back", () => {
  const { recipients, run, nodes, others, cut, raise, received, problems } = cluster();
  for (const node of nodes) cut(node);
  raise("first");
  run(80_000);
  expect(problems()).toEqual(["recipient-failing"]);
  run(320_000);
  // One short turn for each node, and then one in 90 s
  expect(recipients.senders.get("mail")).toHaveLength(3 + 5);
  expect(received("everything", "notifier.delivery-failing")).toHaveLength(1);
  recipients.cut.delete(`${others[1]!.name} mail`);
  run(200_000);
  expect(received("mail")).toEqual(["first"]);
  expect(received("everything", "notifier.delivery-recovered")).toHaveLength(1);
  expect(problems()).toEqual([]);
});

test("after an outage of the recipient, every node gets a short turn again", () => {
  const { recipients, run, nodes, cut, raise, received, marks } = cluster();
  for (const node of nodes) cut(node);
  raise("first");
  run(30_000);
  recipients.cut.clear();
  run(15_000);
  const kept = marks();
  const [, , last] = recipients.senders.get("mail")!;
  for (const node of nodes) if (node.name !== last) cut(node);
  raise("second");
  run(20_000);
  expect(received("mail")).toEqual(["first", "second"]);
  expect(kept).toMatchObject([{ sink: "mail", turn: 0 }]);
});

test("the marks of a removed sink are dropped", () => {
  const { run, dc, marks } = cluster();
  const { handover } = dc.reachableEngine!.tasks!;
  handover.onReport([{ sink: "removed", isReached: false, unreachedMs: 3_000, failing: [] }]);
  expect(dc.reachableEngine!.tasks!.attributes.get(dc.name, "#unreached")).toContain("removed");
  run(4_000);
  expect([marks(), handover.deliverers]).toEqual([[], {}]);
});

test("a node with a sink of its own hands over the other sinks, but not that one", () => {
  const { run, nodes, dc, cut, raise, received, problems, marks } = cluster();
  for (const node of nodes)
    node.reachableEngine!.tasks!.recipients.onOwnSinks(node === dc ? ["everything"] : []);
  run(60_000);
  expect(problems()).toContain("recipients");
  cut(dc);
  cut(dc, "everything");
  raise("first");
  run(10_000);
  expect([received("mail"), received("everything")]).toEqual([["first"], []]);
  expect(marks()).toMatchObject([{ sink: "mail" }]);
});
