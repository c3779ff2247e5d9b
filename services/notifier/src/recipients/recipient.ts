/** A recipient of events, and what its sink is made with. */
import type { EventSink, Route } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { ProgramHost } from "../programs/program-sink.ts";

export interface Recipient {
  readonly kind: string;
  readonly route: Route;
  readonly sink: EventSink;
}

export interface SinkContext {
  readonly cluster: string;
  /** Of one try. */
  readonly timeoutMs: number;
  readonly wallMs: () => number;
  readonly log?: Logger;
  readonly programs: ProgramHost;
}
