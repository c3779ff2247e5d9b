/** Configurations and administrator actions of two-node mode that the random runs do not draw. */
import { expect, test } from "vitest";
import { runScenario } from "./scenario.ts";
import { World, type WorldOptions } from "./world.ts";
import { drawPlan } from "./world/fence-device-wiring.ts";

/** Covers `RACE_DELAY_MS`, and a failover after it. */
const SPLIT_MS = 14_000;

const withOption = (name: string, value: string) => (cib: string) =>
  cib.replace('<nvpair id="o1"', `<nvpair id="${name}" name="${name}" value="${value}"/>$&`);
const withParameter = (name: string, value: string) => (cib: string) =>
  cib.replace('<nvpair id="pdu-hosts"', `<nvpair id="${name}" name="${name}" value="${value}"/>$&`);

/** n1 runs the groups g0 and g2, and n2 runs g1. */
function cluster(options: Partial<WorldOptions> = {}) {
  const world = new World({
    seed: 1,
    nodes: 2,
    groups: 3,
    mutation: null,
    twoNodes: true,
    ...options,
  });
  const [n1, n2] = [world.nodes.get("n1")!, world.nodes.get("n2")!];
  const run = (forMs: number): void => world.run(world.queue.nowMs + forMs);
  const groupsOn = ({ active }: typeof n1) =>
    [...active].filter((id) => id.endsWith("-fs")).toSorted();
  const split = (): void => world.network.part(new Set(["n1"]), world.names);
  const ask = (node: typeof n1, command: object): string | undefined => {
    const requestId = `order-${world.nextNumber()}`;
    let answer: string | undefined;
    node.request(requestId, { ...command, atMs: 1, requestId } as never, ({ error }) => {
      answer = error?.message ?? "done";
    });
    run(1_000);
    return answer;
  };
  for (const node of [n1, n2]) node.powerOn();
  run(5_000);
  expect([groupsOn(n1), groupsOn(n2)]).toEqual([["g0-fs", "g2-fs"], ["g1-fs"]]);
  return { world, n1, n2, run, groupsOn, split, ask };
}

test.each([
  { name: "the node with more resources", edit: (cib: string) => cib, survivor: "n1" },
  {
    name: "the node with the higher priority, if priority-fencing-delay is set",
    edit: (cib: string) =>
      withOption(
        "priority-fencing-delay",
        "5s",
      )(cib).replace(
        '<group id="g1">',
        '$&<meta_attributes id="m"><nvpair id="p" name="priority" value="10"/></meta_attributes>',
      ),
    survivor: "n2",
  },
  {
    name: "the node that pcmk_delay_base protects",
    edit: withParameter("pcmk_delay_base", "n2:3s"),
    survivor: "n2",
  },
])("$name survives a split", ({ edit, survivor }) => {
  const { n1, n2, run, split, groupsOn } = cluster({ edit });
  split();
  run(SPLIT_MS);
  const running = [n1, n2].filter(({ powered }) => powered);
  expect(running.map((node) => [node.name, groupsOn(node).length])).toEqual([[survivor, 3]]);
});

test.each([
  {
    name: "storage fencing",
    options: { edit: (cib: string) => cib.replace("fence_simulated", "fence_scsi") },
  },
  { name: "a watchdog", options: { watchdogs: true, fenceDevice: false } },
  {
    name: "disabled fencing",
    options: {
      edit: (cib: string) =>
        cib.replace('"stonith-enabled" value="true"', '"stonith-enabled" value="false"'),
    },
  },
])("with only $name, neither node continues alone", ({ options }) => {
  const { n1, n2, run, split } = cluster(options);
  split();
  run(SPLIT_MS);
  for (const { powered, engine } of [n1, n2])
    expect([powered, engine?.twoNodes?.phase]).toEqual([true, "cannot-fence"]);
});

test("while the fence device is unreachable, only the node with more at stake tries to fence", () => {
  const { world, n1, n2, run, split } = cluster();
  world.power.fail("pdu", "unreachable");
  split();
  run(30_000);
  expect(new Set(world.power.commands.map(({ gateway }) => gateway))).toEqual(new Set(["n1"]));
  world.power.heal("pdu");
  run(40_000);
  expect([n1, n2].filter(({ powered }) => powered)).toHaveLength(1);
});

test.each([
  { name: "a power switch", edit: (cib: string) => cib, outageMs: 75_000, survivor: "n1" },
  {
    name: "a device without a power status",
    edit: (cib: string) => cib.replace("fence_simulated", "external/simulated"),
    outageMs: 12_000,
    survivor: "n1",
  },
  {
    name: "a device whose delay protects n2",
    edit: withParameter("pcmk_delay_base", "n2:2s"),
    outageMs: 4_000,
    survivor: "n2",
  },
])("$survivor survives when $name returns in a split", ({ edit, outageMs, survivor }) => {
  const { world, n1, n2, run, split } = cluster({ edit });
  world.power.stall();
  split();
  run(outageMs);
  world.power.healAll();
  run(SPLIT_MS);
  expect([n1, n2].filter(({ powered }) => powered).map(({ name }) => name)).toEqual([survivor]);
});

test("the node with less at stake skips a dead fencing level", () => {
  const { world, n1, n2, run } = cluster({ plan: drawPlan(1, 2, "levels") });
  world.power.fail("left", "unreachable");
  n1.powerOff();
  // One query and one fencing attempt time out, and then the race delay runs
  run(5_000 + 10_000 + SPLIT_MS);
  expect(n2.engine!.twoNodes).toMatchObject({ phase: "sole-voter" });
  expect(new Set(world.power.commands.map(({ device }) => device))).toEqual(new Set(["board"]));
});

