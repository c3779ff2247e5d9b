/**
 * Judges the answers of looks. A finding enters no history by itself: it makes a probe due there
 * and on the resource's holders, like the end of a maintenance. Source: docs/adr/0052-looks.md.
 */
import type { BootId, ResourceId } from "@quorate/core";
import type { Operation, OperationResult } from "@quorate/executor";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { gainOf } from "@quorate/interlock";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import { type Replica, configuredId, holderAt, holdersOf, isLost } from "@quorate/replica";
import type { OperationAction } from "../../io/action-to-operation.ts";
import type { LookCall } from "../../io/effects.ts";
import { showsCopy } from "../../resource-state/looks.ts";
import { type Place, placeKey } from "../../snapshot/facts.ts";

export interface Sighting {
  readonly call: LookCall;
  readonly operation: Operation;
  readonly rc: number | null;
}

interface DueProbe extends Place {
  readonly bootId: BootId | null;
  /** False for a holder of a resource that was found elsewhere. */
  readonly isFinding: boolean;
}

const PROMOTED: ReadonlySet<number | null> = new Set([
  OCF_EXIT.promoted,
  OCF_EXIT.promotedDegraded,
]);

export class LookFindings {
  readonly #replica: Replica;
  readonly #due = new Map<string, DueProbe>();
  /** The unexpected primaries that a look has confirmed. */
  readonly #unexpected = new Map<string, Place>();
  /** The ledger's primaries that a look has found stopped. */
  readonly #stopped = new Set<string>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** The places that must be probed. */
  get places(): readonly Place[] {
    return this.#current().map(({ resource, node }) => ({ resource, node }));
  }

  /** True if the operation must wait for the fencing of a node on which a look found its resource. */
  holds(action: OperationAction): boolean {
    if (this.#due.size === 0 || gainOf(action) === null) return false;
    return this.#current().some(
      ({ resource, node, isFinding }) =>
        isFinding && resource === action.resource && isLost(this.#replica, node),
    );
  }

  /** Returns the reason for a new decision, or null. */
  judge(sightings: readonly Sighting[]): string | null {
    const reasons = sightings.flatMap((sighting) => this.#judge(sighting) ?? []);
    for (const [key, primary] of this.#unexpected) {
      if (!this.#isOnlyPrimary(primary)) continue;
      this.#unexpected.delete(key);
      reasons.push(this.#note(primary, "is the only primary,"));
    }
    return reasons[0] ?? null;
  }

  /** Call for the result of a probe or a change of state. */
  onResult(place: Place, status: OperationResult["status"]): void {
    const key = placeKey(place);
    this.#unexpected.delete(key);
    this.#stopped.delete(key);
    // The inconclusive probe of a holder is logged as cancelled, and has its own repeats
    if (status !== "cancelled" || holderAt(this.#replica, place) !== undefined)
      this.#due.delete(key);
  }

  forgetRoles(): void {
    this.#unexpected.clear();
    this.#stopped.clear();
  }

  /** The scheduler does not probe every holder, for example not a blocked one. */
  onIdle(): void {
    for (const [key, due] of this.#due)
      if (holderAt(this.#replica, due) !== undefined) this.#due.delete(key);
  }

  #judge({ call, operation, rc }: Sighting): string | null {
    const { resource, node } = call;
    const holder = holderAt(this.#replica, call);
    if (holder === undefined)
      return showsCopy(this.#replica, node, operation, rc) ? this.#note(call, "was found") : null;
    if (rc === OCF_EXIT.notRunning) this.#stopped.add(placeKey(call));
    if (rc === null || !meansActive(rc)) return null;
    if (PROMOTED.has(rc) !== (holder.role === "promoted"))
      return this.#note(call, "has changed its role");
    if (call.isUnexpectedPrimary) this.#unexpected.set(placeKey(call), { resource, node });
    return null;
  }

  /** Beside a primary that the cluster has chosen, an unexpected one is recovered as a failure. */
  #isOnlyPrimary({ resource, node }: Place): boolean {
    return this.#holdersOf(resource)
      .filter((holder) => holder.role === "promoted" && holder.node !== node)
      .every((holder) => this.#stopped.has(placeKey(holder)));
  }

  #note({ resource, node }: Place, what: string): string {
    const add = (place: Place, isFinding: boolean): void => {
      const bootId = this.#replica.nodes.get(place.node)?.bootId ?? null;
      this.#due.set(placeKey(place), {
        resource: place.resource,
        node: place.node,
        bootId,
        isFinding,
      });
    };
    for (const holder of this.#holdersOf(resource))
      if (!this.#due.has(placeKey(holder)) && !isLost(this.#replica, holder.node))
        add(holder, false);
    add({ resource, node }, true);
    return `${configuredId(resource)} ${what} on ${node}`;
  }

  #holdersOf(resource: ResourceId): ReturnType<typeof holdersOf> {
    return holdersOf(this.#replica.ledger, resource).filter(
      (holder) => holder.resource === resource && holder.grant === undefined,
    );
  }

  /** Drops the places whose node is known to have nothing, or can no longer be asked. */
  #current(): readonly DueProbe[] {
    const replica = this.#replica;
    for (const [key, { node, bootId, isFinding }] of this.#due) {
      const record = replica.nodes.get(node);
      const awaitsFencing =
        isFinding && isLost(replica, node) && isFencingEnabled(replica.cib.root);
      const isOpen = record?.bootId === bootId && (record.condition === "member" || awaitsFencing);
      if (!isOpen) this.#due.delete(key);
    }
    return [...this.#due.values()];
  }
}
