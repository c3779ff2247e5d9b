/**
 * The failure matrix as plain data: lasting faults, cluster shapes and victims. The simulator, the
 * system tests and docs/reference/failure-matrix.md all read it. expectation.ts derives each cell's
 * outcome.
 */

export interface Shape {
  readonly text: string;
  /** The number of machines, including a witness. */
  readonly nodes: number;
  readonly fencing: "power" | "sbd" | "watchdog";
  readonly hasWitness: boolean;
}

export const SHAPE_IDS = ["three", "five", "two", "two-sbd", "two-witness", "watchdog"] as const;
export type ShapeId = (typeof SHAPE_IDS)[number];

export const SHAPES: Readonly<Record<ShapeId, Shape>> = {
  three: { text: "three nodes", nodes: 3, fencing: "power", hasWitness: false },
  five: { text: "five nodes", nodes: 5, fencing: "power", hasWitness: false },
  two: { text: "two nodes", nodes: 2, fencing: "power", hasWitness: false },
  "two-sbd": { text: "two nodes with SBD", nodes: 2, fencing: "sbd", hasWitness: false },
  "two-witness": { text: "two nodes and a witness", nodes: 3, fencing: "power", hasWitness: true },
  watchdog: {
    text: "three nodes with watchdogs only",
    nodes: 3,
    fencing: "watchdog",
    hasWitness: false,
  },
};

/**
 * The node that has the fault. The active node runs the service and the promoted instance.
 * - `active`, `active-dc`: the active node, while another node or it itself is the DC.
 * - `dc`: the DC, while another node is active.
 * - `standby`: neither active nor the DC.
 */
export const VICTIMS = ["active", "active-dc", "dc", "standby", "witness"] as const;
export type Victim = (typeof VICTIMS)[number];

/** A term of a time bound. expectation.ts has the durations. */
export type Wait = "tolerance" | "restart" | "hold" | "operations" | "fence-timeout" | "watchdog";

/**
 * - `tolerated`: the node keeps working, and must not be fenced.
 * - `degraded`: the node is fenced only if it cannot do what the cluster asks of it.
 * - `fatal`: the node is fenced.
 * - `unfenceable`: the node is lost, and its fencing fails.
 */
export type Severity = "tolerated" | "degraded" | "fatal" | "unfenceable";

export interface Fault {
  /** Completes "what happens to a node when ...". The faults of one program share their text. */
  readonly text: string;
  readonly severity: Severity;
  /** The waits that precede the fencing of the node. */
  readonly waits: readonly Wait[];
  /** Replaces `waits` in two-node mode. */
  readonly twoNodeWaits?: readonly Wait[];
  /** True if neither of two nodes can tell which of them has the fault. */
  readonly isSplit?: boolean;
  /** True if a reboot ends the fault. All others are still there after a fencing. */
  readonly endsWithBoot?: boolean;
  /** The part without which the fault cannot occur. A witness has none of them. */
  readonly needs?: "resources" | "fence-device" | "watchdog";
}

export const PROGRAMS = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "watchdog",
  "nats-server",
] as const;
export type Program = (typeof PROGRAMS)[number];

export const PROGRAM_FAULTS = ["dead", "hung", "crash-looping"] as const;
export type ProgramFault = (typeof PROGRAM_FAULTS)[number];

export type MachineFaultId =
  | "power-loss"
  | "freeze"
  | "deaf"
  | "mute"
  | "bus-blocked"
  | "udp-blocked"
  | "large-packets-dropped"
  | "link-flapping"
  | "link-flapping-slowly"
  | "disk-full"
  | "disk-read-only"
  | "disk-slow"
  | "disk-hung"
  | "process-table-full"
  | "fence-device-dead"
  | "power-loss-with-fence-device";
export type FaultId = MachineFaultId | `${Program}-${ProgramFault}`;

/** The sizes and rhythms of the faults. */
export const FAULT_PARAMETERS = {
  /** The time from the fault to the crash of the service. */
  crashDelayMs: 1_000,
  flapping: { downMs: 1_000, upMs: 4_000 },
  /** `downMs` is added to the tolerance. */
  flappingSlowly: { downMs: 20_000, upMs: 20_000 },
  /** How long each process of a crash loop lives. */
  crashLoopMs: { least: 100, most: 3_000 },
} as const;

type Reaction = Omit<Fault, "text">;

