/**
 * Handles `quorate alarm`, which raises a custom event. The event is validated first, to make sure
 * that it can be delivered.
 */
import type { RequestCommand } from "@quorate/policy-engine";
import { QuorateError, alarmTypeError, isReservedEventType } from "@quorate/core";
import type { Clock } from "@quorate/runtime";
import {
  type RaiseAlarmRequestProto,
  eventSeverityFromProto,
  eventToCloudEvent,
} from "@quorate/wire";
import type { Requests } from "./submit-to-log.ts";

export interface AlarmCallParts {
  readonly cluster: string;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Pick<Clock, "wallMs">;
}

type AlarmCommand = Extract<RequestCommand, { kind: "alarm" }>;

/**
 * Maximum size of an event as JSON. The bus allows four times this size, but mail servers often
 * allow less.
 */
const EVENT_BYTES_MAX = 256 * 1_024;

export function alarmCall(
  parts: AlarmCallParts,
): (request: RaiseAlarmRequestProto) => Promise<Record<string, never>> {
  const { cluster, requests, clock } = parts;
  return async ({ type, severity, node, resource, message, data }) => {
    const event = {
      type,
      severity: eventSeverityFromProto(severity),
      atMs: clock.wallMs(),
      node: node ?? null,
      resource: resource ?? null,
      message,
      data: Object.fromEntries(data),
    };
    const flaw = findError(event, cluster);
    if (flaw !== null) throw new QuorateError("QUORATE_USAGE", `no alarm was raised: ${flaw}`);
    await requests.submit((requestId) => ({ kind: "alarm", requestId, ...event }));
    return {};
  };
}

function findError(
  event: Omit<AlarmCommand, "kind" | "requestId">,
  cluster: string,
): string | null {
  const flaw = isOfNotifier(event) ? null : alarmTypeError(event.type);
  if (flaw !== null) return flaw;
  const text = JSON.stringify(eventToCloudEvent({ index: 0, ordinal: 0, ...event }, cluster));
  const size = Buffer.byteLength(text);
  return size > EVENT_BYTES_MAX ? `it has ${size} bytes; the limit is ${EVENT_BYTES_MAX}` : null;
}

/**
 * True if the alarm is the notifier service's report about a recipient. The notifier raises these
 * reports through the same call as `quorate alarm`.
 */
function isOfNotifier({ type, data }: Pick<AlarmCommand, "type" | "data">): boolean {
  return (
    /^notifier\.[a-z-]+$/.test(type) && data["sink"] !== undefined && isReservedEventType(type)
  );
}
