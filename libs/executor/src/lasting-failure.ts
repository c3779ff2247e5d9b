/** Decides which failures must wait until the regular monitor is due. Source: ADR 0036. */
import { OCF_EXIT } from "@quorate/ocf";
import type { Operation } from "./types.ts";
import { watchesKernelObject } from "./watch-target.ts";

/** The DC sets this meta attribute on a monitor whose next failure reaches migration-threshold. */
export const AT_THRESHOLD_META = "quorate_at_threshold";
/** The DC sets this one on a start if no other node may run the resource. */
export const LAST_NODE_META = "quorate_last_node";

/** The values of `on-fail` after which the resource is not recovered at all. */
const ABANDONS: ReadonlySet<string> = new Set(["stop", "block"]);
/** The values of `on-fail` after which it is recovered on another node. */
const EVICTS: ReadonlySet<string> = new Set(["fence", "standby", "migrate"]);

/**
 * True if the cluster would answer this failure with more than a restart in place. A daemon that is
 * configured to fail over is an exception: unlike a link, it rarely returns by itself.
 */
export function isLastingFailure(monitor: Operation, rc: number): boolean {
  const onFail = onFailOf(monitor);
  if (onFail === "ignore") return false;
  // Each of these exit codes bans the resource, from this node or from all
  const isHard = rc > OCF_EXIT.error && rc < OCF_EXIT.notRunning;
  if (isHard || ABANDONS.has(onFail)) return true;
  return watchesKernelObject(monitor) && (EVICTS.has(onFail) || AT_THRESHOLD_META in monitor.meta);
}

/** True if no failover would follow this failure of a start. */
export function leavesStopped(start: Operation, rc: number): boolean {
  return (
    rc === OCF_EXIT.notConfigured || ABANDONS.has(onFailOf(start)) || LAST_NODE_META in start.meta
  );
}

export function onFailOf({ meta }: Operation): string {
  return meta["on_fail"]?.toLowerCase() ?? "";
}
