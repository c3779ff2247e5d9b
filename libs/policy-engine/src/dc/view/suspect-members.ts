/**
 * Handles members that are unresponsive but not yet declared lost: checks their power, raises
 * events, and tells the scheduler which nodes to avoid. pause-allowances.ts decides how long the DC
 * waits for each node. An instance of this class lasts for one leadership term.
 */
import type { Authority, NodeName, Time } from "@quorate/core";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { DcEffect } from "../../io/effects.ts";
import { PowerChecks, type RecentChecks } from "../fencing/query-suspect-power-state.ts";
import type { Command, LostNode, Replica } from "@quorate/replica";
import type { Executors } from "../transition/executors.ts";
import { UnresponsiveNodes } from "../transition/unresponsive-nodes.ts";
import type { PauseAllowances } from "../../liveness/pause-allowances.ts";
import { secondsText } from "../../liveness/format-seconds.ts";
import { SuspectEvents } from "./suspect-events.ts";

export interface SuspectMembersOptions {
  readonly node: NodeName;
  /** Identifies this DC's leadership term. */
  readonly name: string;
  readonly replica: Replica;
  readonly allowances: PauseAllowances;
  readonly recentChecks: RecentChecks;
  readonly executors: Pick<Executors, "links" | "uncommandable" | "unclaimed">;
  readonly emit: (effect: DcEffect) => void;
}

type Reasons = ReadonlyMap<NodeName, string>;

export class SuspectMembers {
  readonly unresponsive: UnresponsiveNodes;
  readonly #options: SuspectMembersOptions;
  readonly #checks: PowerChecks;
  readonly #events: SuspectEvents;

  constructor(options: SuspectMembersOptions) {
    this.#options = options;
    this.unresponsive = new UnresponsiveNodes(options.replica);
    this.#checks = new PowerChecks(options);
    this.#events = new SuspectEvents(options);
  }

  /** The members that can be given work, such as driving a fence device. */
  get responsive(): readonly NodeName[] {
    const members = this.#options.replica.view.members.map(({ node }) => node);
    return members.filter((node) => !this.unresponsive.has(node));
  }

  /**
   * The nodes whose executors do not answer this DC but might answer another DC. Excludes nodes
   * with a stalled disk, and nodes that send no heartbeats.
   */
  get unreachable(): Reasons {
    const { node: self, executors, allowances } = this.#options;
    const { uncommandable } = executors;
    if (uncommandable.size === 0) return uncommandable;
    const isOwnFault = (node: NodeName): boolean =>
      node !== self && (allowances.isWaitingForDisk(node) || allowances.suspect(node) !== null);
    return new Map([...uncommandable].filter(([node]) => !isOwnFault(node)));
  }

  /**
   * Returns the nodes to declare lost because their executors do not answer. `givenUp` lists the
   * nodes in `unreachable` for which a leadership transfer would not help.
   */
  lostExecutors(givenUp: Reasons, report: MembershipReport, { nowMs }: Time): Reasons {
    const { executors, allowances } = this.#options;
    const lost = new Map<NodeName, string>();
    for (const node of executors.uncommandable.keys()) {
      const isDisk = allowances.isWaitingForDisk(node);
      const silentMs = executors.links.get(node)?.silentMs(nowMs) ?? 0;
      const reason = isDisk
        ? `its executor has waited for its data disk for ${secondsText(silentMs)}`
        : givenUp.get(node);
      if (reason !== undefined && !this.#isTolerated(node, report, nowMs)) lost.set(node, reason);
    }
    return lost;
  }

  /**
   * Updates the set of unresponsive members. Returns the reason for a new scheduler run, or null.
   * `gone` lists the nodes that are about to leave the view. Those nodes stay in the set until the
   * new view is committed, because a scheduler run may already be in progress.
   */
  update(report: MembershipReport, gone: readonly LostNode[], time: Time): string | null {
    const { node: self, executors, allowances, emit } = this.#options;
    const { suspects } = allowances;
    for (const command of this.#events.update(suspects, report, time))
      emit({ kind: "propose", command });
    const nodes = new Set([
      ...suspects.map(({ node }) => node),
      ...[...executors.uncommandable.keys()].filter((node) =>
        this.#isTolerated(node, report, time.nowMs),
      ),
      // An executor must write to disk before it accepts a new DC, so it cannot answer while its
      // disk is stalled
      ...executors.unclaimed.filter((node) => allowances.isWaitingForDisk(node)),
      ...gone.map(({ node }) => node).filter((node) => this.unresponsive.has(node)),
    ]);
    nodes.delete(self);
    return this.unresponsive.update([...nodes]);
  }

  checkPower(authority: Authority, devicesInUse: ReadonlySet<string>, time: Time): void {
    const { allowances, emit } = this.#options;
    const { suspects } = allowances;
    const members = suspects.length === 0 ? [] : this.responsive;
    const context = { suspects, authority, members, devicesInUse };
    for (const effect of this.#checks.advance(context, time)) emit(effect);
  }

  /**
   * Handles the reply to a power check. Returns true if the reply ended the wait for a suspected
   * node.
   */
  onFenceReply(reply: FenceReply, time: Time): boolean {
    const { allowances } = this.#options;
    const off = this.#checks.onReply(reply, time);
    if (off === null || allowances.suspect(off.node)?.episode !== off.episode) return false;
    allowances.endWait(off.node, `powered off according to ${off.devices}`);
    return true;
  }

  onAttribute(change: Extract<Command, { kind: "attribute" }>, time: Time): void {
    const command = this.#events.onAttribute(change, time);
    if (command !== null) this.#options.emit({ kind: "propose", command });
  }

  /**
   * True if the DC should keep waiting for the node. False once the node has rebooted, since its
   * resources are then gone anyway.
   */
  #isTolerated(node: NodeName, { peers }: MembershipReport, nowMs: number): boolean {
    const { replica, executors, allowances } = this.#options;
    const bootId = peers.find((peer) => peer.node === node)?.bootId ?? null;
    if (bootId !== null && bootId !== replica.nodes.get(node)?.bootId) return false;
    return allowances.toleratesExecutor(node, executors.links.get(node)?.silentMs(nowMs) ?? 0);
  }
}
