/**
 * Converts the report of `quorate preflight`, and the related queries between policy-engines, to
 * and from protobuf.
 */
import type { BootSubject, DeviceReport, PreflightRow } from "@quorate/health";
import type { DiskAcceptance } from "@quorate/policy-engine";
import {
  type BootSubjectProto,
  type DeviceReportProto,
  PreflightAnswerProto,
  PreflightLevelProto,
  PreflightQuestionProto,
  type PreflightResponseProto,
  type PreflightRowProto,
} from "../gen/quorate/policy/v1/preflight_service.ts";
import { decodeWire, encodeWire, enumTable, fieldsOf, text } from "../wire-field.ts";

export interface PreflightReport {
  readonly cluster: string;
  /** The nodes that were queried, sorted. */
  readonly nodes: readonly string[];
  /** The findings, most severe first. */
  readonly rows: readonly PreflightFinding[];
}

export type PreflightFinding = PreflightRow;
export type { BootSubject, DeviceReport, DiskAcceptance };

const at = fieldsOf("PreflightRow");
const levels = enumTable<PreflightRow["level"], PreflightLevelProto>({
  ok: PreflightLevelProto.OK,
  warning: PreflightLevelProto.WARNING,
  error: PreflightLevelProto.ERROR,
});

export function preflightReportToProto(report: PreflightReport): PreflightResponseProto {
  return { ...report, nodes: [...report.nodes], rows: report.rows.map(rowToProto) };
}

export function preflightReportFromProto(proto: PreflightResponseProto): PreflightReport {
  return { ...proto, rows: proto.rows.map(rowFromProto) };
}

function rowToProto(row: PreflightFinding): PreflightRowProto {
  return {
    ...row,
    check: text(row.check, at("check")),
    level: levels.toProto(row.level, at("level")),
  };
}

function rowFromProto({ node, level, remedy, ...row }: PreflightRowProto): PreflightFinding {
  return {
    check: row.check,
    node: node ?? null,
    level: levels.fromProto(level, at("level"), "warning"),
    text: row.text,
    remedy: remedy ?? null,
  };
}

export function encodePreflightQuestion(question: PreflightQuestionProto): Uint8Array {
  return encodeWire("PreflightQuestion", PreflightQuestionProto, question);
}

export function decodePreflightQuestion(bytes: Uint8Array): PreflightQuestionProto {
  return decodeWire("PreflightQuestion", PreflightQuestionProto, bytes);
}

export function encodePreflightAnswer(answer: PreflightAnswerProto): Uint8Array {
  return encodeWire("PreflightAnswer", PreflightAnswerProto, answer);
}

export function decodePreflightAnswer(bytes: Uint8Array): PreflightAnswerProto {
  return decodeWire("PreflightAnswer", PreflightAnswerProto, bytes);
}

export function deviceReportToProto(report: DeviceReport): DeviceReportProto {
  const { node, missing, bootStarts = [] } = report;
  const hasAnswered = missing !== null;
  return { node, hasAnswered, missing: [...(missing ?? [])], bootStarts: [...bootStarts] };
}

export function deviceReportFromProto(report: DeviceReportProto): DeviceReport {
  const { node, hasAnswered, missing, bootStarts } = report;
  return {
    node,
    missing: hasAnswered ? missing : null,
    ...(bootStarts.length > 0 && { bootStarts }),
  };
}

export function bootSubjectToProto(subject: BootSubject): BootSubjectProto {
  return { ...subject, parameters: new Map(Object.entries(subject.parameters)) };
}

export function bootSubjectFromProto(subject: BootSubjectProto): BootSubject {
  return { ...subject, parameters: Object.fromEntries(subject.parameters) };
}
