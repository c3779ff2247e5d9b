/** The part of the failure matrix in which a whole room has the fault, and its outcomes. */
import { type Bound, RECOVERY_MS } from "./expectation.ts";
import { VICTIMS, type Victim, type Wait } from "./table.ts";

/**
 * The fencing level that follows each node's BMC. With `watchdog-only` there is no BMC, whose
 * timeout would hide a wait for the watchdog that is too short.
 */
export type RoomFencing = "bmc" | "pdu" | "sbd" | "watchdog" | "watchdog-only";

export interface RoomShape {
  readonly nodesPerRoom: number;
  readonly hasWitness: boolean;
  readonly fencing: RoomFencing;
}

export type RoomShapeId = "2+2-bmc" | `${"1+1" | "2+2"}+witness-${RoomFencing}`;

/** Each room has its own PDU. SBD's disks stand in the room that has the fault. */
export const ROOM_SHAPES: Readonly<Record<RoomShapeId, RoomShape>> = {
  "1+1+witness-bmc": { nodesPerRoom: 1, hasWitness: true, fencing: "bmc" },
  "2+2+witness-bmc": { nodesPerRoom: 2, hasWitness: true, fencing: "bmc" },
  "1+1+witness-watchdog": { nodesPerRoom: 1, hasWitness: true, fencing: "watchdog" },
  "2+2+witness-watchdog": { nodesPerRoom: 2, hasWitness: true, fencing: "watchdog" },
  "1+1+witness-watchdog-only": { nodesPerRoom: 1, hasWitness: true, fencing: "watchdog-only" },
  "2+2+witness-watchdog-only": { nodesPerRoom: 2, hasWitness: true, fencing: "watchdog-only" },
  "1+1+witness-pdu": { nodesPerRoom: 1, hasWitness: true, fencing: "pdu" },
  "2+2+witness-pdu": { nodesPerRoom: 2, hasWitness: true, fencing: "pdu" },
  "1+1+witness-sbd": { nodesPerRoom: 1, hasWitness: true, fencing: "sbd" },
  "2+2+witness-sbd": { nodesPerRoom: 2, hasWitness: true, fencing: "sbd" },
  "2+2-bmc": { nodesPerRoom: 2, hasWitness: false, fencing: "bmc" },
};
export const ROOM_SHAPE_IDS = Object.keys(ROOM_SHAPES) as readonly RoomShapeId[];

/** Each packet to or from the witness takes this long. */
export const WITNESS_DELAY_MS = 100;

export const ROOM_FAULTS = {
  "room-dark": "a room loses power",
  "room-isolated": "a room is cut off, and keeps running",
  "rooms-link-cut": "the link between the rooms is cut, and both reach the witness",
  "rooms-link-cut-not-devices": "the same, but all fence devices remain reachable",
  "rooms-link-blocks-bus": "that link blocks only the bus, and heartbeats pass",
  "room-dark-with-witness": "a room and the witness lose power",
  "room-dark-then-witness": "a room loses power, and later the witness",
  "room-power-returns": "a room's power returns during its fencing",
  "cold-start-room-dark": "all lose power, and one room stays dark",
  "cold-start-room-fenced": "the same, but that room was fenced before",
} as const;
export type RoomFaultId = keyof typeof ROOM_FAULTS;
export const ROOM_FAULT_IDS = Object.keys(ROOM_FAULTS) as readonly RoomFaultId[];

export interface RoomCell {
  readonly fault: RoomFaultId;
  readonly shape: RoomShapeId;
  /** Says whether the active node and the DC are in the room that has the fault. */
  readonly victim: Exclude<Victim, "witness">;
}

export const ROOM_CELLS: readonly RoomCell[] = ROOM_FAULT_IDS.flatMap((fault) =>
  ROOM_SHAPE_IDS.flatMap((shape) =>
    VICTIMS.filter((victim) => victim !== "witness").map((victim) => ({ fault, shape, victim })),
  ),
).filter(isDistinct);

export interface RoomExpectation {
  /**
   * - `service`: the service runs, and is restarted after a crash.
   * - `alarm`: a recipient has an alarm, and no other node takes the service over.
   */
  readonly outcome: "service" | "alarm";
  /** Counted from the last step of the fault. */
  readonly bound: Bound;
  /** The running nodes that the cluster switches off or resets. */
  readonly off: "nobody" | "room" | "idle-room" | "either-room" | "survivors";
}

/** `initialDeadTimeMs`, and the boot of the machines. */
const COLD_START_MS = 80_000;
/** Follows the timeout of each dead device. `RECOVERY_MS` covers the first. */
const STATUS_CHECK_MS = 20_000;

export function roomExpectationOf(cell: Omit<RoomCell, "victim">): RoomExpectation {
  const { fencing } = ROOM_SHAPES[cell.shape];
  const hasWatchdogs = fencing.startsWith("watchdog");
  const outcome = hasWatchdogs ? "service" : "alarm";
  // The watchdog's countdown runs while the dead BMC is tried, and ends first
  const fenced: readonly Wait[] = [
    "tolerance",
    fencing === "watchdog-only" ? "watchdog" : "fence-timeout",
  ];
  const after = (waits: readonly Wait[], moreMs = 0): Bound => ({
    waits,
    plusMs: RECOVERY_MS + moreMs,
  });
  switch (cell.fault) {
    case "room-dark": {
      const hasTwoDevices = fencing === "pdu" || fencing === "sbd";
      const bound = hasTwoDevices
        ? after([...fenced, "fence-timeout"], STATUS_CHECK_MS)
        : after(fenced);
      return { outcome, bound, off: "nobody" };
    }
    case "room-isolated":
      return { outcome, bound: after(fenced), off: hasWatchdogs ? "room" : "nobody" };
    case "rooms-link-cut": {
      const off = hasWatchdogs ? "idle-room" : "nobody";
      // An idle DC hands over, and the next DC begins its own wait
      return { outcome, bound: after(["tolerance", ...fenced]), off };
    }
    case "rooms-link-cut-not-devices":
      return { outcome: "service", bound: after(["tolerance"]), off: "idle-room" };
    case "rooms-link-blocks-bus":
      // The next DC begins its own wait
      return { outcome: "service", bound: after(["tolerance", "tolerance"]), off: "either-room" };
    case "room-dark-with-witness":
    case "room-dark-then-witness": {
      const off = hasWatchdogs ? "survivors" : "nobody";
      return { outcome: "alarm", bound: after(["tolerance"]), off };
    }
    case "room-power-returns":
      return { outcome: "service", bound: after(["fence-timeout"]), off: "room" };
    case "cold-start-room-dark":
      return { outcome, bound: after(["fence-timeout"], COLD_START_MS), off: "nobody" };
    case "cold-start-room-fenced":
      return { outcome: "service", bound: after([], COLD_START_MS), off: "nobody" };
  }
}

function isDistinct({ fault, shape, victim }: RoomCell): boolean {
  const { fencing, hasWitness } = ROOM_SHAPES[shape];
  if (!hasWitness || fencing === "pdu" || fencing === "sbd") return fault === "room-dark";
  const waitsForWatchdog = ["room-dark", "room-isolated", "rooms-link-cut"].includes(fault);
  if (fencing === "watchdog-only" && !waitsForWatchdog) return false;
  // A cut link treats both rooms alike
  return !fault.startsWith("rooms-link") || victim.startsWith("active");
}
