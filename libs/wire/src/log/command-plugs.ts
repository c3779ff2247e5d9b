/** Converts the log command with the readings of a node's plugs to and from protobuf. */
import type { WallMs } from "@quorate/core";
import type { Command, PlugReading } from "@quorate/replica";
import type { PlugReadingProto, PlugsReadProto } from "../gen/quorate/policy/v1/command.ts";
import { fieldsOf, text } from "../wire-field.ts";

type PlugsCommand = Extract<Command, { kind: "plugs" }>;

const at = fieldsOf("PlugsRead");

export function plugsToProto({ requestId, node, mapped, readings }: PlugsCommand): PlugsReadProto {
  return {
    requestId: text(requestId, at("request_id")),
    node: text(node, at("node")),
    mapped,
    readings: readings.map((one) => ({ ...one, bootId: one.bootId ?? "" })),
  };
}

export function plugsFromProto(proto: PlugsReadProto, atMs: WallMs): PlugsCommand {
  return {
    kind: "plugs",
    atMs,
    requestId: text(proto.requestId, at("request_id")),
    node: text(proto.node, at("node")),
    mapped: proto.mapped,
    readings: proto.readings.map(readingFromProto),
  };
}

/** Every field is named, so that a field of a later version cannot enter the replicated state. */
function readingFromProto(proto: PlugReadingProto): PlugReading {
  const { plug, isOn, isEarly, hasShownOn, isDisproved } = proto;
  const bootId = proto.bootId === "" ? null : proto.bootId;
  return { plug, bootId, isOn, isEarly, hasShownOn, isDisproved };
}
