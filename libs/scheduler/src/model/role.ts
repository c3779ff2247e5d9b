/**
 * Resource roles and their ranking (see libs/scheduler/rules/1-state.md A10). Legacy names are
 * accepted but never written.
 */
import type { Role } from "../types.ts";

const RANK: Readonly<Record<Role, number>> = {
  Unknown: 0,
  Stopped: 1,
  Started: 2,
  Unpromoted: 3,
  Promoted: 4,
};

const NAMES: Readonly<Record<string, Role>> = {
  unknown: "Unknown",
  stopped: "Stopped",
  started: "Started",
  unpromoted: "Unpromoted",
  slave: "Unpromoted",
  promoted: "Promoted",
  master: "Promoted",
};

export function rank(role: Role): number {
  return RANK[role];
}

/** Parses a role name case-insensitively. Returns null if it is not a role. */
export function parseRole(text: string): Role | null {
  return NAMES[text.toLowerCase()] ?? null;
}
