/** A cluster whose only fence device is SBD. */
import { type FenceReply, bootDigest, decodeSlot } from "@quorate/fencing-gateway";
import { judgeStatusReply, planFenceTest, statusRequest } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import type { SimNode } from "./sim-node.ts";
import { World } from "./world.ts";
import { findSlot, sectorOf } from "./world/sbd-disks.ts";

/** Returns a running cluster with three disks, and a node that runs a group and is not the DC. */
function start(): { readonly world: World; readonly node: SimNode; readonly dc: SimNode } {
  const world = new World({ seed: 8, nodes: 3, groups: 3, mutation: null, sbd: true });
  const nodes = [...world.nodes.values()];
  for (const node of nodes) node.powerOn();
  world.run(8_000);
  expect(world.sbd!.paths).toHaveLength(3);
  const dc = nodes.find(({ engine }) => engine?.raftStatus.role === "leader")!;
  return { world, dc, node: nodes.find((one) => one !== dc && one.active.size > 0)! };
}

function runFor(world: World, ms: number): void {
  world.run(world.queue.nowMs + ms);
}

test("a node that is cut off survives until the message can be written", () => {
  const { world, node, dc } = start();
  const { bootId } = node;
  const { paths } = world.sbd!;
  const others = world.names.filter((name) => name !== node.name);
  const outcomes = (): string[] => dc.engine!.replica.fences.map(({ outcome }) => outcome);
  for (const name of others) world.sbd!.setFault(name, paths, "write errors");
  world.network.part(new Set([node.name]), world.names);
  runFor(world, 8_000);
  expect([node.powered, node.bootId, new Set(outcomes())]).toEqual([
    true,
    bootId,
    new Set(["failed"]),
  ]);
  world.sbd!.heal();
  runFor(world, 15_000);
  expect(node.bootId).not.toBe(bootId);
  expect(outcomes().at(-1)).toBe("succeeded");
});

test("a node with quorum survives a restart of its watchdog service while its disks hang", () => {
  const { world, node } = start();
  const { bootId } = node;
  node.services.watchdog!.crash();
  node.services.watchdog!.start();
  world.sbd!.setFault(node.name, world.sbd!.paths, "hangs");
  runFor(world, 8_000);
  expect([node.powered, node.bootId]).toEqual([true, bootId]);
  expect(world.notes.join("\n")).toContain("/disk3 cannot be read: no answer");
  world.network.part(new Set([node.name]), world.names);
  runFor(world, 9_000);
  const fences = [...world.nodes.values()].flatMap(({ engine }) => engine?.replica.fences ?? []);
  expect(fences.at(-1)).toMatchObject({ target: node.name, outcome: "succeeded", device: "sbd" });
});

test("a restart of the watchdog service does not withdraw the notice", () => {
  const { world, node, dc } = start();
  const { replica } = dc.engine!;
  const { applied } = replica;
  node.services.watchdog!.crash();
  node.services.watchdog!.start();
  runFor(world, 1_500);
  expect(replica.applied).toBe(applied);
});

test("a fence test reports the slots, the time, and a broken disk", () => {
  const { world, node, dc } = start();
  const step = planFenceTest(dc.engine!.replica, null).steps.find(
    (one) => one.target === node.name,
  )!;
  const check = (id: string): ReturnType<typeof judgeStatusReply> => {
    const replies: FenceReply[] = [];
    const gateway = world.nodes.get(step.gateway)!;
    gateway.onFenceRequest(statusRequest(step, id), (reply) => replies.push(reply));
    runFor(world, 1_000);
    const [reply] = replies as [FenceReply];
    // The wording of a success is not read
    const detail = reply.outcome === "succeeded" ? "" : reply.detail;
    return judgeStatusReply(step, { ...reply, detail }, null);
  };
  world.sbd!.setFault(step.gateway, ["/disk3"], "errors");
  expect(check("one")).toMatchObject({
    isProven: true,
    diskErrors: expect.stringMatching(/^\/disk3 cannot/),
    detail: expect.stringMatching(
      /^watches slot \d+ of \/disk1, slot \d+ of \/disk2; fencing takes 7.1 s; \/disk3 cannot/,
    ),
  });
  world.sbd!.setFault(step.gateway, ["/disk2"], "errors");
  expect(check("two")).toMatchObject({
    isProven: false,
    detail: expect.stringContaining("needs 2 of 3 SBD devices, got 1"),
  });
});

test("a node that cannot list a new boot in its slot reports it, and catches up later", () => {
  const { world, node, dc } = start();
  const { bootId } = node;
  const other = [...world.nodes.values()].find((one) => one !== node && one !== dc)!;
  const isListed = (path: string): boolean => {
    const disk = world.sbd!.diskOf(node.name, path);
    const { knownBoots = [] } = decodeSlot(sectorOf(disk, findSlot(disk, node.name)!));
    return knownBoots.includes(bootDigest(other.bootId));
  };
  world.sbd!.setFault(node.name, ["/disk1"], "write errors");
  world.sbd!.setFault(node.name, ["/disk2"], "drops writes");
  other.powerOff();
  other.powerOn();
  runFor(world, 8_000);
  expect(world.sbd!.paths.map(isListed)).toEqual([false, false, true]);
  expect(world.notes.join("\n")).toMatch(/disk1 cannot be written: EIO, so a node that has booted/);
  expect(world.notes.join("\n")).toMatch(/disk2 does not keep what is written to it, so a node/);
  world.sbd!.heal();
  runFor(world, 3_000);
  expect([world.sbd!.paths.every(isListed), node.bootId]).toEqual([true, bootId]);
});
