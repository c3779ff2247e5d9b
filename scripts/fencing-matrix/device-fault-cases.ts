/** The cases of the fencing matrix: an action on a device under a fault condition. */
import type { FenceAction } from "@quorate/fencing-gateway";

/** These strings are also the column headings of the table. */
export const CONDITIONS = [
  "works",
  "wrong login",
  "unreachable",
  "hangs",
  "breaks off midway",
  "fakes success",
  "silent at first",
  "answers garbage",
] as const;
export type Condition = (typeof CONDITIONS)[number];

export interface Setting {
  readonly action: FenceAction;
  readonly condition: Condition;
}

export interface MeasuredDevice {
  /** The directories to search for the device's agent. */
  readonly agentDirectories: readonly string[];
  /** The agent's parameters. The device powers node2. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The entry that the `list` action must return. */
  readonly plug: string;
  hasPower(): boolean;
  /** True if the power was off at any time since the measurement began. */
  wasOff(): boolean;
  close(): Promise<void>;
}

export function changesNothing({ action }: Setting): boolean {
  return action === "status" || action === "list" || action === "monitor";
}

/** Returns the password to configure: `right`, unless the condition is a wrong login. */
export function secretFor({ condition }: Setting, right: string): string {
  return condition === "wrong login" ? "wrong" : right;
}
