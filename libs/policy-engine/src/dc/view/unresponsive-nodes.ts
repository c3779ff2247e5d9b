/** The members that do not answer, and that the DC still waits for. Source: decision "Suspects". */
import type { NodeName } from "@quorate/core";
import type { DcView } from "../../snapshot/ledger-facts.ts";

export class UnresponsiveNodes {
  #nodes: readonly NodeName[] = [];
  #unclaimed: readonly NodeName[] = [];

  /** The planner's input. */
  get view(): Omit<DcView, "holders"> {
    return { unresponsive: this.#nodes, unclaimed: this.#unclaimed };
  }

  has(node: NodeName): boolean {
    return this.#nodes.includes(node);
  }

  /** Sets the nodes. Returns the reason for a new scheduler run, or null if no run is needed. */
  update(nodes: readonly NodeName[], unclaimed: readonly NodeName[]): string | null {
    const added = nodes.find((node) => !this.has(node));
    const removed = this.#nodes.find((node) => !nodes.includes(node));
    this.#nodes = nodes;
    this.#unclaimed = unclaimed.filter((node) => this.has(node));
    if (added !== undefined) return `${added} does not respond`;
    return removed === undefined ? null : `${removed} responds again`;
  }
}
