/** `quorate cluster stop` and `start`: resources stop once, and nobody is fenced or paged. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import { isClusterStopped } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { recover } from "./faults/recovery.ts";
import type { SimNode } from "./sim-node.ts";
import { World, type WorldOptions } from "./world.ts";
import { FIXED_OPTIONS } from "./world/cluster-options.ts";
import { QUICK_TIMING } from "./world/timing.ts";

const RESOURCES = 6;
/** Longer than the wait of a node without quorum before its alarm, and than any watchdog. */
const LONG_MS = 70_000;

const leave = (node: SimNode, value: string | null) =>
  ({ kind: "attribute", node: node.name, name: "shutdown", value }) as const;

function cluster(options: Partial<WorldOptions> = {}) {
  const usual = { seed: 1, nodes: 3, groups: 3, mutation: null, backgroundTasks: true };
  const world = new World({ ...usual, ...options });
  const nodes = [...world.nodes.values()];
  const run = (forMs: number): void => world.run(world.queue.nowMs + forMs);
  const running = (): readonly string[] =>
    nodes
      .flatMap(({ name, active }) => [...active].map((resource) => `${resource}@${name}`))
      .filter((place) => /^g\d/.test(place))
      .sort();
  const dc = (): SimNode => nodes.find(({ engine }) => engine?.raftStatus.role === "leader")!;
  const ask = (command: object): void => {
    const requestId = `order-${world.nextNumber()}`;
    const node = nodes.find((one) => one !== dc() && one.powered) ?? dc();
    node.request(requestId, { ...command, atMs: node.time().wallMs, requestId } as never, () => {});
  };
  const write = (text: string): void => {
    const expected = dc().engine!.replica.documents.get(CLUSTER_STOP_DOCUMENT)?.version ?? 0;
    ask({ kind: "document", name: CLUSTER_STOP_DOCUMENT, expected, text, by: "root" });
  };
  for (const node of nodes) node.powerOn();
  run(15_000);
  expect(running()).toHaveLength(RESOURCES);
  const startMs = world.queue.nowMs;
  const events = () =>
    world.recipients.received
      .filter(({ sink, atMs }) => sink === "everything" && atMs >= startMs)
      .map(({ event }) => event);
  return {
    world,
    nodes,
    run,
    running,
    dc,
    ask,
    stop: () => write("stop"),
    start: () => write(""),
    isStopped: () =>
      nodes.every(({ engine }) => engine === null || isClusterStopped(engine.replica)),
    /** The groups' resources in the order of their events of this type. */
    resourcesOf: (type: string) =>
      [...new Map(events().map((event) => [`${event.index}.${event.ordinal}`, event])).values()]
        .filter((event) => event.type === type && /^g\d/.test(event.resource ?? ""))
        .map(({ resource }) => resource),
    alerts: () => events().flatMap(({ severity, message }) => (severity === "info" ? [] : message)),
    fenced: () => dc().engine!.replica.fences.map(({ target }) => target),
  };
}

describe.each<{ name: string; options: Partial<WorldOptions> }>([
  { name: "three nodes with watchdogs", options: { watchdogs: true } },
  { name: "three idle nodes", options: { idleMode: true, pauseToleranceMs: 10_000 } },
  { name: "two nodes with watchdogs", options: { nodes: 2, twoNodes: true, watchdogs: true } },
  { name: "two nodes with SBD", options: { nodes: 2, twoNodes: true, sbd: true } },
  { name: "two nodes and a witness", options: { witnesses: ["n3"] } },
])("$name", ({ options }) => {
  test.each([true, false])("stop, power off (DC first: %s) and power on", (isDcFirst) => {
    const site = cluster(options);
    const { nodes, run, running, dc, stop, isStopped, resourcesOf, alerts, fenced } = site;
    const before = running();
    stop();
    run(10_000);
    expect([isStopped(), running(), resourcesOf("resource.started")]).toEqual([true, [], []]);
    const stops = resourcesOf("resource.stopped");
    expect(stops).toHaveLength(RESOURCES);
    expect(stops.filter((id) => id?.startsWith("g0"))).toEqual(["g0-fs", "g0-ip"]);

    const order = [dc(), ...nodes.filter((node) => node !== dc())];
    for (const node of isDcFirst ? order : order.toReversed()) {
      const { bootId } = node;
      run(node === order[1] ? LONG_MS : 20_000);
      expect([node.powered, node.bootId, isStopped()]).toEqual([true, bootId, true]);
      node.powerOff();
    }
    for (const node of nodes) {
      node.powerOn();
      run(1_500);
    }
    run(15_000);
    expect([running(), fenced(), alerts()]).toEqual([before, [], []]);
  });

  test("start puts every resource where it was, with one start each", () => {
    const { run, running, stop, start, resourcesOf, alerts, fenced } = cluster(options);
    const before = running();
    stop();
    run(20_000);
    start();
    run(15_000);
    expect([running(), fenced(), alerts()]).toEqual([before, [], []]);
    expect(resourcesOf("resource.started")).toHaveLength(RESOURCES);
  });
});