test("a silent peer is a suspect until fencing it fails", () => {
  const { world, n1, n2, run } = cluster();
  const seen = () => [
    n2.engine!.suspects.map(({ node }) => node),
    [...n2.engine!.outlook.missing.keys()],
  ];
  n1.powerOff();
  run(2_000);
  expect(seen()).toEqual([["n1"], []]);
  world.power.fail("pdu", "login");
  run(4_000);
  expect(seen()).toEqual([[], ["n1"]]);
  expect(n2.engine!.twoNodes!.message).toMatch(/no fence device answers.*fence confirm n1/);
});

test("a device that reported the running peer as off is announced, and no DC uses it", () => {
  const { world, n1, n2, run, split, ask } = cluster();
  world.power.miswired.add("n2");
  world.power.fail("pdu", "slow");
  world.power.onCommand = () => world.network.heal();
  split();
  run(SPLIT_MS);
  expect(world.notes.filter((note) => /No longer trusted to fence it: pdu/.test(note))).not.toEqual(
    [],
  );
  const commands = world.power.commands.length;
  world.expectFencing("n2");
  ask(n1, { kind: "attribute", node: "n2", name: "terminate", value: "true" });
  run(2_000);
  expect([n2.powered, world.power.commands.length]).toEqual([true, commands]);
});

test("a DC that resumes a fencing avoids the device that a peer failover has disproved", () => {
  const { world, n1, n2, run, split, ask, groupsOn } = cluster();
  world.power.miswired.add("n2");
  world.power.fail("pdu", "login");
  world.expectFencing("n2");
  // Cut the link after the fence intent is committed, but before n2 has lost its vote
  world.power.onCommand = split;
  ask(n1, { kind: "attribute", node: "n2", name: "terminate", value: "true" });
  run(4_000);
  const { replica, twoNodes } = n1.engine!;
  expect([replica.nodes.get("n2")!.condition, twoNodes!.phase]).toEqual([
    "fencing",
    "fence-failed",
  ]);
  world.power.fail("pdu", "slow");
  world.power.onCommand = () => world.network.heal();
  run(30_000);
  expect(world.notes.join("\n")).toMatch(/No longer trusted to fence it: pdu/);
  expect([n2.powered, groupsOn(n1)]).toEqual([true, ["g0-fs", "g2-fs"]]);
});

test("nothing is fenced or stopped in maintenance mode", () => {
  const { n1, n2, run, split, ask, groupsOn } = cluster();
  const xml = '<nvpair id="mm" name="maintenance-mode" value="true"/>';
  const operation = {
    kind: "create",
    section: "crm_config",
    xml,
    parentId: "cib-bootstrap-options",
  };
  expect(ask(n1, { kind: "cib", by: "root", operation })).toBe("done");
  split();
  run(SPLIT_MS);
  expect([groupsOn(n1).length, groupsOn(n2).length]).toEqual([2, 1]);
});

test("without the property, two nodes wait for each other as before", () => {
  const { n1, n2, run, groupsOn } = cluster({ twoNodes: false });
  n2.powerOff();
  run(SPLIT_MS);
  expect([n1.engine!.twoNodes, n1.engine!.raftStatus.leader, groupsOn(n1)]).toEqual([
    null,
    null,
    [],
  ]);
});

test("a node that has booted alone needs a recovery, and a fence confirmation is not enough", () => {
  const { n1, n2, run, ask } = cluster();
  for (const node of [n1, n2]) node.powerOff();
  n1.powerOn();
  run(20_000);
  expect(ask(n1, { kind: "fenceConfirmed", target: "n2", by: "root" })).toMatch(/quorate recover/);
  expect(n1.engine!.twoNodes).toMatchObject({ phase: "waiting" });
  expect(n1.engine!.recoveryPlan(n1.time().nowMs)).toMatchObject({ refused: null, cutOff: ["n2"] });
});

test("a sole voter that is restored from a backup waits, and can be recovered", () => {
  const { n1, n2, run } = cluster();
  n2.powerOff();
  run(3_000);
  expect(n1.engine!.twoNodes).toMatchObject({ phase: "sole-voter" });
  n1.powerOff();
  n1.swapDisk(n1.disk.copy(true));
  n1.powerOn();
  run(20_000);
  expect([n1.engine!.twoNodes!.phase, n1.active.size]).toEqual(["waiting", 0]);
  expect(n1.engine!.recoveryPlan(n1.time().nowMs).refused).toBeNull();
});

test("a peer whose policy-engine stays down is fenced after two minutes", () => {
  const { n1, n2, run, groupsOn } = cluster();
  n2.services.kill("policy-engine");
  run(115_000);
  expect(n2.powered).toBe(true);
  run(15_000);
  expect([n2.powered, groupsOn(n1).length]).toEqual([false, 3]);
});

test("the survivor's watchdog outlasts a restart of its policy-engine while fencing fails", () => {
  const { world, n1, n2, run } = cluster({ watchdogs: true });
  const { bootId } = n1;
  world.power.fail("pdu", "login");
  n2.powerOff();
  run(2_000);
  n1.services.kill("policy-engine");
  n1.services.start("policy-engine");
  run(20_000);
  expect([n1.bootId, n1.engine!.twoNodes!.phase]).toEqual([bootId, "fence-failed"]);
});

test.each(Array.from({ length: 12 }, (_, seed) => seed + 1))("random faults, seed %i", (seed) => {
  expect(runScenario({ seed, twoNodes: true }).violation).toBeNull();
});
