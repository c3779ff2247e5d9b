/** Names actions in graph drawings as crm_simulate's DOT files do. Pure. */
import type { Action } from "@quorate/transition";

export function actionName(action: Action): string {
  if (action.kind === "fence") return `stonith '${action.task}' ${action.node ?? ""}`;
  return action.node === null || action.kind === "pseudo"
    ? action.key
    : `${action.key} ${action.node}`;
}
