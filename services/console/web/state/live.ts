/** Follows the cluster through server-sent events, and keeps the last state if the node fails. */
import type { ClusterEvent } from "@quorate/client";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Overview } from "../../src/model/overview.ts";

export interface Live {
  readonly overview: Overview | null;
  readonly isDisconnected: boolean;
  /** The events since the stream was opened, newest first. */
  readonly events: readonly ClusterEvent[];
  /** Counts the opened streams. Events may have been missed before each. */
  readonly connections: number;
  /** Counts the failed streams. */
  readonly failures: number;
}

const INITIAL: Live = {
  overview: null,
  isDisconnected: false,
  events: [],
  connections: 0,
  failures: 0,
};
const RETRY_MS = 1_000;
/** The status arrives every 5 s. A node that loses power does not close its connections. */
const SILENCE_MS = 12_000;
const EVENTS_MAX = 100;

export function useLive(): Live {
  const [live, setLive] = useState(INITIAL);
  useLayoutEffect(() => follow(setLive), []);
  return live;
}

function follow(publish: (live: Live) => void): () => void {
  let live = INITIAL;
  let source: EventSource | null = null;
  let timer = 0;
  let frame = 0;

  /** A burst of events causes one rendering per frame. */
  function update(changed: Partial<Live>): void {
    live = { ...live, ...changed };
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(() => publish(live));
  }
  function after(delayMs: number, step: () => void): void {
    clearTimeout(timer);
    timer = window.setTimeout(step, delayMs);
  }
  function close(): void {
    source?.close();
    clearTimeout(timer);
  }
  function fail(): void {
    close();
    update({ isDisconnected: true, failures: live.failures + 1 });
    after(RETRY_MS, open);
  }
  /** A hidden tab disconnects, because browsers allow only six connections to one server. */
  function open(): void {
    close();
    if (document.hidden) return update({ isDisconnected: live.overview !== null });
    source = new EventSource("api/live");
    after(SILENCE_MS, fail);
    source.addEventListener("error", fail);
    source.addEventListener("open", () =>
      update({ events: [], connections: live.connections + 1 }),
    );
    source.addEventListener("overview", ({ data }) => {
      after(SILENCE_MS, fail);
      update({ overview: JSON.parse(data) as Overview, isDisconnected: false });
    });
    source.addEventListener("event", ({ data }) =>
      update({ events: [JSON.parse(data) as ClusterEvent, ...live.events].slice(0, EVENTS_MAX) }),
    );
  }

  open();
  document.addEventListener("visibilitychange", open);
  return () => {
    document.removeEventListener("visibilitychange", open);
    close();
  };
}
