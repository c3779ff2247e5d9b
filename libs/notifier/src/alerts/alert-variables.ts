/**
 * An event in the variables that Pacemaker gives its alert agents. An event gives the same at each
 * try and on each node. Source: Pacemaker Explained, "Writing an Alert Agent", and what version
 * 2.1.5 does.
 */
import { type ClusterEvent, eventPlace } from "@quorate/core";
import { PACEMAKER_VERSION, nodeNumber, ocfExitName } from "@quorate/ocf";
import type { AlertKind, AlertRecipient } from "./alert-recipients.ts";
import { formatTime } from "./format-time.ts";

export interface AlertPlace {
  /** This one: a test is about no node, and agents expect one. */
  readonly node: string;
  /** Of the clocks of this machine at the time of the event. */
  readonly offsetMinutes: number;
  /** Of a node in the CIB, which may differ from its name. */
  readonly nodeId: (name: string) => string;
}

/** Without the prefix. What does not apply is not set: agents ask for that. */
type Values = Readonly<Record<string, string>>;

/** Since version 1.1.15, and as the agents of ocf:pacemaker:ClusterMon know them. */
const PREFIXES = ["CRM_alert_", "CRM_notify_"];
/** Events of one entry of the log are numbered from 0. */
const EVENTS_OF_ENTRY_MAX = 10_000;
/** Pacemaker has this for every fencing, whatever was done. */
const FENCING_TASK = "st_notify_fence";
/** "An error", and "Timer expired", as negative numbers of errors. */
const FENCING_FAILED = "-201";
const FENCING_TIMED_OUT = "-62";

/** Null: an agent is not told of such an event. */
export function alertVariables(
  event: ClusterEvent,
  recipient: AlertRecipient,
  place: AlertPlace,
): Readonly<Record<string, string>> | null {
  const about = valuesOf(event, place);
  if (about === null || !isAbout(recipient, about)) return null;
  const { atMs, index, ordinal } = event;
  const values: Values = {
    ...about,
    version: PACEMAKER_VERSION,
    recipient: recipient.value,
    node_sequence: String(index * EVENTS_OF_ENTRY_MAX + ordinal),
    timestamp: formatTime(recipient.timestampFormat, { atMs, offsetMinutes: place.offsetMinutes }),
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

function valuesOf(event: ClusterEvent, place: AlertPlace): Values | null {
  const { type, data } = event;
  switch (type) {
    case "node.up":
      return nodeValues(event, "member", place);
    case "notifier.test": // the agent is to do something that shows, and this is true
      return nodeValues({ ...event, node: place.node }, "member", place);
    case "node.left":
    case "node.lost":
      return nodeValues(event, "lost", place);
    case "node.attribute-changed":
      return {
        ...aboutNode("attribute", event),
        nodeid: nodeNumber(place.nodeId(event.node ?? "")),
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

function nodeValues(event: ClusterEvent, desc: string, { nodeId }: AlertPlace): Values {
  return { ...aboutNode("node", event), nodeid: nodeNumber(nodeId(event.node ?? "")), desc };
}

function fencingValues(event: ClusterEvent): Values | null {
  const { type, node, data } = event;
  const { action = "off", gateway = "", detail = "", outcome = "" } = data;
  const result = FENCING_RESULTS[type];
  if (result === undefined) return null;
  const { text, rc } = outcome === "unknown" ? UNKNOWN_FENCING : result;
  const by = type === "fencing.confirmed" ? "a human" : gateway;
  const requester = type === "fencing.confirmed" ? data["by"] : `quorate@${gateway}`;
  const why = rc === "0" || detail === "" ? "" : ` (${detail})`;
  const reference = data["fenceId"] ?? eventPlace(event);
  const whole = `Operation ${action} of ${node ?? ""} by ${by} for ${requester}: ${text}${why}`;
  const desc = `${whole} (ref=${reference})`;
  return { ...aboutNode("fencing", event), task: FENCING_TASK, desc, rc };
}

const UNKNOWN_FENCING = { text: "Timed Out", rc: FENCING_TIMED_OUT };
const FENCING_RESULTS: Readonly<Record<string, { readonly text: string; readonly rc: string }>> = {
  "fencing.succeeded": { text: "OK", rc: "0" },
  "fencing.confirmed": { text: "OK", rc: "0" },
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

/** Numbers and words of Pacemaker for how an operation went; `done` goes by the exit code. */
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
