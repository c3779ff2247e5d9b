/** Reports when this node's replica of the event stream differs, and is not catching up. */
import { reasonOf } from "@quorate/core";
import type { JetStreamFacts } from "@quorate/health";
import { EVENT_AGE_MS_MAX, type Logger } from "@quorate/runtime";
import { compareReplica } from "@quorate/setup";
import type { JetStreamWatchOptions } from "./jetstream-watch.ts";
import { LazyPoll } from "./lazy-poll.ts";

export interface ReplicaWatchOptions extends Pick<
  JetStreamWatchOptions,
  "node" | "askServers" | "clock"
> {
  readonly stream: string;
  readonly log: Pick<Logger, "debug">;
}

type Difference = Required<JetStreamFacts>["replicaDifference"];

const POLL_MS = 600_000;
/** The interval from the first difference until the replicas agree again. */
const DIFFERENCE_POLL_MS = 60_000;
const REPORT_AFTER_CHECKS = 3;

/** Returns a function that tells the known difference, and starts the next check when it is due. */
export function watchReplica(options: ReplicaWatchOptions): () => Difference {
  const { node: server, stream, askServers, clock, log } = options;
  let difference: Difference = null;
  /** The checks that have found a difference since the gap last shrank. */
  let suspicion: { readonly checks: number; readonly gap: number } | null = null;

  async function check(): Promise<void> {
    const own = { server, stream, maxAgeMs: EVENT_AGE_MS_MAX };
    const found = compareReplica(own, await askServers());
    if (found.kind === "same") difference = null;
    if (found.kind !== "differs") {
      suspicion = null;
      return;
    }
    const { peer, cause, gap } = found;
    const checks = suspicion === null || gap < suspicion.gap ? 1 : suspicion.checks + 1;
    suspicion = { checks, gap };
    if (checks >= REPORT_AFTER_CHECKS) difference = { peer, cause };
  }

  const checkOrLog = async (): Promise<number> => {
    await check().catch((error: unknown) => {
      log.debug({ why: reasonOf(error) }, "cannot compare the replicas of the event stream");
    });
    return suspicion === null && difference === null ? POLL_MS : DIFFERENCE_POLL_MS;
  };
  const poll = new LazyPoll(clock, checkOrLog, DIFFERENCE_POLL_MS);
  return () => {
    poll.runIfDue();
    return difference;
  };
}
