/** Converts the log command that changes a replicated document to and from protobuf. */
import type { Command } from "@quorate/replica";
import type { WallMs } from "@quorate/core";
import type { DocumentChangedProto } from "../gen/quorate/policy/v1/command.ts";
import { count, fieldsOf, text } from "../wire-field.ts";

type ChangeDocument = Extract<Command, { kind: "document" }>;

const at = fieldsOf("DocumentChanged");

export function documentToProto(command: ChangeDocument): DocumentChangedProto {
  const { requestId, name, expected, text: content, by, changes = "" } = command;
  return {
    requestId: text(requestId, at("request_id")),
    name: text(name, at("name")),
    expected: count(expected, at("expected")),
    text: content,
    by,
    changes,
  };
}

export function documentFromProto(proto: DocumentChangedProto, atMs: WallMs): ChangeDocument {
  return {
    kind: "document",
    atMs,
    requestId: text(proto.requestId, at("request_id")),
    name: text(proto.name, at("name")),
    expected: proto.expected,
    text: proto.text,
    by: proto.by,
    ...(proto.changes === "" ? {} : { changes: proto.changes }),
  };
}
