/** Lasting faults that keep the log or the DC's notifier from reporting them. */
import { EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText } from "@quorate/core";
import { alertUpdatesOf } from "@quorate/notifier";
import { expect, test } from "vitest";
import { recoverBesideOthers } from "./faults/recovery.ts";
import type { SimNode } from "./sim-node.ts";
import { World, type WorldOptions } from "./world.ts";

const TOLERANCE_MS = 10_000;
const TWO = { nodes: 2, twoNodes: true };
const BUFFERS = { buffered: 2_000, readsFirst: true };

function cluster(options: Partial<WorldOptions> = {}) {
  const usual = { seed: 1, nodes: 3, groups: 1, mutation: null, pauseToleranceMs: TOLERANCE_MS };
  const world = new World({ ...usual, backgroundTasks: true, ...options });
  const nodes = [...world.nodes.values()];
  const run = (forMs: number): void => world.run(world.queue.nowMs + forMs);
  for (const node of nodes) node.powerOn();
  run(15_000);
  const startMs = world.queue.nowMs;
  const active = nodes.find((node) => node.active.has("g0-ip"))!;
  const received = () =>
    world.recipients.received
      .filter(({ sink, atMs }) => sink === "everything" && atMs >= startMs)
      .map(({ event, atMs }) => ({ ...event, afterMs: atMs - startMs }));
  const ask = (node: SimNode, command: object): void => {
    const requestId = `order-${world.nextNumber()}`;
    node.request(requestId, { ...command, atMs: node.time().wallMs, requestId } as never, () => {});
  };
  return {
    world,
    run,
    ask,
    active,
    others: nodes.filter((node) => node !== active),
    dc: nodes.find(({ engine }) => engine?.raftStatus.role === "leader")!,
    received,
    alarms: () => received().filter(({ data }) => data["remedy"] !== undefined),
    /** The alerts that a pager shows as open. */
    pages: () => {
      const open = new Set<string>();
      for (const { key, isOver } of received().flatMap((event) => alertUpdatesOf(event, "sim")))
        open[isOver ? "delete" : "add"](key);
      return [...open].filter((key) => key.endsWith("cannot-commit"));
    },
  };
}

test.each([
  { fault: "hangs", pauseToleranceMs: TOLERANCE_MS, idleMode: false },
  { fault: "login", pauseToleranceMs: TOLERANCE_MS, idleMode: true },
  { fault: "unreachable", pauseToleranceMs: 0, idleMode: false },
] as const)("the active one of two nodes dies with its BMC: %o", ({ fault, ...options }) => {
  const { world, run, ask, active, others, alarms, pages, received } = cluster({
    ...TWO,
    ...options,
  });
  const standby = others[0]!;
  world.power.fail("pdu", fault);
  active.powerOff();
  run(140_000);
  const [first] = alarms();
  expect(first?.afterMs).toBeGreaterThan(options.pauseToleranceMs);
  expect(first?.afterMs).toBeLessThan(options.pauseToleranceMs + 5_000);
  expect(first?.message).toContain(`As seen by ${standby.name}`);
  expect(first?.data["remedy"]).toContain(`\`quorate fence confirm ${active.name}\``);
  expect(
    alarms()
      .map(({ type }) => type)
      .toSorted(),
  ).toEqual(["cluster.problem", "cluster.problem", "fencing.failed", "node.lost"]); // one reminder
  expect(pages()).toHaveLength(1);

  ask(standby, { kind: "fenceConfirmed", target: active.name, by: "root" });
  run(10_000);
  expect([standby.active.has("g0-ip"), pages()]).toEqual([true, []]);
  const { data } = received().find(({ type }) => type === "group.failover-completed")!;
  expect(Number(data["silentMs"]) + Number(data["elapsedMs"])).toBeGreaterThan(139_000);
});

test.each([TWO, {}])("a pause or a split below the tolerance raises no alarm: %o", (shape) => {
  const { world, run, active, alarms } = cluster(shape);
  for (const stopsClock of [false, true]) {
    active.pause({ lastsMs: TOLERANCE_MS - 300, stopsClock, ...BUFFERS });
    run(TOLERANCE_MS + 4_000);
  }
  world.network.part(new Set([active.name]), world.names);
  run(TOLERANCE_MS - 300);
  world.network.heal();
  run(20_000);
  expect(alarms()).toEqual([]);
});

