/**
 * Decides when the DC transfers leadership to a better-placed node. A DC never removes itself from
 * the view, so it hands over in these cases:
 *
 * - The DC cannot command its own executor or most other executors, or must itself be fenced. The
 *   peers are tried in turn until one takes over.
 * - The DC cannot reach a node that other nodes can reach: see unreachable-executors.ts.
 * - A fencing is waiting for the operation history of a third node that only other nodes can reach.
 * - The DC is leaving the cluster, and another node stays.
 *
 * A node whose services are still starting causes no transfer, because no DC could command that
 * node yet.
 */
import type { BootId, NodeName, SessionId, Time } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { DcEffect } from "../../io/effects.ts";
import { type Replica, hasFenceIntent } from "@quorate/replica";
import { isAskedToLeave } from "../../state-queries/leave-request.ts";
import {
  isStarting,
  mayBeReached,
  reachedNote,
  successorsFor,
  unreachedNote,
} from "./unreachable-executors.ts";

/** The time allowed for the next leader to take over, and for a log entry to be applied. */
const TRANSFER_TIMEOUT_MS = 3_000;
/**
 * How long an unreachable node is kept from being declared lost, so that a leadership transfer can
 * be tried first.
 */
const SPARED_MS = 3 * TRANSFER_TIMEOUT_MS;
/**
 * The time allowed for a node's services to start. This is longer than any restart that the
 * membership service may announce.
 */
const STARTING_MS = 20_000;

export interface LeadershipTransferOptions {
  /** Identifies this policy-engine process. */
  readonly session: SessionId;
  readonly replica: Replica;
  readonly rules: {
    readonly admitProgressMs: number;
    readonly witnesses?: readonly NodeName[];
  };
  readonly emit: (effect: DcEffect) => void;
}

export interface LeadershipTransferInput {
  readonly report: MembershipReport;
  /** True if this node has a fence intent, so another DC must fence it. */
  readonly mustBeFenced: boolean;
  /** True if this node is leaving the cluster and has stopped its resources. */
  readonly leaves: boolean;
  /** Nodes that this DC cannot command. */
  readonly uncommandable: ReadonlyMap<NodeName, string>;
  /**
   * Healthy nodes that this DC cannot reach. The list is empty unless such nodes are a majority of
   * the other members.
   */
  readonly unreached: readonly NodeName[];
  /** Nodes whose operation history this DC lacks while a fencing is pending. */
  readonly missing: readonly NodeName[];
}

