/** Lists the database replicas that are behind their primaries. */
import { bytesText } from "@quorate/health";
import type { ClusterStatus } from "@quorate/wire";
import { bullet } from "@quorate/terminal";

export function renderReplicaLags({ replicaLags = [] }: ClusterStatus): string[] {
  return replicaLags.flatMap(({ primitive, node, unit, amount }) =>
    bullet(1, `${primitive} on ${node}: ${amountText(amount, unit)} behind`),
  );
}

function amountText(amount: number, unit: string): string {
  if (unit !== "bytes") return `${amount} ${amount === 1 ? unit.replace(/s$/, "") : unit}`;
  return bytesText(amount);
}
