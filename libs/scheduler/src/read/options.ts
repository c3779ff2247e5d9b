/** Cluster options: typed, with defaults; a value that is not valid counts as not given (1-state C). */
import type { XmlElement } from "@quorate/cib";
import { readSets } from "./attribute-sets.ts";
import type { IdIndex } from "./attribute-sets.ts";
import type { RuleContext } from "./rules.ts";
import {
  isNumber,
  parseBoolean,
  parseIntervalMs,
  parseScore,
  readClusterWord,
  readIntervalMs,
} from "@quorate/cib";
import type { ClusterWord, ClusterWordName } from "@quorate/cib";

export type NoQuorumPolicy = "stop" | "freeze" | "ignore" | "demote" | "suicide";

export interface Options {
  readonly noQuorumPolicy: NoQuorumPolicy;
  readonly symmetricCluster: boolean;
  readonly maintenanceMode: boolean;
  readonly stopAllResources: boolean;
  readonly startupProbes: boolean;
  readonly concurrentFencing: boolean;
  readonly fencingEnabled: boolean;
  readonly startupFencing: boolean;
  readonly haveWatchdog: boolean;
  readonly fencingAction: "reboot" | "off";
  readonly fencingTimeoutMs: number;
  readonly stopOrphanResources: boolean;
  readonly stopOrphanActions: boolean;
  readonly removeAfterStop: boolean;
  /** 0: none. */
  readonly priorityFencingDelayMs: number;
  readonly shutdownLock: boolean;
  /** 0: for as long as the node is away. */
  readonly shutdownLockLimitMs: number;
  readonly placement: "default" | "utilization" | "minimal" | "balanced";
  readonly batchLimit: number;
  /** 0: not set. */
  readonly nodeActionLimit: number;
  readonly clusterName: string | null;
  readonly health: {
    readonly strategy: string;
    readonly base: number;
    readonly red: number;
    readonly yellow: number;
    readonly green: number;
  };
}

const FENCING_TIMEOUT_MS = 60_000;

/** Names of Pacemaker 3 for what 2.1 calls otherwise; when both are given they count. */
const NEWER_NAMES: readonly (readonly [newer: string, name: string])[] = [
  ["fencing-enabled", "stonith-enabled"],
  ["fencing-action", "stonith-action"],
  ["fencing-timeout", "stonith-timeout"],
  ["stop-removed-resources", "stop-orphan-resources"],
  ["stop-removed-actions", "stop-orphan-actions"],
];

/** As written, defaults not filled in; what has a newer name stands under the older one, too. */
export function readOptionValues(
  crmConfig: XmlElement,
  ids: IdIndex,
  context: RuleContext,
): Map<string, string> {
  const values = new Map<string, string>();
  readSets(crmConfig, "cluster_property_set", values, {
    ids,
    context,
    options: { first: "cib-bootstrap-options" },
  });
  for (const [newer, name] of NEWER_NAMES) {
    const value = values.get(newer);
    if (value !== undefined) values.set(name, value);
  }
  return values;
}

/** `panicAllowed`: whether `suicide` may act; else it is `stop` (1-state C2). */
export function typedOptions(values: ReadonlyMap<string, string>, panicAllowed: boolean): Options {
  const flag = (name: string, fallback: boolean): boolean =>
    parseBoolean(values.get(name) ?? "") ?? fallback;
  const word = <N extends ClusterWordName>(name: N): ClusterWord<N> =>
    readClusterWord(name, values.get(name));
  const score = (name: string, fallback: number): number => {
    const text = values.get(name);
    return text !== undefined && isNumber(text) ? parseScore(text) : fallback;
  };
  const fencingEnabled = flag("stonith-enabled", true);
  const policy = word("no-quorum-policy");
  const isPanic = policy === "suicide" && fencingEnabled && panicAllowed;
  return {
    noQuorumPolicy: policy === "fence" || (policy === "suicide" && !isPanic) ? "stop" : policy,
    symmetricCluster: flag("symmetric-cluster", true),
    maintenanceMode: flag("maintenance-mode", false),
    stopAllResources: flag("stop-all-resources", false),
    startupProbes: flag("enable-startup-probes", true),
    concurrentFencing: flag("concurrent-fencing", false),
    fencingEnabled,
    startupFencing: flag("startup-fencing", true),
    haveWatchdog: flag("have-watchdog", false),
    fencingAction: word("stonith-action") === "reboot" ? "reboot" : "off",
    fencingTimeoutMs: readIntervalMs(values.get("stonith-timeout") ?? null) ?? FENCING_TIMEOUT_MS,
    stopOrphanResources: flag("stop-orphan-resources", true),
    stopOrphanActions: flag("stop-orphan-actions", true),
    removeAfterStop: flag("remove-after-stop", false),
    priorityFencingDelayMs: wholeSeconds(values.get("priority-fencing-delay")),
    shutdownLock: flag("shutdown-lock", false),
    shutdownLockLimitMs: wholeSeconds(values.get("shutdown-lock-limit")),
    placement: word("placement-strategy"),
    batchLimit: Math.max(0, parseScore(values.get("batch-limit") ?? "0")),
    nodeActionLimit: Math.max(0, parseScore(values.get("node-action-limit") ?? "0")),
    clusterName: values.get("cluster-name") ?? null,
    health: healthOptions(values, word("node-health-strategy"), score),
  };
}

function wholeSeconds(text: string | undefined): number {
  return Math.floor(parseIntervalMs(text ?? "0") / 1000) * 1000;
}

function healthOptions(
  values: ReadonlyMap<string, string>,
  strategy: string,
  score: (name: string, fallback: number) => number,
): Options["health"] {
  if (strategy === "migrate-on-red")
    return { strategy, base: 0, red: -1_000_000, yellow: 0, green: 0 };
  if (strategy === "only-green")
    return { strategy, base: 0, red: -1_000_000, yellow: -1_000_000, green: 0 };
  return {
    strategy,
    base:
      strategy === "progressive" && values.has("node-health-base")
        ? score("node-health-base", 0)
        : 0,
    red: score("node-health-red", -1_000_000),
    yellow: score("node-health-yellow", 0),
    green: score("node-health-green", 0),
  };
}
