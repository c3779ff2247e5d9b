/**
 * The nodes' answers to the replication check. Primaries write all the time: their position is the
 * time, and that of a replica is earlier by its lag.
 */
import type { NodeName } from "@quorate/core";
import type { CopyFacts, CopyReading } from "@quorate/health";
import type { CopyReadings } from "@quorate/policy-engine";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "./event-queue.ts";
import type { Network } from "./network.ts";

/** A number is a lag in milliseconds. `blocked` is a primary whose commits wait. */
export type CopyFault = number | "resync" | "hang" | "no-login" | "blocked";

interface Surroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly nodes: ReadonlyMap<NodeName, Machine>;
}

const ANSWER_MS = 30;

export class ReplicatedCopies {
  readonly faults: Map<NodeName, CopyFault> = new Map();
  /** A node's report on its copy of the database `db`, whether that runs or not. */
  readonly facts: Map<NodeName, CopyFacts> = new Map();
  questions = 0;
  readonly #world: Surroundings;

  constructor(world: Surroundings) {
    this.#world = world;
  }

  ask(from: NodeName, to: NodeName, onAnswer: (answer: CopyReadings) => void): void {
    const { queue, network, nodes } = this.#world;
    this.questions += 1;
    queue.after(ANSWER_MS, () => {
      const { active, agents, reachableEngine } = nodes.get(to)!;
      const fault = this.faults.get(to) ?? 0;
      if (fault === "hang" || reachableEngine === null || network.isCut(from, to)) return;
      const readingOf = (id: string): CopyReading => {
        const isPrimary = agents.promoted.has(id);
        if (fault === "no-login") return { kind: "unchecked", cause: "there is no login" };
        if (fault === "resync") return { kind: "read", isPrimary, dataFault: "it is resyncing" };
        const time = String(
          Math.round(queue.nowMs - (isPrimary || fault === "blocked" ? 0 : fault)),
        );
        const progress = { unit: "bytes", amount: time } as const;
        const isBlocked = isPrimary && fault === "blocked";
        return {
          kind: "read",
          isPrimary,
          position: { time },
          progress,
          ...(isBlocked && { isBlocked }),
        };
      };
      const readings = Object.fromEntries([...active].map((id) => [id, readingOf(id)]));
      const facts = this.facts.get(to);
      const own = readings["db"] ?? { kind: "failed", cause: "it is not running" };
      onAnswer({ ...readings, ...(facts && { db: { ...own, facts } }) });
    });
  }
}
