/** What a module of one's own is given that gets events, with `kind: module` in quorate.yaml. */
import type { ClusterEvent } from "./event.ts";

/**
 * Its default export. It is done when it has delivered the event. If it throws, it gets the same
 * event again later.
 */
export type SinkModule = (call: SinkCall) => SinkAnswer | Promise<SinkAnswer>;

export interface SinkCall {
  readonly event: ClusterEvent;
  /** Unique for ever, and the same at every try. */
  readonly id: string;
  readonly cluster: string;
  /** What stands in quorate.yaml under this name. */
  readonly settings: Readonly<Record<string, string>>;
}

/** With `refused`, and the reason, the event is given up. */
export type SinkAnswer = { readonly refused: string } | void;
