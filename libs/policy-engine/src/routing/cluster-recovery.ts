/** `quorate recover`: lets this node continue after the majority is lost. Source: ADR 0023. */
import type { NodeName, Time } from "@quorate/core";
import type { Entry } from "@quorate/raft";
import type { EngineInput } from "../io/engine-io.ts";
import { LEAP, recoverState } from "../consensus/recovered-state.ts";
import { type RecoveryPlan, planRecovery } from "../consensus/recovery.ts";
import { applyCommand } from "@quorate/replica";
import { migrateInPlace } from "../migration/migration-steps.ts";
import { LogEnd } from "../two-node/log-end.ts";
import type { EngineParts } from "./engine-parts.ts";

interface RecoveryHost {
  readonly bootstrapWhy: string;
  readonly storeless: readonly NodeName[];
  /** Calls `plan`. The simulator replaces it, to test its own checks. */
  recoveryPlan(nowMs: number): RecoveryPlan;
}

export class ClusterRecovery {
  readonly #parts: EngineParts;
  readonly #host: RecoveryHost;
  /** Ends the engine, so that it is restarted. */
  readonly #end: () => void;

  constructor(parts: EngineParts, host: RecoveryHost, end: () => void) {
    this.#parts = parts;
    this.#host = host;
    this.#end = end;
  }

  /** Returns what `quorate recover` would do, or why the recovery would be refused. */
  plan(nowMs: number): RecoveryPlan {
    const { replica, config, witness, codec, consensus, observations, store, contacts } =
      this.#parts;
    const { bootstrapWhy, storeless } = this.#host;
    const { cluster, node } = config;
    const names = [...replica.nodes.keys()];
    return planRecovery({
      cluster,
      node,
      isWitness: witness.isWitness,
      hasWatchdog: config.hasWatchdog ?? false,
      replica,
      logEnd: new LogEnd({ codec, consensus, replica }).state,
      bootstrapWhy,
      leader: observations.raft.leader,
      isStaleSoleVoter: observations.raft.hasStaleStore && store.electorate.voters.join() === node,
      report: observations.report,
      listenedMs: observations.listenedMs(nowMs) ?? 0,
      recentSenders: names.filter((name) => contacts.isRecent(name, nowMs)),
      storeless,
    });
  }

  /**
   * Creates a new cluster from this node's store. Uncommitted entries are applied too: the lost
   * majority may have acknowledged those entries, and no client was told that its write had failed.
   */
  recover(asked: Extract<EngineInput, { kind: "recover" }>, { nowMs, wallMs }: Time): void {
    const { replica, config, out, consensus, codec, store, maintenance } = this.#parts;
    const { requestId, clusterUuid, by } = asked;
    const { node, cluster } = config;
    const refused =
      asked.cluster === cluster
        ? this.#host.recoveryPlan(nowMs).refused
        : `${node} belongs to cluster ${cluster}, not ${asked.cluster}`;
    if (refused !== null)
      return out.refuse(requestId, { code: "QUORATE_UNSAFE", message: refused });
    const next = (): Entry | null => consensus.entry(replica.applied + 1);
    for (let entry = next(); entry !== null; entry = next()) {
      replica.applied = entry.index;
      if (entry.data.length > 0) applyCommand(replica, entry.index, codec.decode(entry.data));
    }
    const failure = migrateInPlace(replica, wallMs);
    if (failure !== null) {
      out.refuse(requestId, { code: "QUORATE_UNSAFE", message: failure });
      return this.#end(); // the replica has uncommitted entries now
    }
    const about = { node, clusterUuid, by, atMs: wallMs };
    const identity = recoverState(replica, store.identity, about);
    const term = consensus.status.term + LEAP;
    const { index, data } = maintenance.createSnapshot();
    const hardState = { term, votedFor: null, commit: index };
    store.persist({ hardState, install: { index, term, data }, identity });
    out.log("warn", replica.outbox.at(-1)!.message, { term });
    out.done(requestId, index);
    this.#end();
  }
}
