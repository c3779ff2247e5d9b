/**
 * Checks that a node is not declared lost if the DC receives the node's heartbeats and the node has
 * not failed since it booted. Having been suspected before a reboot, or having booted late, does
 * not justify declaring the node lost. The check uses the simulated world, the messages that reach
 * the DC, and the entries of the log, but neither the DC's state nor the reasons that it gives.
 */
import type { Command } from "@quorate/replica";
import type { BootId, NodeName, SessionId } from "@quorate/core";
import type { PeerReport } from "@quorate/membership";
import type { EngineInput } from "@quorate/policy-engine";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { Network } from "../world/network.ts";
import type { Checker } from "./checker.ts";
import { Violation } from "./violation.ts";

/** Messages delayed by a bad network or a hung node may arrive this long after the fault. */
const AFTERMATH_MS = 6_000;
/**
 * The shortest pause that can get a node suspected. This pause plus one heartbeat interval before
 * and one after it equals the dead time.
 */
const SUSPECTED_PAUSE_MS = 400;
/**
 * For this long after a node resumes from a long pause, suspicions caused by the pause may still be
 * in flight.
 */
const RESUMING_MS = 300;

/** The parts of the simulation that this checker reads. */
interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly nodes: ReadonlyMap<NodeName, Machine>;
  readonly checker: Pick<Checker, "hasFenceIntent" | "lastinglyFaulty">;
}

export class ReachableNodes {
  readonly #world: Observed;
  /**
   * For each policy-engine, what its membership service has told it about the peers. The engine may
   * act on any of these reports in its current step.
   */
  readonly #told = new Map<NodeName, readonly (readonly PeerReport[])[]>();
  /** The first membership process of each boot. Another one shows that the daemons restarted. */
  readonly #first = new Map<BootId, SessionId>();
  readonly #resumedAtMs = new Map<NodeName, number>();
  /** The boots whose disk was exchanged afterwards. */
  readonly #exchanged = new Set<BootId>();
  #faultyAtMs = Number.NEGATIVE_INFINITY;

  constructor(world: Observed) {
    this.#world = world;
  }

  /** Looks for faults. Call whenever a membership service reports. */
  sample(): void {
    const { network, nodes, queue, checker } = this.#world;
    if (!network.isWhole || !network.isCalm || checker.lastinglyFaulty !== null)
      this.#faultyAtMs = queue.nowMs;
    for (const { isImpaired, bootId, session } of nodes.values()) {
      if (isImpaired) this.#faultyAtMs = queue.nowMs;
      if (session !== null && !this.#first.has(bootId)) this.#first.set(bootId, session);
    }
  }

  /**
   * Records the end of a pause. `sample` alone would miss a pause during which no node makes a
   * membership report.
   */
  resumed(node: NodeName, pausedMs: number): void {
    if (pausedMs >= SUSPECTED_PAUSE_MS) this.#resumedAtMs.set(node, this.#world.queue.nowMs);
  }

  /** Call when the disk of a machine that is off is exchanged. */
  exchanged({ name, bootId }: Machine): void {
    this.#exchanged.add(bootId);
    // The cluster may not have admitted the last boot, and then still knows the one before
    for (const { engine } of this.#world.nodes.values())
      this.#exchanged.add(engine?.replica.nodes.get(name)?.bootId ?? bootId);
  }

  /** Call before each step of the node's policy-engine. */
  beforeStep(node: NodeName, inputs: readonly EngineInput[]): void {
    const reports = inputs.flatMap((one) => (one.kind === "membership" ? [one.report.peers] : []));
    const previous = inputs[0]?.kind === "membership" ? [] : [this.#told.get(node)?.at(-1) ?? []];
    this.#told.set(node, [...previous, ...reports]);
  }

  /**
   * Checks the nodes that a DC's view declares lost. The check runs at proposal time, because a
   * node may really fail before the view is committed.
   */
  proposed(dc: Machine, command: Command): void {
    const { queue, nodes, checker } = this.#world;
    if (command.kind !== "view" || queue.nowMs - this.#faultyAtMs < AFTERMATH_MS) return;
    // One of two nodes records the loss only after the fencing, which peer-failovers.ts has checked
    if (dc.engine?.raftStatus.role !== "leader") return;
    for (const { node, reason, how } of command.gone) {
      const machine = nodes.get(node);
      if (how !== "lost" || machine?.powered !== true) continue;
      // A fence intent is final, even if a device has falsely reported the node as off
      if (checker.hasFenceIntent(machine.bootId) || !this.#reaches(dc.name, machine)) continue;
      if (this.#mayBeAnother(machine, dc)) continue;
      throw new Violation(
        `reachable node lost: ${dc.name} reaches ${node}, but declares it lost: ${reason}`,
      );
    }
  }

  /** A boot with another disk or store may be another machine, and says nothing of the member. */
  #mayBeAnother({ name, bootId, disk }: Machine, dc: Machine): boolean {
    const member = dc.engine?.replica.nodes.get(name)?.bootId ?? "";
    const { roster, learners } = dc.disk.log.identity;
    const isListed = (roster?.[name] ?? learners?.[name]) === disk.log.identity.storeId;
    return member !== bootId && (this.#exchanged.has(member) || !isListed);
  }

  #reaches(dc: NodeName, { name, bootId, session }: Machine): boolean {
    if (session === null || this.#first.get(bootId) !== session) return false;
    const resumedAtMs = this.#resumedAtMs.get(name) ?? Number.NEGATIVE_INFINITY;
    const isResuming = this.#world.queue.nowMs - resumedAtMs < RESUMING_MS;
    return (this.#told.get(dc) ?? [[]]).every((peers) => {
      const peer = peers.find(({ node }) => node === name);
      if (peer?.state !== "alive" || peer.session !== session) return false;
      return !isResuming || !peer.majoritySuspects;
    });
  }
}
