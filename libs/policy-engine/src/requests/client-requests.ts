/**
 * Handles client requests. Writes are forwarded to the leader, which commits either the command or
 * a rejection. Reads wait until this node has applied everything that the cluster has committed.
 */
import {
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  type Time,
  isQuorateError,
} from "@quorate/core";
import type { Ready } from "@quorate/raft";
import type { RaftDriver } from "../consensus/raft-driver.ts";
import type { CommandCodec } from "../io/engine-io.ts";
import type { EngineConfig } from "../io/engine-config.ts";
import type { MemberChanges } from "./member-changes.ts";
import { membersOf } from "../consensus/member-identity.ts";
import type { LocalStore } from "../consensus/local-store.ts";
import type { PeerStores } from "../consensus/peer-store-id-tracker.ts";
import { doubtAboutBoot, isOtherMachine, runningBoots } from "../node-state/new-boot.ts";
import type { Packet } from "../io/packet.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import { type Command, type CommandOutcome, type Replica, cleanupRefusal } from "@quorate/replica";
import { failedLinks } from "../node-state/link-faults.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { Liveness } from "../liveness/liveness.ts";
import { type RecentContacts, refusedConfirmation } from "../liveness/fence-confirmation-guard.ts";
import { isPartOfLeaving } from "../migration/leave-requests.ts";
import type { LevelMigration } from "../migration/level-migration.ts";
import type { PeerLevels } from "../migration/peer-levels.ts";
import { PendingReads } from "./pending-reads.ts";
import { withLeavingBoot, withRunningBoots, withoutForeignBoot } from "./cluster-stop-request.ts";
import { refusalOf } from "./rejection-entry.ts";
import type { RequestCommand } from "../io/request-command.ts";
import { PendingRequests } from "./pending-requests.ts";

export interface ClientRequestsOptions {
  readonly config: Pick<EngineConfig, "node" | "requestTimeoutMs">;
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: RaftDriver;
  readonly observations: Readonly<LocalObservations>;
  readonly levels: PeerLevels;
  readonly migration: Pick<LevelMigration, "isOperating" | "obstacle">;
  readonly contacts: RecentContacts;
  readonly stores: Pick<PeerStores, "of">;
  readonly liveness: Pick<Liveness, "of" | "setEvidence">;
  readonly members: MemberChanges;
  readonly seed: number;
  readonly out: StepOutput;
  /**
   * True if this node is the DC, which implies that the node has committed an entry in its current
   * term.
   */
  readonly isDc: () => boolean;
  readonly twoNode: {
    /** The other node, or null if two-node mode is not active. */
    readonly peer: NodeName | null;
    /**
     * Takes a confirmation that the peer is off, which no majority can commit. Returns the reason
     * to reject the confirmation, or null.
     */
    confirm(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): string | null;
  };
}

/** A request must fit into one bus message, which holds 1 MiB. */
const REQUEST_BYTES_MAX = 768 * 1024;
/**
 * The size limit for `initialCib`, leaving room for the other fields of the log command that
 * carries the CIB.
 */
export const INITIAL_CIB_BYTES_MAX: number = REQUEST_BYTES_MAX - 4 * 1024;

export class ClientRequests {
  readonly #options: ClientRequestsOptions;
  readonly #requests: PendingRequests;
  readonly #readers: PendingReads;

  constructor(options: ClientRequestsOptions) {
    const { config, seed } = options;
    this.#options = options;
    this.#requests = new PendingRequests(config.requestTimeoutMs);
    this.#readers = new PendingReads(config.requestTimeoutMs, seed);
  }

  get hasPending(): boolean {
    return this.#requests.size + this.#readers.size > 0;
  }

