/** Converts the failover readiness to and from protobuf. */
import {
  EVIDENCE_LEVELS,
  type Evidence,
  FENCE_STATES,
  type FenceEvidence,
  type Obstacle,
  type Readiness,
  type Verdict,
} from "@quorate/policy-engine";
import {
  type EvidenceProto,
  type FenceEvidenceProto,
  type ReadinessResponseProto,
  VerdictProto,
} from "../gen/quorate/policy/v1/readiness.ts";
import { type EnumTable, enumTable, fieldsOf } from "../wire-field.ts";

const VERDICT = fieldsOf("ReadinessResponse")("verdict");
const verdicts: EnumTable<Verdict, VerdictProto> = enumTable({
  yes: VerdictProto.YES,
  no: VerdictProto.NO,
  unknown: VerdictProto.UNKNOWN,
});

export function readinessToProto({ verdict, nodes, ...rest }: Readiness): ReadinessResponseProto {
  return {
    verdict: verdicts.toProto(verdict, VERDICT),
    nodes: nodes.map((node) => ({ ...node, verdict: verdicts.toProto(node.verdict, VERDICT) })),
    ...rest,
  };
}

/** Release 0.4.0 sends no evidence and no times, so its answers count as simulated at time 0. */
export function readinessFromProto(proto: ReadinessResponseProto): Readiness {
  const { verdict, nodes, warnings, atMs, notChecked, unavailable } = proto;
  const evidenceOf = (evidence: EvidenceProto | null | undefined): Evidence => ({
    level: EVIDENCE_LEVELS.find((level) => level === evidence?.level) ?? "simulated",
    atMs: evidence?.atMs ?? atMs,
  });
  return {
    verdict: verdicts.fromProto(verdict, VERDICT, "unknown"),
    nodes: nodes.map((node) => ({
      ...node,
      verdict: verdicts.fromProto(node.verdict, VERDICT, "unknown"),
      moves: node.moves.map((move) => ({ ...move, evidence: evidenceOf(move.evidence) })),
      maxMs: node.maxMs ?? null,
      obstacles: node.obstacles.map((one) => {
        return { ...one, evidence: evidenceOf(one.evidence) } as Obstacle;
      }),
      evidence: evidenceOf(node.evidence),
      fencing: node.fencing ? fenceEvidenceOf(node.fencing) : null,
    })),
    warnings,
    atMs,
    notChecked,
    unavailable,
  };
}

function fenceEvidenceOf({ state, atMs }: FenceEvidenceProto): FenceEvidence {
  return { state: FENCE_STATES.find((one) => one === state) ?? "unchecked", atMs: atMs ?? null };
}
