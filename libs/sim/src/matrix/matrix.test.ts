/** A selection of the failure matrix. `npm run sim:matrix` runs all of it. */
import { expect, test } from "vitest";
import { cellTrial } from "./cell-trial.ts";
import { pairTrial } from "./pair-trial.ts";
import type { RoomCell } from "./room-table.ts";
import { roomTrial, runRoomTrial } from "./room-trial.ts";
import type { FaultId, ShapeId, Victim } from "./table.ts";
import { runTrial } from "./trial.ts";

test.each<[FaultId, ShapeId, Victim]>([
  ["mute", "watchdog", "active"],
  ["large-packets-dropped", "two-witness", "active-dc"],
  ["disk-hung", "two", "active"],
  ["disk-full", "two-witness", "active"],
  ["power-loss-with-fence-device", "two", "standby"],
  ["executor-dead", "two", "active"],
  ["process-table-full", "three", "active"],
  ["power-loss-with-fence-device", "two", "active"],
  ["nats-server-hung", "three", "dc"],
])("%s, %s, on the %s node", (fault, shape, victim) => {
  expect(runTrial(cellTrial({ fault, shape, victim })).violation).toBeNull();
});

test.each([3, 24])("pair %i", (seed) => {
  expect(runTrial(pairTrial(seed)).violation).toBeNull();
});

test.each<RoomCell>([
  { fault: "rooms-link-cut", shape: "1+1+witness-bmc", victim: "active" },
  { fault: "rooms-link-blocks-bus", shape: "1+1+witness-bmc", victim: "active" },
  { fault: "rooms-link-blocks-bus", shape: "2+2+witness-bmc", victim: "active" },
  { fault: "room-isolated", shape: "1+1+witness-watchdog-only", victim: "active-dc" },
])("$fault, $shape, in the $victim room", (cell) => {
  expect(runRoomTrial(roomTrial(cell)).violation).toBeNull();
});

test("a DC that counts a room's watchdogs too early is caught", () => {
  const trial = roomTrial({
    fault: "room-dark",
    shape: "1+1+witness-watchdog-only",
    victim: "active",
  });
  const { violation } = runRoomTrial(trial, { mutation: "watchdog-counted-early" });
  expect(violation).toMatch(/^takeover without proof/);
});
