/**
 * Delivers events to a user's program. The `style` setting selects how the event is passed to it.
 */
import type { ClusterEvent } from "@quorate/core";
import {
  type AlertRecipient,
  type Delivery,
  type EventSink,
  alertVariables,
} from "@quorate/notifier";
import type { ProgramSinkConfig } from "@quorate/setup";
import { eventToCloudEvent } from "@quorate/wire";
import { withRetryLimit } from "../recipients/retry-limit.ts";
import type { ProgramCall, ProgramRunner } from "./program-runner.ts";

export interface ProgramHost {
  /** Name of this node. */
  readonly node: string;
  readonly runs: ProgramRunner;
  /** Returns the base environment for all programs. */
  readonly environment: () => Readonly<Record<string, string>>;
}

export interface ProgramSinkOptions {
  readonly config: ProgramSinkConfig;
  readonly cluster: string;
  readonly timeoutMs: number;
  readonly programs: ProgramHost;
}

type ProgramInput = Pick<ProgramCall, "stdin"> & Partial<Pick<ProgramCall, "args" | "env">>;

/**
 * The timestamp format for programs configured in quorate.yaml. An alert agent that needs another
 * format can be configured in the CIB's `alerts` section instead.
 */
const TIMESTAMP_FORMAT = "%Y-%m-%d %H:%M:%S";

export function createProgramSink({
  config,
  cluster,
  timeoutMs: usualMs,
  programs: { node, runs, environment },
}: ProgramSinkOptions): EventSink {
  const { timeoutMs = usualMs } = config;
  const [command = "", ...first] = config.command;
  return withRetryLimit({
    async deliver(delivery) {
      const input = inputFor(delivery, config, { cluster, node });
      if (input === null)
        return { kind: "off", reason: "alert agents do not receive this type of event" };
      const { args = [], env = {}, ...more } = input;
      const call = { command, args: [...first, ...args], timeoutMs, user: null, secrets: [] };
      // QUORATE_EVENT marks the program as started by a notification. A program that raises events
      // itself can check the variable to avoid an endless loop.
      const whole = { ...environment(), QUORATE_EVENT: delivery.id, ...env };
      return runs.run({ ...call, ...more, env: whole });
    },
  });
}

/**
 * Returns the program's input for an event, or null if the event cannot be expressed in the
 * configured `style`.
 */
function inputFor(
  { event }: Delivery,
  { style, ...config }: ProgramSinkConfig,
  { cluster, node }: { readonly cluster: string; readonly node: string },
): ProgramInput | null {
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
 * Returns the command-line arguments that the alarm command of the 2007 PVFS2 high-availability
 * guide expects. If the event was itself raised through that command, the original argument values
 * are reused.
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
