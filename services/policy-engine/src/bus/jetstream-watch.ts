/**
 * Keeps track of whether the local nats-server takes part in JetStream.
 * - bin/quorate-bus-server starts it without JetStream while its disk is unusable. nats-server also
 *   switches JetStream off by itself after a failed write, and reports that only in its own log.
 * - A server can fail to join the others at its start. So each server process is checked until it
 *   has joined, and is restarted if it does not.
 */
import { reasonOf } from "@quorate/core";
import type { JetStreamFault } from "@quorate/health";
import type { Clock, JetStreamProbe, Logger } from "@quorate/runtime";
import { type JetStreamReport, jetStreamMembership } from "@quorate/setup";
import { LazyPoll } from "./lazy-poll.ts";
import type { BusServer } from "./reload-nats-server.ts";

export interface JetStreamWatchOptions {
  /** This node's name, which is also the name of its server. */
  readonly node: string;
  /** Resolves with null if the local server does not answer. */
  readonly probe: () => Promise<JetStreamProbe | null>;
  /** Asks all servers, through the local one. */
  readonly askServers: () => Promise<readonly JetStreamReport[]>;
  readonly server: BusServer;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Pick<Logger, "warn">;
}

interface ServerProcess {
  readonly id: string;
  readonly firstSeenMs: number;
  hasJoined: boolean;
  /** The number of checks in a row that found the server left out. */
  failedChecks: number;
}

const POLL_MS = 60_000;
/** The interval while JetStream is off, and while a failed check awaits its confirmation. */
const FAULT_POLL_MS = 5_000;

/**
 * Returns a function that tells the last known fault, and starts the next probe when it is due. It
 * has no timer, so it never wakes an idle node.
 */
export function watchJetStream(options: JetStreamWatchOptions): () => JetStreamFault | null {
  const { node, probe, askServers, server, clock, log } = options;
  let fault: JetStreamFault | null = null;
  let running: ServerProcess | null = null;
  /** If one restart does not help, the cause is not the race, and needs an administrator. */
  let hasRestarted = false;

  async function check(): Promise<void> {
    const found = await probe();
    if (found === null) return;
    if (!found.isOn) {
      fault = "off";
      return;
    }
    if (fault === "off") fault = null;
    if (running?.id !== found.serverId) {
      const firstSeenMs = clock.nowMs();
      running = { id: found.serverId, firstSeenMs, hasJoined: false, failedChecks: 0 };
    } else if (!running.hasJoined) {
      await checkMembership(running);
    }
  }

  async function checkMembership(own: ServerProcess): Promise<void> {
    const runningMs = clock.nowMs() - own.firstSeenMs;
    const membership = jetStreamMembership({ server: node, runningMs }, await askServers());
    own.failedChecks = membership.kind === "left-out" ? own.failedChecks + 1 : 0;
    if (membership.kind === "member") {
      own.hasJoined = true;
      hasRestarted = false;
      fault = null;
    }
    if (membership.kind !== "left-out" || own.failedChecks < membership.restartAfterChecks) return;
    if (hasRestarted) {
      if (own.failedChecks >= membership.reportAfterChecks) fault = "left-out";
      return;
    }
    hasRestarted = true;
    own.failedChecks = 0;
    log.warn({}, "nats-server has not joined JetStream; requesting a restart");
    await server.take("restart");
  }

  const poll = new LazyPoll(clock, async () => {
    await check().catch((error: unknown) => {
      log.warn({ why: reasonOf(error) }, "cannot ensure that nats-server has joined JetStream");
    });
    const isSuspect = fault === null && (running?.failedChecks ?? 0) > 0;
    return fault === "off" || isSuspect ? FAULT_POLL_MS : POLL_MS;
  });

  return () => {
    poll.runIfDue();
    return fault;
  };
}
