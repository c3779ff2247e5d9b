/** A settled cluster in two rooms, with its witness at a distant third site. */
import type { NodeName } from "@quorate/core";
import type { Mutation } from "../faults/mutation.ts";
import type { World } from "../world.ts";
import type { DevicePlan } from "../world/fence-device-wiring.ts";
import { SBD_DEVICE_ID } from "../world/sbd-disks.ts";
import { activeOf, boards, createEquipped, settleWithDc } from "./matrix-cluster.ts";
import { ROOM_SHAPES, type RoomCell, type RoomShapeId, WITNESS_DELAY_MS } from "./room-table.ts";

export type Room = readonly NodeName[];

export interface Rooms {
  /** The room that has the fault. */
  readonly struck: Room;
  readonly other: Room;
}

const MEANS = {
  bmc: ["power"],
  pdu: ["power"],
  sbd: ["power", "sbd"],
  watchdog: ["power", "watchdog"],
  "watchdog-only": ["watchdog"],
} as const;

export function createRooms(options: {
  readonly shape: RoomShapeId;
  readonly seed: number;
  readonly pauseToleranceMs: number;
  readonly mutation: Mutation | null;
}): World {
  const { hasWitness, fencing } = ROOM_SHAPES[options.shape];
  const rooms = roomsOf(options.shape);
  const workers = rooms.flat();
  const plan = fencing === "pdu" ? withPdus(boards(workers), rooms) : boards(workers);
  const levelsOf = (node: NodeName): readonly string[] => [
    ...plan.devices.filter(({ feeds }) => feeds.includes(node)).map(({ id }) => id),
    ...(fencing === "sbd" ? [SBD_DEVICE_ID] : []),
  ];
  const world = createEquipped(options, {
    workers,
    witness: hasWitness ? `n${workers.length + 1}` : null,
    plan,
    fencing: MEANS[fencing],
    ...(fencing === "watchdog-only" ? {} : { levelsOf }),
  });
  for (const witness of world.witnesses) world.network.delay(witness, WITNESS_DELAY_MS);
  return world;
}

export function settleRooms(world: World, { shape, victim }: RoomCell): Rooms {
  const rooms = roomsOf(shape);
  const roomOf = (node: NodeName): Room => rooms.find((room) => room.includes(node))!;
  const areTogether = victim === "active-dc" || victim === "standby";
  settleWithDc(world, {
    mayLead: (node, active) => (roomOf(node) === roomOf(active)) === areTogether,
    hasDevices: true,
  });
  const active = roomOf(activeOf(world)!.name);
  const idle = rooms.find((room) => room !== active)!;
  if (victim.startsWith("active")) return { struck: active, other: idle };
  return { struck: idle, other: active };
}

/** Returns the ids of the BMCs and the PDU that stand in the room. */
export function devicesIn({ power }: World, room: Room): readonly string[] {
  return power.plan.devices.filter(({ feeds }) => room.includes(feeds[0]!)).map(({ id }) => id);
}

/** The nodes with odd numbers share a room. */
function roomsOf(shape: RoomShapeId): readonly Room[] {
  const { nodesPerRoom: length } = ROOM_SHAPES[shape];
  return [1, 2].map((first) => Array.from({ length }, (_, index) => `n${first + 2 * index}`));
}

function withPdus(plan: DevicePlan, rooms: readonly Room[]): DevicePlan {
  const unreachedFrom = new Set<NodeName>();
  const pdus = rooms.map((feeds, index) => ({ id: `pdu-${index + 1}`, feeds, unreachedFrom }));
  const circuits = [...plan.circuits, pdus.map(({ id }) => id)];
  return { ...plan, devices: [...plan.devices, ...pdus], circuits };
}
