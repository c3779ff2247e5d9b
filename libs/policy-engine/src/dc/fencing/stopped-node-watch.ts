/**
 * Asks the fence devices about a stopped node whose resources wait for it, and that sends no
 * heartbeats. If the node is off, fencing harms nothing and frees the resources. An instance lasts
 * for one leadership term.
 */
import type { NodeName, Time } from "@quorate/core";
import { type FenceReply, isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import { plannedState } from "../../planning/plan-transition.ts";
import type { DcEffect } from "../../io/effects.ts";
import { schedulerInput } from "../../snapshot/scheduler-input.ts";
import { leftRunning, stoppedNodeFencing } from "../../node-state/stopped-nodes.ts";
import { type PowerCheckContext, PowerChecks } from "./query-suspect-power-state.ts";
import type { RecentChecks } from "./recent-checks.ts";

export interface StoppedNodeWatchOptions {
  readonly node: NodeName;
  /** Identifies this DC's leadership term. */
  readonly name: string;
  readonly replica: Replica;
  readonly recentChecks: RecentChecks;
  readonly emit: (effect: DcEffect) => void;
}

export class StoppedNodeWatch {
  readonly #options: StoppedNodeWatchOptions;
  readonly #checks: PowerChecks;
  /** The stopped nodes with managed resources. Null if they must be determined again. */
  #awaited: readonly NodeName[] | null = null;
  #requests = 0;

  constructor(options: StoppedNodeWatchOptions) {
    this.#options = options;
    this.#checks = new PowerChecks({ ...options, name: `${options.name}/stopped` });
  }

  /** Call for every decision of the scheduler. */
  onDecision(): void {
    this.#awaited = null;
  }

  advance(
    report: MembershipReport,
    context: Omit<PowerCheckContext, "suspects">,
    time: Time,
  ): void {
    const { replica, emit } = this.#options;
    const suspects = report.peers
      .filter(({ node, state }) => state !== "alive" && this.#isStopped(node))
      .filter(({ node }) => (this.#awaited ??= this.#find(time)).includes(node))
      .map(({ node }) => ({ node, episode: replica.nodes.get(node)!.sinceMs, leftMs: Infinity }));
    for (const effect of this.#checks.advance({ ...context, suspects }, time)) emit(effect);
  }

  onFenceReply(reply: FenceReply, time: Time): void {
    const { name, replica, emit } = this.#options;
    const off = this.#checks.onReply(reply, time);
    // A new maintenance may have begun since the last decision
    if (off === null || !this.#find(time).includes(off.node)) return;
    this.#requests += 1;
    const requestId = `stopped/${name}/${this.#requests}`;
    const reason = `it was stopped, and is powered off according to ${off.devices}`;
    const about = { atMs: time.wallMs, requestId, node: off.node };
    const command = stoppedNodeFencing(replica, reason, about);
    if (command !== null) emit({ kind: "propose", command });
  }

  #isStopped(node: NodeName): boolean {
    return this.#options.replica.nodes.get(node)?.condition === "left";
  }

  #find({ wallMs }: Time): readonly NodeName[] {
    const { replica } = this.#options;
    const holds = [...replica.nodes.keys()].some((node) => leftRunning(replica, node).length > 0);
    if (!holds || !isFencingEnabled(replica.cib.root)) return [];
    const { nodes } = plannedState(schedulerInput(replica), wallMs);
    return nodes.filter(({ stranded }) => stranded !== undefined).map(({ name }) => name);
  }
}
