/**
 * What travels on a link: an encoded beat under the seal of the cluster key. The seal says that the
 * sender belongs to the cluster; that the packet is of now and not a recording, the echoed session
 * inside says (@quorate/membership).
 */
import { isQuorateError } from "@quorate/core";
import type { Beat } from "@quorate/membership";
import { SEAL_BYTES, type RingSeal } from "@quorate/runtime";
import { type HeartbeatReader, decodeHeartbeat, encodeHeartbeat } from "@quorate/wire";

/**
 * A beat of 64 nodes with names of 63 letters has 17 KiB. A release that takes 8 KiB only hears up
 * to 50 nodes or so.
 */
export const PACKET_BYTES_MAX: number = 20 * 1_024;

export type Opened =
  /** `isCurrent`: the sender has the key that this node has, not only the former one. */
  | { readonly ok: true; readonly beat: Beat; readonly isCurrent: boolean }
  | { readonly ok: false; readonly why: "size" | "signature" | "malformed" };

/**
 * A packet for each valid key. @throws QuorateError QUORATE_WIRE_INVALID when the beat cannot be
 * encoded.
 */
export function sealBeat(beat: Beat, seal: Pick<RingSeal, "seal">): readonly Uint8Array[] {
  return seal.seal(encodeHeartbeat(beat));
}

/**
 * Reads a packet that may come from anybody: nothing of it is looked at before the seal. `reader`
 * knows what was in those before.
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
    if (isQuorateError(error)) return { ok: false, why: "malformed" }; // a newer or older program with the right key
    throw error;
  }
}

/** In whose name a packet comes that no valid key opens; null: nobody's. Anybody can write it. */
export function claimedSender(packet: Uint8Array): Pick<Beat, "from" | "clusterId"> | null {
  if (packet.length > PACKET_BYTES_MAX || packet.length <= SEAL_BYTES) return null;
  try {
    return decodeHeartbeat(packet.subarray(SEAL_BYTES));
  } catch {
    return null;
  }
}
