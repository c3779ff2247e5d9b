import type { Action } from "@quorate/client";
import type { VNode } from "preact";
import { isOffered } from "../../src/model/offered-actions.ts";
import { useCluster } from "../state/cluster.ts";
import { labelOf } from "./action-text.ts";

interface Props extends Action {
  readonly label?: string;
  /** Tells a screen reader which row of a table the button belongs to. */
  readonly of?: string;
  /** The page to show once the action is applied. */
  readonly next?: string;
}

/** Opens an action's preview. Users whose role rules the action out see no button. */
export function ActionButton({ label, of, next, ...action }: Props): VNode | null {
  const { session, overview, isDisconnected, propose } = useCluster();
  if (!isOffered(action, session)) return null;
  const text = label ?? labelOf(action);
  return (
    <button
      type="button"
      aria-label={of && `${text} ${of}`}
      disabled={isDisconnected || !overview.haveQuorum}
      onClick={() => propose({ action, ...(next && { next }) })}
    >
      {text}
    </button>
  );
}
