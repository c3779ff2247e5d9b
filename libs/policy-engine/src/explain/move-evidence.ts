/** Says how well a predicted move is known to work: simulated, checked or drilled. Pure. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { StartCheck } from "@quorate/health";
import type { Placements } from "@quorate/scheduler";
import type { Move } from "./node-loss.ts";
import type { DrillResults } from "../fence-state/drill-results.ts";
import { type Evidence, type NotChecked, weakest } from "./readiness-report.ts";

const NO_CHECK = "the node has not checked it";

export class MoveEvidence {
  readonly #nowMs: WallMs;
  readonly #checks: ReadonlyMap<string, StartCheck>;
  readonly #drilled: ReadonlyMap<string, { readonly atMs: WallMs }>;
  /** The starts without a check among the moves seen so far, by reason. */
  readonly #skipped = new Map<string, { resources: Set<ResourceId>; nodes: Set<NodeName> }>();

  constructor(known: {
    readonly nowMs: WallMs;
    readonly startChecks?: readonly StartCheck[];
    readonly drills?: DrillResults;
  }) {
    this.#nowMs = known.nowMs;
    this.#checks = new Map(known.startChecks?.map((one) => [keyOf(one.node, one.resource), one]));
    this.#drilled = new Map(
      known.drills?.starts.map((one) => [keyOf(one.node, one.resource), one]),
    );
  }

  get notChecked(): readonly NotChecked[] {
    return [...this.#skipped].map(([reason, { resources, nodes }]) => {
      return { resources: [...resources], nodes: [...nodes].toSorted(), reason };
    });
  }

  /** `after` holds the placements once the move is done. */
  of({ resource, to, isPromotion }: Move, after: Placements): Evidence {
    const primitives = [...after.get(resource)!.primitives];
    const parts = to.flatMap((node): readonly Evidence[] => {
      // A drill records that an instance has started, but not whether it was promoted
      if (isPromotion)
        return [this.#skip(node, resource, "only a switchover can test a promotion")];
      const drilled = this.#drilled.get(keyOf(node, resource));
      if (drilled !== undefined) return [{ level: "drilled", atMs: drilled.atMs }];
      return primitives.flatMap(([id, on]) => (on.includes(node) ? this.#ofStart(node, id) : []));
    });
    return weakest(parts, this.#nowMs);
  }

  #ofStart(node: NodeName, resource: ResourceId): Evidence {
    const check = this.#checks.get(keyOf(node, resource));
    if (check?.skipped === null) return { level: "checked", atMs: check.atMs };
    return this.#skip(node, resource, check?.skipped ?? NO_CHECK);
  }

  #skip(node: NodeName, resource: ResourceId, reason: string): Evidence {
    const same = this.#skipped.get(reason) ?? { resources: new Set(), nodes: new Set() };
    same.resources.add(resource);
    same.nodes.add(node);
    this.#skipped.set(reason, same);
    return { level: "simulated", atMs: this.#nowMs };
  }
}

function keyOf(node: NodeName, resource: ResourceId): string {
  return `${node}\n${resource}`;
}