interface Silence {
  readonly sinceMs: number;
  notedAtMs: number;
  /**
   * When the node's services were last seen starting. The node's executor should answer shortly
   * afterwards.
   */
  startingAtMs: number;
  /** When a transfer last had to wait for a possible successor whose services were starting. */
  deferredAtMs: number;
}

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;
  /** The time of the last transfer attempt, and the number of earlier attempts. */
  #asked: { readonly atMs: number; readonly times: number } | null = null;
  /** Unreachable nodes that are not declared lost while a transfer is attempted. */
  readonly #silences = new Map<NodeName, Silence>();
  /** When this DC first had a reason to let another node lead. */
  #unableSinceMs: number | null = null;
  #notes = 0;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
  }

  /** Returns the unresponsive nodes that should be declared lost. */
  consider(input: LeadershipTransferInput, time: Time): ReadonlyMap<NodeName, string> {
    const { report, mustBeFenced, leaves, uncommandable, unreached } = input;
    const isUnable =
      mustBeFenced || leaves || uncommandable.has(report.node) || unreached.length > 0;
    if (isUnable) this.#transferToAnyPeer(input, time);
    else this.#transferToConnectedPeer(input, time);
    this.#noteReached(input, time);
    const lost = [...uncommandable].filter(([node]) => !this.#isSpared(node, input, time));
    return new Map(lost);
  }

  /**
   * True if another peer may be able to lead and to reach `unreached` once its services have
   * started. While its membership service is down, nothing is known about its connections.
   */
  hasStartingSuccessor({ peers }: MembershipReport, unreached: PeerReport): boolean {
    const { witnesses = [] } = this.#options.rules;
    const excluded = [unreached.node, ...unreached.suspectedBy, ...witnesses];
    return peers.some((peer) => !excluded.includes(peer.node) && isStarting(peer));
  }

  #transferToAnyPeer(input: LeadershipTransferInput, time: Time): void {
    const { report, leaves, uncommandable, unreached } = input;
    const { witnesses = [] } = this.#options.rules;
    const able = report.peers
      .filter(({ state, mutual }) => state === "alive" && mutual)
      .filter(({ progress }) => progress?.diskWaitMs === undefined)
      .filter(({ node }) => !uncommandable.has(node) && !witnesses.includes(node));
    const staying = able.filter(({ node }) => this.#stays(node));
    // A DC that must be fenced at first skips successors that must be fenced too, so that two such
    // nodes do not pass leadership back and forth
    this.#unableSinceMs ??= time.nowMs;
    const isEarly = input.mustBeFenced && time.nowMs - this.#unableSinceMs < TRANSFER_TIMEOUT_MS;
    const others = able.filter(({ node, bootId }) => !isEarly || !this.#isToBeFenced(node, bootId));
    const chosen = leaves || staying.length > 0 ? staying : others;
    const asked = this.#ask(
      chosen.map(({ node }) => node),
      time,
    );
    if (!asked || unreached.length === 0) return;
    const message =
      "this DC cannot reach most of the healthy executors; " +
      "transferring leadership instead of fencing their nodes";
    const fields = { nodes: unreached.join(" ") };
    this.#options.emit({ kind: "log", level: "error", message, fields });
  }

  /**
   * Transfers leadership to a node that can reach a member whose operation history is missing, so
   * that a pending fencing can proceed.
   */
  #transferToConnectedPeer(
    { report, uncommandable, missing }: LeadershipTransferInput,
    time: Time,
  ): void {
    const { rules } = this.#options;
    for (const peer of report.peers) {
      if (!missing.includes(peer.node) || peer.mutual || !mayBeReached(peer, rules)) continue;
      const able = successorsFor(report, peer, uncommandable).filter(
        (node) => this.#stays(node) && rules.witnesses?.includes(node) !== true,
      );
      if (this.#ask(able, time)) return;
    }
  }

  /**
   * False for a node that has left or is leaving the cluster. As the DC, such a node would only
   * transfer leadership again.
   */
  #stays(node: NodeName): boolean {
    const { view, cib } = this.#options.replica;
    return view.members.some((member) => member.node === node) && !isAskedToLeave(cib, node);
  }

  #isToBeFenced(node: NodeName, bootId: BootId | null): boolean {
    return bootId !== null && hasFenceIntent(this.#options.replica, { node, bootId });
  }

  /** Requests a transfer. Returns false if there is no candidate or a transfer is in progress. */
  #ask(able: readonly NodeName[], { nowMs }: Time): boolean {
    if (able.length === 0) return false;
    if (this.#asked !== null && nowMs - this.#asked.atMs < TRANSFER_TIMEOUT_MS) return false;
    const times = this.#asked === null ? 0 : this.#asked.times + 1;
    this.#asked = { atMs: nowMs, times };
    this.#options.emit({ kind: "transferLeadership", to: able[times % able.length]! });
    return true;
  }

  #isSpared(
    node: NodeName,
    { report, uncommandable }: LeadershipTransferInput,
    time: Time,
  ): boolean {
    const { replica, rules } = this.#options;
    const peer = report.peers.find((one) => one.node === node);
    if (peer === undefined) return false;
    const known = this.#silences.get(node);
    const silence = known ?? {
      sinceMs: time.nowMs,
      notedAtMs: Number.NEGATIVE_INFINITY,
      startingAtMs: Number.NEGATIVE_INFINITY,
      deferredAtMs: Number.NEGATIVE_INFINITY,
    };
    const silentMs = time.nowMs - silence.sinceMs;
    if (isStarting(peer)) silence.startingAtMs = time.nowMs;
    if (time.nowMs - silence.startingAtMs < TRANSFER_TIMEOUT_MS && silentMs <= STARTING_MS) {
      this.#silences.set(node, silence);
      return true;
    }
    if (!mayBeReached(peer, rules)) return false;
    // A previous DC could not reach the node either
    if (known === undefined && replica.unreached.has(node)) return false;
    const able = successorsFor(report, peer, uncommandable);
    if (able.length === 0 && silentMs <= STARTING_MS && this.hasStartingSuccessor(report, peer))
      silence.deferredAtMs = time.nowMs;
    const sinceDeferredMs = time.nowMs - silence.deferredAtMs;
    if (Math.min(silentMs, sinceDeferredMs) > SPARED_MS) return false;
    // A membership service that has just started needs a moment to reach all its peers
    const mayBeBridged =
      sinceDeferredMs < TRANSFER_TIMEOUT_MS || successorsFor(report, peer, new Map()).length > 0;
    if (!mayBeBridged) return false;
    this.#silences.set(node, silence);
    // The better-connected nodes cannot lead yet, for example while their executors restart
    if (able.length === 0) return true;
    const staying = able.filter((name) => this.#stays(name));
    if (replica.unreached.has(node)) this.#ask(staying.length > 0 ? staying : able, time);
    else this.#note(unreachedNote, node, silence, { report, time });
    return true;
  }

  /**
   * Removes nodes that answer again from `replica.unreached`, so that a later outage can cause
   * another leadership transfer.
   */
  #noteReached({ report, uncommandable }: LeadershipTransferInput, time: Time): void {
    for (const [node, silence] of this.#silences) {
      if (uncommandable.has(node)) continue;
      if (!this.#options.replica.unreached.has(node)) this.#silences.delete(node);
      else this.#note(reachedNote, node, silence, { report, time });
    }
  }

  #note(
    make: typeof reachedNote,
    node: NodeName,
    silence: Silence,
    { report, time }: { readonly report: MembershipReport; readonly time: Time },
  ): void {
    if (time.nowMs - silence.notedAtMs < TRANSFER_TIMEOUT_MS) return;
    silence.notedAtMs = time.nowMs;
    this.#notes += 1;
    const requestId = `${this.#options.session}/reach/${this.#notes}/${node}/${time.wallMs}`;
    const command = make({ dc: report.node, node, requestId, atMs: time.wallMs });
    this.#options.emit({ kind: "propose", command });
  }
}
