/** Converts the failover readiness to and from protobuf. */
import type { Obstacle, Readiness, Verdict } from "@quorate/policy-engine";
import { type ReadinessResponseProto, VerdictProto } from "../gen/quorate/policy/v1/readiness.ts";
import { type EnumTable, enumTable, fieldsOf } from "../wire-field.ts";

const VERDICT = fieldsOf("ReadinessResponse")("verdict");
const verdicts: EnumTable<Verdict, VerdictProto> = enumTable({
  yes: VerdictProto.YES,
  no: VerdictProto.NO,
  unknown: VerdictProto.UNKNOWN,
});

export function readinessToProto({ verdict, nodes, warnings }: Readiness): ReadinessResponseProto {
  return {
    verdict: verdicts.toProto(verdict, VERDICT),
    nodes: nodes.map((node) => ({ ...node, verdict: verdicts.toProto(node.verdict, VERDICT) })),
    warnings,
  };
}

export function readinessFromProto({
  verdict,
  nodes,
  warnings,
}: ReadinessResponseProto): Readiness {
  return {
    verdict: verdicts.fromProto(verdict, VERDICT, "unknown"),
    nodes: nodes.map((node) => ({
      ...node,
      verdict: verdicts.fromProto(node.verdict, VERDICT, "unknown"),
      maxMs: node.maxMs ?? null,
      obstacles: node.obstacles as readonly Obstacle[],
    })),
    warnings,
  };
}
