/**
 * Converts two kinds of records to and from protobuf: the scheduling delays reported in heartbeats,
 * and the near misses (nodes that were almost declared lost) in membership reports.
 */
import type { Delay, DelayCause, NearMiss } from "@quorate/membership";
import {
  DelayCauseProto,
  type DelayProto,
  type NearMissProto,
} from "../gen/quorate/membership/v1/membership.ts";
import { type EnumTable, enumTable, fieldsOf, milliseconds, present, text } from "../wire-field.ts";

const inDelay = fieldsOf("Delay");
const inNearMiss = fieldsOf("NearMiss");

const causes: EnumTable<DelayCause, DelayCauseProto> = enumTable({
  paused: DelayCauseProto.PAUSED,
  cpu: DelayCauseProto.CPU,
  paging: DelayCauseProto.PAGING,
  disk: DelayCauseProto.DISK,
  network: DelayCauseProto.NETWORK,
  unknown: DelayCauseProto.UNKNOWN,
});

export function delayToProto({ durationMs, cause }: Delay): DelayProto {
  return {
    durationMs: milliseconds(durationMs, inDelay("duration_ms")),
    cause: causes.toProto(cause, inDelay("cause")),
  };
}

/** Tolerates an unknown cause, so that heartbeats from a newer version remain valid. */
export function delayFromProto({ durationMs, cause }: DelayProto): Delay {
  return { durationMs, cause: causes.fromProto(cause, inDelay("cause"), "unknown") };
}

export function nearMissToProto(miss: NearMiss): NearMissProto {
  return {
    node: text(miss.node, inNearMiss("node")),
    delay: delayToProto(miss),
    ageMs: milliseconds(miss.ageMs, inNearMiss("age_ms")),
  };
}

export function nearMissFromProto({ node, delay, ageMs }: NearMissProto): NearMiss {
  return {
    node: text(node, inNearMiss("node")),
    ...delayFromProto(present(delay, inNearMiss("delay"))),
    ageMs,
  };
}
