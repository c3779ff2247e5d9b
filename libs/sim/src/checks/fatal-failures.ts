/** Tracks the boots that must be fenced for a failed operation, however well their machine works. */
import type { BootId, ClusterEvent } from "@quorate/core";
import type { Machine } from "../machine.ts";

export class FatalFailures {
  readonly #boots = new Set<BootId>();

  /** Call for each committed `resource.failed`, with the machine that it names. */
  committed({ data }: ClusterEvent, { bootId }: Machine): void {
    if (data["task"] === "stop") this.#boots.add(bootId);
  }

  has({ bootId }: Machine): boolean {
    return this.#boots.has(bootId);
  }
}
