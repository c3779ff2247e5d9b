/**
 * Types that describe a single change that an administrator could make to the CIB, and the goal
 * that the change should achieve. Pure.
 */
import type { Cib } from "@quorate/cib";
import type { Decision } from "../types.ts";
import type { Edit } from "./cib-edits.ts";
import type { Relations } from "./related-resources.ts";

export interface Change {
  /** An instruction for the administrator. */
  readonly text: string;
  /** The command that makes the change, or null if there is none. */
  readonly command: string | null;
  readonly edit: Edit;
}

export type Planner = (cib: Cib, nowMs: number, ranked: "all") => Decision;

export interface ChangeContext {
  readonly cib: Cib;
  /** The decision for the unchanged CIB. */
  readonly decision: Decision;
  /** Decides on a changed CIB. Default: the scheduler alone. */
  readonly plan?: Planner;
  readonly relations: Relations;
  /** The node that the resource should run on; null means any node. */
  readonly node: string | null;
  /** True if the resource already runs and the goal is to promote it. */
  readonly promoted: boolean;
}

/** Matches the ids of constraints created by crm_resource and `quorate resource move`. */
export const MOVE_IDS: RegExp = /^cli-(?:ban|prefer|standby)-/;
