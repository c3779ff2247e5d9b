/** Where recipients go on in the outbox, by the cursors that are kept. Pure. */
import { BEGINNING, type Position, comparePositions } from "./position.ts";
import type { Route } from "./routing.ts";

export interface KeptCursor {
  readonly recipient: string;
  readonly position: Position;
}

/**
 * One that has no cursor was just added to the configuration, and begins where the furthest of the
 * others is: the outbox holds thousands of events that are long over. An address goes by its sink,
 * which has a single cursor before 0.3.0. In a new cluster all begin with the oldest event.
 */
export function firstPlace(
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