const SHAPES = [{}, { nodes: 2, twoNodes: true }];
/** The whole stop takes about a quarter of a second. */
const MOMENTS = SHAPES.flatMap((shape) =>
  Array.from({ length: 8 }, (_, step) => ({ shape, afterMs: 40 + 35 * step })),
);

test.each(MOMENTS)("a start cancels the stop after $afterMs ms: $shape", ({ shape, afterMs }) => {
  const { run, running, stop, start, alerts, fenced } = cluster({ ...shape, seed: afterMs });
  const before = running();
  stop();
  run(afterMs);
  start();
  run(10_000);
  expect([running(), fenced(), alerts()]).toEqual([before, [], []]);
});

test.each(MOMENTS)("the DC loses power after $afterMs ms: $shape", ({ shape, afterMs }) => {
  const site = cluster({ ...shape, seed: afterMs });
  const { run, running, dc, stop, isStopped, resourcesOf } = site;
  const lost = dc();
  stop();
  run(afterMs);
  lost.powerOff();
  run(25_000);
  // One of two nodes that has left never continues alone, and may not know of the last commit
  if (dc() === undefined) lost.powerOn();
  run(5_000);
  expect([isStopped(), running(), resourcesOf("resource.started")]).toEqual([true, [], []]);
});

test("a node that reboots while others are still stopped starts nothing", () => {
  const { nodes, run, running, stop, isStopped, alerts } = cluster();
  stop();
  run(5_000);
  for (const node of nodes) {
    expect([isStopped(), running()]).toEqual([true, []]);
    node.powerOff();
    run(3_000);
    node.powerOn();
    run(20_000);
  }
  expect([running().length, alerts()]).toEqual([RESOURCES, []]);
});

test("after power-on, a lone node raises the alarm, and a majority starts without fencing", () => {
  const { nodes, run, running, stop, alerts, fenced } = cluster();
  stop();
  run(5_000);
  for (const node of nodes) node.powerOff();
  nodes[0]!.powerOn();
  run(LONG_MS);
  expect(alerts()).toEqual([expect.stringContaining("has no quorum")]);
  nodes[1]!.powerOn();
  run(LONG_MS);
  expect([running().length, fenced()]).toEqual([RESOURCES, []]);
});

test("a failed stop halts it without fencing, and a cleanup resumes it", () => {
  const { world, run, running, ask, stop, isStopped, alerts, fenced } = cluster({
    options: { ...FIXED_OPTIONS, failureTimeoutMs: 0 },
  });
  world.stopsFail = true;
  stop();
  run(20_000);
  expect([isStopped(), running().length, fenced()]).toEqual([false, RESOURCES, []]);
  expect(alerts()).toContainEqual(expect.stringContaining("g0-fs is blocked: stop of g0-fs"));
  world.stopsFail = false;
  for (const resource of ["g0-fs", "g1-fs", "g2-fs", "pdu"])
    ask({ kind: "cleanup", resource, node: null, by: "root" });
  run(10_000);
  expect([isStopped(), running(), fenced()]).toEqual([true, [], []]);
});

test("an unmanaged resource keeps its node in the cluster", () => {
  const meta =
    '<meta_attributes id="m"><nvpair id="p" name="is-managed" value="false"/></meta_attributes>';
  const { run, running, ask, stop, isStopped } = cluster();
  const xml = `<group id="g0">${meta}</group>`;
  ask({ kind: "cib", by: "root", operation: { kind: "modify", section: "resources", xml } });
  run(1_000);
  stop();
  run(10_000);
  expect([isStopped(), running()]).toEqual([false, ["g0-fs@n1", "g0-ip@n1"]]);
});

test.each(SHAPES)("machines that shut down during the stop do not disturb it: %o", (shape) => {
  const { nodes, run, running, ask, stop, isStopped, fenced } = cluster(shape);
  stop();
  run(30);
  for (const { name } of nodes)
    ask({ kind: "attribute", node: name, name: "shutdown", value: "1" });
  run(20_000);
  expect([isStopped(), running(), fenced()]).toEqual([true, [], []]);
});

test.each(MOMENTS)(
  "it starts after all power failed $afterMs ms into the stop: $shape",
  (given) => {
    const { nodes, run, running, stop } = cluster({ ...given.shape, seed: given.afterMs });
    stop();
    run(given.afterMs);
    for (const node of nodes) node.powerOff();
    run(1_000);
    for (const node of nodes) {
      node.powerOn();
      run(2_500);
    }
    run(20_000);
    expect(running()).toHaveLength(RESOURCES);
  },
);

