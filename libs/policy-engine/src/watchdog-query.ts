/** Answers the watchdog service of this node, which asks whether its life may go on. */
import type { SessionId, WallMs } from "@quorate/core";
import type { WatchdogVerdict, WatchdogWord } from "@quorate/watchdog";
import type { CommandOutcome } from "@quorate/replica";
import type { PolicyLoop } from "./policy-loop.ts";
import { type Life, watchdogNotice, watchdogView } from "./state-queries/watchdog-notice.ts";

export interface WatchdogQuestion {
  readonly requestId: string;
  readonly life: Life;
  /** Of the process that asks. */
  readonly session: SessionId;
  readonly word: WatchdogWord;
  readonly wallMs: () => WallMs;
}

/** Only when this node has everything that the cluster had acknowledged by then. */
export function answerWatchdog(
  loop: Pick<PolicyLoop, "ask" | "post" | "engine">,
  { requestId, life, session, word, wallMs }: WatchdogQuestion,
  onAnswer: (failure: CommandOutcome["error"], verdict: WatchdogVerdict) => void,
): void {
  loop.ask({ kind: "read", requestId }, ({ error }) => {
    const { replica } = loop.engine;
    const verdict = watchdogView(replica, life);
    if (error !== null) return onAnswer(error, verdict);
    const notice = watchdogNotice(replica, life, { session, word, atMs: wallMs() });
    // Nobody waits for it: the next answer shows whether it was written
    if (notice !== null)
      loop.post({ kind: "request", requestId: notice.requestId, command: notice });
    onAnswer(null, verdict);
  });
}
