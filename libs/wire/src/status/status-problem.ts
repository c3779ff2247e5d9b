/** Converts the problems in a ClusterStatus to and from protobuf. */
import type { Problem, ProblemSeverity } from "@quorate/core";
import { type ProblemProto, ProblemSeverityProto } from "../gen/quorate/policy/v1/status.ts";
import { enumTable, fieldsOf, milliseconds, text } from "../wire-field.ts";

const at = fieldsOf("Problem");
const severities = enumTable<ProblemSeverity, ProblemSeverityProto>({
  warning: ProblemSeverityProto.WARNING,
  critical: ProblemSeverityProto.CRITICAL,
});

export function problemToProto(problem: Problem): ProblemProto {
  return {
    kind: text(problem.kind, at("kind")),
    severity: severities.toProto(problem.severity, at("severity")),
    node: problem.node,
    resource: problem.resource,
    text: problem.text,
    sinceMs: milliseconds(problem.sinceMs, at("since_ms")),
  };
}

export function problemFromProto(proto: ProblemProto): Problem {
  return {
    kind: text(proto.kind, at("kind")),
    severity: severities.fromProto(proto.severity, at("severity"), "warning"),
    node: proto.node ?? null,
    resource: proto.resource ?? null,
    text: proto.text,
    sinceMs: proto.sinceMs,
  };
}
