/** Injects the faults of a profile (profile.ts) into a simulated cluster, and then heals them. */
import type { BootId, NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { CALM } from "../world/network.ts";
import { DEVICE_FAULTS } from "../world/power.ts";
import type { Profile } from "./profile.ts";

interface Trouble {
  readonly world: World;
  readonly prng: Prng;
}

/** Runs the world with faults for `lastsMs`, and then heals all faults. */
export function suffer(
  world: World,
  { profile, prng, lastsMs }: { profile: Profile; prng: Prng; lastsMs: number },
): void {
  const trouble: Trouble = { world, prng };
  const times = (count: number, act: () => void): void => {
    for (let i = 0; i < count; i++) world.queue.after(prng.below(lastsMs), act);
  };
  if (prng.below(3) > 0) world.repairMs = { least: 1_500, most: 8_000 };
  begin(profile, trouble, times);
  world.run(world.queue.nowMs + lastsMs);
  heal(world);
}

function begin(
  profile: Profile,
  trouble: Trouble,
  times: (count: number, act: () => void) => void,
): void {
  const { world, prng } = trouble;
  switch (profile) {
    case "mixed":
      return times(2 + prng.below(6), () => strike(trouble));
    case "elections":
      world.onLeader = (node) => ambush(trouble, node);
      return times(3 + prng.below(4), () =>
        crashBriefly(trouble, leader(trouble), 700 + prng.below(2_000)),
      );
    case "deposed":
      world.network.faults.command = {
        drop: prng.below(100),
        duplicate: 100 + prng.below(400),
        slow: prng.below(300),
        slowMs: 1_000 + prng.below(5_000),
      };
      return times(3 + prng.below(4), () => depose(trouble));
    case "power":
      times(1 + prng.below(3), () => blackout(trouble));
      return times(prng.below(3), () => strike(trouble));
    case "fence":
      if (prng.below(3) === 0) loseFencers(trouble);
      times(1 + prng.below(3), () => sparePrey(trouble));
      times(1 + prng.below(2), () => losePower(trouble, anyNode(trouble)));
      return times(prng.below(2), () => strike(trouble));
    case "churn":
      world.agentFaults = prng.below(2) * prng.below(150);
      times(4 + prng.below(8), () => crashBriefly(trouble, anyNode(trouble), prng.below(700)));
      times(prng.below(4), () => rebootFast(trouble, anyNode(trouble)));
      return times(prng.below(4), () => loseAgents(trouble));
    case "late":
      return times(1 + prng.below(2), () => bootOneLate(trouble));
    case "slow":
      for (const node of world.nodes.values()) node.slowAgents = 200 + prng.below(800);
      times(2 + prng.below(4), () => loseAgents(trouble));
      times(1 + prng.below(3), () => losePower(trouble, anyNode(trouble)));
      return times(prng.below(2), () => strike(trouble));
    case "disks":
      times(2 + prng.below(5), () => (prng.below(2) === 0 ? slowDisk(trouble) : fullDisk(trouble)));
      return times(1 + prng.below(3), () => strike(trouble));
    case "clocks":
      world.agentFaults = prng.below(2) * prng.below(300);
      times(prng.below(4), () => loseAgents(trouble));
      times(2 + prng.below(4), () => standStill(trouble));
      times(1 + prng.below(4), () => jumpClock(trouble));
      return times(prng.below(3), () => strike(trouble));
    case "mail":
      times(1 + prng.below(3), () => loseAudience(trouble));
      times(2 + prng.below(4), () => crashBriefly(trouble, leader(trouble), prng.below(4_000)));
      return times(prng.below(3), () => strike(trouble));
    case "members":
    case "backups":
      return times(prng.below(4), () => strike(trouble));
    case "watchdog":
      for (const { id } of world.power.plan.devices) world.power.fail(id, "login");
      world.heldUp = 3;
      times(1 + prng.below(2), () => cutOff(trouble, anyNode(trouble), 3_000 + prng.below(12_000)));
      times(prng.below(2), () => isolate(trouble, anyNode(trouble), 1_000 + prng.below(14_000)));
      return times(prng.below(3), () => strike(trouble));
    case "pauses":
    case "stalls":
    case "outage":
    case "suspects":
      // Their own faults are in disturbances.ts
      return times(prng.below(4) === 0 ? 1 : 0, () => strike(trouble));
    case "daemons":
      // Its own faults are in daemon-faults.ts
      times(prng.below(3), () => loseAgents(trouble));
      return times(prng.below(3), () => strike(trouble));
    case "path":
      times(1, () => breakPath(trouble));
      return times(prng.below(3), () => loseAgents(trouble));
  }
}

function heal(world: World): void {
  world.note("healed");
  world.network.heal();
  world.power.healAll();
  world.audience.fault = "none";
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
function strike(trouble: Trouble): void {
  const { world, prng } = trouble;
  const node = anyNode(trouble);
  const lasts = 200 + prng.below(9_000);
  switch (prng.below(14)) {
    case 0:
    case 1:
      return losePower(trouble, node);
    case 2:
    case 3:
      return crashBriefly(trouble, node, prng.below(2) === 0 ? prng.below(400) : lasts);
    case 4:
    case 5:
      return part(trouble, lasts);
    case 6:
      return slowDown(trouble, lasts);
    case 7:
      return breakDevice(trouble, lasts);
    case 8:
      world.note("agents fail now and then");
      world.agentFaults = prng.below(300);
      world.queue.after(lasts, () => (world.agentFaults = 0));
      return;
    case 9:
      return slowDisk(trouble);
    case 10:
      return fullDisk(trouble);
    case 11:
      return standStill(trouble);
    case 12:
      return jumpClock(trouble);
    case 13:
      return loseAudience(trouble);
  }
}

function losePower({ world, prng }: Trouble, node: SimNode): void {
  const lasts = 200 + prng.below(9_000);
  world.note(`${node.name} loses power for ${lasts} ms`);
  node.powerOff();
  world.queue.after(lasts, () => node.powerOn());
}

/** Reboots the node before its peers notice the silence. */
function rebootFast({ world, prng }: Trouble, node: SimNode): void {
  world.note(`${node.name} reboots fast`);
  node.powerOff();
  world.queue.after(20 + prng.below(500), () => node.powerOn());
}

function crashBriefly({ world }: Trouble, node: SimNode, lasts: number): void {
  world.note(`the daemons of ${node.name} crash for ${lasts} ms`);
  node.crash();
  world.queue.after(lasts, () => node.start());
}

/** Crashes one resource on a random node, for a monitor to detect. */
function loseAgents(trouble: Trouble): void {
  const node = anyNode(trouble);
  const [resource] = node.active;
  if (resource === undefined) return;
  trouble.world.note(`${resource} dies on ${node.name}`);
  node.kill(resource);
}

function part({ world, prng }: Trouble, lasts: number): void {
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

function slowDown({ world, prng }: Trouble, lasts: number): void {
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

/** Makes one node's writes take up to several seconds. */
function slowDisk(trouble: Trouble): void {
  const { world, prng } = trouble;
  const { disk, name } = victim(trouble);
  const lasts = 1_000 + prng.below(9_000);
  disk.slowMs = 50 + prng.below(prng.below(2) === 0 ? 400 : 4_000);
  world.note(`the disk of ${name} takes up to ${disk.slowMs} ms for a write, for ${lasts} ms`);
  world.queue.after(lasts, () => (disk.slowMs = 0));
  if (prng.below(2) === 0)
    world.queue.after(prng.below(lasts), () => losePower(trouble, world.nodes.get(name)!));
}

/** Makes the writes of one node's policy-engine fail. */
function fullDisk(trouble: Trouble): void {
  const { world, prng } = trouble;
  const { disk, name } = victim(trouble);
  const lasts = 200 + prng.below(8_000);
  world.note(`the disk of ${name} is full for ${lasts} ms`);
  disk.isFull = true;
  world.queue.after(lasts, () => (disk.isFull = false));
}

/** Suspends a node's services, usually for longer than its peers' timeouts. */
function standStill(trouble: Trouble): void {
  const { world, prng } = trouble;
  const node = victim(trouble);
  const lasts = prng.below(4) === 0 ? 100 + prng.below(900) : 1_000 + prng.below(14_000);
  world.note(`${node.name} hangs for ${lasts} ms`);
  node.standStill(lasts);
}

/** Steps a node's wall clock forwards or backwards, by seconds or by hours. */
function jumpClock(trouble: Trouble): void {
  const { world, prng } = trouble;
  const node = victim(trouble);
  const byMs = (1 + prng.below(prng.below(2) === 0 ? 30 : 20_000)) * 1_000;
  node.clockSkewMs += prng.below(2) === 0 ? byMs : -byMs;
  world.note(`the clock of ${node.name} is ${node.clockSkewMs / 1_000} s fast now`);
}

function loseAudience({ world, prng }: Trouble): void {
  const lasts = 500 + prng.below(12_000);
  const fault = prng.below(2) === 0 ? "away" : "mute";
  world.audience.fault = lasts % 3 === 0 ? "picky" : fault;
  world.note(`event recipients are ${world.audience.fault} for ${lasts} ms`);
  world.queue.after(lasts, () => (world.audience.fault = "none"));
}

/** Picks a node, with a bias towards the leader. */
function victim(trouble: Trouble): SimNode {
  return trouble.prng.below(2) === 0 ? leader(trouble) : anyNode(trouble);
}

/** Breaks the path between two nodes in one or both directions. One is usually the leader. */
function breakPath(trouble: Trouble): void {
  const { world, prng } = trouble;
  const one = prng.below(3) === 0 ? anyNode(trouble) : leader(trouble);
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
function breakDevice({ world, prng }: Trouble, lasts: number): void {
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
function isolate({ world, prng }: Trouble, { name }: SimNode, lasts: number): void {
  const ways = prng.below(3);
  world.note(`${name} ${["is cut off", "cannot send", "cannot receive"][ways]!} for ${lasts} ms`);
  for (const other of world.names.filter((candidate) => candidate !== name)) {
    if (ways !== 2) world.network.cut.add(`${name}>${other}`);
    if (ways !== 1) world.network.cut.add(`${other}>${name}`);
  }
  world.queue.after(lasts, () => world.network.cut.clear());
}

/** Cuts a node off in both directions. */
function cutOff({ world }: Trouble, { name }: SimNode, lasts: number): void {
  world.note(`${name} is cut off for ${lasts} ms`);
  world.network.part(new Set([name]), world.names);
  world.queue.after(lasts, () => world.network.cut.clear());
}

/**
 * Crashes resources so that the DC sends commands, then takes out a node, usually the DC. A new
 * view then forms while old commands are in flight.
 */
function depose(trouble: Trouble): void {
  const { world, prng } = trouble;
  for (let deaths = 1 + prng.below(3); deaths > 0; deaths--) loseAgents(trouble);
  const victim = prng.below(3) === 0 ? anyNode(trouble) : leader(trouble);
  const lasts = 500 + prng.below(4_000);
  world.queue.after(prng.below(2_500), () =>
    prng.below(2) === 0 ? isolate(trouble, victim, lasts) : crashBriefly(trouble, victim, lasts),
  );
}

/** Isolates a live node, so that it must be fenced while a device misbehaves. */
function sparePrey(trouble: Trouble): void {
  const { world, prng } = trouble;
  breakDevice(trouble, 2_000 + prng.below(13_000));
  const prey = anyNode(trouble);
  world.queue.after(prng.below(800), () => isolate(trouble, prey, 1_000 + prng.below(9_000)));
  if (prng.below(3) === 0) isolateAgain(trouble, { node: prey, bootId: prey.bootId, looks: 100 });
}

/** Isolates the node again once it has rebooted and rejoined. */
function isolateAgain(
  trouble: Trouble,
  prey: { node: SimNode; bootId: BootId; looks: number },
): void {
  const { world, prng } = trouble;
  const { node, bootId, looks } = prey;
  world.queue.after(200, () => {
    const known = world.nodes.get(leader(trouble).name)!.engine?.replica.nodes.get(node.name);
    const isBack = known?.condition === "member" && known.bootId === node.bootId;
    if (isBack && node.bootId !== bootId) isolate(trouble, node, 1_000 + prng.below(4_000));
    else if (looks > 0) isolateAgain(trouble, { ...prey, looks: looks - 1 });
  });
}

/** During the next fencing, cuts the power of the gateway node, and then of the DC. */
function loseFencers(trouble: Trouble): void {
  const { world, prng } = trouble;
  world.power.onCommand = ({ gateway }) => {
    world.power.onCommand = () => {};
    const goneMs = prng.below(prng.below(2) === 0 ? 50 : 1_500);
    world.queue.after(goneMs, () => losePower(trouble, world.nodes.get(gateway)!));
    world.queue.after(goneMs + prng.below(2_500), () => losePower(trouble, leader(trouble)));
  };
}

/**
 * Partitions a new leader before its first message, and crashes other nodes, which must remember
 * their votes.
 */
function ambush({ world, prng }: Trouble, leader: NodeName): void {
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
function blackout({ world, prng }: Trouble): void {
  const spared = prng.below(3) === 0 ? world.names[prng.below(world.names.length)] : undefined;
  world.note(`blackout${spared === undefined ? "" : `, but for ${spared}`}`);
  for (const node of world.nodes.values()) {
    if (node.name === spared) continue;
    node.powerOff();
    world.queue.after(100 + prng.below(prng.below(2) === 0 ? 300 : 3_000), () => node.powerOn());
  }
}

/** Cuts the power of all nodes. One boots 1 to 20 s after the others. */
function bootOneLate(trouble: Trouble): void {
  const { world, prng } = trouble;
  const late = anyNode(trouble);
  const lateMs = 1_000 + prng.below(19_000);
  world.note(`blackout, ${late.name} comes ${lateMs} ms after the others`);
  for (const node of world.nodes.values()) {
    node.powerOff();
    const bootMs = 100 + prng.below(1_500);
    world.queue.after(node === late ? 1_600 + lateMs : bootMs, () => node.powerOn());
  }
}

function leader(trouble: Trouble): SimNode {
  return (
    [...trouble.world.nodes.values()].find(({ engine }) => engine?.raftStatus.role === "leader") ??
    anyNode(trouble)
  );
}

function anyNode({ world, prng }: Trouble): SimNode {
  return world.nodes.get(world.names[prng.below(world.names.length)]!)!;
}

function shuffle(names: readonly NodeName[], prng: Prng): NodeName[] {
  const left = [...names];
  return names.map(() => left.splice(prng.below(left.length), 1)[0]!);
}
