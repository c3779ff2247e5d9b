/** The interface through which a trial drives Quorate or Pacemaker. */
import type { FenceDevice } from "./fence-devices.ts";

/** The timeout and poll interval for waiting on either cluster manager. */
export const WAIT = { timeoutMs: 180_000, pollMs: 300, retryOnError: true } as const;

export interface Site {
  readonly toleranceMs: number;
  /** The arguments of `resource create`. */
  readonly resources: readonly string[];
}

export interface Roles {
  readonly dc: string;
  /** The node that runs the group. */
  readonly active: string;
}

/** The wall-clock times that the manager itself reports, or null for a step that it did not. */
export interface Steps {
  readonly resourceFailedMs: number | null;
  readonly nodeLostMs: number | null;
  readonly fencingOrderedMs: number | null;
  readonly fencingConfirmedMs: number | null;
}

export interface Manager {
  /** Waits until every node is online and the group runs. */
  settle(): Promise<Roles>;
  /** Moves the group, and leaves no constraint behind. */
  move(node: string): Promise<void>;
  /** Absent if the manager has no such feature. */
  enableCrashReports?(): Promise<void>;
  /** Clears the failures of a resource. */
  cleanUp(resource: string): Promise<void>;
  addDevice(device: FenceDevice): Promise<void>;
  removeDevice(device: FenceDevice): Promise<void>;
  /** Returns the first time of each step that concerns `node`, from `sinceMs` on. */
  steps(node: string, sinceMs: number): Promise<Steps>;
  /** Returns the manager's own account of the time from `sinceMs` on, one line for each entry. */
  timeline(sinceMs: number): Promise<readonly Entry[]>;
}

export interface Entry {
  readonly atMs: number;
  readonly text: string;
}
