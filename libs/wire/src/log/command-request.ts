/**
 * Converts the log commands that administrators, agents and notifiers request to and from protobuf.
 */
import type { Command, FenceOrder } from "@quorate/replica";
import type { WallMs } from "@quorate/core";
import type {
  AlarmProto,
  AttributeChangeProto,
  CibChangeProto,
  CibPatchPartProto,
  CleanupHistoryProto,
  CursorMovedProto,
  FeatureLevelRaisedProto,
  FenceOrderProto,
} from "../gen/quorate/policy/v1/command.ts";
import { cibOperationFromProto, cibOperationToProto } from "./cib-operation.ts";
import { eventSeverityFromProto, eventSeverityToProto } from "../events/cluster-event.ts";
import { fenceActionFromProto, fenceActionToProto } from "../services/fencing.ts";
import {
  count,
  count32,
  countFromOne,
  fieldsOf,
  invalid,
  mapFromProto,
  mapToProto,
  text,
} from "../wire-field.ts";

type CibChange = Extract<Command, { kind: "cib" }>;
type CibPatchPart = Extract<Command, { kind: "cibPatch" }>;
type Cleanup = Extract<Command, { kind: "cleanup" }>;
type Attribute = Extract<Command, { kind: "attribute" }>;
type Alarm = Extract<Command, { kind: "alarm" }>;
type FeatureLevel = Extract<Command, { kind: "featureLevel" }>;
type Cursor = Extract<Command, { kind: "cursor" }>;

const inCib = fieldsOf("CibChange");
const inPatch = fieldsOf("CibPatchPart");
const inCleanup = fieldsOf("CleanupHistory");
const inAttribute = fieldsOf("AttributeChange");
const inOrder = fieldsOf("FenceOrder");
const inAlarm = fieldsOf("Alarm");
const inLevel = fieldsOf("FeatureLevelRaised");
const inCursor = fieldsOf("CursorMoved");

export function cibToProto(command: CibChange): CibChangeProto {
  return {
    requestId: text(command.requestId, inCib("request_id")),
    by: command.by,
    operation: cibOperationToProto(command.operation),
    description: command.description,
  };
}

export function cibFromProto(proto: CibChangeProto, atMs: WallMs): CibChange {
  const requestId = text(proto.requestId, inCib("request_id"));
  return {
    kind: "cib",
    atMs,
    requestId,
    by: proto.by,
    operation: cibOperationFromProto(proto.operation),
    ...(proto.description ? { description: proto.description } : {}),
  };
}

export function cibPatchToProto(command: Omit<CibPatchPart, "kind" | "atMs">): CibPatchPartProto {
  return {
    requestId: text(command.requestId, inPatch("request_id")),
    by: command.by,
    patchId: text(command.patchId, inPatch("patch_id")),
    base: count(command.base, inPatch("base")),
    part: count32(command.part, inPatch("part")),
    isLast: command.isLast,
    text: command.text,
    changes: command.changes,
  };
}

export function cibPatchFromProto(proto: CibPatchPartProto, atMs: WallMs): CibPatchPart {
  return { kind: "cibPatch", atMs, ...cibPatchToProto(proto) };
}

export function cleanupToProto(command: Cleanup): CleanupHistoryProto {
  const { requestId, resource, node, by } = command;
  return {
    requestId: text(requestId, inCleanup("request_id")),
    resource: text(resource, inCleanup("resource")),
    node,
    by,
    deletesHistory: command.deletesHistory === true,
    confirmsStop: command.confirmsStop === true,
    acceptedUuid: command.acceptedUuid ?? null,
  };
}

export function cleanupFromProto(proto: CleanupHistoryProto, atMs: WallMs): Cleanup {
  return {
    kind: "cleanup",
    atMs,
    requestId: text(proto.requestId, inCleanup("request_id")),
    resource: text(proto.resource, inCleanup("resource")),
    node: proto.node ?? null,
    by: proto.by,
    ...(proto.deletesHistory ? { deletesHistory: true } : {}),
    ...(proto.confirmsStop ? { confirmsStop: true } : {}),
    ...(typeof proto.acceptedUuid === "string" && { acceptedUuid: proto.acceptedUuid }),
  };
}

