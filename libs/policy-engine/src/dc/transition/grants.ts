/**
 * The DC's view of the holder ledger. The DC knows which of its own granted operations it has not
 * sent, and ignores those. An instance lasts for one leadership term.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { PossibleCopy } from "@quorate/interlock";
import { type Grant, type Holder, type Replica, allHolders, holdersOf } from "@quorate/replica";
import { copyOf } from "../../resource-state/holder-copies.ts";

export class Grants {
  readonly #replica: Replica;
  /** Transition keys. A revoked grant stays until its revocation is applied. */
  readonly #unsent = new Set<string | undefined>();
  #current: readonly Grant[] = [];

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Call when a transition proposes its grants. */
  open(grants: readonly Grant[]): void {
    this.#current = grants;
    for (const { grant } of grants) this.#unsent.add(grant);
  }

  /** Returns the keys of the grants that the ending transition has not used. */
  close(): readonly string[] {
    const keys = this.#current.map(({ grant }) => grant);
    this.#current = [];
    return keys.filter((key) => this.#unsent.has(key));
  }

  /** Call when a granted operation is sent, or its revocation is applied. */
  forget(keys: readonly string[]): void {
    for (const key of keys) this.#unsent.delete(key);
  }

  isCommitted(resource: ResourceId, key: string): boolean {
    return holdersOf(this.#replica.ledger, resource).some(({ grant }) => grant === key);
  }

  get holders(): readonly Holder[] {
    return allHolders(this.#replica.ledger).filter((one) => this.counts(one));
  }

  get uncovered(): readonly NodeName[] {
    const { nodes, ledger } = this.#replica;
    return [...nodes.keys()].filter((node) => !ledger.covered.has(node));
  }

  /** Returns the primitive's holders, and a promoted copy for each uncovered node. */
  copiesOf(primitive: ResourceId): readonly PossibleCopy[] {
    const held = holdersOf(this.#replica.ledger, primitive)
      .filter((one) => this.counts(one))
      .map(copyOf);
    const unknown = { resource: primitive, role: "promoted", basis: "uncovered" } as const;
    return [...held, ...this.uncovered.map((node) => ({ ...unknown, node }))];
  }

  counts({ grant }: Holder): boolean {
    return !this.#unsent.has(grant);
  }
}
