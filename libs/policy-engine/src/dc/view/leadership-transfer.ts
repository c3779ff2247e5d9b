/**
 * When a DC lets somebody else lead, who can do what it cannot.
 *
 * - No view of its own making leaves a DC out. So one that cannot command its own node, or most of
 *   the others, or whose fencing came to nothing, asks another to lead; asked for again, and of
 *   another, for as long as nobody has taken over.
 * - One that does not reach a single node which others hear: see unreachable-executors.ts.
 * - One that is to fence a node, and would wait for what a third one tells, whom others hear.
 * - One that is to leave the cluster, if a node stays: nobody is let out of the view by itself.
 *
 * A node whose services are just starting is waited for: nobody can command it yet.
 */
import type { BootId, NodeName, SessionId, Time } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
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

/** Time for the next leader to take over, and for a record to be applied. */
const TRANSFER_TIMEOUT_MS = 3_000;
/** As long as that one node is spared. */
const SPARED_MS = 3 * TRANSFER_TIMEOUT_MS;
/** Longer than membership may be away for a restart that it announced. */
const STARTING_MS = 20_000;

export interface LeadershipTransferOptions {
  /** Life of this policy-engine. */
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
  /** This node was condemned: it must be fenced by somebody else. */
  readonly mustBeFenced: boolean;
  /** This node is to leave, and nothing runs there any more. */
  readonly leaves: boolean;
  /** Nodes that this DC cannot command. */
  readonly uncommandable: ReadonlyMap<NodeName, string>;
  /** Nodes that work, and are not reached from here: most of all. */
  readonly unreached: readonly NodeName[];
  /** Nodes whose history this DC lacks, while a lost one waits to be fenced. */
  readonly missing: readonly NodeName[];
}

interface Silence {
  readonly sinceMs: number;
  notedAtMs: number;
  /** When its services were last seen to be starting: the executor answers a moment later. */
  startingAtMs: number;
}

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;
  /** When somebody else was last asked to lead, and how often. */
  #asked: { readonly atMs: number; readonly times: number } | null = null;
  /** Nodes that are spared while somebody else is to take over. */
  readonly #silences = new Map<NodeName, Silence>();
  /** When this DC first had a reason to let another node lead. */
  #unableSinceMs: number | null = null;
  #notes = 0;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
  }

  /** Returns the nodes that cannot be commanded and are to be taken for lost. */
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

  #transferToAnyPeer(input: LeadershipTransferInput, time: Time): void {
    const { report, leaves, uncommandable, unreached } = input;
    const { witnesses = [] } = this.#options.rules;
    const able = report.peers
      .filter(({ state, mutual }) => state === "alive" && mutual)
      .filter(({ progress }) => progress?.diskWaitMs === undefined)
      .filter(({ node }) => !uncommandable.has(node) && !witnesses.includes(node));
    const staying = able.filter(({ node }) => this.#stays(node));
    // Two nodes that are both to be fenced would otherwise pass the leadership back and forth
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
      "executors that work do not answer this DC: " +
      "nobody is taken for lost, and another node is to lead";
    const fields = { nodes: unreached.join(" ") };
    this.#options.emit({ kind: "log", level: "error", message, fields });
  }

  /** Its executor may still answer in time: what must not wait is the fencing. */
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

  /** Who has left, or is about to, would lead only to hand over again. */
  #stays(node: NodeName): boolean {
    const { view, cib } = this.#options.replica;
    return view.members.some((member) => member.node === node) && !isAskedToLeave(cib, node);
  }

  #isToBeFenced(node: NodeName, bootId: BootId | null): boolean {
    return bootId !== null && hasFenceIntent(this.#options.replica, { node, bootId });
  }

  /** False when there is nobody to ask, or somebody was asked just now. */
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
    };
    const silentMs = time.nowMs - silence.sinceMs;
    if (isStarting(peer)) silence.startingAtMs = time.nowMs;
    if (time.nowMs - silence.startingAtMs < TRANSFER_TIMEOUT_MS && silentMs <= STARTING_MS) {
      this.#silences.set(node, silence);
      return true;
    }
    if (silentMs > SPARED_MS) return false;
    if (!mayBeReached(peer, rules)) return false;
    const able = successorsFor(report, peer, uncommandable);
    // Another DC did not reach it either, or nobody can do better
    if (able.length === 0 || (known === undefined && replica.unreached.has(node))) return false;
    this.#silences.set(node, silence);
    const staying = able.filter((name) => this.#stays(name));
    if (replica.unreached.has(node)) this.#ask(staying.length > 0 ? staying : able, time);
    else this.#note(unreachedNote, node, silence, { report, time });
    return true;
  }

  /** The log says that a node is not reached, and it is: the next silence is another one. */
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
