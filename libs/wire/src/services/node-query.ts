/** Converts operation records, and the requests between policy-engines, to and from protobuf. */
import type { OperationRecord } from "@quorate/executor";
import type { OperationRecordProto } from "../gen/quorate/executor/v1/operation_log.ts";
import { NodeAnswerProto, NodeQueryProto } from "../gen/quorate/policy/v1/inspect_service.ts";
import { decodeWire, encodeWire, fieldsOf } from "../wire-field.ts";
import { statuses } from "./operation.ts";

const STATUS = fieldsOf("OperationRecord")("status");

export function operationRecordToProto(record: OperationRecord): OperationRecordProto {
  return { ...record, status: statuses.toProto(record.status, STATUS) };
}

export function operationRecordFromProto(proto: OperationRecordProto): OperationRecord {
  return { ...proto, status: statuses.fromProto(proto.status, STATUS, "error") };
}

export function encodeNodeQuery(query: NodeQueryProto): Uint8Array {
  return encodeWire("NodeQuery", NodeQueryProto, query);
}

export function decodeNodeQuery(bytes: Uint8Array): NodeQueryProto {
  return decodeWire("NodeQuery", NodeQueryProto, bytes);
}

export function encodeNodeAnswer(answer: NodeAnswerProto): Uint8Array {
  return encodeWire("NodeAnswer", NodeAnswerProto, answer);
}

export function decodeNodeAnswer(bytes: Uint8Array): NodeAnswerProto {
  return decodeWire("NodeAnswer", NodeAnswerProto, bytes);
}