test("an idle cluster raises no alarm", () => {
  const { run, dc, alarms } = cluster({ idleMode: true });
  run(120_000);
  expect([dc.engine?.idleMode.isActive, alarms()]).toEqual([true, []]);
});

test("an announced pause of one of two nodes raises no alarm", () => {
  const { run, ask, active, alarms } = cluster(TWO);
  const value = expectedPauseText(60_000, "test");
  ask(active, { kind: "attribute", node: active.name, name: EXPECTED_PAUSE_ATTRIBUTE, value });
  run(1_000);
  active.pause({ lastsMs: 45_000, stopsClock: false, ...BUFFERS });
  run(70_000);
  expect([active.powered, alarms()]).toEqual([true, []]);
});

test("the last of three nodes reports its peers, and the resources that it stops", () => {
  const { run, active, others, alarms, pages } = cluster();
  for (const node of others) node.powerOff();
  run(30_000);
  const told = alarms().map(({ type, node, resource }) => `${type} ${resource ?? node}`);
  expect(told.slice(0, 3)).toEqual([
    `cluster.problem ${active.name}`,
    ...others.map(({ name }) => `node.lost ${name}`),
  ]);
  expect(told).toContain("resource.stopped g0-ip");
  for (const node of others) node.powerOn();
  run(20_000);
  expect(pages()).toEqual([]);
});

test("a brief return of quorum does not end the alarm", () => {
  const { run, others, received } = cluster();
  const ends = () => received().filter(({ index, severity }) => index === 0 && severity === "info");
  for (const node of others) node.powerOff();
  run(15_000);
  for (const node of others) node.powerOn();
  run(10_000);
  expect(received().map(({ type }) => type)).toContain("quorum.restored");
  expect(ends()).toEqual([]);
  run(15_000);
  expect(ends()).toHaveLength(1);
});

test("a node without quorum reports a resource that fails", () => {
  const freeze = '<nvpair id="nqp" name="no-quorum-policy" value="freeze"/>$&';
  const edit = (cib: string): string => cib.replace('<nvpair id="o1"', freeze);
  const { run, active, others, alarms } = cluster({ edit });
  for (const node of others) node.powerOff();
  run(20_000);
  active.kill("g0-ip");
  run(10_000);
  expect(alarms().at(-1)).toMatchObject({ type: "resource.failed", resource: "g0-ip" });
});

test("a committed event closes the alarm of a node that has rebooted since", () => {
  const { world, run, active, pages } = cluster();
  world.power.fail("pdu", "login");
  world.network.part(new Set([active.name]), world.names);
  run(20_000);
  expect(pages()).toEqual([`sim/cluster.problem/${active.name}//cannot-commit`]);
  active.reboot();
  world.network.heal();
  run(30_000);
  expect(pages()).toEqual([]);
});

test("a peer that returns after a recovery is a problem until it has its vote again", () => {
  const { world, run, ask, active, others, alarms, received } = cluster(TWO);
  const peer = others[0]!;
  for (const node of [active, peer]) node.powerOff();
  peer.unplugged = true;
  recoverBesideOthers(world, active);
  peer.unplugged = false;
  peer.powerOn();
  run(40_000);
  const problems = () => active.reachableEngine?.tasks?.problems.problems.map(({ kind }) => kind);
  expect(active.engine?.replica.nodes.get(peer.name)?.condition).toBe("member");
  expect(problems()).toEqual(["no-vote"]);
  expect(alarms().at(-1)?.data["remedy"]).toContain(`\`quorate node replace ${peer.name}\``);

  peer.services.kill("policy-engine");
  peer.emptyStore();
  peer.services.start("policy-engine");
  run(5_000);
  ask(active, { kind: "members", change: "replace", node: peer.name, by: "root" });
  run(20_000);
  expect([problems(), active.engine?.twoNodes?.phase]).toEqual([[], "ready"]);
  expect(received().at(-1)).toMatchObject({ data: { problem: "no-vote" }, severity: "info" });
});

