/** What is measured: a question or an order to a device that has a fault. */
import type { FenceAction } from "@quorate/fencing-gateway";

/** As the table heads its columns. */
export const CONDITIONS = [
  "works",
  "wrong login",
  "unreachable",
  "hangs",
  "breaks off midway",
  "obeys in words only",
  "silent at first",
  "answers garbage",
] as const;
export type Condition = (typeof CONDITIONS)[number];

export interface Setting {
  readonly action: FenceAction;
  readonly condition: Condition;
}

export interface MeasuredDevice {
  /** Its agent is in one of these. */
  readonly agentDirectories: readonly string[];
  /** It feeds node2. */
  readonly parameters: Readonly<Record<string, string>>;
  /** What its list must name. */
  readonly plug: string;
  hasPower(): boolean;
  /** It was without power at some time since the measurement began. */
  wasOff(): boolean;
  close(): Promise<void>;
}

export function changesNothing({ action }: Setting): boolean {
  return action === "status" || action === "list" || action === "monitor";
}

/** What the device is given, if this is what it wants. */
export function secretFor({ condition }: Setting, right: string): string {
  return condition === "wrong login" ? "wrong" : right;
}
