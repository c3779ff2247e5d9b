/**
 * Converts the node status that the policy-engine reports to the watchdog service to and from
 * protobuf.
 */
import type { LeaseStatus } from "@quorate/watchdog";
import { NodeStandingProto } from "../gen/quorate/policy/v1/watchdog_service.ts";
import { type EnumTable, enumTable, fieldsOf } from "../wire-field.ts";

const at = fieldsOf("MayLiveResponse");
const standings: EnumTable<LeaseStatus, NodeStandingProto> = enumTable({
  member: NodeStandingProto.MEMBER,
  left: NodeStandingProto.LEFT,
  out: NodeStandingProto.OUT,
  sentenced: NodeStandingProto.SENTENCED,
});

export function standingToProto(standing: LeaseStatus): NodeStandingProto {
  return standings.toProto(standing, at("standing"));
}

/**
 * Decodes the status that decides whether the watchdog's lease is renewed.
 * @throws QuorateError QUORATE_WIRE_INVALID for an unknown value, so that no lease is granted.
 */
export function standingFromProto(standing: NodeStandingProto): LeaseStatus {
  return standings.fromProto(standing, at("standing"));
}
