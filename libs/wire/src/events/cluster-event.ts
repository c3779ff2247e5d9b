/** Converts cluster events to and from protobuf. */
import type { ClusterEvent, EventSeverity } from "@quorate/core";
import { ClusterEventProto, EventSeverityProto } from "../gen/quorate/events/v1/event.ts";
import {
  count32,
  countFromOne,
  enumTable,
  fieldsOf,
  mapFromProto,
  mapToProto,
  milliseconds,
  present,
  text,
} from "../wire-field.ts";
import type { EnumTable, Field } from "../wire-field.ts";

const at = fieldsOf("ClusterEvent");

const severities: EnumTable<EventSeverity, EventSeverityProto> = enumTable({
  info: EventSeverityProto.INFO,
  warning: EventSeverityProto.WARNING,
  error: EventSeverityProto.ERROR,
  critical: EventSeverityProto.CRITICAL,
});

/** `field` names the proto field in error messages. */
export function eventSeverityToProto(
  severity: EventSeverity,
  field: Field = at("severity"),
): EventSeverityProto {
  return severities.toProto(severity, field);
}

/** Decodes a severity and throws if it is unknown. Use it for requests and log commands. */
export function eventSeverityFromProto(
  proto: EventSeverityProto,
  field: Field = at("severity"),
): EventSeverity {
  return severities.fromProto(proto, field);
}

export function clusterEventToProto(event: ClusterEvent): ClusterEventProto {
  return {
    index: countFromOne(event.index, at("index")),
    ordinal: count32(event.ordinal, at("ordinal")),
    type: text(event.type, at("type")),
    severity: eventSeverityToProto(event.severity),
    atMs: milliseconds(event.atMs, at("at_ms")),
    node: event.node,
    resource: event.resource,
    message: event.message,
    data: mapToProto(event.data),
    founding: event.founding ?? "",
    incident: event.incident ?? "",
    group: event.group ?? "",
    original: event.original === undefined ? null : clusterEventToProto(event.original),
  };
}

/**
 * Decodes an event. An unknown severity, which a newer version may send, is decoded as `warning`.
 */
export function clusterEventFromProto(proto: ClusterEventProto | null | undefined): ClusterEvent {
  const given = present(proto, at(""));
  return {
    index: countFromOne(given.index, at("index")),
    ordinal: given.ordinal,
    type: text(given.type, at("type")),
    severity: severities.fromProto(given.severity, at("severity"), "warning"),
    atMs: given.atMs,
    node: given.node ?? null,
    resource: given.resource ?? null,
    message: given.message,
    data: mapFromProto(given.data),
    ...(given.founding === "" ? {} : { founding: given.founding }),
    ...(given.incident === "" ? {} : { incident: given.incident }),
    ...(given.group === "" ? {} : { group: given.group }),
    ...((given.original ?? null) === null
      ? {}
      : { original: clusterEventFromProto(given.original) }),
  };
}
