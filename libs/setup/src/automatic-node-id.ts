/**
 * The number that Corosync gives to a node without `nodeid`: its first IPv4 address. Release 1 on
 * x86 has the bytes in the other order, and `clear_node_high_bit` takes the highest bit away.
 */
import { isIpv4 } from "./address-text.ts";

const WITHOUT_HIGH_BIT = 0x7fff_ffff;

/** As the CIB writes them; none for another kind of address. */
export function automaticNodeIds(address: string): readonly string[] {
  if (!isIpv4(address)) return [];
  const bytes = address.split(".").map(Number);
  const numberOf = (ordered: readonly number[]): number =>
    ordered.reduce((number, byte) => number * 256 + byte, 0);
  const numbers = [numberOf(bytes), numberOf(bytes.toReversed())];
  return numbers.flatMap((number) => [String(number), String(number & WITHOUT_HIGH_BIT)]);
}
