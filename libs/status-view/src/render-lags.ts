/** Lists the database replicas that are behind their primaries. */
import type { ClusterStatus } from "@quorate/wire";
import { bullet } from "@quorate/terminal";

const BYTE_UNITS = ["bytes", "kB", "MB", "GB", "TB"] as const;

export function renderReplicaLags({ replicaLags = [] }: ClusterStatus): string[] {
  return replicaLags.flatMap(({ primitive, node, unit, amount }) =>
    bullet(1, `${primitive} on ${node}: ${amountText(amount, unit)} behind`),
  );
}

function amountText(amount: number, unit: string): string {
  if (unit !== "bytes") return `${amount} ${amount === 1 ? unit.replace(/s$/, "") : unit}`;
  const power = Math.min(Math.floor(Math.log10(Math.max(amount, 1)) / 3), BYTE_UNITS.length - 1);
  return `${amount / 1000 ** power} ${BYTE_UNITS[power]}`;
}
