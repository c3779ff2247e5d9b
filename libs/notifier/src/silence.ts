/** Somebody works on something, and does not want to hear of it until then. */
import type { ClusterEvent, WallMs } from "@quorate/core";
import { type Route, matchesAny } from "./routing.ts";

export interface Silence {
  readonly id: string;
  /** Recipients, or whole sinks, with `*` for any text. */
  readonly recipients: readonly string[];
  readonly fromMs: WallMs;
  readonly untilMs: WallMs;
  /** Only events of such types, about such nodes, and such resources or groups. If absent, all. */
  readonly types?: readonly string[];
  readonly nodes?: readonly string[];
  readonly resources?: readonly string[];
  readonly reason: string;
  readonly by: string;
}

/** Of several that hold an event, the one that lasts longest; null: it is to be told. */
export function silenceOf(
  silences: readonly Silence[],
  route: Pick<Route, "name" | "sink" | "isCopy">,
  event: ClusterEvent,
): Silence | null {
  const { type, node, resource, group, atMs } = event;
  const matching = silences.filter((silence) => {
    const { fromMs, untilMs, types, nodes, resources } = silence;
    return (
      atMs >= fromMs &&
      atMs < untilMs &&
      isSilencing(silence, route) &&
      (types === undefined || matchesAny(types, type)) &&
      (nodes === undefined || matchesAny(nodes, node)) &&
      (resources === undefined || [resource, group].some((one) => matchesAny(resources, one)))
    );
  });
  return matching.toSorted((a, b) => b.untilMs - a.untilMs)[0] ?? null;
}

/** It is for this recipient, whatever events it names. */
export function isSilencing(
  { recipients }: Silence,
  { name, sink, isCopy }: Pick<Route, "name" | "sink" | "isCopy">,
): boolean {
  return isCopy !== true && [name, sink].some((one) => matchesAny(recipients, one));
}
