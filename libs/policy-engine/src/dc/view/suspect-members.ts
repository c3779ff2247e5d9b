/**
 * Handles members that are unresponsive but not yet declared lost: checks their power, raises
 * events, and tells the scheduler which nodes to avoid. An instance lasts for one leadership term.
 */
import type { Authority, NodeName, Time } from "@quorate/core";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Command, Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import type { Liveness, Suspect } from "../../liveness/liveness.ts";
import { holdsFencing } from "../../fence-state/drill-hold.ts";
import { PowerChecks } from "../fencing/query-suspect-power-state.ts";
import type { RecentChecks } from "../fencing/recent-checks.ts";
import { UnresponsiveNodes } from "./unresponsive-nodes.ts";
import { SuspectEvents } from "./suspect-events.ts";

export interface SuspectMembersOptions {
  readonly node: NodeName;
  /** Identifies this DC's leadership term. */
  readonly name: string;
  readonly replica: Replica;
  readonly liveness: Liveness;
  readonly recentChecks: RecentChecks;
  readonly emit: (effect: DcEffect) => void;
}

export class SuspectMembers {
  readonly unresponsive: UnresponsiveNodes = new UnresponsiveNodes();
  readonly #options: SuspectMembersOptions;
  readonly #checks: PowerChecks;
  readonly #events: SuspectEvents;

  constructor(options: SuspectMembersOptions) {
    this.#options = options;
    this.#checks = new PowerChecks(options);
    this.#events = new SuspectEvents(options);
  }

  /** The members that can be given work, such as driving a fence device. */
  get responsive(): readonly NodeName[] {
    const members = this.#options.replica.view.members.map(({ node }) => node);
    return members.filter((node) => !this.unresponsive.has(node));
  }

  /**
   * Updates the set of unresponsive members. Returns the reason for a new scheduler run, or null.
   * An executor must write to disk before it accepts a new DC, so one of the `unclaimed` cannot
   * answer while its disk is stalled.
   */
  update(report: MembershipReport, unclaimed: readonly NodeName[], time: Time): string | null {
    const { node: self, replica, liveness, emit } = this.#options;
    for (const effect of this.#events.update(this.#silent, report, time)) emit(effect);
    const nodes = replica.view.members
      .flatMap(({ node }) => (node === self ? [] : (liveness.of(node) ?? [])))
      .filter((one) => one.isUnresponsive || (one.isWaitingForDisk && unclaimed.includes(one.node)))
      // The view that removes a node is the better reason for the scheduler to run
      .filter(({ node }) => this.unresponsive.has(node) || !liveness.isCondemned(node));
    // A suspicion also ends if the node has rebooted. Its history is outdated until it is admitted
    const possiblyRebooted = replica.view.members.filter(({ node, bootId }) => {
      // A round trip with its executor also shows that the boot is the same
      if (liveness.of(node) === null && !unclaimed.includes(node)) return false;
      const peer = report.peers.find((one) => one.node === node);
      return (
        this.unresponsive.has(node) && (peer?.state === "suspected" || peer?.bootId !== bootId)
      );
    });
    const names = new Set([...nodes, ...possiblyRebooted].map(({ node }) => node));
    return this.unresponsive.update([...names].toSorted(), unclaimed);
  }

  checkPower(authority: Authority, devicesInUse: ReadonlySet<string>, time: Time): void {
    const suspects = this.#silent;
    const members = suspects.length === 0 ? [] : this.responsive;
    const context = { suspects, authority, members, devicesInUse };
    for (const effect of this.#checks.advance(context, time)) this.#options.emit(effect);
  }

  /** Handles the reply to a power check. Returns true if it ended the wait for a node. */
  onFenceReply(reply: FenceReply, time: Time): boolean {
    const { liveness } = this.#options;
    const off = this.#checks.onReply(reply, time);
    if (off === null || liveness.of(off.node)?.episode !== off.episode) return false;
    liveness.setEvidence(off.node, `powered off according to ${off.devices}`);
    return true;
  }

  onAttribute(change: Extract<Command, { kind: "attribute" }>, time: Time): void {
    const command = this.#events.onAttribute(change, time);
    if (command !== null) this.#options.emit({ kind: "propose", command });
  }

  /** The target of a drill is left out: it is expected to be silent, and its outlet to be off. */
  get #silent(): readonly Suspect[] {
    const { liveness, replica } = this.#options;
    const drill = replica.drills.current;
    const isDrilled = (node: NodeName): boolean =>
      drill?.target === node && holdsFencing(drill, node);
    return liveness.suspects.filter(
      ({ node, symptom }) => symptom === "silent" && !isDrilled(node),
    );
  }
}
