/** Converts a policy-engine's answer to its notifier to and from protobuf. */
import type { AlarmStatus } from "@quorate/core";
import { eventSeverityFromProto, eventSeverityToProto } from "../events/cluster-event.ts";
import type { PollAlarmsResponseProto } from "../gen/quorate/policy/v1/alarm_service.ts";
import { mapFromProto, mapToProto } from "../wire-field.ts";

export function alarmStatusToProto(status: AlarmStatus): PollAlarmsResponseProto {
  const alarms = status.alarms.map((alarm) => ({
    ...alarm,
    severity: eventSeverityToProto(alarm.severity),
    data: mapToProto(alarm.data),
  }));
  return { ...status, alarms, deliverers: mapToProto(status.deliverers) };
}

export function alarmStatusFromProto(proto: PollAlarmsResponseProto): AlarmStatus {
  const alarms = proto.alarms.map((alarm) => ({
    ...alarm,
    severity: eventSeverityFromProto(alarm.severity),
    node: alarm.node ?? null,
    resource: alarm.resource ?? null,
    data: mapFromProto(alarm.data),
  }));
  const deliverers = mapFromProto(proto.deliverers);
  return { ...proto, alarms, deliverers, substitute: proto.substitute ?? null };
}
