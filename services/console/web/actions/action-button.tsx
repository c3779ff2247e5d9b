import type { Action } from "@quorate/client";
import type { VNode } from "preact";
import { isOffered } from "../../src/model/offered-actions.ts";
import { useCluster } from "../state/cluster.ts";
import { LABELS } from "./action-text.ts";

/** Opens an action's preview. Users whose role rules the action out see no button. */
export function ActionButton({ label, ...action }: Action & { label?: string }): VNode | null {
  const { session, overview, isDisconnected, propose } = useCluster();
  if (!isOffered(action, session)) return null;
  return (
    <button
      type="button"
      disabled={isDisconnected || !overview.haveQuorum}
      onClick={() => propose({ action })}
    >
      {label ?? LABELS[action.kind]}
    </button>
  );
}
