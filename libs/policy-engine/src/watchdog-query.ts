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
} from "./node-state/watchdog-reset-promise.ts";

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
   * The id of the newest watchdog query, or null once the first way of confirming that query has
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
   * Calls `onAnswer` once, after a linearizable read or after a majority of the voters has granted
   * the lease (lease-quorum.ts). A cluster without work renews leases by grants, because reads
   * would keep it out of idle mode. After a query without an answer, both ways are tried.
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
    const changedNotice = (): ReturnType<typeof watchdogNotice> =>
      watchdogNotice(replica, boot, { session, noticeRequest, atMs: wallMs() });
    const isLate = this.#unanswered !== null;
    const lease = { id: requestId, bootId: boot.bootId };
    const confirm = (): void => {
      if (this.#unanswered === requestId) this.#unanswered = null;
    };
    this.#unanswered = requestId;
    if (isLate && !isAddingSbd && isCurrent()) loop.requestLease(lease, () => answer(null));
    const isRenewal = !isLate && !isAddingSbd && this.#hasRead && changedNotice() === null;
    const onRenewed = (): void => {
      confirm();
      answer(null);
    };
    if (isRenewal && loop.engine.idleMode.isSettling && loop.requestLease(lease, onRenewed)) return;
    loop.ask({ kind: "read", requestId }, ({ error }) => {
      if (error !== null) return answer(error);
      this.#hasRead = true;
      confirm();
      const notice = changedNotice();
      // The watchdog learns from its next query whether its promise to reset (`notice`) was
      // committed
      if (notice !== null)
        loop.post({ kind: "request", requestId: notice.requestId, command: notice });
      answer(null);
    });
  }
}