const TOLERATED: Reaction = { severity: "tolerated", waits: [] };
const FATAL: Reaction = { severity: "fatal", waits: ["tolerance"] };
const SPLIT: Reaction = { ...FATAL, isSplit: true };
/** The executor exits only at its next write, and then looks like a service that restarts. */
const UNWRITABLE: Reaction = {
  severity: "degraded",
  waits: ["tolerance", "restart"],
  twoNodeWaits: ["restart", "hold"],
};

/** Network faults affect the traffic between nodes. Clients and fence devices remain reachable. */
const MACHINE_FAULTS: Readonly<Record<MachineFaultId, Fault>> = {
  "power-loss": { text: "it loses power", ...FATAL },
  freeze: { text: "it freezes", ...FATAL, endsWithBoot: true },
  deaf: { text: "it receives nothing from other nodes", ...SPLIT },
  mute: { text: "nothing that it sends reaches other nodes", ...SPLIT },
  "bus-blocked": {
    text: "its bus ports are blocked, and heartbeats pass",
    ...SPLIT,
    twoNodeWaits: ["hold"],
  },
  "udp-blocked": { text: "its UDP heartbeats are blocked, and the bus works", ...TOLERATED },
  "large-packets-dropped": {
    text: "its link drops packets above 1,400 bytes",
    ...SPLIT,
    severity: "degraded",
    // Votes are small, so elections succeed, but their winners commit nothing
    twoNodeWaits: ["hold"],
  },
  "link-flapping": { text: "its link is down for 1 s in every 5 s", ...TOLERATED },
  "link-flapping-slowly": {
    text: "its link is down for 20 s more than the tolerance, up for 20 s, and so on",
    ...SPLIT,
  },
  "disk-full": { text: "its data disk is full, including the reserve", ...UNWRITABLE },
  "disk-read-only": { text: "its data disk is read-only", ...UNWRITABLE },
  "disk-slow": {
    text: "each write to its data disk takes 1 to 3 s",
    severity: "degraded",
    waits: ["hold"],
  },
  "disk-hung": { text: "its data disk hangs", severity: "degraded", waits: ["hold"] },
  "process-table-full": {
    text: "it cannot start processes",
    severity: "fatal",
    waits: ["operations"],
    endsWithBoot: true,
    needs: "resources",
  },
  "fence-device-dead": { text: "its fence device is dead", ...TOLERATED, needs: "fence-device" },
  "power-loss-with-fence-device": {
    text: "it loses power, and so does its fence device",
    severity: "unfenceable",
    waits: ["tolerance", "fence-timeout"],
    needs: "fence-device",
  },
};

const PROGRAM_REACTIONS: Readonly<Record<Program, Reaction>> = {
  membership: { severity: "degraded", waits: ["tolerance"] },
  "policy-engine": { severity: "degraded", waits: ["tolerance"], twoNodeWaits: ["hold"] },
  executor: { severity: "degraded", waits: ["tolerance"], needs: "resources" },
  "fencing-gateway": { ...TOLERATED, needs: "resources" },
  notifier: { ...TOLERATED, needs: "resources" },
  watchdog: { severity: "degraded", waits: ["tolerance"], needs: "watchdog" },
  "nats-server": TOLERATED,
};

export const FAULTS = {
  ...MACHINE_FAULTS,
  ...Object.fromEntries(PROGRAMS.flatMap(faultsOfProgram)),
} as Readonly<Record<FaultId, Fault>>;

export const FAULT_IDS = Object.keys(FAULTS) as readonly FaultId[];

export interface Cell {
  readonly fault: FaultId;
  readonly shape: ShapeId;
  readonly victim: Victim;
}

/** Every combination that can occur. */
export const CELLS: readonly Cell[] = FAULT_IDS.flatMap((fault) =>
  SHAPE_IDS.flatMap((shape) => VICTIMS.map((victim) => ({ fault, shape, victim }))),
).filter(canOccur);

export function canOccur({ fault, shape, victim }: Cell): boolean {
  const { needs } = FAULTS[fault];
  const { fencing, hasWitness } = SHAPES[shape];
  if (victim === "witness") return hasWitness && needs === undefined;
  if (needs === "fence-device") return fencing !== "watchdog";
  return needs !== "watchdog" || fencing !== "power";
}

function faultsOfProgram(program: Program): readonly (readonly [FaultId, Fault])[] {
  return PROGRAM_FAULTS.map((how) => [
    `${program}-${how}`,
    {
      text: `its ${program} is dead, hangs or keeps crashing`,
      ...PROGRAM_REACTIONS[program],
      endsWithBoot: how === "hung",
    },
  ]);
}
