/**
 * Converts an event into the environment variables that Pacemaker passes to alert agents. The
 * result is the same on every retry and on every node. Source: Pacemaker Explained, "Writing an
 * Alert Agent", and the behaviour of version 2.1.5.
 */
import { type ClusterEvent, eventPosition } from "@quorate/core";
import { PACEMAKER_VERSION, nodeNumber, ocfExitName } from "@quorate/ocf";
import type { AlertKind, AlertRecipient } from "./alert-recipients.ts";
import { formatTime } from "./format-time.ts";

export interface AlertContext {
  /**
   * The name of the local node. Test events are attributed to this node, because alert agents
   * expect every event to name a node.
   */
  readonly node: string;
  /** This machine's UTC offset at the time of the event. */
  readonly offsetMinutes: number;
  /** Returns a node's id in the CIB, which may differ from its name. */
  readonly nodeId: (name: string) => string;
}

/**
 * Environment variables for an alert agent, keyed by name without the `CRM_alert_` prefix.
 * Variables that do not apply are omitted rather than empty, because agents test whether a variable
 * is set.
 */
type Values = Readonly<Record<string, string>>;

/**
 * Each variable is set with both prefixes. Pacemaker has used `CRM_alert_` since 1.1.15, and agents
 * written for ocf:pacemaker:ClusterMon expect `CRM_notify_`.
 */
const PREFIXES = ["CRM_alert_", "CRM_notify_"];
/**
 * An event's sequence number is its log index times this number, plus its position within the log
 * entry.
 */
const EVENTS_OF_ENTRY_MAX = 10_000;
/** Pacemaker reports this task for every fencing action. */
const FENCING_TASK = "st_notify_fence";
/** Pacemaker's negative error codes for a generic failure and for a timeout. */
const FENCING_FAILED = "-201";
const FENCING_TIMED_OUT = "-62";

/**
 * Returns the agent's environment variables for an event, or null if alert agents are not called
 * for such events.
 */
export function alertVariables(
  event: ClusterEvent,
  recipient: AlertRecipient,
  context: AlertContext,
): Readonly<Record<string, string>> | null {
  const about = valuesOf(event, context);
  if (about === null || !isAbout(recipient, about)) return null;
  const { atMs, index, ordinal } = event;
  const values: Values = {
    ...about,
    version: PACEMAKER_VERSION,
    recipient: recipient.value,
    node_sequence: String(index * EVENTS_OF_ENTRY_MAX + ordinal),
    timestamp: formatTime(recipient.timestampFormat, {
      atMs,
      offsetMinutes: context.offsetMinutes,
    }),
    timestamp_epoch: String(Math.floor(atMs / 1_000)),
    timestamp_usec: String((Math.floor(atMs) % 1_000) * 1_000).padStart(6, "0"),
  };
  const named = Object.entries(values);
  const all = PREFIXES.flatMap((prefix) => named.map(([name, value]) => [prefix + name, value]));
  return { ...Object.fromEntries(all), ...recipient.parameters };
}

function isAbout({ attributes }: AlertRecipient, about: Values): boolean {
  const name = about["attribute_name"];
  return name === undefined || attributes === null || attributes.includes(name);
}

function valuesOf(event: ClusterEvent, context: AlertContext): Values | null {
  const { type, data } = event;
  switch (type) {
    case "node.up":
      return nodeValues(event, "member", context);
    // Present a test notification as a "node is a member" alert. That statement is harmless and
    // true, and makes the agent do something visible.
    case "notifier.test":
      return nodeValues({ ...event, node: context.node }, "member", context);
    case "node.left":
    case "node.lost":
      return nodeValues(event, "lost", context);
    case "fencing.started":
      return data["member"] === "true" ? nodeValues(event, "lost", context) : null;
    case "node.attribute-changed":
      return {
        ...aboutNode("attribute", event),
        nodeid: nodeNumber(context.nodeId(event.node ?? "")),
        attribute_name: data["name"] ?? "",
        attribute_value: data["value"] ?? "",
      };
    case "resource.failed":
      return failureValues(event);
    default:
      return fencingValues(event) ?? successValues(event);
  }
}

function aboutNode(kind: AlertKind, { node }: ClusterEvent): Values {
  return { kind, node: node ?? "" };
}

function nodeValues(event: ClusterEvent, desc: string, { nodeId }: AlertContext): Values {
  return { ...aboutNode("node", event), nodeid: nodeNumber(nodeId(event.node ?? "")), desc };
}

function fencingValues(event: ClusterEvent): Values | null {
  const { type, node, data } = event;
  // Unfencing events name no gateway. It is usually the unfenced node itself
  const isUnfencing = type.startsWith("fencing.unfenc");
  const {
    action = isUnfencing ? "on" : "off",
    gateway = isUnfencing ? (node ?? "") : "",
    detail = "",
    outcome = "",
  } = data;
  const result = FENCING_RESULTS[type];
  if (result === undefined) return null;
  const { text, rc } = outcome === "unknown" ? UNKNOWN_FENCING : result;
  const by = type === "fencing.confirmed" ? "a human" : gateway;
  const requester = type === "fencing.confirmed" ? data["by"] : `quorate@${gateway}`;
  const why = rc === "0" || detail === "" ? "" : ` (${detail})`;
  const reference = data["fenceId"] ?? eventPosition(event);
  const whole = `Operation ${action} of ${node ?? ""} by ${by} for ${requester}: ${text}${why}`;
  const desc = `${whole} (ref=${reference})`;
  return { ...aboutNode("fencing", event), task: FENCING_TASK, desc, rc };
}

const UNKNOWN_FENCING = { text: "Timed Out", rc: FENCING_TIMED_OUT };
const FENCING_RESULTS: Readonly<Record<string, { readonly text: string; readonly rc: string }>> = {
  "fencing.succeeded": { text: "OK", rc: "0" },
  "fencing.confirmed": { text: "OK", rc: "0" },
  "fencing.unfenced": { text: "OK", rc: "0" },
  "fencing.unfencing-failed": { text: "Error", rc: FENCING_FAILED },
  "fencing.failed": { text: "Error", rc: FENCING_FAILED },
};

const TASKS: Readonly<Record<string, string>> = {
  "resource.started": "start",
  "resource.stopped": "stop",
  "resource.promoted": "promote",
  "resource.demoted": "demote",
  "resource.migrated": "migrate_from",
};

function successValues(event: ClusterEvent): Values | null {
  const task = TASKS[event.type];
  if (task === undefined) return null;
  const result = { task, interval: "0", rc: "0", target_rc: "0", status: "0" };
  return { ...resourceValues(event), ...result, desc: ocfExitName(0) };
}

/**
 * Pacemaker's code and description for each operation status. The status `done` is not listed,
 * because its description depends on the exit code.
 */
const STATUSES: Readonly<Record<string, { readonly number: string; readonly desc: string }>> = {
  timeout: { number: "2", desc: "Timed Out" },
  error: { number: "4", desc: "Error" },
  lost: { number: "4", desc: "Error" },
};

function failureValues(event: ClusterEvent): Values {
  const { task = "", intervalMs = "0", rc = "1", status = "", targetRc } = event.data;
  const { number, desc } = STATUSES[status] ?? { number: "0", desc: ocfExitName(Number(rc)) };
  const result = { task, interval: intervalMs, rc, target_rc: targetRc ?? "0", status: number };
  return { ...resourceValues(event), ...result, desc };
}

function resourceValues(event: ClusterEvent): Values {
  const exec_time = event.data["execMs"] ?? "0";
  return { ...aboutNode("resource", event), rsc: event.resource ?? "", exec_time };
}
