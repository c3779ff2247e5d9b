/** Tracks the boots that must be fenced for a failed operation, however well their machine works. */
import type { BootId, ClusterEvent } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import type { Machine } from "../machine.ts";

export class FatalFailures {
  readonly #boots = new Set<BootId>();
  readonly #monitorFences: boolean;

  /** `monitorFences` is true if the groups' monitors have `on-fail=fence`. */
  constructor(monitorFences: boolean) {
    this.#monitorFences = monitorFences;
  }

  /** Call for each committed `resource.failed`, with the machine that it names. */
  committed(
    { data, resource }: Pick<ClusterEvent, "data" | "resource">,
    { bootId }: Pick<Machine, "bootId">,
  ): void {
    const isMonitor = data["task"] === "monitor" && /^g\d/.test(resource ?? "");
    if (data["task"] === "stop" || (isMonitor && this.#monitorFences)) this.#boots.add(bootId);
  }

  /** Call for each history that an executor has reported. The DC may act before its results. */
  reported(history: readonly OperationResult[], machine: Pick<Machine, "bootId">): void {
    for (const { operation } of history.filter(isFailure))
      this.committed({ data: { task: operation.task }, resource: operation.resource }, machine);
  }

  add(bootId: BootId): void {
    this.#boots.add(bootId);
  }

  has({ bootId }: Machine): boolean {
    return this.#boots.has(bootId);
  }
}
