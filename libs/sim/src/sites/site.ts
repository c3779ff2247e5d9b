/** A site: a configuration, and a script for its administrator. Plain JSON, so it can be stored. */

export type Pairs = Readonly<Record<string, string>>;

export interface Site {
  /**
   * - `harmless`: the script begins once the site has settled, and may stop nothing.
   * - `maintained`: the same, but the script works by hand. It may stop nothing that runs.
   * - `scripted`: nothing fails, unless the script says so.
   * - `faults`: the script runs among the random faults of a seed.
   */
  readonly kind: "harmless" | "maintained" | "scripted" | "faults";
  readonly nodes: number;
  /** The feature level at which the cluster is created. Default: the newest. */
  readonly featureLevel?: number;
  /** Default: 3 s. A run with random faults draws its own. */
  readonly pauseToleranceMs?: number;
  /** If true, the graphs are corrupted until the script ends, and only harm is judged. */
  readonly hasLyingScheduler?: boolean;
  /** If true, nothing in the script asks for the stop of a healthy guest, and the judge reports one. */
  readonly sparesGuests?: boolean;
  /** If true, judge/retries watches too. It knows only the steps of draw-retry-site.ts. */
  readonly judgesRetries?: boolean;
  /** The topic of the script, such as an entry of careless-episodes.ts. */
  readonly episode?: string;
  readonly properties?: Pairs;
  readonly resources: readonly SiteResource[];
  /** As XML. */
  readonly constraints: readonly string[];
  /** Lines such as `1500 cleanup db1 n2`: a time in ms, a step of steps.ts and its arguments. */
  readonly script: readonly string[];
}

/** The content of a file that `--shrink` writes and `--site` reads. */
export interface StoredScenario {
  /** The violation that the scenario once caused. */
  readonly about: string;
  readonly seed: number;
  readonly site: Site;
}

export type SiteResource = SitePrimitive | SiteCollective;

/** site-agents.ts and site-disks.ts say how each behaves. */
export type AgentType = "Service" | "Disk" | "Database" | "Guest" | "Ping" | "Filesystem";

export interface SitePrimitive {
  readonly id: string;
  readonly agent: AgentType;
  /** The longest time that the agent takes to change its resource. Default: `QUICK_MS`. */
  readonly workMs?: number;
  /** The same for monitors, probes and notifications. */
  readonly checkMs?: number;
  /** Default: the agent rejects a mistyped value in every action. */
  readonly validatesOnlyInStart?: boolean;
  /** Until the script ends, every call fails on a node where this resource does not run. */
  readonly provider?: string;
  readonly parameters?: Pairs;
  readonly meta?: Pairs;
  /** `on-fail` by the name of the operation. */
  readonly onFail?: Pairs;
}

export interface SiteCollective {
  readonly id: string;
  readonly kind: "group" | "clone";
  readonly members: readonly SiteResource[];
  readonly meta?: Pairs;
}

export const QUICK_MS = 50;
/** A site writes about this many times as much to the log as the plain groups do. */
export const LOG_SCALE = 4;

/** Returns the resources with everything inside them. */
export function flatten(resources: readonly SiteResource[]): readonly SiteResource[] {
  return resources.flatMap((one) => ("agent" in one ? [one] : [one, ...flatten(one.members)]));
}

export function primitivesOf(resources: readonly SiteResource[]): readonly SitePrimitive[] {
  return flatten(resources).filter((one) => "agent" in one);
}

export function slowestMs(resources: readonly SiteResource[]): number {
  return Math.max(QUICK_MS, ...primitivesOf(resources).map(({ workMs = 0 }) => workMs));
}

export function isPing(id: string): boolean {
  return id.startsWith("ping");
}

export function nodeNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `n${index + 1}`);
}
