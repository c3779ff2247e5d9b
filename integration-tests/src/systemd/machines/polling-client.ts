/** A client that polls the clustered service and records the gaps between successful replies. */
import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const INTERVAL_MS = 100;
/** The timeout of one request. */
const ANSWER_MS = 1_000;

export interface Gap {
  /** The wall-clock time of the last reply before the gap. */
  readonly fromMs: number;
  readonly ms: number;
}

export interface PollingClient {
  /** Returns the gaps of at least `leastMs` in order, including a gap that is still open. */
  gaps(leastMs?: number): readonly Gap[];
  longest(): Gap | null;
  /** Discards the gaps recorded so far. */
  forget(): void;
  stop(): Promise<void>;
}

/** Starts polling `url`. A reply counts as successful only if its body contains the text `want`. */
export function startPollingClient(url: string, want: string): PollingClient {
  return startPolling(async () => (await ask(url)).includes(want));
}

/** Starts polling with `isAnswered`, which must resolve within about a second. */
export function startPolling(isAnswered: () => Promise<boolean>): PollingClient {
  let gaps: Gap[] = [];
  let lastMs: number | null = null;
  let isOver = false;
  const visit = async (): Promise<void> => {
    while (!isOver) {
      const askedMs = Date.now();
      if (await isAnswered()) {
        const nowMs = Date.now();
        if (lastMs !== null) gaps.push({ fromMs: lastMs, ms: nowMs - lastMs });
        lastMs = nowMs;
      }
      await sleep(Math.max(0, askedMs + INTERVAL_MS - Date.now()));
    }
  };
  const all = (): Gap[] =>
    lastMs === null ? gaps : [...gaps, { fromMs: lastMs, ms: Date.now() - lastMs }];
  const running = visit();
  return {
    gaps: (leastMs = 1_000) => all().filter(({ ms }) => ms >= leastMs),
    longest: () => all().toSorted((a, b) => b.ms - a.ms)[0] ?? null,
    forget() {
      gaps = [];
    },
    async stop() {
      isOver = true;
      await running;
    },
  };
}

/** Returns the response body, or "" if the request fails. */
function ask(url: string): Promise<string> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: ANSWER_MS }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (part: string) => (text += part));
      response.once("close", () => resolve(text));
    });
    const limit = setTimeout(() => request.destroy(), ANSWER_MS);
    request.once("close", () => clearTimeout(limit));
    request.once("error", () => resolve(""));
  });
}
