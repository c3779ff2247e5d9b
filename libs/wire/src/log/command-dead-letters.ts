/**
 * Converts the log command that redelivers or discards undeliverable events (dead letters) to and
 * from protobuf.
 */
import type { Command } from "@quorate/replica";
import type { WallMs } from "@quorate/core";
import type { LettersTakenProto } from "../gen/quorate/policy/v1/command.ts";
import { countFromOne, fieldsOf, text } from "../wire-field.ts";

type TakeLetters = Extract<Command, { kind: "letters" }>;

const at = fieldsOf("LettersTaken");

export function lettersToProto({ requestId, ids, forget, by }: TakeLetters): LettersTakenProto {
  const known = ids.map((id) => countFromOne(id, at("ids")));
  return { requestId: text(requestId, at("request_id")), ids: known, forget, by };
}

export function lettersFromProto(proto: LettersTakenProto, atMs: WallMs): TakeLetters {
  return {
    kind: "letters",
    atMs,
    requestId: text(proto.requestId, at("request_id")),
    ids: proto.ids.map((id) => countFromOne(id, at("ids"))),
    forget: proto.forget,
    by: proto.by,
  };
}
