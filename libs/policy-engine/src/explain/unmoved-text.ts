/** Says why a move or a ban does not take effect. */
import type { Cib, MoveSpec } from "@quorate/cib";
import { explainWithHolds } from "./explain-with-holds.ts";

/** `cib` has the constraint. The first line is the reason, and the second the advice. */
export function unmovedText(cib: Cib, nowMs: number, { resource, kind, node }: MoveSpec): string {
  const question = { resource, node: kind === "ban" ? null : node, trialsMax: 0 };
  const explained = explainWithHolds(cib, nowMs, question);
  const [why = ""] = explained.ok ? explained.value.lines : [explained.error];
  const [hold] = (explained.ok && explained.value.holds) || [];
  if (hold !== undefined) return `${hold.summary}.\n${hold.remedy}`;
  const more = `quorate why ${resource}${kind === "ban" ? "" : ` --node ${node}`}`;
  return `${why}.\nFor details: ${more}`;
}
