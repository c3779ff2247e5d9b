/**
 * Checks each fencing that one of two nodes starts without quorum (docs/adr/0029-two-nodes.md). The
 * general invariants see such a fencing only afterwards, when its entries are committed.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import { hasFenceIntent } from "@quorate/replica";
import type { Machine } from "../machine.ts";
import type { Observed, Silences } from "./heartbeat-gap-history.ts";
import { Violation } from "./violation.ts";

const SAMPLE_MS = 50;
/** The nodes have certainly exchanged heartbeats once nothing has disturbed them for this long. */
const CONNECTED_MS = 1_500;
/** Covers the sampling interval, and the heartbeat before the silence. */
const MEASURING_ERROR_MS = 300;

export class PeerFailovers {
  readonly #world: Observed;
  readonly #silences: Silences;
  /** The boots in which the node has had a leader. */
  readonly #led = new Set<BootId>();
  #disturbedAtMs = 0;
  #connectedAtMs = Number.NEGATIVE_INFINITY;
  /** The lowest `pause-tolerance` on any node since the nodes were last connected. */
  #toleranceMs = 0;

  constructor(world: Observed, silences: Silences) {
    this.#world = world;
    this.#silences = silences;
    const sample = (): void => {
      this.#sample();
      world.queue.after(SAMPLE_MS, sample);
    };
    world.queue.after(0, sample);
  }

  afterEngineStep({ bootId, engine }: Machine): void {
    if ((engine?.raftStatus.leader ?? null) !== null) this.#led.add(bootId);
  }

  asked(from: NodeName, { fenceId, action, target, targetBootId }: FenceRequest): void {
    if (!fenceId.startsWith("takeover.") || (action !== "off" && action !== "reboot")) return;
    const { nodes, power, queue, kernelLogs } = this.#world;
    if (!this.#led.has(nodes.get(from)!.bootId))
      throw new Violation(
        `invariant 12: ${from} fences ${target}, and has had no leader since it booted`,
      );
    if (nodes.get(from)!.engine!.raftStatus.role === "leader")
      throw new Violation(`invariant 12: ${from} fences ${target}, and still leads`);
    const silentMs = Math.round(queue.nowMs - this.#connectedAtMs);
    const evidenceAtMs = Math.max(power.shownOffAtMs(target!), kernelLogs.unrefutedAtMs(target!));
    const seemsDead = evidenceAtMs >= this.#connectedAtMs;
    const boot = { node: target!, bootId: targetBootId ?? "" };
    const isDecided = hasFenceIntent(nodes.get(from)!.engine!.replica, boot);
    if (seemsDead || isDecided || silentMs + MEASURING_ERROR_MS >= this.#toleranceMs) return;
    throw new Violation(
      `invariant 10: ${from} fences ${target} after ${silentMs} ms, with a tolerance of ${this.#toleranceMs} ms`,
    );
  }

  #sample(): void {
    const { names, nodes, network, queue, checker } = this.#world;
    const machines = names.map((name) => nodes.get(name)!);
    const isWell = ({ up, isHeld, isImpaired, engine }: Machine): boolean =>
      up &&
      !isHeld &&
      !isImpaired &&
      checker.lastinglyFaulty === null &&
      engine?.twoNodes?.phase === "ready";
    if (!network.isWhole || !network.isCalm || !machines.every(isWell))
      this.#disturbedAtMs = queue.nowMs;
    const { least } = this.#silences.toleranceMs;
    this.#toleranceMs = Math.min(this.#toleranceMs, least);
    if (queue.nowMs - this.#disturbedAtMs < CONNECTED_MS) return;
    this.#connectedAtMs = queue.nowMs;
    this.#toleranceMs = least;
  }
}
