/** Converts the summaries of stored scheduler decisions to and from protobuf. */
import type { DecisionRecordProto } from "../gen/quorate/policy/v1/policy_service.ts";
import { count, fieldsOf, milliseconds, present, text } from "../wire-field.ts";

const at = fieldsOf("DecisionRecord");

export interface KeptDecision {
  /** The decision's number, which increases with each decision on the same node. */
  readonly id: number;
  /** The wall time that the scheduler used, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  readonly trigger: string;
  /** The transition's number, or null if there was nothing to do. */
  readonly transition: number | null;
  /** Number of actions in the graph, excluding pseudo actions. */
  readonly actions: number;
  readonly fencing: readonly string[];
  /** The SHA-256 of the decision's text summary (its "outline"), in hexadecimal. */
  readonly digest: string;
  /** Size on disk. */
  readonly bytes: number;
}

export function decisionRecordToProto({
  id,
  atMs,
  trigger,
  transition,
  actions,
  fencing,
  digest,
  bytes,
}: KeptDecision): DecisionRecordProto {
  return {
    id: count(id, at("id")),
    atMs: milliseconds(atMs, at("at_ms")),
    trigger,
    transition: transition === null ? null : count(transition, at("transition")),
    actions: count(actions, at("actions")),
    fencing: [...fencing],
    digest: text(digest, at("digest")),
    bytes: count(bytes, at("bytes")),
  };
}

export function decisionRecordFromProto(
  proto: DecisionRecordProto | null | undefined,
): KeptDecision {
  const { id, atMs, trigger, transition, actions, fencing, digest, bytes } = present(proto, at(""));
  return {
    id: count(id, at("id")),
    atMs: milliseconds(atMs, at("at_ms")),
    trigger,
    transition:
      transition === null || transition === undefined ? null : count(transition, at("transition")),
    actions: count(actions, at("actions")),
    fencing,
    digest: text(digest, at("digest")),
    bytes: count(bytes, at("bytes")),
  };
}
