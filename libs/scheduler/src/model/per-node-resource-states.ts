/**
 * Tracks the nodes on which each resource's state is known, so that no probe is needed there. The
 * flags are grouped by node, because one node's history covers thousands of resources.
 */
import type { Node, Resource } from "./working-types.ts";

export class KnownStates {
  /**
   * One flag per node and resource, indexed by `Node.index` and then `Resource.index`. 1 means that
   * the resource's state on the node is known.
   */
  readonly #ofNode: Uint8Array[] = [];

  has(resource: Resource, node: Node): boolean {
    return this.#ofNode[node.index]?.[resource.index] === 1;
  }

  isAnywhere(resource: Resource): boolean {
    return this.#ofNode.some((known) => known[resource.index] === 1);
  }

  /** Marks the resource's state on the node as known. `resource` is a `Resource.index`. */
  add(resource: number, node: Node): void {
    while (this.#ofNode.length <= node.index) this.#ofNode.push(new Uint8Array(0));
    let known = this.#ofNode[node.index]!;
    if (resource >= known.length) {
      const grown = new Uint8Array(2 * Math.max(resource, 512));
      grown.set(known);
      this.#ofNode[node.index] = known = grown;
    }
    known[resource] = 1;
  }
}