test("start waits for a node whose disk is slow, so that its resources start once", () => {
  const { world, nodes, run, running, dc, stop, start, resourcesOf } = cluster();
  const before = running();
  stop();
  run(5_000);
  world.queue.after(1_500, nodes.findLast((node) => node !== dc())!.disk.stall());
  start();
  run(15_000);
  expect([running(), resourcesOf("resource.started").length]).toEqual([before, RESOURCES]);
});

test("another stop holds a cluster that is about to start after power-on", () => {
  const { nodes, run, running, stop, isStopped } = cluster({
    timing: { ...QUICK_TIMING, initialDeadTimeMs: 30_000 },
  });
  stop();
  run(5_000);
  for (const node of nodes) node.powerOff();
  for (const node of nodes.slice(0, 2)) node.powerOn();
  run(15_000);
  expect(isStopped()).toBe(true);
  stop();
  run(LONG_MS);
  expect([isStopped(), running()]).toEqual([true, []]);
});

describe.each(SHAPES)("a node that is stopped in a stopped cluster: %o", (shape) => {
  const reboot = (node: SimNode, run: (forMs: number) => void): void => {
    node.powerOff();
    run(3_000);
    node.powerOn();
    run(10_000);
  };

  test.each(["has rebooted", "is the leader"])("stays out until node start if it %s", (how) => {
    const { nodes, run, running, dc, ask, stop, start, fenced } = cluster(shape);
    stop();
    run(5_000);
    const node = how === "is the leader" ? dc() : nodes.find((one) => one !== dc())!;
    if (how === "has rebooted") reboot(node, run);
    ask(leave(node, "1"));
    run(1_000);
    start();
    const isMember = (): boolean =>
      nodes.some(({ engine }) => engine!.replica.view.members.some((m) => m.node === node.name));
    for (let step = 0; step < 1_000; step++) {
      run(10);
      expect(isMember()).toBe(false);
    }
    expect(running()).toHaveLength(RESOURCES);
    ask(leave(node, null));
    run(10_000);
    expect([isMember(), running().length, fenced()]).toEqual([true, RESOURCES, []]);
  });

  test("does not prevent the start after the others have rebooted too", () => {
    const { nodes, run, running, ask, stop } = cluster(shape);
    const [first, ...others] = nodes;
    stop();
    run(5_000);
    reboot(first!, run);
    ask(leave(first!, "1"));
    run(1_000);
    for (const node of others) reboot(node, run);
    run(10_000);
    expect([running().length, first!.active.size]).toEqual([RESOURCES, 0]);
  });

  test("the cluster waits for node start if all nodes are stopped", () => {
    const { nodes, run, running, dc, ask, stop, start, alerts } = cluster(shape);
    stop();
    run(5_000);
    for (const node of nodes) ask(leave(node, "1"));
    run(1_000);
    start();
    run(LONG_MS);
    expect([dc().engine!.replica.view.members, alerts()]).toEqual([[], []]);
    ask(
      leave(
        nodes.find((one) => one !== dc())!,
        null,
      ),
    );
    run(10_000);
    expect(running()).toHaveLength(RESOURCES);
  });
});

test("of two nodes, the only voter starts the cluster although it was stopped", () => {
  const { nodes, run, running, dc, ask, stop, start } = cluster({ nodes: 2, twoNodes: true });
  const [voter, other] = [dc(), nodes.find((one) => one !== dc())!];
  ask(leave(other, "1"));
  run(10_000);
  other.powerOff();
  run(3_000);
  stop();
  run(5_000);
  other.powerOn();
  run(10_000);
  ask(leave(other, null));
  ask(leave(voter, "1"));
  run(1_000);
  start();
  run(30_000);
  expect(running().filter((place) => place.endsWith(other.name))).toHaveLength(RESOURCES);
  expect(dc().engine!.replica.view.members.map(({ node }) => node)).toEqual([other.name]);
});

test("a stopped node that is recovered alone fences the lost nodes", () => {
  const { world, nodes, run, dc, ask, fenced } = cluster();
  const survivor = nodes.find((one) => one !== dc())!;
  const lost = nodes.filter((one) => one !== survivor);
  ask(leave(survivor, "1"));
  run(10_000);
  for (const node of lost) {
    node.unplugged = true;
    node.powerOff();
  }
  run(20_000);
  recover(world, survivor);
  run(60_000);
  expect(new Set(fenced())).toEqual(new Set(lost.map(({ name }) => name)));
});
