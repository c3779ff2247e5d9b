/** Decodes and validates packets from other policy-engines. */
import { type Packet, isRequestCommand } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { decodeCommand, decodeRaftPacket } from "@quorate/wire";

/**
 * Decodes a Raft packet from a peer. Commands that a follower forwards are validated, because they
 * become log entries. An undecodable entry would crash every replica that applies it, now and at
 * each restart. A command reserved for the DC would be trusted as if the DC had written it.
 * @throws QuorateError QUORATE_WIRE_INVALID
 */
export function readPeerPacket(payload: Uint8Array): Packet {
  const packet = decodeRaftPacket(payload);
  if (packet.kind !== "propose") return packet;
  for (const data of packet.data) {
    const command = decodeCommand(data);
    if (!isRequestCommand(command))
      throw new QuorateError(
        "QUORATE_WIRE_INVALID",
        `${packet.from} forwarded a ${command.kind} command, which only the DC may write`,
      );
  }
  return packet;
}
