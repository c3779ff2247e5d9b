/**
 * Converts the messages between a membership service and the other services of its node to and from
 * protobuf.
 */
import type { KeyReport, MembershipReport, PeerReport } from "@quorate/membership";
import {
  type KeyReportProto,
  MembershipReportProto,
  PeerStateProto,
  type PeerReportProto,
} from "../gen/quorate/membership/v1/membership.ts";
import { PartProto } from "../gen/quorate/membership/v1/membership_service.ts";
import { progressFromProto, progressToProto } from "./heartbeat.ts";
import { machineFieldFromProto, machineToProto } from "./machine-identity.ts";
import { nearMissFromProto, nearMissToProto } from "./near-miss.ts";
import { count, enumTable, fieldsOf, optionalMilliseconds, present, text } from "../wire-field.ts";
import type { EnumTable } from "../wire-field.ts";

/** A local service that the membership service monitors for progress. */
export type Part = "policyEngine" | "executor";

const at = fieldsOf("MembershipReport");
const inPeer = fieldsOf("PeerReport");
const inLink = fieldsOf("LinkReport");

const states: EnumTable<PeerReport["state"], PeerStateProto> = enumTable({
  pending: PeerStateProto.PENDING,
  alive: PeerStateProto.ALIVE,
  suspected: PeerStateProto.SUSPECTED,
  leaving: PeerStateProto.LEAVING,
});

const parts: EnumTable<Part, PartProto> = enumTable({
  policyEngine: PartProto.POLICY_ENGINE,
  executor: PartProto.EXECUTOR,
});

/** Encodes a service name for the field `ReportProgressRequest.part`. */
export function partToProto(part: Part): PartProto {
  return parts.toProto(part, { message: "ReportProgressRequest", field: "part" });
}

/**
 * Decodes which service is subscribing to membership reports. Returns null if the subscriber is
 * no service, such as the command line.
 */
export function watcherFromProto(part: PartProto): Part | null {
  return part === PartProto.UNSPECIFIED ? null : partFromProto(part);
}

export function partFromProto(part: PartProto): Part {
  return parts.fromProto(part, { message: "ReportProgressRequest", field: "part" });
}

export function membershipReportToProto(report: MembershipReport): MembershipReportProto {
  return {
    node: text(report.node, at("node")),
    bootId: text(report.bootId, at("boot_id")),
    session: text(report.session, at("session")),
    sequence: count(report.sequence, at("sequence")),
    connectedQuorum: report.connectedQuorum,
    peers: report.peers.map(peerToProto),
    strangers: report.strangers ?? [],
    key: report.key === undefined ? null : keyToProto(report.key),
    version: report.version ?? "",
    machine: machineToProto(report.machine),
    nearMisses: (report.nearMisses ?? []).map(nearMissToProto),
    diskWaitMs: count(report.diskWaitMs ?? 0, at("disk_wait_ms")),
    isIdle: report.isIdle ?? null,
    testReceipts: report.testReceipts ?? [],
  };
}

export function membershipReportFromProto(
  proto: MembershipReportProto | null | undefined,
): MembershipReport {
  const given = present(proto, at(""));
  const { node, bootId, session, sequence, connectedQuorum, peers, strangers, key, version } =
    given;
  return {
    node: text(node, at("node")),
    bootId: text(bootId, at("boot_id")),
    session: text(session, at("session")),
    sequence,
    connectedQuorum,
    peers: peers.map(peerFromProto),
    ...(strangers.length === 0 ? {} : { strangers }),
    ...(given.nearMisses.length === 0
      ? {}
      : { nearMisses: given.nearMisses.map(nearMissFromProto) }),
    ...(key === null ? {} : { key: keyFromProto(key) }),
    ...(version === "" ? {} : { version }),
    ...machineFieldFromProto(given.machine),
    ...(given.diskWaitMs === 0 ? {} : { diskWaitMs: given.diskWaitMs }),
    ...(given.isIdle === true ? { isIdle: true } : {}),
    ...(given.testReceipts.length === 0 ? {} : { testReceipts: given.testReceipts }),
  };
}

function keyToProto({ id, formerMs, lacking, foreign }: KeyReport): KeyReportProto {
  const at = fieldsOf("KeyReport");
  return {
    id: text(id, at("id")),
    formerMs: optionalMilliseconds(formerMs, at("former_ms")),
    lacking,
    foreign,
  };
}

function keyFromProto({ id, formerMs, lacking, foreign }: KeyReportProto): KeyReport {
  return {
    id: text(id, fieldsOf("KeyReport")("id")),
    formerMs: formerMs ?? null,
    lacking,
    foreign,
  };
}

function peerToProto(peer: PeerReport): PeerReportProto {
  return {
    node: text(peer.node, inPeer("node")),
    state: states.toProto(peer.state, inPeer("state")),
    bootId: peer.bootId,
    session: peer.session,
    suspectedBy: peer.suspectedBy,
    majoritySuspects: peer.majoritySuspects,
    mutual: peer.mutual,
    heardBy: peer.heardBy,
    progress: peer.progress === null ? null : progressToProto(peer.progress),
    version: peer.version ?? "",
    machine: machineToProto(peer.machine),
    crash: peer.crash ?? null,
    links: peer.links.map(({ link, silentMs, up, lost = 0 }) => ({
      link: text(link, inLink("link")),
      silentMs: optionalMilliseconds(silentMs, inLink("silent_ms")),
      up,
      lost: count(lost, inLink("lost")),
    })),
  };
}

function peerFromProto(proto: PeerReportProto): PeerReport {
  return {
    node: text(proto.node, inPeer("node")),
    state: states.fromProto(proto.state, inPeer("state")),
    bootId: proto.bootId ?? null,
    session: proto.session ?? null,
    suspectedBy: proto.suspectedBy,
    majoritySuspects: proto.majoritySuspects,
    mutual: proto.mutual,
    heardBy: proto.heardBy,
    progress: proto.progress === null ? null : progressFromProto(proto.progress),
    ...(proto.version === "" ? {} : { version: proto.version }),
    ...machineFieldFromProto(proto.machine),
    ...(proto.crash === null ? {} : { crash: proto.crash }),
    links: proto.links.map(({ link, silentMs, up, lost }) => ({
      link: text(link, inLink("link")),
      silentMs: silentMs ?? null,
      up,
      ...(lost === 0 ? {} : { lost }),
    })),
  };
}
