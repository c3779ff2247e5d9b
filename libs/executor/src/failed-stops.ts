/**
 * Says when a failed stop has its node fenced. A fencing costs every service of the node, so it is
 * worth that only if the copy may really be active, and another node needs it.
 * docs/internals/interlock.md prints the table.
 */
import { isRejection } from "./failure.ts";
import { BLOCKS_META, type Blocking } from "./marks.ts";
import type { Operation } from "./types.ts";

export interface FailedStopRule {
  /** The condition's name in `BLOCKS_META`. See libs/replica/src/state/stop-conditions.ts. */
  readonly name: Blocking;
  readonly about: string;
  /** True if the stop must also have exited with 2, 5 or 6. */
  readonly needsRejection?: true;
  /**
   * - `blocked`: the resource starts nowhere until a probe or an administrator ends the holder.
   * - `probed`: the stop has succeeded if a probe says "not running", and is blocked otherwise.
   * - `deferred`: the stop is tried again when another node needs the resource.
   */
  readonly result: "blocked" | "probed" | "deferred";
}

/** The first rule that matches decides. If none does, `on-fail` applies, which usually fences. */
export const FAILED_STOP_RULES: readonly FailedStopRule[] = [
  { name: "never-ran", about: "the resource has never run anywhere", result: "blocked" },
  {
    name: "rejection",
    about: "the definition has never run, and the agent has rejected it twice",
    needsRejection: true,
    result: "blocked",
  },
  {
    name: "rejected-start",
    about: "the node had no copy, and the agent has rejected the start",
    result: "probed",
  },
  { name: "failed-retry", about: "the stop follows a failed retry", result: "blocked" },
  { name: "always", about: "the doubt began with a maintenance", result: "blocked" },
  { name: "failed-probe", about: "only a failed probe suggests the copy", result: "deferred" },
  {
    name: "former-definition",
    about: "the copy has stopped, and only a call under an earlier definition has failed",
    result: "blocked",
  },
  {
    name: "fenced-before",
    about: "a node was fenced for the resource's stop, and it has not run since",
    result: "blocked",
  },
  { name: "beside-user", about: "the copy has crashed under a running user", result: "blocked" },
];

/** Returns the conditions that the DC has found before it sent this stop. */
export function conditionsOf({ meta }: Pick<Operation, "meta">): readonly Blocking[] {
  return (meta[BLOCKS_META]?.split(" ") ?? []) as Blocking[];
}

/** Returns the rule for a stop that has failed with `rc`, or undefined if `on-fail` applies. */
export function failedStopRule(
  conditions: readonly Blocking[],
  rc: number,
): FailedStopRule | undefined {
  return FAILED_STOP_RULES.find(
    ({ name, needsRejection }) => conditions.includes(name) && (!needsRejection || isRejection(rc)),
  );
}
