/**
 * Converts the packets on `quorate.<cluster>.raft.<node>` to and from protobuf: Raft messages,
 * `Hello` messages, state digests and proposals forwarded to the leader.
 */
import type { BootAnswer, Hello, LeaseRequest, Packet } from "@quorate/policy-engine";
import { RaftPacketProto, type HelloProto } from "../gen/quorate/raft/v1/packet.ts";
import { messageFromProto, messageToProto } from "./raft-message.ts";
import {
  countFromOne,
  decodeWire,
  encodeWire,
  fieldsOf,
  invalid,
  mapFromProto,
  mapToProto,
  present,
  text,
} from "../wire-field.ts";
import { pooledCopy } from "./entry-pool.ts";

const inPacket = fieldsOf("RaftPacket");
const inHello = fieldsOf("Hello");
const inDigest = fieldsOf("StateDigest");
const inLease = fieldsOf("LeaseRequest");
const inGrant = fieldsOf("LeaseGrant");
const inQuery = fieldsOf("BootQuery");
const inAnswer = fieldsOf("BootAnswer");
const inPropose = fieldsOf("ForwardedProposal");

export function encodeRaftPacket(packet: Packet): Uint8Array {
  return encodeWire("RaftPacket", RaftPacketProto, raftPacketToProto(packet));
}

export function decodeRaftPacket(bytes: Uint8Array): Packet {
  return raftPacketFromProto(decodeWire("RaftPacket", RaftPacketProto, bytes));
}

function raftPacketToProto(packet: Packet): RaftPacketProto {
  return {
    clusterId: text(packet.clusterId, inPacket("cluster_id")),
    body: bodyToProto(packet),
    featureLevel: packet.featureLevel ?? 0,
    storeId: packet.storeId ?? "",
    changedAt: packet.changedAt ?? 0,
    promises: packet.promises ?? 0,
    remembered: packet.remembered ?? null,
  };
}

function bodyToProto(packet: Packet): NonNullable<RaftPacketProto["body"]> {
  switch (packet.kind) {
    case "raft":
      return { $case: "message", value: messageToProto(packet.message) };
    case "hello":
      return { $case: "hello", value: helloToProto(packet.hello) };
    case "propose":
      return {
        $case: "propose",
        value: { from: text(packet.from, inPropose("from")), data: someData(packet.data) },
      };
    case "digest": {
      const from = text(packet.from, inDigest("from"));
      const index = countFromOne(packet.index, inDigest("index"));
      return { $case: "digest", value: { from, index, digest: packet.digest } };
    }
    case "leaseRequest":
      return { $case: "leaseRequest", value: checkedLeaseRequest(packet) };
    case "leaseGrant":
      return { $case: "leaseGrant", value: checkedIds(packet, inGrant) };
    case "bootQuery":
      return { $case: "bootQuery", value: checkedIds(packet, inQuery) };
    case "bootAnswer":
      return { $case: "bootAnswer", value: checkedBootAnswer(packet) };
  }
}

function raftPacketFromProto(proto: RaftPacketProto): Packet {
  const clusterId = text(proto.clusterId, inPacket("cluster_id"));
  const { storeId } = proto;
  const head = {
    clusterId,
    ...levelOf(proto),
    ...(storeId === "" ? {} : { storeId }),
    ...changeOf(proto),
    ...promisesOf(proto),
  };
  const body = present(proto.body, inPacket("body"));
  switch (body.$case) {
    case "message":
      return { ...head, kind: "raft", message: messageFromProto(body.value) };
    case "hello":
      return { ...head, kind: "hello", hello: helloFromProto(body.value) };
    case "propose": {
      const data = someData(body.value.data).map(pooledCopy);
      return { ...head, kind: "propose", from: text(body.value.from, inPropose("from")), data };
    }
    case "digest": {
      const { from, index, digest } = body.value;
      const at = countFromOne(index, inDigest("index"));
      return { ...head, kind: "digest", from: text(from, inDigest("from")), index: at, digest };
    }
    case "leaseRequest":
      return { ...head, kind: "leaseRequest", ...checkedLeaseRequest(body.value) };
    case "leaseGrant":
      return { ...head, kind: "leaseGrant", ...checkedIds(body.value, inGrant) };
    case "bootQuery":
      return { ...head, kind: "bootQuery", ...checkedIds(body.value, inQuery) };
    case "bootAnswer":
      return { ...head, kind: "bootAnswer", ...checkedBootAnswer(body.value) };
  }
}

