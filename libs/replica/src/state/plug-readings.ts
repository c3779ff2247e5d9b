/**
 * What the fence devices have shown for the plugs of each node. The policy-engine derives from this
 * table which fencing levels it believes. Source: docs/adr/0045-slow-devices.md.
 */
import type { BootId, NodeName } from "@quorate/core";

/** The last reading of one outlet or BMC. An "off" is recorded only if the node ran after it. */
export interface PlugReading {
  /** The device's address and the outlet. */
  readonly plug: string;
  /** The boot during which it was read, or null if the plug must be read again. */
  readonly bootId: BootId | null;
  readonly isOn: boolean;
  /** True if a lagging device may have shown a state from before that boot. */
  readonly isEarly: boolean;
  /** True if it has shown an "on" that counts (ADR 0045, rule 5), since it was mapped. */
  readonly hasShownOn: boolean;
  /** True if its "off" has disproved a fencing level. */
  readonly isDisproved: boolean;
}

/** Every change replaces the map, so a reader can compare it by identity. */
export type PlugTable = ReadonlyMap<NodeName, readonly PlugReading[]>;

/** True if no later reading changes the entry. */
export function isLastingDisproof({ isDisproved, isEarly }: PlugReading): boolean {
  return isDisproved && !isEarly;
}

export function withoutPlugsOf(table: PlugTable, node: NodeName): PlugTable {
  return new Map([...table].filter(([name]) => name !== node));
}

/** Makes the node's plugs due for a new reading. A disproof stays, unless it is to be cleared. */
export function withUnreadPlugs(
  table: PlugTable,
  node: NodeName,
  { clearsDisproofs }: { readonly clearsDisproofs: boolean },
): PlugTable {
  const readings = table.get(node)?.map((one) => {
    if (one.isDisproved && !clearsDisproofs) return one;
    return { ...one, bootId: null, isDisproved: false };
  });
  return readings === undefined ? table : new Map(table).set(node, readings);
}
