/** Injects the faults of a profile (profile.ts) into a simulated cluster, and then heals them. */
import type { BootId, NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { CALM } from "../world/network.ts";
import { DEVICE_FAULTS } from "../world/fence-devices.ts";
import type { Profile } from "./profile.ts";

interface FaultContext {
  readonly world: World;
  readonly prng: Prng;
}

/** Runs the world with faults for `lastsMs`, and then heals all faults. */
export function injectFaults(
  world: World,
  { profile, prng, lastsMs }: { profile: Profile; prng: Prng; lastsMs: number },
): void {
  const context: FaultContext = { world, prng };
  const times = (count: number, act: () => void): void => {
    for (let i = 0; i < count; i++) world.queue.after(prng.below(lastsMs), act);
  };
  if (prng.below(3) > 0) world.repairMs = { least: 1_500, most: 8_000 };
  begin(profile, context, times);
  world.run(world.queue.nowMs + lastsMs);
  heal(world);
}

function begin(
  profile: Profile,
  context: FaultContext,
  times: (count: number, act: () => void) => void,
): void {
  const { world, prng } = context;
  switch (profile) {
    case "mixed":
      return times(2 + prng.below(6), () => injectRandomFault(context));
    case "elections":
      world.onLeader = (node) => ambush(context, node);
      return times(3 + prng.below(4), () =>
        crashBriefly(context, leader(context), 700 + prng.below(2_000)),
      );
    case "deposed":
      world.network.faults.command = {
        drop: prng.below(100),
        duplicate: 100 + prng.below(400),
        slow: prng.below(300),
        slowMs: 1_000 + prng.below(5_000),
      };
      return times(3 + prng.below(4), () => depose(context));
    case "power":
      times(1 + prng.below(3), () => blackout(context));
      return times(prng.below(3), () => injectRandomFault(context));
    case "fence":
      if (prng.below(3) === 0) loseFencers(context);
      times(1 + prng.below(3), () => fenceWithFaultyDevice(context));
      times(1 + prng.below(2), () => losePower(context, anyNode(context)));
      return times(prng.below(2), () => injectRandomFault(context));
    case "churn":
      world.agentFaults = prng.below(2) * prng.below(150);
      times(4 + prng.below(8), () => crashBriefly(context, anyNode(context), prng.below(700)));
      times(prng.below(4), () => rebootFast(context, anyNode(context)));
      return times(prng.below(4), () => crashResource(context));
    case "late":
      return times(1 + prng.below(2), () => bootOneLate(context));
    case "slow":
      for (const node of world.nodes.values()) node.slowAgents = 200 + prng.below(800);
      times(2 + prng.below(4), () => crashResource(context));
      times(1 + prng.below(3), () => losePower(context, anyNode(context)));
      return times(prng.below(2), () => injectRandomFault(context));
    case "disks":
      times(2 + prng.below(5), () => (prng.below(2) === 0 ? slowDisk(context) : fullDisk(context)));
      return times(1 + prng.below(3), () => injectRandomFault(context));
    case "clocks":
      world.agentFaults = prng.below(2) * prng.below(300);
      times(prng.below(4), () => crashResource(context));
      times(2 + prng.below(4), () => suspend(context));
      times(1 + prng.below(4), () => jumpClock(context));
      return times(prng.below(3), () => injectRandomFault(context));
    case "mail":
      times(1 + prng.below(3), () => failRecipients(context));
      times(2 + prng.below(4), () => crashBriefly(context, leader(context), prng.below(4_000)));
      return times(prng.below(3), () => injectRandomFault(context));
    case "members":
    case "backups":
      return times(prng.below(4), () => injectRandomFault(context));
    case "watchdog":
      for (const { id } of world.power.plan.devices) world.power.fail(id, "login");
      world.heldUp = 3;
      times(1 + prng.below(2), () => cutOff(context, anyNode(context), 3_000 + prng.below(12_000)));
      times(prng.below(2), () => isolate(context, anyNode(context), 1_000 + prng.below(14_000)));
      return times(prng.below(3), () => injectRandomFault(context));
    case "pauses":
    case "stalls":
    case "outage":
    case "suspects":
      // pauses-stalls-and-outages.ts injects the faults specific to these profiles, so only an occasional random
      // fault is added here
      return times(prng.below(4) === 0 ? 1 : 0, () => injectRandomFault(context));
    case "daemons":
      // daemon-faults.ts injects the faults specific to this profile, so only general faults are
      // added here
      times(prng.below(3), () => crashResource(context));
      return times(prng.below(3), () => injectRandomFault(context));
    case "sbd":
      world.heldUp = prng.below(2) * 3;
      return times(prng.below(3), () => injectRandomFault(context));
    case "failover":
    case "races":
    case "recovery":
      return;
    case "path":
      times(1, () => breakPath(context));
      return times(prng.below(3), () => crashResource(context));
  }
}

function heal(world: World): void {
  world.note("healed");
  world.network.heal();
  world.power.healAll();
  world.recipients.fault = "none";
  world.agentFaults = 0;
  world.heldUp = 0;
  world.onLeader = () => {};
  world.power.onCommand = () => {};
  for (const node of world.nodes.values()) {
    node.slowAgents = 0;
    node.disk.slowMs = 0;
    node.disk.isFull = false;
    node.disk.endStalls();
    node.clockSkewMs = 0;
  }
}

/** Injects one random fault, and schedules its end. */
function injectRandomFault(context: FaultContext): void {
  const { world, prng } = context;
  const node = anyNode(context);
  const lasts = 200 + prng.below(9_000);
  switch (prng.below(14)) {
    case 0:
    case 1:
      return losePower(context, node);
    case 2:
    case 3:
      return crashBriefly(context, node, prng.below(2) === 0 ? prng.below(400) : lasts);
    case 4:
    case 5:
      return part(context, lasts);
    case 6:
      return slowDown(context, lasts);
    case 7:
      return breakDevice(context, lasts);
    case 8:
      world.note("agents fail now and then");
      world.agentFaults = prng.below(300);
      world.queue.after(lasts, () => (world.agentFaults = 0));
      return;
    case 9:
      return slowDisk(context);
    case 10:
      return fullDisk(context);
    case 11:
      return suspend(context);
    case 12:
      return jumpClock(context);
    case 13:
      return failRecipients(context);
  }
}

function losePower({ world, prng }: FaultContext, node: SimNode): void {
  const lasts = 200 + prng.below(9_000);
  world.note(`${node.name} loses power for ${lasts} ms`);
  node.powerOff();
  world.queue.after(lasts, () => node.powerOn());
}

/** Reboots the node before its peers notice the silence. */
function rebootFast({ world, prng }: FaultContext, node: SimNode): void {
  world.note(`${node.name} reboots fast`);
  node.powerOff();
  world.queue.after(20 + prng.below(500), () => node.powerOn());
}

function crashBriefly({ world }: FaultContext, node: SimNode, lasts: number): void {
  world.note(`the daemons of ${node.name} crash for ${lasts} ms`);
  node.crash();
  world.queue.after(lasts, () => node.start());
}

/** Crashes one resource on a random node, for a monitor to detect. */
function crashResource(context: FaultContext): void {
  const node = anyNode(context);
  const [resource] = node.active;
  if (resource === undefined) return;
  context.world.note(`${resource} dies on ${node.name}`);
  node.kill(resource);
}

function part({ world, prng }: FaultContext, lasts: number): void {
  const shuffled = shuffle(world.names, prng);
  if (prng.below(4) === 0) {
    const [from = "", to = ""] = shuffled;
    world.note(`${to} receives nothing from ${from} for ${lasts} ms`);
    world.network.cut.add(`${from}>${to}`);
  } else {
    const side = shuffled.slice(0, 1 + prng.below(world.names.length - 1));
    world.note(`${side.join(" ")} cut off for ${lasts} ms`);
    world.network.part(new Set(side), world.names);
  }
  world.queue.after(lasts, () => world.network.cut.clear());
}

function slowDown({ world, prng }: FaultContext, lasts: number): void {
  world.note(`a bad network for ${lasts} ms`);
  const faults = {
    drop: prng.below(150),
    duplicate: prng.below(100),
    slow: prng.below(200),
    slowMs: 50 + prng.below(prng.below(3) === 0 ? 5_000 : 400),
  };
  world.network.faults.message = faults;
  world.network.faults.command = faults;
  world.queue.after(lasts, () => {
    world.network.faults.message = CALM;
    world.network.faults.command = CALM;
  });
}

/** Makes one node's disk writes take up to several seconds. */
function slowDisk(context: FaultContext): void {
  const { world, prng } = context;
  const { disk, name } = victim(context);
  const lasts = 1_000 + prng.below(9_000);
  disk.slowMs = 50 + prng.below(prng.below(2) === 0 ? 400 : 4_000);
  world.note(`the disk of ${name} takes up to ${disk.slowMs} ms for a write, for ${lasts} ms`);
  world.queue.after(lasts, () => (disk.slowMs = 0));
  if (prng.below(2) === 0)
    world.queue.after(prng.below(lasts), () => losePower(context, world.nodes.get(name)!));
}

/** Simulates a full disk, so that the writes of one node's policy-engine fail. */
function fullDisk(context: FaultContext): void {
  const { world, prng } = context;
  const { disk, name } = victim(context);
  const lasts = 200 + prng.below(8_000);
  world.note(`the disk of ${name} is full for ${lasts} ms`);
  disk.isFull = true;
  world.queue.after(lasts, () => (disk.isFull = false));
}

/** Suspends a node's services, usually for longer than its peers' timeouts. */
function suspend(context: FaultContext): void {
  const { world, prng } = context;
  const node = victim(context);
  const lasts = prng.below(4) === 0 ? 100 + prng.below(900) : 1_000 + prng.below(14_000);
  world.note(`${node.name} hangs for ${lasts} ms`);
  node.suspend(lasts);
}

/** Steps a node's wall clock forwards or backwards, by seconds or by hours. */
function jumpClock(context: FaultContext): void {
  const { world, prng } = context;
  const node = victim(context);
  const byMs = (1 + prng.below(prng.below(2) === 0 ? 30 : 20_000)) * 1_000;
  node.clockSkewMs += prng.below(2) === 0 ? byMs : -byMs;
  world.note(`the clock of ${node.name} is ${node.clockSkewMs / 1_000} s fast now`);
}

function failRecipients({ world, prng }: FaultContext): void {
  const lasts = 500 + prng.below(12_000);
  const fault = prng.below(2) === 0 ? "away" : "mute";
  world.recipients.fault = lasts % 3 === 0 ? "picky" : fault;
  world.note(`event recipients are ${world.recipients.fault} for ${lasts} ms`);
  world.queue.after(lasts, () => (world.recipients.fault = "none"));
}

/** Picks a node, with a bias towards the leader. */
function victim(context: FaultContext): SimNode {
  return context.prng.below(2) === 0 ? leader(context) : anyNode(context);
}

/**
 * Breaks the network path between two nodes in one or both directions. One of the two nodes is
 * usually the leader.
 */
function breakPath(context: FaultContext): void {
  const { world, prng } = context;
  const one = prng.below(3) === 0 ? anyNode(context) : leader(context);
  const others = world.names.filter((name) => name !== one.name);
  const other = others[prng.below(others.length)]!;
  const ways = prng.below(4);
  const lasts = 8_000 + prng.below(20_000);
  const sign = ["->", "<-", "<->", "<->"][ways]!;
  world.note(`the path ${one.name} ${sign} ${other} is broken for ${lasts} ms`);
  if (ways !== 1) world.network.cut.add(`${one.name}>${other}`);
  if (ways !== 0) world.network.cut.add(`${other}>${one.name}`);
  world.queue.after(lasts, () => world.network.cut.clear());
}

/** Gives one fence device, or all of them, the same fault. */
function breakDevice({ world, prng }: FaultContext, lasts: number): void {
  const { power } = world;
  const drawn = DEVICE_FAULTS[prng.below(DEVICE_FAULTS.length)]!;
  const fault = power.onlyFault ?? drawn;
  const { devices } = power.plan;
  const one = devices[prng.below(devices.length)]!;
  const failing = prng.below(2) === 0 ? devices : [one];
  const names = failing.map(({ id }) => id).join(" ");
  world.note(`fence device ${names}: ${fault} for ${lasts} ms`);
  for (const { id } of failing) {
    power.fail(id, fault);
    world.queue.after(lasts, () => power.heal(id));
  }
}

/** Cuts a node off in one direction or both. */
function isolate({ world, prng }: FaultContext, { name }: SimNode, lasts: number): void {
  const ways = prng.below(3);
  world.note(`${name} ${["is cut off", "cannot send", "cannot receive"][ways]!} for ${lasts} ms`);
  for (const other of world.names.filter((candidate) => candidate !== name)) {
    if (ways !== 2) world.network.cut.add(`${name}>${other}`);
    if (ways !== 1) world.network.cut.add(`${other}>${name}`);
  }
  world.queue.after(lasts, () => world.network.cut.clear());
}

/** Cuts a node off in both directions. */
function cutOff({ world }: FaultContext, { name }: SimNode, lasts: number): void {
  world.note(`${name} is cut off for ${lasts} ms`);
  world.network.part(new Set([name]), world.names);
  world.queue.after(lasts, () => world.network.cut.clear());
}

/**
 * Crashes resources so that the DC sends commands, then makes a node fail, usually the DC. A new
 * membership view then forms while the old commands are in flight.
 */
function depose(context: FaultContext): void {
  const { world, prng } = context;
  for (let deaths = 1 + prng.below(3); deaths > 0; deaths--) crashResource(context);
  const victim = prng.below(3) === 0 ? anyNode(context) : leader(context);
  const lasts = 500 + prng.below(4_000);
  world.queue.after(prng.below(2_500), () =>
    prng.below(2) === 0 ? isolate(context, victim, lasts) : crashBriefly(context, victim, lasts),
  );
}

/** Isolates a live node, so that it must be fenced while a device misbehaves. */
function fenceWithFaultyDevice(context: FaultContext): void {
  const { world, prng } = context;
  breakDevice(context, 2_000 + prng.below(13_000));
  const prey = anyNode(context);
  world.queue.after(prng.below(800), () => isolate(context, prey, 1_000 + prng.below(9_000)));
  if (prng.below(3) === 0) isolateAgain(context, { node: prey, bootId: prey.bootId, looks: 100 });
}

/** Isolates the node again once it has rebooted and rejoined. */
function isolateAgain(
  context: FaultContext,
  prey: { node: SimNode; bootId: BootId; looks: number },
): void {
  const { world, prng } = context;
  const { node, bootId, looks } = prey;
  world.queue.after(200, () => {
    const known = world.nodes.get(leader(context).name)!.engine?.replica.nodes.get(node.name);
    const isBack = known?.condition === "member" && known.bootId === node.bootId;
    if (isBack && node.bootId !== bootId) isolate(context, node, 1_000 + prng.below(4_000));
    else if (looks > 0) isolateAgain(context, { ...prey, looks: looks - 1 });
  });
}

/** During the next fencing, cuts the power of the gateway node, and then of the DC. */
function loseFencers(context: FaultContext): void {
  const { world, prng } = context;
  world.power.onCommand = ({ gateway }) => {
    world.power.onCommand = () => {};
    const goneMs = prng.below(prng.below(2) === 0 ? 50 : 1_500);
    world.queue.after(goneMs, () => losePower(context, world.nodes.get(gateway)!));
    world.queue.after(goneMs + prng.below(2_500), () => losePower(context, leader(context)));
  };
}

/**
 * Cuts off a new leader before it sends its first message, and crashes other nodes. The crashed
 * nodes must remember their votes after restarting.
 */
function ambush({ world, prng }: FaultContext, leader: NodeName): void {
  if (prng.below(2) === 0) return;
  const others = shuffle(world.names, prng).filter((name) => name !== leader);
  world.note(`ambush on ${leader}`);
  world.network.part(new Set([leader]), world.names);
  world.queue.after(1_000 + prng.below(4_000), () => world.network.cut.clear());
  for (const name of others.slice(0, 1 + prng.below(others.length))) {
    const node = world.nodes.get(name)!;
    world.queue.after(prng.below(6), () => (prng.below(4) === 0 ? node.powerOff() : node.crash()));
    world.queue.after(20 + prng.below(300), () => (node.powered ? node.start() : node.powerOn()));
  }
}

/** Cuts the power of all nodes, or of all but one. */
function blackout({ world, prng }: FaultContext): void {
  const spared = prng.below(3) === 0 ? world.names[prng.below(world.names.length)] : undefined;
  world.note(`blackout${spared === undefined ? "" : `, but for ${spared}`}`);
  for (const node of world.nodes.values()) {
    if (node.name === spared) continue;
    node.powerOff();
    world.queue.after(100 + prng.below(prng.below(2) === 0 ? 300 : 3_000), () => node.powerOn());
  }
}

/** Cuts the power of all nodes. One node then boots 1 to 20 s after the other nodes. */
function bootOneLate(context: FaultContext): void {
  const { world, prng } = context;
  const late = anyNode(context);
  const lateMs = 1_000 + prng.below(19_000);
  world.note(`blackout, ${late.name} comes ${lateMs} ms after the others`);
  for (const node of world.nodes.values()) {
    node.powerOff();
    const bootMs = 100 + prng.below(1_500);
    world.queue.after(node === late ? 1_600 + lateMs : bootMs, () => node.powerOn());
  }
}

function leader(context: FaultContext): SimNode {
  return (
    [...context.world.nodes.values()].find(({ engine }) => engine?.raftStatus.role === "leader") ??
    anyNode(context)
  );
}

function anyNode({ world, prng }: FaultContext): SimNode {
  return world.nodes.get(world.names[prng.below(world.names.length)]!)!;
}

function shuffle(names: readonly NodeName[], prng: Prng): NodeName[] {
  const left = [...names];
  return names.map(() => left.splice(prng.below(left.length), 1)[0]!);
}
