/** The sizes of messages in the encodings of the real services. */
import type { Beat } from "@quorate/membership";
import type { Packet } from "@quorate/policy-engine";
import { encodeCommand, encodeHeartbeat, encodeRaftPacket } from "@quorate/wire";
import { decode } from "./codec.ts";

/** The signature of a heartbeat. */
const SEAL_BYTES = 32;

export function heartbeatBytes(beat: Beat): number {
  return SEAL_BYTES + encodeHeartbeat(beat).length;
}

export function packetBytes(packet: Packet): number {
  return encodeRaftPacket(withRealCommands(packet)).length;
}

/** The simulation encodes commands and snapshots as JSON, with two bytes per character. */
function withRealCommands(packet: Packet): Packet {
  if (packet.kind === "propose") return { ...packet, data: packet.data.map(realCommand) };
  if (packet.kind !== "raft") return packet;
  const { message } = packet;
  if (message.kind === "snapshot") {
    const data = message.data.subarray(0, message.data.length / 2);
    return { ...packet, message: { ...message, data } };
  }
  if (message.kind !== "append") return packet;
  const entries = message.entries.map((entry) => ({ ...entry, data: realCommand(entry.data) }));
  return { ...packet, message: { ...message, entries } };
}

function realCommand(data: Uint8Array): Uint8Array {
  return data.length === 0 ? data : encodeCommand(decode(data).command);
}
