/**
 * The packet format: an encoded heartbeat, signed with the cluster key. The signature proves that
 * the sender belongs to the cluster. Replays are prevented by the receiver's session id, which each
 * heartbeat must echo (see @quorate/membership).
 */
import { isQuorateError } from "@quorate/core";
import type { Beat } from "@quorate/membership";
import { SEAL_BYTES, type RingSeal } from "@quorate/runtime";
import { type HeartbeatReader, decodeHeartbeat, encodeHeartbeat } from "@quorate/wire";

/** In a cluster of 64 nodes with 63-character names, a heartbeat takes 17 KiB. */
export const PACKET_BYTES_MAX: number = 20 * 1_024;

export type Opened =
  /**
   * `isCurrent` is true if the packet was signed with the current key rather than the previous one.
   */
  | { readonly ok: true; readonly beat: Beat; readonly isCurrent: boolean }
  | { readonly ok: false; readonly why: "size" | "signature" | "malformed" };

/**
 * Returns one signed packet per valid key.
 * @throws QuorateError QUORATE_WIRE_INVALID if the heartbeat cannot be encoded.
 */
export function sealBeat(beat: Beat, seal: Pick<RingSeal, "seal">): readonly Uint8Array[] {
  return seal.seal(encodeHeartbeat(beat));
}

/**
 * Verifies and decodes an untrusted packet. Nothing is parsed before the signature is checked.
 * `reader` caches data from earlier heartbeats.
 */
export function openPacket(
  packet: Uint8Array,
  seal: Pick<RingSeal, "open">,
  reader: Pick<HeartbeatReader, "read">,
): Opened {
  if (packet.length > PACKET_BYTES_MAX) return { ok: false, why: "size" };
  const opened = seal.open(packet);
  if (opened === null) return { ok: false, why: "signature" };
  try {
    return { ok: true, beat: reader.read(opened.body), isCurrent: opened.isCurrent };
  } catch (error) {
    // The signature is valid but the content does not decode, so the sender runs an incompatible
    // version.
    if (isQuorateError(error)) return { ok: false, why: "malformed" };
    throw error;
  }
}

/**
 * Returns the unauthenticated sender named in a packet that failed verification, or null if it
 * cannot be decoded.
 */
export function claimedSender(packet: Uint8Array): Pick<Beat, "from" | "clusterId"> | null {
  if (packet.length > PACKET_BYTES_MAX || packet.length <= SEAL_BYTES) return null;
  try {
    return decodeHeartbeat(packet.subarray(SEAL_BYTES));
  } catch {
    return null;
  }
}
