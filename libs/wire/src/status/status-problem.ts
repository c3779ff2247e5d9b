/** Converts the problems and conditions in a ClusterStatus to and from protobuf. */
import type { Problem, ProblemSeverity } from "@quorate/core";
import type { Condition } from "@quorate/health";
import {
  type ConditionProto,
  type ProblemProto,
  ProblemSeverityProto,
} from "../gen/quorate/policy/v1/status.ts";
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

export function conditionToProto(condition: Condition): ConditionProto {
  const { isFlapping: flapping = false, accepted, detail = null, sinceMs, ...same } = condition;
  const terms = { acceptedBy: accepted?.by ?? null, acceptedUntilMs: accepted?.untilMs ?? null };
  return {
    ...same,
    facts: new Map(Object.entries(same.facts)),
    sinceMs: sinceMs && milliseconds(sinceMs, at("since_ms")),
    detail,
    flapping,
    ...terms,
  };
}

export function conditionFromProto(proto: ConditionProto): Condition {
  const { kind, reason, severity, evidence, facts, summary, remedy, text: message } = proto;
  const { node = null, resource = null, sinceMs = null, command = null, detail = null } = proto;
  const { acceptedBy: by = null, acceptedUntilMs: untilMs = null } = proto;
  const known = severity === "critical" || severity === "info" ? severity : "warning";
  const head = { kind, reason, severity: known, node, resource, sinceMs, evidence } as const;
  const words = { summary, remedy, command, text: message, ...(detail !== null && { detail }) };
  return {
    ...head,
    facts: Object.fromEntries(facts),
    ...words,
    ...(proto.flapping && { isFlapping: true }),
    ...(by !== null && { accepted: { by, untilMs } }),
  };
}
