/** Chooses a recipient's starting position in the outbox from the stored cursors. */
import { BEGINNING, type Position, comparePositions } from "./outbox-position.ts";
import type { Route } from "./routing.ts";

export interface KeptCursor {
  readonly recipient: string;
  readonly position: Position;
  /** Set if the recipient was just added, and has got none of the events up to the position. */
  readonly isNew?: true;
}

/**
 * Returns the outbox position at which delivery to a recipient starts, normally the recipient's
 * stored cursor. A mail address can also use the cursor of its sink, because before version 0.3.0
 * all addresses of a sink shared one cursor. A recipient without a cursor is new, and starts at the
 * most advanced cursor of any recipient so that it is not sent thousands of old events. If no
 * cursors exist yet, all recipients start at the oldest event.
 */
export function startPosition(
  { name, alias, sink }: Pick<Route, "name" | "alias" | "sink">,
  kept: readonly KeptCursor[],
): Position {
  const isOwn = ({ recipient }: KeptCursor): boolean => recipient === name || recipient === alias;
  const isOfSink = ({ recipient }: KeptCursor): boolean => recipient === sink;
  if (kept.some(isOwn)) return furthest(kept.filter((one) => isOwn(one) || isOfSink(one)));
  const related = kept.filter(
    (one) => isOfSink(one) || (sink !== undefined && one.recipient.startsWith(`${sink}/`)),
  );
  return furthest(related.length > 0 ? related : kept);
}

function furthest(cursors: readonly KeptCursor[]): Position {
  const positions = cursors.map(({ position }) => position);
  return positions.toSorted(comparePositions).at(-1) ?? BEGINNING;
}
