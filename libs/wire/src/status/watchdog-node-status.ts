/** Converts the node status that the policy-engine reports to the watchdog service. */
import type { NodeStanding } from "@quorate/watchdog";
import { NodeStandingProto } from "../gen/quorate/policy/v1/watchdog_service.ts";
import { type EnumTable, enumTable, fieldsOf } from "../wire-field.ts";

const at = fieldsOf("MayLiveResponse");
const standings: EnumTable<NodeStanding, NodeStandingProto> = enumTable({
  member: NodeStandingProto.MEMBER,
  left: NodeStandingProto.LEFT,
  out: NodeStandingProto.OUT,
  sentenced: NodeStandingProto.SENTENCED,
});

export function standingToProto(standing: NodeStanding): NodeStandingProto {
  return standings.toProto(standing, at("standing"));
}

/** @throws QuorateError QUORATE_WIRE_INVALID for an unknown value, which grants no lease. */
export function standingFromProto(standing: NodeStandingProto): NodeStanding {
  return standings.fromProto(standing, at("standing"));
}
