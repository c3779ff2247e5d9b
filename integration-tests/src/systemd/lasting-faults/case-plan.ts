/** Says how the lab makes each fault of the matrix, and which cells a run tries. */
import { CELLS, type Cell, type FaultId, type ShapeId, VICTIMS } from "@quorate/sim";
import { fillDisk, hangDisk, makeDiskReadOnly, slowDisk } from "./disk-faults.ts";
import type { Injector } from "./injector.ts";
import { freeze, killFenceDevice, losePower, losePowerWithFenceDevice } from "./machine-faults.ts";
import * as network from "./network-faults.ts";
import { fillProcessTable } from "./process-table.ts";
import { crashLoop, hang, killForGood } from "./program-faults.ts";

const PROGRAMS = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "nats-server",
];
const NO_WATCHDOG = "no watchdog device can reset a machine that shares the host's kernel";

export const INJECTORS: Readonly<Partial<Record<FaultId, Injector>>> = {
  "power-loss": losePower,
  freeze,
  deaf: network.deafen,
  mute: network.mute,
  "bus-blocked": network.blockBus,
  "udp-blocked": network.blockUdp,
  "large-packets-dropped": network.dropLargePackets,
  "link-flapping": network.flapLink,
  "link-flapping-slowly": network.flapLinkSlowly,
  "disk-full": fillDisk,
  "disk-read-only": makeDiskReadOnly,
  "disk-slow": slowDisk,
  "disk-hung": hangDisk,
  "process-table-full": fillProcessTable,
  "fence-device-dead": killFenceDevice,
  "power-loss-with-fence-device": losePowerWithFenceDevice,
  ...Object.fromEntries(
    PROGRAMS.flatMap((program) => [
      [`${program}-dead`, killForGood(program)],
      [`${program}-hung`, hang(program)],
      [`${program}-crash-looping`, crashLoop(program)],
    ]),
  ),
};

/** The faults that only the simulator makes, each with the reason. */
export const NOT_IN_THE_LAB: Readonly<Partial<Record<FaultId, string>>> = {
  "watchdog-dead": NO_WATCHDOG,
  "watchdog-hung": NO_WATCHDOG,
  "watchdog-crash-looping": NO_WATCHDOG,
};

/**
 * Returns the cells to try. `victims` is a comma-separated list, or "all". By default each fault
 * hits the active node, and the loss of a node with its fence device also hits the other nodes.
 */
export function plannedCells(shape: ShapeId, victims?: string): readonly Cell[] {
  const possible = CELLS.filter((cell) => cell.shape === shape && cell.fault in INJECTORS);
  if (victims === "all") return possible;
  if (victims === undefined) {
    return possible.filter(
      ({ fault, victim }) => victim === "active" || fault === "power-loss-with-fence-device",
    );
  }
  const wanted = victims.split(",");
  const unknown = wanted.find((name) => !VICTIMS.some((victim) => victim === name));
  if (unknown !== undefined) {
    throw new Error(`unknown victim "${unknown}": expected all, or some of ${VICTIMS.join(",")}`);
  }
  return possible.filter(({ victim }) => wanted.includes(victim));
}
