/**
 * Converts the log commands for membership views, node joins and operation results to and from
 * protobuf.
 */
import type { Command, LostNode } from "@quorate/replica";
import type { WallMs } from "@quorate/core";
import {
  LossKindProto,
  type JoinedProto,
  type ResultsProto,
  type ViewProto,
} from "../gen/quorate/policy/v1/command.ts";
import { grantFromProto, grantToProto } from "./grant.ts";
import { machineFieldFromProto, machineToProto } from "../services/machine-identity.ts";
import { operationResultFromProto, operationResultToProto } from "../services/operation.ts";
import { count, duration32, enumTable, fieldsOf, text } from "../wire-field.ts";
import type { EnumTable } from "../wire-field.ts";

type View = Extract<Command, { kind: "view" }>;
type Joined = Extract<Command, { kind: "joined" }>;
type Results = Extract<Command, { kind: "results" }>;

const inView = fieldsOf("View");
const inMember = fieldsOf("ViewMember");
const inLost = fieldsOf("LostNode");
const inJoined = fieldsOf("Joined");
const inResults = fieldsOf("Results");

const losses: EnumTable<LostNode["how"], LossKindProto> = enumTable({
  lost: LossKindProto.LOST,
  left: LossKindProto.LEFT,
});

export function viewToProto(command: View): ViewProto {
  return {
    dc: text(command.dc, inView("dc")),
    members: command.members.map(({ node, bootId, machine }) => ({
      node: text(node, inMember("node")),
      bootId: text(bootId, inMember("boot_id")),
      machine: machineToProto(machine),
    })),
    isRestored: command.isRestored === true,
    onOtherMachines: command.onOtherMachines ?? [],
    gone: command.gone.map(({ node, reason, how, silentMs = 0, kernelLog = null }) => ({
      node: text(node, inLost("node")),
      reason,
      how: losses.toProto(how, inLost("how")),
      silentMs: duration32(silentMs, inLost("silent_ms")),
      kernelLog,
    })),
  };
}

export function viewFromProto(proto: ViewProto, atMs: WallMs): View {
  return {
    kind: "view",
    atMs,
    dc: text(proto.dc, inView("dc")),
    members: proto.members.map(({ node, bootId, machine }) => ({
      node: text(node, inMember("node")),
      bootId: text(bootId, inMember("boot_id")),
      ...machineFieldFromProto(machine),
    })),
    ...(proto.isRestored && { isRestored: true }),
    ...(proto.onOtherMachines.length > 0 && { onOtherMachines: proto.onOtherMachines }),
    gone: proto.gone.map(({ node, reason, how, silentMs, kernelLog = null }) => ({
      node: text(node, inLost("node")),
      reason,
      how: losses.fromProto(how, inLost("how")),
      ...(silentMs === 0 ? {} : { silentMs }),
      ...(kernelLog === null ? {} : { kernelLog }),
    })),
  };
}

export function joinedToProto(command: Joined): JoinedProto {
  const grants = command.inProgress?.map(grantToProto);
  return {
    node: text(command.node, inJoined("node")),
    bootId: text(command.bootId, inJoined("boot_id")),
    session: text(command.session, inJoined("session")),
    history: command.history.map(operationResultToProto),
    inProgress: grants === undefined ? null : { grants },
    isUnchanged: command.isUnchanged === true,
  };
}

export function joinedFromProto(proto: JoinedProto, atMs: WallMs): Joined {
  const inProgress = proto.inProgress?.grants.map(grantFromProto);
  return {
    kind: "joined",
    atMs,
    node: text(proto.node, inJoined("node")),
    bootId: text(proto.bootId, inJoined("boot_id")),
    session: text(proto.session, inJoined("session")),
    history: proto.history.map(operationResultFromProto),
    ...(inProgress === undefined ? {} : { inProgress }),
    ...(proto.isUnchanged && { isUnchanged: true }),
  };
}

export function resultsToProto(command: Results): ResultsProto {
  return {
    node: text(command.node, inResults("node")),
    session: text(command.session, inResults("session")),
    reportSequence: count(command.reportSequence, inResults("report_sequence")),
    results: command.results.map(operationResultToProto),
  };
}

export function resultsFromProto(proto: ResultsProto, atMs: WallMs): Results {
  return {
    kind: "results",
    atMs,
    node: text(proto.node, inResults("node")),
    session: text(proto.session, inResults("session")),
    reportSequence: proto.reportSequence,
    results: proto.results.map(operationResultFromProto),
  };
}
