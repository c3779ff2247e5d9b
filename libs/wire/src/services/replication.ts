/** Converts the states of replicated copies from protobuf. */
import { COPY_STATES, type CopyStatus, isFaultKind } from "@quorate/health";
import type { ReplicationResponseProto } from "../gen/quorate/policy/v1/inspect_service.ts";

export function copiesFromProto({ copies }: ReplicationResponseProto): readonly CopyStatus[] {
  return copies.map((copy) => ({
    ...copy,
    state: COPY_STATES.find((one) => one === copy.state) ?? "failed",
    faults: copy.faults.flatMap(({ kind, ...rest }) =>
      isFaultKind(kind) ? { kind, ...rest } : [],
    ),
  }));
}
