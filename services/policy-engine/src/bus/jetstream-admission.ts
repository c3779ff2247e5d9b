/**
 * Lets a node that was removed, and has joined again under its name, back into JetStream. Only a
 * leader that has restarted since the removal admits it. So each leader that refuses a node's
 * server restarts its own, until such a leader is elected. No two of them restart at once.
 */
import { reasonOf } from "@quorate/core";
import { jetStreamAdmission } from "@quorate/setup";
import type { JetStreamWatchOptions } from "./jetstream-watch.ts";
import { LazyPoll } from "./lazy-poll.ts";

export interface AdmissionOptions extends Omit<JetStreamWatchOptions, "probe"> {
  /** Passes the leadership to another member. */
  readonly handOver: () => Promise<void>;
  /** Returns the cluster's current nodes. */
  readonly nodes: () => readonly { readonly name: string }[];
}

/** Lets the server of a new node start, and a removal that is in progress finish. */
const FIRST_PAUSE_MS = 10_000;
const POLL_MS = 30_000;
const REFUSED_POLL_MS = 5_000;
/** Outlasts an election, and gives the previous leader the time to come back. */
const RESTART_AFTER_CHECKS = 4;

/**
 * Returns a function that starts the next check when it is due. The checks begin with each change
 * of the nodes, and end when all their servers are members.
 */
export function watchAdmission(options: AdmissionOptions): () => void {
  let current: { readonly key: string; readonly poll: LazyPoll } | null = null;
  return () => {
    const names = options.nodes().map(({ name }) => name);
    const key = names.join(" ");
    if (current?.key !== key) current = { key, poll: pollAdmission(names, options) };
    current.poll.runIfDue();
  };
}

function pollAdmission(nodes: readonly string[], options: AdmissionOptions): LazyPoll {
  const { node, askServers, handOver, server, clock, log } = options;
  /** The number of checks in a row that found this node's server refusing another. */
  let refusals = 0;
  let hasRestarted = false;

  async function check(): Promise<number> {
    const admission = jetStreamAdmission(nodes, await askServers());
    refusals = admission.kind === "refused" && admission.leader === node ? refusals + 1 : 0;
    if (admission.kind === "complete") return Number.POSITIVE_INFINITY;
    if (admission.kind !== "refused" || hasRestarted) return POLL_MS;
    if (refusals < RESTART_AFTER_CHECKS) return REFUSED_POLL_MS;
    // The refused server could win an election, and no leader would ever admit it after that
    await handOver();
    hasRestarted = true;
    const { servers } = admission;
    log.warn(
      { servers },
      "nats-server keeps a returned node out of JetStream; requesting a restart",
    );
    await server.take("restart");
    return POLL_MS;
  }

  const checkOrLog = (): Promise<number> =>
    check().catch((error: unknown) => {
      log.warn({ why: reasonOf(error) }, "cannot ensure that JetStream has admitted all nodes");
      return POLL_MS;
    });
  return new LazyPoll(clock, checkOrLog, FIRST_PAUSE_MS);
}
