/** Finds out why resources would stay down after a loss, and what would help. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type Lack, mergedLacks } from "./machine-faults.ts";
import { type Outage, explainOutage } from "./node-loss.ts";
import type { Obstacle } from "./readiness-report.ts";

/**
 * Limits the search for causes, in scheduler runs times resources. That is 20 runs for 1,000
 * resources, so a cluster with many outages gets only the first ones explained.
 */
const EFFORT_MAX = 20_000;
const TRIALS_MAX = 20;
const EXPLAINED_PER_NODE_MAX = 10;

export class OutageExplainer {
  readonly #nowMs: number;
  readonly #lacks: readonly Lack[];
  #runsLeft: number;

  /** `size` is the number of resources in the cluster, and `share` a part of `EFFORT_MAX`. */
  constructor(options: {
    readonly nowMs: number;
    readonly lacks: readonly Lack[];
    readonly size: number;
    readonly share: number;
  }) {
    this.#nowMs = options.nowMs;
    this.#lacks = options.lacks;
    this.#runsLeft = Math.ceil((EFFORT_MAX * options.share) / Math.max(options.size, 1));
  }

  /** `cib` is the CIB after the loss. Outages with the same cause share an obstacle. */
  explain(loss: {
    readonly lost: readonly NodeName[];
    readonly cib: Cib;
    readonly outages: readonly Outage[];
  }): Obstacle[] {
    const { lost, cib, outages } = loss;
    const found = new Map<string, Obstacle>();
    for (const [at, { resource, primitives }] of outages.entries()) {
      const lacks = this.#lacks.filter(
        ({ node, resources }) =>
          !lost.includes(node) && resources.some((id) => primitives.includes(id)),
      );
      const mayExplain = at < EXPLAINED_PER_NODE_MAX && this.#runsLeft > 0;
      const evidence = { level: "simulated", atMs: this.#nowMs } as const;
      const simulated = (): Omit<Obstacle, "kind" | "resources"> => {
        const why = mayExplain
          ? this.#search(cib, { resource, primitives }, lost)
          : unexplained(lost);
        return { source: "configuration", evidence, ...why };
      };
      for (const one of lacks.length > 0 ? mergedLacks(lacks) : [simulated()]) {
        const known = found.get(one.cause);
        const resources = [...(known?.resources ?? []), resource];
        found.set(one.cause, { kind: "placement", ...(known ?? one), resources });
      }
    }
    return [...found.values()];
  }

  #search(
    cib: Cib,
    { resource, primitives }: Outage,
    lost: readonly NodeName[],
  ): Pick<Obstacle, "cause" | "remedy"> {
    // A change that forces a promotion would apply at once, to a copy that may be out of date
    const isUnpromoted = primitives.length === 0;
    const trialsMax = isUnpromoted ? 0 : Math.min(TRIALS_MAX, this.#runsLeft - 1);
    this.#runsLeft -= trialsMax + 1;
    const { reasons, changes } = explainOutage(cib, this.#nowMs, { resource, lost, trialsMax });
    const steps = changes.map(({ text, command }) =>
      command === null ? text : `${text}: ${command}`,
    );
    if (isUnpromoted)
      steps.push(`Check that the other instances are up to date: quorate why ${resource}`);
    const fallback = unexplained(lost);
    return {
      cause: reasons.join("; ") || fallback.cause,
      remedy: steps.join("\n") || fallback.remedy,
    };
  }
}

function unexplained(lost: readonly NodeName[]): Pick<Obstacle, "cause" | "remedy"> {
  const failures = lost.map((node) => `--node-fail ${node} `).join("");
  return {
    cause: "no remaining node may run it",
    remedy: `See the reasons: quorate simulate ${failures}--show-scores`,
  };
}