  /**
   * Accepts a client's write. If this node is not a member, `outsideWhy` holds the reason and the
   * write is rejected.
   */
  take(requestId: string, command: RequestCommand, outsideWhy: string, time: Time): void {
    const { out } = this.#options;
    const error = this.#encodingError(command) ?? this.#dangerousIf(this.#whyNot(command, time));
    if (error !== null) return out.refuse(requestId, error);
    if (command.kind === "cursor") return this.#forwardCursor(requestId, command, time);
    if (outsideWhy !== "")
      return out.refuse(requestId, { code: "QUORATE_UNSAFE", message: outsideWhy });
    const { observations } = this.#options;
    const refused = command.kind === "fenceConfirmed" ? this.#confirmAlone(command, time) : null;
    if (refused !== null)
      return out.refuse(requestId, { code: "QUORATE_UNSAFE", message: refused });
    this.add(requestId, withLeavingBoot(command, observations.report), time.nowMs);
    this.forwardDue(time);
  }

  /** One of two nodes needs no failover if it has a leader together with the peer's new machine. */
  #confirmAlone(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): string | null {
    const { twoNode, observations } = this.#options;
    const canCommit = observations.raft.leader !== null && this.#isOtherMachine(command.target);
    return canCommit ? null : twoNode.confirm(command, time);
  }

  /** True if the machine that answers under the name is not the one that may run resources. */
  #isOtherMachine(node: NodeName): boolean {
    const { replica, observations } = this.#options;
    const running = observations.report === null ? [] : runningBoots(observations.report);
    return running.some((boot) => boot.node === node && isOtherMachine(replica, boot));
  }

  /**
   * Queues a command, which is forwarded to the leader repeatedly until this node has applied it.
   */
  add(requestId: string, command: Command, nowMs: MonotonicMs): void {
    this.#requests.add(requestId, command, nowMs);
  }

  /** Until the cluster is migrated, requests wait, except those with which a node leaves. */
  forwardDue(time: Time): void {
    const { observations, migration } = this.#options;
    const maySend = (command: Command): boolean =>
      (migration.isOperating || isPartOfLeaving(command)) &&
      this.#unknownToLeader(command) === null;
    const { leader } = observations.raft;
    const peer = observations.report?.peers.find(({ node }) => node === leader);
    const hasFailedLink = peer?.state === "alive" && failedLinks(peer) > 0;
    this.forward(this.#requests.due(time.nowMs, leader, maySend, hasFailedLink), time);
  }

  /** Fails the writes and reads that have timed out. */
  expire({ nowMs }: Time): void {
    const { config, out } = this.#options;
    const within = `within ${config.requestTimeoutMs} ms`;
    for (const requestId of this.#requests.expire(nowMs)) {
      const message = `no majority committed the change ${within}; it may still be applied later`;
      out.refuse(requestId, { code: "QUORATE_NO_QUORUM", message });
    }
    for (const requestId of this.#readers.expire(nowMs)) {
      const message = `no majority confirmed the read ${within}; this node's data may be stale`;
      out.refuse(requestId, { code: "QUORATE_NO_QUORUM", message });
    }
  }

  /**
   * Marks a request as applied. Returns false if no client on this node is waiting for the request.
   */
  markApplied(requestId: string): boolean {
    return this.#requests.done(requestId);
  }

  /** Answers the pending requests whose entries are covered by an installed snapshot. */
  settle(index: LogIndex): void {
    const { replica, out } = this.#options;
    for (const requestId of this.#requests.settled(replica.requests)) {
      const error = replica.requests.get(requestId) ?? null;
      out.answer(requestId, { index, error, events: [] });
    }
  }

  // Reads.

  /**
   * Starts a linearizable read. If this node is not a member, `outsideWhy` holds the reason and the
   * read is rejected.
   */
  read(requestId: string, outsideWhy: string, nowMs: MonotonicMs): void {
    const { out } = this.#options;
    if (outsideWhy) return out.refuse(requestId, { code: "QUORATE_UNSAFE", message: outsideWhy });
    this.#readers.add(requestId, nowMs);
    this.askToRead(nowMs);
  }

  askToRead(nowMs: MonotonicMs): void {
    const id = this.#readers.due(nowMs);
    if (id !== null) this.#options.out.raft({ kind: "read", id });
  }

  answerReads({ reads }: Ready): void {
    const { replica, out } = this.#options;
    for (const read of reads) this.#readers.answered(read);
    for (const requestId of this.#readers.ready(replica.applied))
      out.done(requestId, replica.applied);
  }

  // Forwarding to the leader, and the checks that the leader makes.

  forward(commands: readonly Command[], time: Time): void {
    const { config, codec, store, observations, out } = this.#options;
    if (commands.length === 0 || store.clusterUuid === null) return;
    const { node } = config;
    const { role, leader } = observations.raft;
    if (role === "leader") {
      const checked = commands.map((command) => this.#checked(command, node, time));
      const data = checked.flatMap((command) => (command === null ? [] : [codec.encode(command)]));
      if (data.length > 0) out.raft({ kind: "propose", data });
      return;
    }
    if (leader === null) return;
    for (const data of inMessages(commands.map((command) => codec.encode(command)))) {
      const head = store.head(store.clusterUuid, leader);
      out.send(leader, { ...head, kind: "propose", from: node, data });
    }
  }

  /**
   * Proposes the commands that a follower has forwarded. An accepted command is proposed exactly as
   * received, without re-encoding.
   */
  acceptForwarded({ from, data }: Extract<Packet, { readonly kind: "propose" }>, time: Time): void {
    const { codec, out } = this.#options;
    const checked = data.flatMap((bytes) => {
      const command = codec.peek?.(bytes) ?? codec.decode(bytes);
      const safe = this.#checked(command, from, time);
      if (safe === null) return [];
      return [safe === command ? bytes : codec.encode(safe)];
    });
    if (checked.length > 0) out.raft({ kind: "propose", data: checked });
  }

  /**
   * Forwards a notifier's delivery cursor to the leader once, without retries. If the cursor is
   * lost, some events are delivered twice, but no event is lost.
   */
  #forwardCursor(requestId: string, command: Command, time: Time): void {
    const { observations, out } = this.#options;
    const hasLeader = observations.raft.leader !== null;
    this.forward(hasLeader ? [command] : [], time);
    if (hasLeader) return out.done(requestId, 0);
    const message = "there is no leader to store the cursor";
    out.refuse(requestId, { code: "QUORATE_NO_QUORUM", message });
  }

  /**
   * Returns the command that the leader should commit. A rejection is committed too, as the
   * client's answer. Returns null to drop the command for now; the client's node will resend the
   * command.
   */
  #checked(command: Command, askedOn: NodeName, time: Time): Command | null {
    const { config, store, levels, replica, migration } = this.#options;
    if (!migration.isOperating && !isPartOfLeaving(command)) return null;
    if (command.kind === "members") return this.#decideMembers(command, time);
    if (command.kind === "featureLevel") {
      if (command.level <= replica.featureLevel) return command;
      // A learner applies the log too, and would stop at this entry
      const { voters, learners } = store.electorate;
      const others = [...voters, ...learners].filter((name) => name !== config.node);
      const refused = levels.objection(command.level, others);
      return refused === null ? command : refusalOf(command, refused);
    }
    if (command.kind === "document")
      return withRunningBoots(command, this.#options.observations.report);
    if (command.kind === "cleanup") {
      const refused = cleanupRefusal(replica, command);
      return refused === null ? command : refusalOf(command, refused);
    }
    if (command.kind === "attribute") {
      const seen = this.#options.stores.of(command.node, time.nowMs);
      // The node's own request may arrive before the first heartbeat of its boot
      const isOwn = command.node === askedOn || command.node === config.node;
      const { report } = this.#options.observations;
      const heard = { report, store: seen ?? (isOwn ? "known" : null) };
      return withoutForeignBoot(command, replica, heard);
    }
    if (command.kind !== "fenceConfirmed") return command;
    const danger = this.#dangerOf(command, askedOn, time);
    if (danger !== null) return refusedConfirmation(command, danger);
    const { liveness } = this.#options;
    const { condition, bootId = null } = replica.nodes.get(command.target) ?? {};
    if (bootId !== null && this.#isOtherMachine(command.target)) return { ...command, bootId };
    if (condition !== "member" || liveness.of(command.target)?.symptom !== "silent") return command;
    // Only a node that was declared lost can be confirmed off. End the wait for the node, so that
    // the DC has declared it lost by the time the request is resent
    liveness.setEvidence(command.target, `powered off according to ${command.by}`);
    return null;
  }

  /**
   * Decides on a membership change, but only after this leader has committed an entry in its own
   * term. Until then the leader may not know of the last membership change, and two concurrent
   * changes could create two majorities.
   */
  #decideMembers(command: Extract<Command, { kind: "members" }>, { nowMs }: Time): Command | null {
    const { config, store, consensus, observations, replica, isDc } = this.#options;
    if (!isDc()) return null;
    const { node } = command;
    const peer = observations.report?.peers.find((one) => one.node === node);
    const bootId = peer?.bootId ?? null;
    const known = {
      replica,
      members: membersOf(store.identity) ?? {},
      isAnswering: node === config.node || consensus.isUpToDate(node),
      doubt: doubtAboutBoot(replica, peer ?? { node, bootId }, "other"),
      isInKnownBoot: peer?.state === "alive" && bootId === replica.nodes.get(node)?.bootId,
      isTwoNode: this.#options.twoNode.peer !== null,
    };
    return this.#options.members.decide(command, known, nowMs);
  }

  // Checks that reject a request at once.

  /**
   * Rejects a command that cannot be encoded or sent. Such a command would crash this process, and
   * then every leader that received the command.
   */
  #encodingError(command: RequestCommand): CommandOutcome["error"] {
    // check the size before encoding, since the codec has its own limit
    const least = command.kind === "cib" ? command.operation.xml.length : 0;
    if (least > REQUEST_BYTES_MAX) return tooLarge(command, least);
    try {
      const { byteLength } = this.#options.codec.encode(command);
      return byteLength > REQUEST_BYTES_MAX ? tooLarge(command, byteLength) : null;
    } catch (error) {
      if (isQuorateError(error) && error.code === "QUORATE_WIRE_INVALID")
        return { code: error.code, message: error.message };
      throw error;
    }
  }

  #dangerousIf(message: string | null): CommandOutcome["error"] {
    return message === null ? null : { code: "QUORATE_UNSAFE", message };
  }

  #whyNot(command: Command, time: Time): string | null {
    const { obstacle } = this.#options.migration;
    if (obstacle !== "" && !isPartOfLeaving(command)) return obstacle;
    return (
      this.#dangerOf(command, this.#options.config.node, time) ?? this.#unknownToLeader(command)
    );
  }

  /**
   * Returns the reason why this node rejects a manual fence confirmation, or null if the node has
   * no objection.
   */
  #dangerOf(command: Command, askedOn: NodeName, { nowMs }: Time): string | null {
    if (command.kind !== "fenceConfirmed" || command.refused !== undefined) return null;
    if (this.#isOtherMachine(command.target)) return null;
    const { observations, contacts } = this.#options;
    const observer = { report: observations.report, leads: observations.leads };
    return contacts.objection({ target: command.target, askedOn }, observer, nowMs);
  }

  /**
   * Returns an error message if the leader's version is too old for the command, otherwise null.
   */
  #unknownToLeader(command: Command): string | null {
    const { observations, levels } = this.#options;
    const { leader, role } = observations.raft;
    if (role === "leader" || leader === null) return null;
    return command.kind === "featureLevel" ? levels.objection(command.level, [leader]) : null;
  }
}

function tooLarge({ kind }: RequestCommand, bytes: number): CommandOutcome["error"] {
  const message = `the change is too large: ${bytes} bytes, and the limit is ${REQUEST_BYTES_MAX}`;
  return { code: kind === "cib" ? "QUORATE_CIB_INVALID" : "QUORATE_WIRE_INVALID", message };
}

/**
 * Packs commands into as few bus messages as possible. No single command is larger than a message.
 */
function inMessages(encoded: readonly Uint8Array[]): Uint8Array[][] {
  const messages: Uint8Array[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const one of encoded) {
    bytes += one.byteLength;
    if (bytes <= REQUEST_BYTES_MAX) messages.at(-1)!.push(one);
    else {
      messages.push([one]);
      bytes = one.byteLength;
    }
  }
  return messages;
}
