/**
 * Parses cluster options into typed values. An absent or invalid value gets the default (see
 * libs/scheduler/rules/1-state.md C).
 */
import {
  type ClusterOptionName,
  type ClusterValue,
  NEWER_NAMES,
  type XmlElement,
  readClusterOption,
} from "@quorate/cib";
import { readSets } from "./attribute-sets.ts";
import type { IdIndex } from "./attribute-sets.ts";
import type { RuleContext } from "./rules.ts";

export type NoQuorumPolicy = "stop" | "freeze" | "ignore" | "demote" | "suicide";

export interface Options {
  readonly noQuorumPolicy: NoQuorumPolicy;
  readonly symmetricCluster: boolean;
  readonly maintenanceMode: boolean;
  readonly stopAllResources: boolean;
  /** True during `quorate cluster stop`: all resources stop, and a failed stop fences no node. */
  readonly isClusterStopping?: boolean;
  /** If true, a resource keeps its node only if no other has a higher score without stickiness. */
  readonly ignoresStickiness?: boolean;
  readonly startupProbes: boolean;
  readonly concurrentFencing: boolean;
  readonly fencingEnabled: boolean;
  readonly startupFencing: boolean;
  readonly fenceRemoteWithoutQuorum: boolean;
  /** `node-pending-timeout`; 0 means that a joining node is never fenced for taking too long. */
  readonly nodePendingTimeoutMs: number;
  readonly haveWatchdog: boolean;
  readonly fencingAction: "reboot" | "off";
  readonly fencingTimeoutMs: number;
  readonly stopOrphanResources: boolean;
  readonly stopOrphanActions: boolean;
  readonly removeAfterStop: boolean;
  /** `priority-fencing-delay`; 0 means no delay. */
  readonly priorityFencingDelayMs: number;
  readonly shutdownLock: boolean;
  /**
   * The maximum duration of a shutdown lock (`shutdown-lock-limit`). 0 means that a lock lasts
   * until the node returns.
   */
  readonly shutdownLockLimitMs: number;
  readonly placement: ClusterValue<"placement-strategy">;
  readonly batchLimit: number;
  /** `node-action-limit`; 0 if not set. */
  readonly nodeActionLimit: number;
  /** 0 means no limit. */
  readonly migrationLimit: number;
  readonly clusterName: string | null;
  readonly health: {
    readonly strategy: string;
    readonly base: number;
    readonly red: number;
    readonly yellow: number;
    readonly green: number;
  };
}

/**
 * Returns the raw option values, without defaults. A value set under an option's newer name is also
 * stored under its older name.
 */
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
  for (const [name, newer] of NEWER_NAMES) {
    const value = values.get(newer);
    if (value !== undefined) values.set(name, value);
  }
  return values;
}

/**
 * Parses the options. Unless `panicAllowed` is true, no-quorum-policy=suicide becomes `stop` (see
 * libs/scheduler/rules/1-state.md C2).
 */
export function typedOptions(values: ReadonlyMap<string, string>, panicAllowed: boolean): Options {
  const read = <N extends ClusterOptionName>(name: N): ClusterValue<N> =>
    readClusterOption(name, values.get(name));
  const fencingEnabled = read("stonith-enabled");
  const written = read("no-quorum-policy");
  const policy = written === "fence" ? "suicide" : written;
  const isPanic = policy === "suicide" && fencingEnabled && panicAllowed;
  return {
    noQuorumPolicy: policy === "suicide" && !isPanic ? "stop" : policy,
    symmetricCluster: read("symmetric-cluster"),
    maintenanceMode: read("maintenance-mode"),
    stopAllResources: read("stop-all-resources"),
    startupProbes: read("enable-startup-probes"),
    concurrentFencing: read("concurrent-fencing"),
    fencingEnabled,
    startupFencing: read("startup-fencing"),
    fenceRemoteWithoutQuorum: read("fence-remote-without-quorum"),
    nodePendingTimeoutMs: wholeSeconds(read("node-pending-timeout")),
    haveWatchdog: read("have-watchdog"),
    fencingAction: read("stonith-action") === "reboot" ? "reboot" : "off",
    fencingTimeoutMs: read("stonith-timeout"),
    stopOrphanResources: read("stop-orphan-resources"),
    stopOrphanActions: read("stop-orphan-actions"),
    removeAfterStop: read("remove-after-stop"),
    priorityFencingDelayMs: wholeSeconds(read("priority-fencing-delay")),
    shutdownLock: read("shutdown-lock"),
    shutdownLockLimitMs: wholeSeconds(read("shutdown-lock-limit")),
    placement: read("placement-strategy"),
    batchLimit: Math.max(0, read("batch-limit")),
    nodeActionLimit: Math.max(0, read("node-action-limit")),
    migrationLimit: Math.max(0, read("migration-limit")),
    clusterName: read("cluster-name"),
    health: healthOptions(read),
  };
}

/** Rounds milliseconds down to whole seconds, as Pacemaker does for some durations. */
export function wholeSeconds(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

function healthOptions(
  read: <N extends ClusterOptionName>(name: N) => ClusterValue<N>,
): Options["health"] {
  const strategy = read("node-health-strategy");
  if (strategy === "migrate-on-red")
    return { strategy, base: 0, red: -1_000_000, yellow: 0, green: 0 };
  if (strategy === "only-green")
    return { strategy, base: 0, red: -1_000_000, yellow: -1_000_000, green: 0 };
  return {
    strategy,
    base: strategy === "progressive" ? read("node-health-base") : 0,
    red: read("node-health-red"),
    yellow: read("node-health-yellow"),
    green: read("node-health-green"),
  };
}
