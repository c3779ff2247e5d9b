import type { VNode } from "preact";
import type { Condition } from "../../src/model/condition.ts";

/** A state as a word, a shape and a colour. */
export function Badge({ label, tone }: Condition): VNode {
  return <span class={`badge ${tone}`}>{label}</span>;
}
