/** The status that a policy-engine reports to its own node's notifier. Source: ADR 0035. */
import type { ClusterEvent } from "./event.ts";
import type { NodeName } from "./ids.ts";

/** The kind of the problem that begins and ends a node's direct alarms. */
export const CANNOT_COMMIT = "cannot-commit";

/** An event that cannot be committed. Alarms that differ only in their text are one alarm. */
export interface DirectAlarm extends Pick<
  ClusterEvent,
  "type" | "severity" | "node" | "resource" | "message" | "data"
> {
  /** The action that an administrator should take, with the command in backticks. */
  readonly remedy: string;
}

/** A notifier's report on a sink. It is empty if another node delivers to the sink. */
export interface SinkReach {
  readonly sink: string;
  /** True if the last attempt succeeded. */
  readonly isReached: boolean;
  /** How long the attempts have got no answer, or 0. */
  readonly unreachedMs: number;
  /** The sink's recipients that were reported as failing or unsubscribed. */
  readonly failing: readonly string[];
}

export interface AlarmStatus {
  /** False while the node cannot write to the log, even before an alarm and shortly after it. */
  readonly canCommit: boolean;
  /** The alarms that are due now, the most important first. */
  readonly alarms: readonly DirectAlarm[];
  /** The node that delivers committed events because the DC's notifier cannot, or null. */
  readonly substitute: NodeName | null;
  /** The node that delivers to each sink that a node could not reach, whichever node is the DC. */
  readonly deliverers: Readonly<Record<string, NodeName>>;
  readonly featureLevel: number;
  /** The value of `pause-tolerance`. */
  readonly toleranceMs: number;
  /** How long the policy-engine has been running. */
  readonly uptimeMs: number;
  /** Changes whenever the alert agents, the cluster's recipients or the silences may have. */
  readonly settingsVersion: string;
}

/** A service that never stays up this long is in a crash loop, and counts as not running. */
export const STABLE_UPTIME_MS = 5_000;
