/** The answer of `quorate readiness`: would a failover work right now? */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Move } from "@quorate/scheduler";

/** `unknown`: no obstacle was found, but a target node could not be checked. */
export type Verdict = "yes" | "no" | "unknown";

export interface Readiness {
  /** The worst verdict of any node. */
  readonly verdict: Verdict;
  /** One entry for each node that is up, sorted by name. */
  readonly nodes: readonly NodeReadiness[];
  readonly warnings: readonly string[];
}

/** The predicted outcome of a power loss on one node. */
export interface NodeReadiness {
  readonly node: NodeName;
  readonly verdict: Verdict;
  readonly moves: readonly Move[];
  /** The time until the last move has ended, if every step takes its whole timeout. */
  readonly maxMs: number | null;
  /** The top-level resources that would not run, or not be promoted. */
  readonly staysDown: readonly ResourceId[];
  readonly obstacles: readonly Obstacle[];
}

export interface Obstacle {
  /** `placement`: no remaining node may run the resources, or can. */
  readonly kind: "quorum" | "fencing" | "placement";
  readonly resources: readonly ResourceId[];
  readonly cause: string;
  readonly remedy: string;
}

/** Lists up to `max` names, and counts the rest. */
export function namesText(names: readonly string[], max = 3): string {
  const more = names.length - max;
  return `${names.slice(0, max).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
