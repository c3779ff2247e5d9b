/** Rules for holding back a recipient's events and sending a summary later. */
import type { EventSeverity } from "@quorate/core";
import type { LocalClock, QuietHours } from "./quiet-hours.ts";

export interface HoldRules {
  readonly quiet?: readonly QuietHours[] | undefined;
  /** The clock that quiet hours refer to. */
  readonly localTime?: LocalClock | undefined;
  /** Events of this severity or higher are delivered at once, even in quiet hours. */
  readonly quietBelow?: EventSeverity | undefined;
  /**
   * Maximum number of events per period that are delivered immediately; further events go into a
   * summary. Critical events are exempt.
   */
  readonly limit?: Limit | undefined;
  /** Like `limit`, but counted per event type, node and resource, and including critical events. */
  readonly repeats?: Limit | undefined;
}

export interface Limit {
  readonly events: number;
  readonly periodMs: number;
}