function checkedLeaseRequest({ from, id, bootId, announcedMs }: LeaseRequest): LeaseRequest {
  return {
    from: text(from, inLease("from")),
    id: text(id, inLease("id")),
    bootId: text(bootId, inLease("boot_id")),
    announcedMs: countFromOne(announcedMs, inLease("announced_ms")),
  };
}

function checkedIds(
  { from, id }: { from: string; id: string },
  at: ReturnType<typeof fieldsOf>,
): { from: string; id: string } {
  return { from: text(from, at("from")), id: text(id, at("id")) };
}

function checkedBootAnswer(answer: BootAnswer): BootAnswer {
  return { ...checkedIds(answer, inAnswer), bootId: text(answer.bootId, inAnswer("boot_id")) };
}

/** Decodes the sender's feature level, which is absent in packets from version 0.1.0. */
function levelOf({ featureLevel }: { featureLevel: number }): { readonly featureLevel?: number } {
  return featureLevel === 0 ? {} : { featureLevel };
}

/** Decodes the write counters that detect a stale store. Releases before 0.3.0 do not send them. */
function promisesOf({
  promises,
  remembered,
}: RaftPacketProto): Pick<Packet, "promises" | "remembered"> {
  return {
    ...(promises === 0 ? {} : { promises }),
    ...(remembered === null ? {} : { remembered }),
  };
}

/**
 * Decodes the log index of the last member list change. The index is absent if the member list has
 * not changed since bootstrap.
 */
function changeOf({ changedAt }: { changedAt: number }): { readonly changedAt?: number } {
  return changedAt === 0 ? {} : { changedAt };
}

function someData(data: readonly Uint8Array[]): readonly Uint8Array[] {
  if (data.length === 0) throw invalid(inPropose("data"), "is empty");
  return data;
}

function helloToProto(hello: Hello): HelloProto {
  return {
    node: text(hello.node, inHello("node")),
    storeId: text(hello.storeId, inHello("store_id")),
    initialised: hello.initialised,
    configHash: text(hello.configHash, inHello("config_hash")),
    clusterUuid: hello.clusterUuid,
    roster: hello.roster === null ? null : { storeIds: mapToProto(hello.roster) },
    featureLevel: hello.featureLevel ?? 0,
    foundingLevel: hello.foundingLevel ?? 0,
    learners: hello.learners === undefined ? null : { storeIds: mapToProto(hello.learners) },
    changedAt: hello.changedAt ?? 0,
    founders: [...(hello.founders ?? [])],
    isOld: hello.isOld ?? false,
  };
}

function helloFromProto(proto: HelloProto): Hello {
  return {
    node: text(proto.node, inHello("node")),
    storeId: text(proto.storeId, inHello("store_id")),
    initialised: proto.initialised,
    configHash: text(proto.configHash, inHello("config_hash")),
    clusterUuid: proto.clusterUuid ?? null,
    roster: proto.roster === null ? null : mapFromProto(proto.roster.storeIds),
    ...levelOf(proto),
    ...(proto.foundingLevel === 0 ? {} : { foundingLevel: proto.foundingLevel }),
    ...(proto.learners === null ? {} : { learners: mapFromProto(proto.learners.storeIds) }),
    ...changeOf(proto),
    ...(proto.founders.length === 0 ? {} : { founders: proto.founders }),
    ...(proto.isOld ? { isOld: true } : {}),
  };
}
