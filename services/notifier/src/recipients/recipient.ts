/** A recipient of events, and the context needed to create its sink. */
import type { EventSink, Route } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { ProgramHost } from "../programs/program-sink.ts";

export interface Recipient {
  readonly kind: string;
  readonly route: Route;
  readonly sink: EventSink;
  /** Set for a dead man's switch: the interval of its heartbeats. */
  readonly heartbeatMs?: number;
}

export type ReadSecret = (path: string) => Promise<string>;

export interface SinkContext {
  readonly cluster: string;
  /** Timeout for one delivery attempt. */
  readonly timeoutMs: number;
  readonly wallMs: () => number;
  readonly log?: Logger;
  /** Returns the secret that a sink's settings name by its file. Default: reads the file. */
  readonly readSecret?: ReadSecret | undefined;
  readonly programs: ProgramHost;
}
