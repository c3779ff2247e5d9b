/** Chooses what a node does while it has no quorum, and reports that afterwards. */
import { clusterValue } from "@quorate/cib";
import type { Time } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { EngineEffect } from "../io/engine-io.ts";
import { inputWithoutQuorum } from "../snapshot/scheduler-input.ts";
import { RestartController } from "../local/restart-controller.ts";
import type { EngineParts } from "./engine-parts.ts";

export class WithoutQuorum {
  readonly #parts: EngineParts;
  /** Null unless this node is one of two, has no quorum, and keeps its resources. */
  restarts: RestartController | null = null;

  constructor(parts: EngineParts) {
    this.#parts = parts;
  }

  applyNoQuorumPolicy({ node, bootId }: MembershipReport, time: Time): void {
    const { liveness, twoNode, replica, outages, noQuorum } = this.#parts;
    if (liveness.quorumWaitLeftMs > 0) return;
    if (twoNode.keepsResources) return this.#restartInPlace(time);
    this.restarts = null;
    const cib = inputWithoutQuorum(replica);
    outages.onPolicyApplied(clusterValue(cib, "no-quorum-policy"));
    const isThisBoot = replica.nodes.get(node)?.bootId === bootId;
    if (noQuorum.tick(cib, this.#parts.noQuorumToken, time, isThisBoot))
      this.#parts.noQuorumToken -= 1;
  }

  /** Commits what this node observed while it had no quorum. */
  reportOutages(time: Time): void {
    const { observations, store, outages, replica, twoNode, clientRequests } = this.#parts;
    const { nowMs } = time;
    if (
      observations.report?.connectedQuorum !== true ||
      observations.raft.leader === null ||
      !store.isMember
    )
      return;
    const reports = [...outages.due(replica, nowMs), ...twoNode.unreported(time)];
    for (const report of reports) clientRequests.add(report.requestId, report, nowMs);
  }

  #restartInPlace(time: Time): void {
    const { twoNode, config, out } = this.#parts;
    if (twoNode.otherVoter === null) return;
    const options = {
      ...config,
      state: () => twoNode.stateForRestarts(),
      nextToken: () => this.#parts.noQuorumToken--,
      emit: (effect: EngineEffect) => out.effect(effect),
    };
    this.restarts ??= new RestartController(options, time.nowMs);
    this.restarts.tick(time);
  }
}
