/** Encodes and decodes heartbeats. The sending service signs the bytes separately. */
import type { Beat, Progress } from "@quorate/membership";
import {
  BeatModeProto,
  BeatProto,
  BeatStateProto,
  type ProgressProto,
} from "../gen/quorate/membership/v1/membership.ts";
import {
  count,
  decodeWire,
  encodeWire,
  enumTable,
  fieldsOf,
  mapFromProto,
  mapToProto,
  optionalMilliseconds,
  present,
  text,
} from "../wire-field.ts";
import type { EnumTable } from "../wire-field.ts";
import { machineFieldFromProto, machineToProto } from "./machine-identity.ts";
import { delayFromProto, delayToProto } from "./near-miss.ts";

const at = fieldsOf("Beat");
const inProgress = fieldsOf("Progress");

const states: EnumTable<Beat["state"], BeatStateProto> = enumTable({
  up: BeatStateProto.UP,
  leaving: BeatStateProto.LEAVING,
  "daemon-down": BeatStateProto.DAEMON_DOWN,
});

const MODES = {
  alarm: BeatModeProto.ALARM,
  ready: BeatModeProto.READY,
  idle: BeatModeProto.IDLE,
  ring: BeatModeProto.RING,
} as const;
const MODE_NAMES = Object.keys(MODES) as (keyof typeof MODES)[];

export function encodeHeartbeat(beat: Beat): Uint8Array {
  return encodeWire("Beat", BeatProto, heartbeatToProto(beat));
}

export function decodeHeartbeat(bytes: Uint8Array): Beat {
  return heartbeatFromProto(decodeWire("Beat", BeatProto, bytes));
}

export function heartbeatToProto(beat: Beat): BeatProto {
  return {
    clusterId: text(beat.clusterId, at("cluster_id")),
    from: text(beat.from, at("from")),
    bootId: text(beat.bootId, at("boot_id")),
    session: text(beat.session, at("session")),
    sequence: count(beat.sequence, at("sequence")),
    linkSequence: count(beat.linkSequence ?? 0, at("link_sequence")),
    link: text(beat.link, at("link")),
    echoes: mapToProto(beat.echoes),
    hears: beat.hears,
    suspects: beat.suspects,
    suspectedLives: mapToProto(beat.suspectedLives),
    pauseMs: count(beat.pauseMs ?? 0, at("pause_ms")),
    delay: beat.delay === undefined ? null : delayToProto(beat.delay),
    version: beat.version ?? "",
    machine: machineToProto(beat.machine),
    progress: progressToProto(beat.progress),
    state: states.toProto(beat.state, at("state")),
    mode: beat.mode === undefined ? null : MODES[beat.mode],
  };
}

function heartbeatFromProto(proto: BeatProto): Beat {
  const mode = MODE_NAMES.find((name) => MODES[name] === proto.mode);
  return {
    clusterId: text(proto.clusterId, at("cluster_id")),
    from: text(proto.from, at("from")),
    bootId: text(proto.bootId, at("boot_id")),
    session: text(proto.session, at("session")),
    sequence: proto.sequence,
    ...(proto.linkSequence === 0 ? {} : { linkSequence: proto.linkSequence }),
    link: text(proto.link, at("link")),
    echoes: mapFromProto(proto.echoes),
    hears: proto.hears,
    suspects: proto.suspects,
    suspectedLives: mapFromProto(proto.suspectedLives),
    ...(proto.pauseMs === 0 ? {} : { pauseMs: proto.pauseMs }),
    ...(proto.delay === null ? {} : { delay: delayFromProto(proto.delay) }),
    ...(proto.version === "" ? {} : { version: proto.version }),
    ...machineFieldFromProto(proto.machine),
    progress: progressFromProto(present(proto.progress, at("progress"))),
    state: states.fromProto(proto.state, at("state")),
    ...(mode === undefined ? {} : { mode }),
  };
}

export function progressToProto(progress: Progress): ProgressProto {
  return {
    policyEngineAgeMs: optionalMilliseconds(
      progress.policyEngineAgeMs,
      inProgress("policy_engine_age_ms"),
    ),
    executorAgeMs: optionalMilliseconds(progress.executorAgeMs, inProgress("executor_age_ms")),
    diskWaitMs: count(progress.diskWaitMs ?? 0, inProgress("disk_wait_ms")),
  };
}

export function progressFromProto(proto: ProgressProto): Progress {
  return {
    policyEngineAgeMs: proto.policyEngineAgeMs ?? null,
    executorAgeMs: proto.executorAgeMs ?? null,
    ...(proto.diskWaitMs === 0 ? {} : { diskWaitMs: proto.diskWaitMs }),
  };
}
