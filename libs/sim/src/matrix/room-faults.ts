/** Inflicts the faults of room-table.ts. */
import { type NodeName, assert } from "@quorate/core";
import type { World } from "../world.ts";
import { DEFAULT_SETTINGS, RECOVERY_MS } from "./expectation.ts";
import { dcOf } from "./matrix-cluster.ts";
import { type Room, type Rooms, devicesIn } from "./room-cluster.ts";
import type { RoomFaultId } from "./room-table.ts";

export interface RoomTarget extends Rooms {
  readonly world: World;
  readonly pauseToleranceMs: number;
}

/** Returns after the fault's last step. */
export function injectRoomFault(fault: RoomFaultId, target: RoomTarget): void {
  const { world, struck, other, pauseToleranceMs } = target;
  const { network, prng, power, witnesses } = world;
  const { fenceTimeoutMs } = DEFAULT_SETTINGS;
  world.note(`LASTING FAULT of ${struck.join(" and ")}: ${fault}`);
  switch (fault) {
    case "room-dark":
      return darken(world, struck);
    case "room-isolated":
      network.part(new Set(struck), world.names);
      return cutOffDevices(target);
    case "rooms-link-cut":
      network.part(new Set(struck), [...struck, ...other]);
      return cutOffDevices(target);
    case "rooms-link-cut-not-devices":
      return network.part(new Set(struck), [...struck, ...other]);
    case "rooms-link-blocks-bus":
      network.blocksTcp = (...ends) =>
        [struck, other].every((room) => ends.some((end) => room.includes(end)));
      return;
    case "room-dark-with-witness":
      darken(world, struck);
      return unplug(world, witnesses);
    case "room-dark-then-witness":
      darken(world, struck);
      wait(world, pauseToleranceMs + fenceTimeoutMs + RECOVERY_MS);
      return unplug(world, witnesses);
    case "room-power-returns":
      // The commands are retransmitted until the BMCs are back, which may be after their hosts
      power.stall();
      unplug(world, struck);
      wait(world, pauseToleranceMs + prng.below(fenceTimeoutMs));
      world.queue.after(prng.below(RECOVERY_MS), () => power.healAll());
      return plugIn(world, struck);
    case "cold-start-room-fenced":
      unplug(world, struck);
      wait(world, pauseToleranceMs + RECOVERY_MS);
      for (const node of struck)
        assert(dcOf(world)?.engine?.replica.nodes.get(node)?.condition === "fenced", "fenced");
      return startCold(target);
    case "cold-start-room-dark":
      return startCold(target);
  }
}

function startCold({ world, struck, other }: RoomTarget): void {
  const rest = [...other, ...world.witnesses];
  darken(world, struck);
  unplug(world, rest);
  plugIn(world, rest);
}

function darken(world: World, room: Room): void {
  for (const device of devicesIn(world, room)) world.power.destroy(device);
  if (world.sbd !== null) world.sbd.isDead = true;
  unplug(world, room);
}

function cutOffDevices({ world, struck }: RoomTarget): void {
  const inside = devicesIn(world, struck);
  world.power.isCutOff = (gateway, device) => struck.includes(gateway) !== inside.includes(device);
}

function unplug({ nodes }: World, names: readonly NodeName[]): void {
  for (const name of names) {
    const node = nodes.get(name)!;
    node.unplugged = true;
    node.powerOff();
  }
}

function plugIn({ nodes, queue, prng, timing, power }: World, names: readonly NodeName[]): void {
  for (const name of names) {
    const node = nodes.get(name)!;
    const isSwitchedOff = (): boolean => power.plan.devices.some(({ id }) => power.isOff(id, name));
    node.unplugged = false;
    const bootMs = timing.bootMs.least + prng.below(timing.bootMs.more);
    queue.after(bootMs, () => {
      if (!isSwitchedOff()) node.boot();
    });
  }
}

function wait(world: World, lastsMs: number): void {
  world.run(world.queue.nowMs + lastsMs);
}
