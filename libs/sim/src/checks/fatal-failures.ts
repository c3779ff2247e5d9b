/** Tracks the boots that must be fenced for a failed operation, however well their machine works. */
import type { BootId, ClusterEvent } from "@quorate/core";
import type { Machine } from "../machine.ts";

export class FatalFailures {
  readonly #boots = new Set<BootId>();
  readonly #monitorFences: boolean;

  /** `monitorFences` is true if the groups' monitors have `on-fail=fence`. */
  constructor(monitorFences: boolean) {
    this.#monitorFences = monitorFences;
  }

  /** Call for each committed `resource.failed`, with the machine that it names. */
  committed({ data, resource }: ClusterEvent, { bootId }: Machine): void {
    const isMonitor = data["task"] === "monitor" && /^g\d/.test(resource ?? "");
    if (data["task"] === "stop" || (isMonitor && this.#monitorFences)) this.#boots.add(bootId);
  }

  has({ bootId }: Machine): boolean {
    return this.#boots.has(bootId);
  }
}
