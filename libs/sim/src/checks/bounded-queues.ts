/** Checks that a loop's input queue stays bounded while the loop waits for its disk. */
import type { NodeName } from "@quorate/core";
import type { EngineInput } from "@quorate/policy-engine";
import { Violation } from "./violation.ts";

/**
 * Checks that `inputs`, the batch queued for one step of the policy-engine, has not accumulated
 * timer ticks.
 */
export function checkTicksCoalesced(node: NodeName, inputs: readonly EngineInput[]): void {
  if (inputs.length < 2) return;
  const ticks = inputs.filter(({ kind }) => kind === "tick").length;
  if (ticks > 1) throw new Violation(`unbounded queue: ${ticks} ticks waited on ${node}`);
}
