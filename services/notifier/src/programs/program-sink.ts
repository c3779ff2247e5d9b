/** Tells a program of the user of events, in the way that it knows. */
import type { ClusterEvent } from "@quorate/core";
import {
  type AlertRecipient,
  type Delivery,
  type EventSink,
  alertVariables,
} from "@quorate/notifier";
import type { ProgramSinkConfig } from "@quorate/runtime";
import { eventToCloudEvent } from "@quorate/wire";
import { patientSink } from "../recipients/patient-sink.ts";
import type { ProgramCall, ProgramRuns } from "./program-runs.ts";

export interface ProgramHost {
  /** Name of this node. */
  readonly node: string;
  readonly runs: ProgramRuns;
  /** What all programs find in their environment. */
  readonly environment: () => Readonly<Record<string, string>>;
}

export interface ProgramSinkOptions {
  readonly config: ProgramSinkConfig;
  readonly cluster: string;
  readonly timeoutMs: number;
  readonly programs: ProgramHost;
}

type Told = Pick<ProgramCall, "stdin"> & Partial<Pick<ProgramCall, "args" | "env">>;

/** Seconds and date: an agent that was written for one format finds it in the CIB's alerts. */
const TIMESTAMP_FORMAT = "%Y-%m-%d %H:%M:%S";

export function createProgramSink({
  config,
  cluster,
  timeoutMs: usualMs,
  programs: { node, runs, environment },
}: ProgramSinkOptions): EventSink {
  const { timeoutMs = usualMs } = config;
  const [command = "", ...first] = config.command;
  return patientSink({
    async deliver(delivery) {
      const told = tellOf(delivery, config, { cluster, node });
      if (told === null) return { kind: "off", reason: "agents are not told of such events" };
      const { args = [], env = {}, ...more } = told;
      const call = { command, args: [...first, ...args], timeoutMs, user: null, secrets: [] };
      // A program that raises an alarm for each event can tell that it was told of one
      const whole = { ...environment(), QUORATE_EVENT: delivery.id, ...env };
      return runs.run({ ...call, ...more, env: whole });
    },
  });
}

/** Null: in this way nothing can be said of it. */
function tellOf(
  { event }: Delivery,
  { style, ...config }: ProgramSinkConfig,
  { cluster, node }: { readonly cluster: string; readonly node: string },
): Told | null {
  switch (style) {
    case "json":
      return { stdin: JSON.stringify(eventToCloudEvent(event, cluster)) };
    case "fs-instance-alarm":
      return { args: alarmArguments(event, cluster) };
    case "pacemaker": {
      const offsetMinutes = -new Date(event.atMs).getTimezoneOffset();
      const place = { node, offsetMinutes, nodeId: (name: string) => name };
      const env = alertVariables(event, recipientOf(config), place);
      return env === null ? null : { env };
    }
  }
}

/**
 * What the alarm command of the PVFS2 document of 2007 takes. An alarm that was raised by such a
 * command has the same words again.
 */
function alarmArguments(event: ClusterEvent, cluster: string): readonly string[] {
  const { data, node, resource, group, type, message } = event;
  const words = {
    "fs-name": data["fs-name"] ?? group ?? resource ?? cluster,
    ce: data["ce"] ?? node ?? cluster,
    type: data["type"] ?? type,
    msg: message,
  };
  return Object.entries(words).flatMap(([name, value]) => [`--${name}`, value]);
}

function recipientOf({
  name,
  recipient = "",
}: Pick<ProgramSinkConfig, "name" | "recipient">): AlertRecipient {
  const common = { name, path: "", value: recipient, timeoutMs: 0, parameters: {} };
  const kinds = ["node", "fencing", "resource", "attribute"] as const;
  return { ...common, timestampFormat: TIMESTAMP_FORMAT, kinds, attributes: null };
}
