/** Answers this node's watchdog service, which asks whether the node may keep running. */
import type { SessionId, WallMs } from "@quorate/core";
import type { CommandOutcome } from "@quorate/replica";
import type { WatchdogVerdict, WatchdogNoticeRequest } from "@quorate/watchdog";
import type { PolicyLoop } from "./policy-loop.ts";
import {
  type NodeBoot,
  knownBoots,
  watchdogNotice,
  watchdogView,
} from "./state-queries/watchdog-reset-promise.ts";

export interface WatchdogQuery {
  readonly requestId: string;
  readonly boot: NodeBoot;
  /** Identifies the watchdog process that asks. */
  readonly session: SessionId;
  readonly noticeRequest: WatchdogNoticeRequest;
  readonly wallMs: () => WallMs;
}

export type WatchdogQueryLoop = Pick<PolicyLoop, "ask" | "post" | "engine" | "requestLease">;
type OnAnswer = (failure: CommandOutcome["error"], verdict: WatchdogVerdict) => void;

/** Answers the watchdog's queries. Each policy loop has one instance. */
export class WatchdogQueries {
  readonly #loop: WatchdogQueryLoop;
  /**
   * The id of the newest watchdog query, or null once the linearizable read for that query has
   * succeeded.
   */
  #unanswered: string | null = null;
  /**
   * True once a linearizable read has succeeded. Until then, the replica may be older than the
   * state that the watchdog has already seen.
   */
  #hasRead = false;

  constructor(loop: WatchdogQueryLoop) {
    this.#loop = loop;
  }

  /**
   * Calls `onAnswer` once, after a linearizable read. If reads are delayed, a majority of the
   * voters can confirm the lease instead (lease-quorum.ts).
   */
  answer(query: WatchdogQuery, onAnswer: OnAnswer): void {
    const { requestId, boot, session, noticeRequest, wallMs } = query;
    const loop = this.#loop;
    const { replica } = loop.engine;
    let isAnswered = false;
    const answer = (failure: CommandOutcome["error"]): void => {
      if (isAnswered) return;
      isAnswered = true;
      const boots = noticeRequest.sbd === undefined ? {} : { bootIds: knownBoots(replica) };
      onAnswer(failure, { ...watchdogView(replica, boot), ...boots });
    };
    // A node that is adding SBD to its notice waits for a read: the peer of a two-node cluster may
    // hold that notice already, while this node would still confirm its own lease
    const isAddingSbd =
      noticeRequest.sbd !== undefined && watchdogView(replica, boot).announcedSbd === undefined;
    // One of two voters cannot read while it fences its peer, but holds every committed entry
    const isCurrent = (): boolean =>
      this.#hasRead || loop.engine.leases.mayGrantAlone({ from: boot.node, bootId: boot.bootId });
    if (this.#unanswered !== null && !isAddingSbd && isCurrent())
      loop.requestLease({ id: requestId, bootId: boot.bootId }, () => answer(null));
    this.#unanswered = requestId;
    loop.ask({ kind: "read", requestId }, ({ error }) => {
      if (error !== null) return answer(error);
      this.#hasRead = true;
      if (this.#unanswered === requestId) this.#unanswered = null;
      const notice = watchdogNotice(replica, boot, { session, noticeRequest, atMs: wallMs() });
      // The watchdog learns from its next query whether its promise to reset (`notice`) was
      // committed
      if (notice !== null)
        loop.post({ kind: "request", requestId: notice.requestId, command: notice });
      answer(null);
    });
  }
}
