/** Which of two rooms keeps the leadership when only the witness reaches both. */
import { DEFAULT_RUN_OPTIONS } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { activeOf, dcOf } from "./matrix/matrix-cluster.ts";
import { createRooms, settleRooms } from "./matrix/room-cluster.ts";
import { injectRoomFault } from "./matrix/room-faults.ts";
import type { RoomCell } from "./matrix/room-table.ts";

const pauseToleranceMs = 3_000;

/** The DC is in the room `struck`. */
function start(cell: RoomCell) {
  const world = createRooms({ ...cell, seed: 1, pauseToleranceMs, mutation: null });
  world.keepsAllNotes = true;
  const rooms = settleRooms(world, cell);
  const dc = dcOf(world)!;
  function set(node: string, name: string, value: string): void {
    const head = { kind: "attribute", atMs: world.time().wallMs, requestId: node + name } as const;
    dcOf(world)!.request(head.requestId, { ...head, node, name, value }, () => {});
    world.run(world.queue.nowMs + 5_000);
  }
  /** Returns the nodes that were switched off. */
  function strike(): readonly string[] {
    const from = world.notes.length;
    injectRoomFault(cell.fault, { world, ...rooms, pauseToleranceMs });
    world.run(world.queue.nowMs + 45_000);
    expect(activeOf(world)?.name, "the node that serves").toBeDefined();
    return world.notes
      .slice(from)
      .flatMap((note) => /power off (n\d)$/.exec(note)?.[1] ?? [])
      .toSorted();
  }
  return { ...rooms, world, dc: dc.name, set, strike };
}

test.each([
  ["1+1+witness-bmc", "dc"],
  ["1+1+witness-bmc", "active-dc"],
  ["2+2+witness-bmc", "active-dc"],
] as const)("a room in standby does not fence the room that serves: %s, %s", (shape, victim) => {
  const { struck, set, strike } = start({ fault: "rooms-link-cut-not-devices", shape, victim });
  for (const node of struck) set(node, "standby", "on");
  expect(strike()).toEqual(struck);
});

test.each(["dc", "active-dc"] as const)("the turn does not return to its sender: %s", (victim) => {
  const { struck, strike } = start({
    fault: "rooms-link-blocks-bus",
    shape: "1+1+witness-bmc",
    victim,
  });
  expect(strike()).toEqual(struck);
});

test("a stopped node that still votes does not make the handovers endless", () => {
  const { struck, other, dc, set, strike } = start({
    fault: "rooms-link-blocks-bus",
    shape: "2+2+witness-bmc",
    victim: "dc",
  });
  set(
    struck.find((node) => node !== dc)!,
    "shutdown",
    "1",
  );
  expect([[dc], other]).toContainEqual(strike());
});

test("a node in standby gets no turn", () => {
  const { other, set, strike } = start({
    fault: "rooms-link-blocks-bus",
    shape: "1+1+witness-bmc",
    victim: "active-dc",
  });
  set(other[0]!, "standby", "on");
  expect(strike()).toEqual(other);
});

test.each(["dc", "active-dc"] as const)("a room-mate in standby gets no turn: %s", (victim) => {
  const { struck, set, strike } = start({
    fault: "rooms-link-blocks-bus",
    shape: "2+2+witness-bmc",
    victim,
  });
  for (const node of struck) set(node, "standby", "on");
  expect(strike()).toEqual(struck);
});

const CUT = {
  fault: "rooms-link-cut-not-devices",
  shape: "1+1+witness-bmc",
  victim: "dc",
} as const;

test.each([
  ["1+1+witness-bmc", "dc"],
  ["2+2+witness-bmc", "dc"],
  ["2+2+witness-bmc", "active-dc"],
] as const)("the room that serves wins: %s, %s", (shape, victim) => {
  const { world, struck, other, strike } = start({ ...CUT, shape, victim });
  const active = activeOf(world)!.name;
  expect([strike(), activeOf(world)!.name]).toEqual([victim === "dc" ? struck : other, active]);
});

test("a drained DC does not fence the room that serves", () => {
  const { world, struck, strike } = start(CUT);
  const dc = dcOf(world)!;
  const options = { ...DEFAULT_RUN_OPTIONS, hook: "apt" };
  const change = { kind: "start", runKind: "reboot", options, nodes: struck } as const;
  const head = { kind: "rolling", by: "root", atMs: world.time().wallMs, requestId: "r" } as const;
  dc.request("r", { ...head, change }, () => {});
  const isDrained = () => dc.engine!.replica.run?.turn?.isDrained;
  for (let step = 0; step < 600 && !isDrained(); step += 1) world.run(world.queue.nowMs + 50);
  expect(isDrained()).toBe(true);
  expect(strike()).toEqual(struck);
});

test("the winner of one outage offers a turn in the next", () => {
  const { world, struck, other, set, strike } = start(CUT);
  set(struck[0]!, "standby", "on");
  expect(strike()).toEqual(struck);
  world.network.heal();
  world.nodes.get(struck[0]!)!.powerOn();
  world.run(world.queue.nowMs + 60_000);
  expect(dcOf(world)!.name).toBe(other[0]);
  set(other[0]!, "standby", "on");
  expect(strike()).toEqual(other);
});

test.each(["both ways", "outwards", "inwards", "for the bus"])(
  "a DC in standby is not fenced if its link to the only worker fails %s",
  (how) => {
    const { world, struck, other, dc, set } = start({ ...CUT, shape: "2+2+witness-bmc" });
    const { network, power, queue } = world;
    const worker = activeOf(world)!.name;
    for (const node of [...struck, ...other]) if (node !== worker) set(node, "standby", "on");
    if (how === "both ways" || how === "outwards") network.cut.add(`${dc}>${worker}`);
    if (how === "both ways" || how === "inwards") network.cut.add(`${worker}>${dc}`);
    if (how === "for the bus")
      network.blocksTcp = (...ends) => ends.includes(dc) && ends.includes(worker);
    world.run(queue.nowMs + 45_000);
    expect(power.commands.filter(({ action }) => action === "off")).toEqual([]);
    expect([dc, worker, ...world.witnesses]).not.toContain(dcOf(world)!.name);
    expect(activeOf(world)!.name).toBe(worker);
  },
);
