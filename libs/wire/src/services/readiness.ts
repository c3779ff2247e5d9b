/** Converts the failover readiness to and from protobuf. */
import {
  EVIDENCE_LEVELS,
  type Evidence,
  FENCE_STATES,
  type FenceEvidence,
  type LossReadiness,
  type Obstacle,
  type Readiness,
  type Verdict,
} from "@quorate/policy-engine";
import {
  type EvidenceProto,
  type FenceEvidenceProto,
  type LossReadinessProto,
  type NodeReadinessProto,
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

type Outcome = Pick<LossReadiness, "verdict" | "moves" | "maxMs" | "obstacles">;

export function readinessToProto(readiness: Readiness): ReadinessResponseProto {
  const { nodes, domains, asked } = readiness;
  return {
    ...withProtoVerdict(readiness),
    nodes: nodes.map(withProtoVerdict),
    domains: domains.map(withProtoVerdict),
    asked: asked && withProtoVerdict(asked),
    nodeChecks: readiness.nodeChecks ?? null,
  };
}

function withProtoVerdict<One extends { readonly verdict: Verdict }>(
  one: One,
): Omit<One, "verdict"> & { readonly verdict: VerdictProto } {
  return { ...one, verdict: verdicts.toProto(one.verdict, VERDICT) };
}

/** Evidence of an unknown level counts as simulated. */
export function readinessFromProto(proto: ReadinessResponseProto): Readiness {
  const { verdict, nodes, warnings, atMs, notChecked, unavailable } = proto;
  const evidenceOf = (evidence: EvidenceProto | null | undefined): Evidence => ({
    level: EVIDENCE_LEVELS.find((level) => level === evidence?.level) ?? "simulated",
    atMs: evidence?.atMs ?? atMs,
  });
  const outcomeOf = (row: NodeReadinessProto | LossReadinessProto): Outcome => ({
    verdict: verdicts.fromProto(row.verdict, VERDICT, "unknown"),
    moves: row.moves.map((move) => ({ ...move, evidence: evidenceOf(move.evidence) })),
    maxMs: row.maxMs ?? null,
    obstacles: row.obstacles.map((one) => {
      return { ...one, evidence: evidenceOf(one.evidence) } as Obstacle;
    }),
  });
  return {
    verdict: verdicts.fromProto(verdict, VERDICT, "unknown"),
    nodes: nodes.map((node) => ({
      ...node,
      ...outcomeOf(node),
      evidence: evidenceOf(node.evidence),
      fencing: node.fencing ? fenceEvidenceOf(node.fencing) : null,
    })),
    domains: proto.domains.map((loss) => ({ ...loss, ...outcomeOf(loss) })),
    asked: proto.asked ? { ...proto.asked, ...outcomeOf(proto.asked) } : null,
    unfencedWithoutPower: proto.unfencedWithoutPower,
    ...(proto.nodeChecks && { nodeChecks: proto.nodeChecks }),
    warnings,
    atMs,
    notChecked,
    unavailable,
  };
}

function fenceEvidenceOf({ state, atMs, isStatusOnly }: FenceEvidenceProto): FenceEvidence {
  return {
    state: FENCE_STATES.find((one) => one === state) ?? "unchecked",
    atMs: atMs ?? null,
    ...(isStatusOnly === true ? { isStatusOnly } : {}),
  };
}
