/**
 * Reads the utilization of a node or resource. Rules in a `utilization` element can test only the
 * date (see libs/scheduler/rules/1-state.md B8; libs/scheduler/rules/2-assignment.md F1).
 */
import type { XmlElement } from "@quorate/cib";
import type { Capacity } from "../model/capacity.ts";
import { parseAmount } from "../model/capacity.ts";
import { inNameOrder } from "../model/sort-by-name.ts";
import { readSets } from "./attribute-sets.ts";
import type { IdIndex } from "./attribute-sets.ts";
import type { RuleContext } from "./rules.ts";

export function readUtilization(
  element: XmlElement,
  source: { readonly ids: IdIndex; readonly context: RuleContext },
): Capacity {
  const values = new Map<string, string>();
  readSets(element, "utilization", values, source);
  const capacity: Capacity = new Map();
  for (const [name, text] of inNameOrder(values)) capacity.set(name, parseAmount(text));
  return capacity;
}
