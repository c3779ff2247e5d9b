/** How a node stands, as the process that keeps its watchdog is told. */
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

/** @throws QuorateError QUORATE_WIRE_INVALID for a value that is not known: it gives no lease. */
export function standingFromProto(standing: NodeStandingProto): NodeStanding {
  return standings.fromProto(standing, at("standing"));
}
