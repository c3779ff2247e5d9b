/** Converts the identity of a machine to and from protobuf. */
import type { MachineIdentity } from "@quorate/core";
import type { MachineIdentityProto } from "../gen/quorate/membership/v1/membership.ts";

export function machineToProto(machine: MachineIdentity | undefined): MachineIdentityProto | null {
  if (machine === undefined) return null;
  return { firmware: machine.firmware ?? "", machineId: machine.machineId ?? "" };
}

/** Returns the field `machine`, or no field if the message has no identity. */
export function machineFieldFromProto(proto: MachineIdentityProto | null | undefined): {
  readonly machine?: MachineIdentity;
} {
  if (proto === null || proto === undefined) return {};
  const { firmware, machineId } = proto;
  return {
    machine: { ...(firmware !== "" && { firmware }), ...(machineId !== "" && { machineId }) },
  };
}
