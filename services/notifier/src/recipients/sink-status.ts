/** Aggregates the recipients' delivery status by configured sink name. */
import { type RecipientStatus, comparePositions } from "@quorate/notifier";
import type { SinkStatusProto } from "@quorate/wire";
import type { Recipient } from "./recipient.ts";

export interface RecipientState {
  readonly recipient: Pick<Recipient, "kind" | "route">;
  /** The recipient's delivery status, or null while another node's notifier is active. */
  readonly status: RecipientStatus | null;
  readonly deliveredAtMs: number | null;
}

/** For a sink with several recipients, reports the slowest cursor and the first error. */
export function sinkStatuses(states: readonly RecipientState[]): SinkStatusProto[] {
  const sinkOf = ({ recipient: { route } }: RecipientState): string => route.sink ?? route.name;
  const names = [...new Set(states.map(sinkOf))];
  return names.map((name) => {
    const parts = states.filter((state) => sinkOf(state) === name);
    const known = parts.flatMap(({ status }) => status ?? []);
    const done = known.map((status) => status.done).toSorted(comparePositions)[0];
    const deliveredAtMs = parts.flatMap((part) => part.deliveredAtMs ?? []);
    return {
      name,
      kind: parts[0]?.recipient.kind ?? "",
      cursorIndex: done?.index ?? 0,
      cursorOrdinal: done?.ordinal ?? 0,
      waiting: Math.max(0, ...known.map(({ waiting }) => waiting)),
      deadLetters: known.reduce((sum, { deadLetters }) => sum + deadLetters, 0),
      lastError: known.map(({ lastError }) => lastError).find((error) => error !== null) ?? null,
      deliveredAtMs: deliveredAtMs.length === 0 ? null : Math.max(...deliveredAtMs),
    };
  });
}
