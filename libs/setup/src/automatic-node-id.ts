/**
 * Computes the id that Corosync gives a node without `nodeid`: its first IPv4 address as a number.
 * Corosync 1 on x86 reverses the bytes, and `clear_node_high_bit` clears the top bit.
 */
import { isIpv4 } from "./ip-address.ts";

const WITHOUT_HIGH_BIT = 0x7fff_ffff;

/**
 * Returns the node ids that Corosync may have derived from this address, in decimal as in the CIB.
 * Returns an empty list unless the address is IPv4.
 */
export function automaticNodeIds(address: string): readonly string[] {
  if (!isIpv4(address)) return [];
  const bytes = address.split(".").map(Number);
  const numberOf = (ordered: readonly number[]): number =>
    ordered.reduce((number, byte) => number * 256 + byte, 0);
  const numbers = [numberOf(bytes), numberOf(bytes.toReversed())];
  return numbers.flatMap((number) => [String(number), String(number & WITHOUT_HIGH_BIT)]);
}
