/**
 * A node is silent, and no fence device confirms that the node is off. If a node with that name
 * then appears with a new boot id, the old resources have stopped only if the same machine
 * rebooted. A second machine may instead have been set up with the same configuration while the
 * first machine still runs.
 */
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { World } from "./world.ts";

class Cluster {
  readonly world: World;
  readonly target: NodeName;
  readonly resources: readonly string[];

  constructor() {
    const world = new World({ seed: 5, nodes: 3, groups: 3 });
    this.world = world;
    for (const node of world.nodes.values()) node.powerOn();
    world.run(15_000);
    const { dc } = this;
    this.target = world.names.find((name) => name !== dc && this.#groupsOf(name).length > 0)!;
    this.resources = this.#groupsOf(this.target);
    world.power.hung.add(this.target);
    world.nodes.get(this.target)!.powerOff();
    this.wait(10_000);
    expect([this.condition, this.started]).toEqual(["fencing", []]);
  }

  get dc(): NodeName {
    const { names, nodes } = this.world;
    return names.find((name) => nodes.get(name)!.engine?.raftStatus.role === "leader")!;
  }

  get condition(): string | undefined {
    return this.world.nodes.get(this.dc)!.engine!.replica.nodes.get(this.target)?.condition;
  }

  /** The silent node's resources that are now running on any node. */
  get started(): readonly string[] {
    return this.world.names.flatMap((name) =>
      this.#groupsOf(name).filter((resource) => this.resources.includes(resource)),
    );
  }

  /** Acts like `quorate node replace`. Returns the error message, or "done". */
  replace(): string {
    const command = { kind: "members", change: "replace", node: this.target } as const;
    let why = "";
    const asked = { ...command, atMs: 0, requestId: "replace", by: "root" };
    this.world.nodes.get(this.dc)!.request("replace", asked, ({ error }) => {
      why = error?.message ?? "done";
    });
    this.wait(1_000);
    return why;
  }

  wait(lastsMs: number): void {
    this.world.run(this.world.queue.nowMs + lastsMs);
  }

  #groupsOf(node: NodeName): readonly string[] {
    return [...this.world.nodes.get(node)!.active].filter((resource) => /^g\d/.test(resource));
  }
}

test("the same machine is back: its resources start at once", () => {
  const cluster = new Cluster();
  cluster.world.nodes.get(cluster.target)!.powerOn();
  cluster.wait(6_000);
  expect(cluster.condition).toBe("member");
  expect(cluster.started.toSorted()).toEqual(cluster.resources.toSorted());
});

test.each([
  { name: "with an empty store", isCopy: false },
  { name: "with a copy of the store", isCopy: true },
])(
  "a different machine takes the name, $name: nothing starts until the old one is off",
  ({ isCopy }) => {
    const cluster = new Cluster();
    const { world, target } = cluster;
    const node = world.nodes.get(target)!;
    node.swapDisk(isCopy ? node.disk.copy(true) : undefined);
    node.powerOn();
    cluster.wait(15_000);
    if (!isCopy) {
      const why = cluster.replace();
      expect(why).toContain("may now be a different machine");
      expect(world.nodes.get(cluster.dc)!.engine!.possiblyReplaced).toEqual([target]);
    }
    cluster.wait(15_000);
    expect([cluster.condition, cluster.started]).toEqual(["fencing", []]);
    world.power.hung.delete(target);
    cluster.wait(30_000);
    expect(cluster.started.toSorted()).toEqual(cluster.resources.toSorted());
  },
);
