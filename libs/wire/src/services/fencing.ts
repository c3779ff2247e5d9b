/**
 * Converts fence requests and replies to and from protobuf. An unrecognized outcome is decoded as
 * `unknown`, never as success.
 */
import type { FenceAction, FenceDevice, FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import {
  FenceActionProto,
  FenceOutcomeProto,
  FenceRequestProto,
  FenceResponseProto,
  type FenceDeviceProto,
} from "../gen/quorate/fencing/v1/fencing.ts";
import { authorityToProto, commandAuthorityFromProto } from "./dc-term-and-view.ts";
import {
  decodeWire,
  encodeWire,
  enumTable,
  fieldsOf,
  mapFromProto,
  mapToProto,
  milliseconds,
  present,
  text,
} from "../wire-field.ts";
import type { EnumTable, Field } from "../wire-field.ts";

export type FenceOutcome = FenceReply["outcome"];

const at = fieldsOf("FenceRequest");
const inDevice = fieldsOf("FenceDevice");
const inReply = fieldsOf("FenceResponse");

const actions: EnumTable<FenceAction, FenceActionProto> = enumTable({
  off: FenceActionProto.OFF,
  on: FenceActionProto.ON,
  reboot: FenceActionProto.REBOOT,
  status: FenceActionProto.STATUS,
  list: FenceActionProto.LIST,
  monitor: FenceActionProto.MONITOR,
  metadata: FenceActionProto.METADATA,
});

const outcomes: EnumTable<FenceOutcome, FenceOutcomeProto> = enumTable({
  succeeded: FenceOutcomeProto.SUCCEEDED,
  failed: FenceOutcomeProto.FAILED,
  unknown: FenceOutcomeProto.UNKNOWN,
  refused: FenceOutcomeProto.REFUSED,
});

/** `field` names the proto field in error messages. */
export function fenceActionToProto(
  action: FenceAction,
  field: Field = at("action"),
): FenceActionProto {
  return actions.toProto(action, field);
}

export function fenceActionFromProto(
  proto: FenceActionProto,
  field: Field = at("action"),
): FenceAction {
  return actions.fromProto(proto, field);
}

export function fenceOutcomeToProto(
  outcome: FenceOutcome,
  field: Field = inReply("outcome"),
): FenceOutcomeProto {
  return outcomes.toProto(outcome, field);
}

export function fenceOutcomeFromProto(
  proto: FenceOutcomeProto,
  field: Field = inReply("outcome"),
): FenceOutcome {
  return outcomes.fromProto(proto, field, "unknown");
}

export function encodeFenceRequest(request: FenceRequest): Uint8Array {
  return encodeWire("FenceRequest", FenceRequestProto, fenceRequestToProto(request));
}

export function decodeFenceRequest(bytes: Uint8Array): FenceRequest {
  return fenceRequestFromProto(decodeWire("FenceRequest", FenceRequestProto, bytes));
}

export function fenceRequestToProto(request: FenceRequest): FenceRequestProto {
  return {
    authority: authorityToProto(request.authority),
    fenceId: text(request.fenceId, at("fence_id")),
    action: fenceActionToProto(request.action),
    target: targetOf(request.action, request.target),
    targetBootId: request.targetBootId,
    devices: request.devices.map(fenceDeviceToProto),
    timeoutMs: milliseconds(request.timeoutMs, at("timeout_ms")),
    deviceTimeoutMs:
      request.deviceTimeoutMs === undefined
        ? null
        : milliseconds(request.deviceTimeoutMs, at("device_timeout_ms")),
    advisory: request.isAdvisory === true,
    unshared: request.isUnshared === true,
    condition: request.isCondition === true,
    cancellation: request.isCancellation === true,
    withdrawal: request.isWithdrawal === true,
    checksPermission: request.checksPermission === true,
    staleOffMs: mapToProto(request.staleOffMs ?? {}),
  };
}

export function fenceRequestFromProto(proto: FenceRequestProto): FenceRequest {
  const action = fenceActionFromProto(proto.action);
  return {
    authority: commandAuthorityFromProto(proto.authority, at("authority")),
    fenceId: text(proto.fenceId, at("fence_id")),
    action,
    target: targetOf(action, proto.target ?? null),
    targetBootId: proto.targetBootId ?? null,
    devices: proto.devices.map(fenceDeviceFromProto),
    timeoutMs: proto.timeoutMs,
    ...(typeof proto.deviceTimeoutMs === "number"
      ? { deviceTimeoutMs: proto.deviceTimeoutMs }
      : {}),
    ...(proto.advisory ? { isAdvisory: true } : {}),
    ...(proto.unshared ? { isUnshared: true } : {}),
    ...(proto.condition ? { isCondition: true } : {}),
    ...(proto.cancellation ? { isCancellation: true } : {}),
    ...(proto.withdrawal ? { isWithdrawal: true } : {}),
    ...(proto.checksPermission ? { checksPermission: true } : {}),
    ...(proto.staleOffMs.size > 0 ? { staleOffMs: mapFromProto(proto.staleOffMs) } : {}),
  };
}

/** Every action except `list`, `monitor` and `metadata` requires a target. */
function targetOf(action: FenceAction, target: string | null): string | null {
  if (action === "list" || action === "monitor" || action === "metadata") return target;
  return text(present(target, at("target")), at("target"));
}

function fenceDeviceToProto(device: FenceDevice): FenceDeviceProto {
  return {
    id: text(device.id, inDevice("id")),
    agent: text(device.agent, inDevice("agent")),
    parameters: mapToProto(device.parameters),
  };
}

function fenceDeviceFromProto(proto: FenceDeviceProto): FenceDevice {
  return {
    id: text(proto.id, inDevice("id")),
    agent: text(proto.agent, inDevice("agent")),
    parameters: mapFromProto(proto.parameters),
  };
}

export function encodeFenceReply(reply: FenceReply): Uint8Array {
  return encodeWire("FenceResponse", FenceResponseProto, fenceReplyToProto(reply));
}

export function decodeFenceReply(bytes: Uint8Array): FenceReply {
  return fenceReplyFromProto(decodeWire("FenceResponse", FenceResponseProto, bytes));
}

export function fenceReplyToProto(reply: FenceReply): FenceResponseProto {
  const { declared } = reply;
  return {
    fenceId: text(reply.fenceId, inReply("fence_id")),
    outcome: fenceOutcomeToProto(reply.outcome),
    device: reply.device,
    detail: reply.detail,
    powered: reply.powered,
    targets: reply.targets,
    elapsedMs: milliseconds(reply.elapsedMs, inReply("elapsed_ms")),
    declared:
      declared === undefined
        ? null
        : { actions: declared.actions, onAutomatic: declared.isOnAutomatic },
    notCovered: reply.isNotCovered === true,
    changedHostKey: reply.hasChangedHostKey === true,
    sbd: reply.sbd ?? null,
    maySwitch: reply.maySwitch ?? null,
  };
}

export function fenceReplyFromProto(proto: FenceResponseProto): FenceReply {
  const declared = proto.declared ?? null;
  return {
    fenceId: text(proto.fenceId, inReply("fence_id")),
    outcome: fenceOutcomeFromProto(proto.outcome),
    device: proto.device ?? null,
    detail: proto.detail,
    powered: proto.powered ?? null,
    targets: proto.targets,
    elapsedMs: proto.elapsedMs,
    ...(declared === null
      ? {}
      : { declared: { actions: declared.actions, isOnAutomatic: declared.onAutomatic } }),
    ...(proto.changedHostKey ? { hasChangedHostKey: true } : {}),
    ...(proto.notCovered ? { isNotCovered: true } : {}),
    ...(proto.sbd && { sbd: proto.sbd }),
    ...(typeof proto.maySwitch === "boolean" ? { maySwitch: proto.maySwitch } : {}),
  };
}
