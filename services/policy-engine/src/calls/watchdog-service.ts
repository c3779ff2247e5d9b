/**
 * WatchdogService: tells the watchdog daemon whether it may keep feeding the watchdog, or must let
 * the machine reset. Served on the local unix socket only.
 */
import { randomUUID } from "node:crypto";
import { WatchdogQueries, type WatchdogQueryLoop } from "@quorate/policy-engine";
import { type Clock, type Logger, rpcHandler } from "@quorate/runtime";
import {
  type MayLiveRequestProto,
  type MayLiveResponseProto,
  type WatchdogServiceServer,
  WatchdogServiceService,
  standingToProto,
} from "@quorate/wire";
import { refusalError } from "./submit-to-log.ts";

export interface WatchdogParts {
  readonly node: string;
  readonly loop: WatchdogQueryLoop;
  readonly clock: Pick<Clock, "wallMs">;
  readonly log: Logger;
  /** Receives the description of the SBD devices that the node cannot use, or null. */
  readonly onSbdProblem?: (problem: string | null) => void;
}

export function createWatchdogService({ node, loop, clock, log, onSbdProblem }: WatchdogParts): {
  readonly definition: typeof WatchdogServiceService;
  readonly implementation: WatchdogServiceServer;
} {
  const queries = new WatchdogQueries(loop);

  function mayLive(request: MayLiveRequestProto): Promise<MayLiveResponseProto> {
    const { bootId, session, number, resetsWithinMs = null, disarming, sbd = null } = request;
    onSbdProblem?.(request.sbdProblem ?? null);
    const question = {
      requestId: randomUUID(),
      boot: { node, bootId },
      session,
      noticeRequest: {
        number,
        resetsWithinMs,
        isDisarming: disarming,
        ...(sbd === null ? {} : { sbd }),
      },
      wallMs: () => clock.wallMs(),
    };
    return new Promise((resolve, reject) => {
      queries.answer(question, (failure, { standing, announcedMs, bootIds = [], ...bounds }) => {
        if (failure !== null) reject(refusalError(failure));
        else
          resolve({
            standing: standingToProto(standing),
            announcedMs: announcedMs ?? undefined,
            bootIds: [...bootIds],
            ...bounds,
          });
      });
    });
  }

  return {
    definition: WatchdogServiceService,
    implementation: { mayLive: rpcHandler(mayLive, log) },
  };
}
