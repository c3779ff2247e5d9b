/** What a recipient wants to be told of later, as one. */
import type { EventSeverity } from "@quorate/core";
import type { LocalClock, QuietHours } from "./quiet-hours.ts";

export interface HoldRules {
  readonly quiet?: readonly QuietHours[] | undefined;
  /** For them. */
  readonly localTime?: LocalClock | undefined;
  /** From this severity on, events come at once in quiet hours too. */
  readonly quietBelow?: EventSeverity | undefined;
  /** Events of a period that come at once; critical ones always do. */
  readonly limit?: Limit | undefined;
  /** The same for events of one type about the same node and resource, critical ones too. */
  readonly repeats?: Limit | undefined;
}

export interface Limit {
  readonly events: number;
  readonly periodMs: number;
}
