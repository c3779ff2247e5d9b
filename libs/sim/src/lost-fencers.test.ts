/**
 * A node with two power supplies is being fenced. Midway, the gateway node dies, and then the DC.
 * The next DC must finish the fencing exactly once before any resource starts.
 */
import { type NodeName, Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { World } from "./world.ts";
import { devicePlan } from "./world/fence-device-wiring.ts";
import type { SwitchCommand } from "./world/fence-devices.ts";

const NODES = 7;
const STEP_MS = 5;

class Cluster {
  readonly world: World;
  readonly #diedAtMs = new Map<NodeName, number>();

  constructor(action: "off" | "reboot") {
    const initialNodes = Array.from({ length: NODES }, (_, index) => `n${index + 1}`);
    const plan = devicePlan({ layout: "levels", action, initialNodes, prng: new Prng(3) });
    this.world = new World({ seed: 12, nodes: NODES, groups: NODES, mutation: null, plan });
    for (const node of this.world.nodes.values()) node.powerOn();
    this.world.run(15_000);
  }

  get dc(): NodeName {
    const { names, nodes } = this.world;
    return names.find((name) => nodes.get(name)!.engine?.raftStatus.role === "leader")!;
  }

  groupsOf(node: NodeName): readonly string[] {
    return [...this.world.nodes.get(node)!.active].filter((resource) => /^g\d/.test(resource));
  }

  /** Returns the given resources that run on a node other than `node`. */
  elsewhere(resources: readonly string[], node: NodeName): readonly string[] {
    return resources.filter((resource) =>
      this.world.names.some((name) => name !== node && this.groupsOf(name).includes(resource)),
    );
  }

  die(node: NodeName): void {
    this.#diedAtMs.set(node, this.world.queue.nowMs);
    this.world.nodes.get(node)!.powerOff();
  }

  until(holds: () => boolean, withinMs: number): void {
    const sinceMs = this.world.queue.nowMs;
    while (!holds()) {
      expect(this.world.queue.nowMs - sinceMs, "virtual ms").toBeLessThan(withinMs);
      this.world.run(this.world.queue.nowMs + STEP_MS);
    }
  }

  /** Pairs of overlapping commands to one outlet from different gateways. */
  get collisions(): readonly (readonly SwitchCommand[])[] {
    const endOf = ({ gateway, endedAtMs }: SwitchCommand): number =>
      Math.min(endedAtMs ?? Infinity, this.#diedAtMs.get(gateway) ?? Infinity);
    const { commands } = this.world.power;
    return commands.flatMap((one, at) =>
      commands
        .slice(at + 1)
        .filter(({ device, target }) => device === one.device && target === one.target)
        .filter((other) => other.gateway !== one.gateway && other.atMs < endOf(one))
        .map((other) => [one, other]),
    );
  }
}

test.each(["off", "reboot"] as const)("%s", (action) => {
  const cluster = new Cluster(action);
  const { world } = cluster;
  const { commands } = world.power;
  const { dc } = cluster;
  const target = world.names.find((name) => name !== dc && cluster.groupsOf(name).length > 0)!;
  const victim = world.nodes.get(target)!;
  const resources = cluster.groupsOf(target);
  const { bootId } = victim;

  // The target is alive but partitioned, and the device for its second power supply is not
  // reachable yet
  for (const device of ["right", "board"]) world.power.fail(device, "unreachable");
  world.network.part(new Set([target]), world.names);
  cluster.until(() => commands.some(({ device }) => device === "right"), 10_000);
  const [{ gateway }] = commands.filter(({ device }) => device === "right") as [SwitchCommand];
  expect(gateway, "the test is about two nodes").not.toBe(dc);
  cluster.die(gateway);
  world.run(world.queue.nowMs + 300);
  cluster.die(dc);
  world.run(world.queue.nowMs + 2_000);
  for (const device of ["right", "board"]) world.power.heal(device);
  expect(victim.bootId, "one supply feeds it").toBe(bootId);

  cluster.until(() => {
    const isOver = !victim.powered || victim.bootId !== bootId;
    if (!isOver) expect(cluster.elsewhere(resources, target)).toEqual([]);
    return isOver;
  }, 30_000);
  cluster.until(() => cluster.elsewhere(resources, target).length === resources.length, 30_000);
  expect(cluster.collisions).toEqual([]);

  // Once the target is powered on again, no leftover command may switch it off
  world.network.heal();
  victim.powerOn();
  const second = victim.bootId;
  const sinceMs = world.queue.nowMs;
  world.run(sinceMs + 40_000);
  expect([victim.powered, victim.bootId]).toEqual([true, second]);
  const late = commands.filter(({ atMs, ...one }) => atMs > sinceMs && one.target === target);
  expect(late.filter((one) => one.action === "off")).toEqual([]);
  const record = world.nodes.get(cluster.dc)!.engine!.replica.nodes.get(target);
  expect(record?.condition).toBe("member");
});