test("a recipient that only a lost node has is still reported as missing", () => {
  const { run, dc, active, others, alarms } = cluster();
  const owner = [active, ...others].find((node) => node !== dc)!;
  const tasksOf = (node: SimNode) => node.reachableEngine!.tasks!;
  for (const node of [active, ...others])
    tasksOf(node).recipients.onOwnSinks(node === owner ? ["pager"] : []);
  run(15_000);
  expect(tasksOf(dc).alarms.poll(0).substitute).toBe(owner.name);
  expect(alarms().map(({ data }) => data["problem"])).toEqual(["recipients", "recipients"]);
  owner.unplugged = true;
  owner.powerOff();
  run(30_000);
  expect(tasksOf(dc).alarms.poll(0).substitute).toBeNull();
  expect(tasksOf(dc).recipients.missing).toMatchObject([
    { name: "pager", presentOn: [owner.name] },
  ]);
});

test("a node that was asked to leave, but stays up, reports the loss of its peer", () => {
  const { run, ask, active, others, alarms } = cluster(TWO);
  const standby = others[0]!;
  ask(standby, { kind: "attribute", node: standby.name, name: "shutdown", value: "1" });
  run(5_000);
  active.unplugged = true;
  active.powerOff();
  run(55_000);
  expect(alarms()).toEqual([]);
  run(10_000);
  expect(alarms()[0]?.data["seenBy"]).toBe(standby.name);
});

const FAULTS = {
  dead: (node, daemon) => node.services.kill(daemon),
  hung: (node, daemon) => node.services.processOf(daemon)?.suspend(),
  "in a crash loop": (node, daemon) => {
    node.services.kill(daemon);
    node.clock.after(500, () => node.services.start(daemon));
    node.clock.after(2_500, () => FAULTS["in a crash loop"]!(node, daemon));
  },
} as Record<string, (node: SimNode, daemon: "notifier" | "policy-engine" | "membership") => void>;

test.each(Object.keys(FAULTS))("another node delivers if the DC's notifier is %s", (fault) => {
  const { world, run, dc, active, alarms, received } = cluster();
  FAULTS[fault]!(dc, "notifier");
  run(35_000);
  expect(alarms().map(({ node, data }) => [node, data["remedy"]])).toContainEqual([
    dc.name,
    "Run `systemctl restart quorate-notifier` there",
  ]);
  active.kill("g0-ip");
  run(10_000);
  expect(received().map(({ type }) => type)).toContain("resource.failed");
  expect(world.recipients.missing).toBe("");
});

test.each(
  Object.keys(FAULTS).flatMap((fault) => [
    ["policy-engine", fault] as const,
    ["membership", fault] as const,
  ]),
)("the last node raises an alarm if its %s is %s", (daemon, fault) => {
  const { run, active, others, alarms } = cluster(TWO);
  others[0]!.powerOff();
  run(30_000);
  const before = alarms().length;
  FAULTS[fault]!(active, daemon);
  run(30_000);
  const remedies = alarms().map(({ data }) => data["remedy"]);
  expect(remedies.slice(before).join()).toContain(`systemctl restart quorate-${daemon}`);
});

test("an executor that keeps restarting is a problem until one process stays", () => {
  const { run, active, alarms, received } = cluster();
  const restart = (): void => {
    active.services.kill("executor");
    active.services.start("executor");
    run(6_000);
  };
  for (let count = 0; count < 4; count++) restart();
  expect(alarms()).toEqual([]);
  restart();
  restart();
  expect(alarms()).toMatchObject([{ severity: "critical", data: { problem: "executor" } }]);
  expect(alarms()[0]?.data["remedy"]).toContain(`quorate node standby ${active.name}`);
  run(50_000);
  expect(received().at(-1)).toMatchObject({ data: { problem: "executor" }, severity: "info" });
});

test("a DC that is unreachable most of the time raises an alarm, although no outage is long", () => {
  const { run, dc, alarms } = cluster(TWO);
  for (let round = 0; round < 8; round++) {
    dc.services.processOf("policy-engine")!.hang();
    run(6_000);
    dc.services.kill("policy-engine");
    dc.services.start("policy-engine");
    run(3_500);
  }
  expect(
    alarms()
      .map(({ message }) => message)
      .join(),
  ).toContain("has no DC");
});

test("a peer that boots half a minute late raises no alarm", () => {
  const { run, active, others, alarms } = cluster(TWO);
  for (const node of [active, ...others]) node.powerOff();
  active.powerOn();
  run(30_000);
  others[0]!.powerOn();
  run(20_000);
  expect(alarms()).toEqual([]);
});
