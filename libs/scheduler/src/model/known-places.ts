/**
 * On which nodes the state of each resource is known: no probe there. Kept by node, for a node
 * tells of thousands of resources at once.
 */
import type { Node, Resource } from "./objects.ts";

export class KnownPlaces {
  /** By `Node.index`, then by `Resource.index`; what lies beyond the end is not known. */
  readonly #ofNode: Uint8Array[] = [];

  has(resource: Resource, node: Node): boolean {
    return this.#ofNode[node.index]?.[resource.index] === 1;
  }

  isAnywhere(resource: Resource): boolean {
    return this.#ofNode.some((known) => known[resource.index] === 1);
  }

  /** `resource`: its number. */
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
