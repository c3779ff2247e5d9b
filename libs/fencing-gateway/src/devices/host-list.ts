/** Finds a node in the answer of a device to `list`. */
import type { Plug } from "./host-map.ts";

/** One line of a device's list: a plug, and the name that the device has for it, or "". */
export interface ListedPlug {
  readonly plug: Plug;
  readonly alias: string;
}

export type PlugLookup =
  | { readonly kind: "found"; readonly plug: Plug }
  /** The device does not control the node. */
  | { readonly kind: "absent" }
  /** Several machines or outlets have the node's name, so none of them may be switched. */
  | { readonly kind: "ambiguous"; readonly plugs: readonly string[] };

export interface PlugQuery {
  /** The node's name, or its entry in `pcmk_host_map`. */
  readonly name: string;
  /** The plug that the device switches whichever node is the target, or null. */
  readonly fixedPlug: Plug | null;
  /** True if `pcmk_host_list` or `pcmk_host_map` names the node. */
  readonly isNamed: boolean;
}

const ABSENT: PlugLookup = { kind: "absent" };

/** Names are compared without regard to case, as host names are. */
export function lookUpPlug(
  list: readonly ListedPlug[],
  { name, fixedPlug, isNamed }: PlugQuery,
): PlugLookup {
  const distinct = [...new Map(list.map((one) => [`${one.plug}\n${one.alias}`, one])).values()];
  const own = distinct.filter((one) => isCalled(one, name));
  if (own.length === 0) return ABSENT;
  if (fixedPlug === null) {
    if (own.length === 1) return { kind: "found", plug: own[0]!.plug };
    return { kind: "ambiguous", plugs: own.map((one) => otherName(one, name)) };
  }
  const parts = fixedPlug.split(",").map((part) => distinct.filter((one) => isCalled(one, part)));
  // A list need not show every form of a plug, such as a UUID. Only the administrator can then say
  // that the plug is this node's.
  const isForeign = (lines: readonly ListedPlug[]): boolean =>
    lines.length === 0 ? !isNamed : lines.some((one) => !own.includes(one));
  if (parts.some(isForeign)) return ABSENT;
  const shared = parts.find((lines) => lines.length > 1);
  if (shared === undefined) return { kind: "found", plug: fixedPlug };
  return { kind: "ambiguous", plugs: shared.map((one) => otherName(one, name)) };
}

function isCalled({ plug, alias }: ListedPlug, name: string): boolean {
  const wanted = name.trim().toLowerCase();
  return plug.toLowerCase() === wanted || alias.toLowerCase() === wanted;
}

/** Returns the identifier that tells this line from others with the same name. */
function otherName({ plug, alias }: ListedPlug, name: string): string {
  return plug.toLowerCase() === name.toLowerCase() && alias !== "" ? alias : plug;
}
