/** The documented outcome and time limit of each cell of the failure matrix. */
import { type Cell, FAULTS, SHAPES, type ShapeId, type Wait } from "./table.ts";

/**
 * - `restart`: the service runs again, and need not leave its node.
 * - `failover`: the service runs again on another node.
 * - `restart-or-failover`: either of these.
 * - `alarm`: the service may stay down. If it does, a recipient gets an alarm with the remedy.
 */
export type Outcome = "restart" | "failover" | "restart-or-failover" | "alarm";

/** A time limit, counted from the crash of the service: the sum of the waits and `plusMs`. */
export interface Bound {
  readonly waits: readonly Wait[];
  readonly plusMs: number;
}

export interface Expectation {
  readonly outcome: Outcome;
  readonly bound: Bound;
  /**
   * The nodes that the cluster may switch off or reset. `either` is one of two nodes, never both.
   * `all` applies where every node has lost its SBD disks, and must reset itself without quorum.
   */
  readonly mayBeOff: "nobody" | "victim" | "either" | "all";
}

/** The settings that the bounds depend on. */
export interface Settings {
  readonly pauseToleranceMs: number;
  /** The timeout of the service's monitor, and of its stop. */
  readonly operationTimeoutMs: number;
  /** `stonith-timeout`. */
  readonly fenceTimeoutMs: number;
  /** `watchdog.leaseMs` and `watchdog.timeoutMs`. */
  readonly watchdogLeaseMs: number;
  readonly watchdogTimeoutMs: number;
}

/** The product's defaults, and the tolerance that `quorate init` sets on hardware. */
export const DEFAULT_SETTINGS: Settings = {
  pauseToleranceMs: 3_000,
  operationTimeoutMs: 20_000,
  fenceTimeoutMs: 60_000,
  watchdogLeaseMs: 10_000,
  watchdogTimeoutMs: 5_000,
};

/** The bounds assume that the service is monitored at least this often. */
export const MONITOR_INTERVAL_MS = 10_000;
/** Covers a monitor interval, an election, the race delay of two nodes, a fencing and a start. */
export const RECOVERY_MS = 30_000;
const RESTART_HOLD_MS = 25_000;
const HOLD_MS = 120_000;
const DIRECT_ALARM_MS = 5_000;
const LEASE_MARGIN_MS = 5_000;

export function expectationOf(cell: Cell): Expectation {
  const { severity } = FAULTS[cell.fault];
  const { nodes, fencing } = SHAPES[cell.shape];
  const bound = { waits: serviceWaits(cell), plusMs: RECOVERY_MS };
  const mayBeOff = whoMayBeOff(cell);
  const isActive = cell.victim === "active" || cell.victim === "active-dc";
  switch (severity) {
    case "tolerated":
      return { outcome: "restart", bound, mayBeOff };
    case "degraded":
    case "fatal": {
      const isCertain = severity === "fatal" && mayBeOff !== "either";
      if (isActive && isCertain) return { outcome: "failover", bound, mayBeOff };
      const mayMove = isActive || mayBeOff === "either";
      return { outcome: mayMove ? "restart-or-failover" : "restart", bound, mayBeOff };
    }
    case "unfenceable":
      if (nodes > 2) return { outcome: "alarm", bound, mayBeOff };
      if (!isActive && fencing === "power") return { outcome: "restart", bound, mayBeOff };
      return {
        outcome: "alarm",
        bound: { waits: ["tolerance"], plusMs: DIRECT_ALARM_MS },
        mayBeOff,
      };
  }
}

/** The time within which the cluster has dealt with the faulty node, whatever runs on it. */
export function settlingBound({ fault, shape }: Pick<Cell, "fault" | "shape">): Bound {
  const { severity, waits, twoNodeWaits = waits } = FAULTS[fault];
  const own = isTwoNodeMode(shape) ? twoNodeWaits : waits;
  const isFenced = severity === "fatal" || severity === "degraded";
  const awaitsReset = isFenced && SHAPES[shape].fencing !== "power";
  return { waits: awaitsReset ? [...own, "watchdog"] : own, plusMs: RECOVERY_MS };
}

export function boundMs({ waits, plusMs }: Bound, settings: Settings): number {
  return waits.reduce((sumMs, wait) => sumMs + waitMs(wait, settings), plusMs);
}

export function waitMs(wait: Wait, settings: Settings): number {
  switch (wait) {
    case "tolerance":
      return settings.pauseToleranceMs;
    case "restart":
      return RESTART_HOLD_MS;
    case "hold":
      return HOLD_MS;
    case "operations":
      return 2 * settings.operationTimeoutMs;
    case "fence-timeout":
      return settings.fenceTimeoutMs;
    case "watchdog": {
      // See docs/adr/0024-watchdog.md
      const { watchdogLeaseMs, watchdogTimeoutMs, pauseToleranceMs } = settings;
      const leaseMs = Math.max(watchdogLeaseMs, pauseToleranceMs + LEASE_MARGIN_MS);
      return Math.ceil(1.01 * (leaseMs + 3 * watchdogTimeoutMs)) + 1_000;
    }
  }
}

export function isTwoNodeMode(shape: ShapeId): boolean {
  return SHAPES[shape].nodes === 2;
}

function serviceWaits(cell: Cell): readonly Wait[] {
  if (cell.victim === "witness") return [];
  const { waits } = settlingBound(cell);
  if (cell.victim !== "standby" || isTwoNodeMode(cell.shape)) return waits;
  // The DC and its majority work, so only a fencing in progress delays a start
  return waits.filter((wait) => wait !== "restart" && wait !== "hold" && wait !== "operations");
}

function whoMayBeOff({ fault, shape }: Cell): Expectation["mayBeOff"] {
  const { severity, isSplit = false } = FAULTS[fault];
  if (severity === "tolerated") return "nobody";
  if (severity === "unfenceable" && SHAPES[shape].fencing === "sbd") return "all";
  return isSplit && isTwoNodeMode(shape) ? "either" : "victim";
}
