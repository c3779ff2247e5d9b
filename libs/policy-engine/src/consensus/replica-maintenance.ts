/**
 * Maintains this node's replica: takes and installs snapshots, and compares the replica with those
 * of the other nodes.
 */
import {
  type ClusterEvent,
  type LogIndex,
  type NodeName,
  LOWEST_LEVEL,
  type Time,
  assert,
} from "@quorate/core";
import type { Snapshot } from "@quorate/raft";
import type { RaftDriver } from "./raft-driver.ts";
import type { CommandCodec } from "../io/engine-io.ts";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalStore } from "./local-store.ts";
import type { Packet } from "../io/packet.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { StepOutput } from "../io/step-output.ts";
import {
  type Command,
  type Replica,
  captureState,
  comparableState,
  ownAlarm,
  restoreReplica,
  stateOf,
  stateText,
} from "@quorate/replica";
import { COMPARED_EVERY, ReplicaComparison } from "./replica-comparison.ts";
import { SNAPSHOT_LIMITS, SnapshotSchedule } from "./snapshot-schedule.ts";
import { StateEncoder } from "./state-encoder.ts";

export interface ReplicaMaintenanceOptions {
  readonly config: Pick<EngineConfig, "node" | "snapshots" | "comparedEvery">;
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: RaftDriver;
  readonly observations: Readonly<LocalObservations>;
  readonly out: StepOutput;
}

export class ReplicaMaintenance {
  readonly #options: ReplicaMaintenanceOptions;
  readonly #snapshots: SnapshotSchedule;
  readonly #comparison: ReplicaComparison;
  readonly #encoder: StateEncoder;

  constructor(options: ReplicaMaintenanceOptions) {
    const { config, replica } = options;
    this.#options = options;
    this.#snapshots = new SnapshotSchedule(config.snapshots ?? SNAPSHOT_LIMITS, replica.applied);
    this.#comparison = new ReplicaComparison(config.node, config.comparedEvery ?? COMPARED_EVERY);
    this.#encoder = new StateEncoder(options.codec, config.snapshots?.sliceLength);
  }

  /** True while a snapshot or a digest needs further ticks. */
  get isBusy(): boolean {
    return this.#encoder.isBusy;
  }

  tick(): void {
    this.#encoder.advance();
  }

  /** `byteLength` is the size of the applied entry. */
  onApplied(byteLength: number): void {
    this.#snapshots.onApplied(byteLength);
  }

  // Snapshots.

  /** Takes time in proportion to the state, so it is only for an engine that is about to end. */
  createSnapshot(): { readonly index: LogIndex; readonly data: Uint8Array } {
    const { replica, codec } = this.#options;
    return {
      index: replica.applied,
      data: codec.encodeStateText(JSON.stringify(stateOf(replica))),
    };
  }

  /**
   * Gives Raft a snapshot for its followers. The log is not compacted beyond it meanwhile, because
   * any later snapshot for the store is encoded after it.
   */
  offerSnapshot(): void {
    if (this.#encoder.has("send")) return;
    const { replica, out } = this.#options;
    const { applied: index } = replica;
    this.#encoder.begin("send", stateText(captureState(replica)), (encoded) =>
      out.raft({ kind: "snapshot", index, ...encoded }),
    );
  }

  /** Takes a snapshot if one is due. An unmigrated store stays readable for its own release. */
  snapshotIfDue(): void {
    const { replica, consensus, out } = this.#options;
    const { applied, featureLevel } = replica;
    if (featureLevel < LOWEST_LEVEL || !this.#snapshots.isDue(applied)) return;
    const term = consensus.termAt(applied);
    assert(term !== null, `entry ${applied} was applied but is not in the log`);
    this.#snapshots.begin();
    this.#encoder.begin("store", stateText(captureState(replica)), ({ data }) => {
      out.effect({ kind: "snapshot", snapshot: { term, index: applied, data } });
    });
  }

  /** Compacts the log once a snapshot has been stored. */
  onSnapshotDone(index: LogIndex, isStored: boolean): void {
    this.#options.out.raft({ kind: "compact", index: this.#snapshots.end(index, isStored) });
  }

  /** Replaces the replica with a leader's snapshot. Returns the events after `publishedUpTo`. */
  install({ index, data }: Snapshot, publishedUpTo: LogIndex): readonly ClusterEvent[] {
    const { replica, codec } = this.#options;
    if (this.#encoder.has("store")) this.#snapshots.end(index, false);
    this.#encoder.cancel("store", "send", "compare");
    this.#comparison.replaced();
    restoreReplica(replica, codec.decodeState(data));
    const { applied, outbox } = replica;
    assert(
      applied === index,
      `the snapshot for entry ${index} holds the state at entry ${applied}`,
    );
    this.#snapshots.installed(index);
    return outbox.filter((event) => event.index > publishedUpTo);
  }

  // Comparison of replicas: see replica-comparison.ts.

  compare(): void {
    const { replica } = this.#options;
    const { applied: index, featureLevel } = replica;
    if (featureLevel < LOWEST_LEVEL || !this.#comparison.isDue(index)) return;
    const pieces = stateText(comparableState(captureState(replica)));
    this.#encoder.begin("compare", pieces, ({ checksum: digest }) => {
      this.#comparison.made({ index, digest });
      this.#sendDigest();
    });
  }

  onLeader(): void {
    this.#encoder.cancel("send");
    this.#comparison.leaderChanged();
    this.#sendDigest();
  }

  onDigest(packet: Extract<Packet, { readonly kind: "digest" }>): void {
    this.#comparison.note(packet.from, packet);
  }

  #sendDigest(): void {
    const { config, store, observations, out } = this.#options;
    const { leader } = observations.raft;
    const { own } = this.#comparison;
    if (own === null || leader === null || leader === config.node) return;
    const head = store.head(store.clusterUuid!, leader);
    out.send(leader, { ...head, kind: "digest", from: config.node, ...own });
  }

  /**
   * Leader only: repairs nodes whose state differs from the majority's. Returns an alarm to
   * propose, or null.
   */
  repairDivergence({ wallMs }: Time): Command | null {
    const { config, store, consensus, out } = this.#options;
    const difference = this.#comparison.find(store.electorate.voters);
    if (difference === null) return null;
    const { nodes, healthy, index, isNew } = difference;
    const isWrong = nodes.includes(config.node);
    // Raft accepts no proposals during a transfer, so choose only a node that is up to date
    if (isWrong) consensus.transferLeadership(healthy);
    else for (const node of nodes) out.raft({ kind: "differs", node });
    if (!isNew) return null;
    const message = differenceText(difference);
    out.log("error", message, { index });
    if (isWrong) return null; // the next leader raises the event
    return {
      kind: "alarm",
      atMs: wallMs,
      requestId: `differs-${nodes.join(", ")}-${index}`,
      ...ownAlarm("quorum.replica-differed", { index: String(index) }),
      severity: "error",
      node: nodes[0]!,
      resource: null,
      message,
    };
  }
}

function differenceText({
  nodes,
  healthy,
  index,
}: {
  readonly nodes: readonly NodeName[];
  readonly healthy: readonly NodeName[];
  readonly index: LogIndex;
}): string {
  return (
    `${nodes.join(", ")}: the replicated state differs from that of ${healthy.join(", ")} at entry ${index} ` +
    "and will be fetched again. Check the machine for faulty memory"
  );
}