export function attributeToProto(command: Attribute): AttributeChangeProto {
  return {
    requestId: text(command.requestId, inAttribute("request_id")),
    node: text(command.node, inAttribute("node")),
    name: text(command.name, inAttribute("name")),
    value: command.value,
    order: command.order === undefined ? null : orderToProto(command.order),
    dampenMs:
      command.dampenMs === undefined ? null : count32(command.dampenMs, inAttribute("dampen_ms")),
    bootId: command.bootId ?? null,
    expectedScore: command.expectedScore ?? null,
  };
}

function orderToProto({ action, by }: FenceOrder): FenceOrderProto {
  return { action: fenceActionToProto(action, inOrder("action")), by };
}

function orderFromProto(proto: FenceOrderProto): FenceOrder {
  const action = fenceActionFromProto(proto.action, inOrder("action"));
  if (action === "off" || action === "reboot") return { action, by: proto.by };
  throw invalid(inOrder("action"), "is neither off nor reboot");
}

export function attributeFromProto(proto: AttributeChangeProto, atMs: WallMs): Attribute {
  return {
    kind: "attribute",
    atMs,
    requestId: text(proto.requestId, inAttribute("request_id")),
    node: text(proto.node, inAttribute("node")),
    name: text(proto.name, inAttribute("name")),
    value: proto.value ?? null,
    ...(proto.order === null ? {} : { order: orderFromProto(proto.order) }),
    ...((proto.dampenMs ?? null) === null ? {} : { dampenMs: proto.dampenMs! }),
    ...((proto.bootId ?? null) === null ? {} : { bootId: proto.bootId! }),
    ...((proto.expectedScore ?? null) === null ? {} : { expectedScore: proto.expectedScore! }),
  };
}

export function alarmToProto(command: Alarm): AlarmProto {
  return {
    requestId: text(command.requestId, inAlarm("request_id")),
    type: text(command.type, inAlarm("type")),
    severity: eventSeverityToProto(command.severity, inAlarm("severity")),
    node: command.node,
    resource: command.resource,
    message: command.message,
    data: mapToProto(command.data),
  };
}

export function alarmFromProto(proto: AlarmProto, atMs: WallMs): Alarm {
  return {
    kind: "alarm",
    atMs,
    requestId: text(proto.requestId, inAlarm("request_id")),
    type: text(proto.type, inAlarm("type")),
    severity: eventSeverityFromProto(proto.severity, inAlarm("severity")),
    node: proto.node ?? null,
    resource: proto.resource ?? null,
    message: proto.message,
    data: mapFromProto(proto.data),
  };
}

export function featureLevelToProto(command: FeatureLevel): FeatureLevelRaisedProto {
  const { requestId, level, by } = command;
  return {
    requestId: text(requestId, inLevel("request_id")),
    level: countFromOne(count32(level, inLevel("level")), inLevel("level")),
    by,
  };
}

export function featureLevelFromProto(proto: FeatureLevelRaisedProto, atMs: WallMs): FeatureLevel {
  return {
    kind: "featureLevel",
    atMs,
    requestId: text(proto.requestId, inLevel("request_id")),
    level: countFromOne(proto.level, inLevel("level")),
    by: proto.by,
  };
}

export function cursorToProto(command: Cursor): CursorMovedProto {
  return {
    recipient: text(command.recipient, inCursor("recipient")),
    index: count(command.index, inCursor("index")),
    ordinal: count32(command.ordinal, inCursor("ordinal")),
  };
}

export function cursorFromProto(proto: CursorMovedProto): Cursor {
  return {
    kind: "cursor",
    recipient: text(proto.recipient, inCursor("recipient")),
    index: proto.index,
    ordinal: proto.ordinal,
  };
}
