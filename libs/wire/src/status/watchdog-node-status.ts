/** Converts the node status that the policy-engine reports to the watchdog service. */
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

/** @throws QuorateError QUORATE_WIRE_INVALID for an unknown value, which grants no lease. */
export function standingFromProto(standing: NodeStandingProto): LeaseStatus {
  return standings.fromProto(standing, at("standing"));
}
