/** Suppresses notifications for a period, for example during maintenance. */
import type { ClusterEvent, WallMs } from "@quorate/core";
import { type Route, matchesAny } from "./routing.ts";

export interface Silence {
  readonly id: string;
  /** Patterns for recipient or sink names. A `*` matches any text. */
  readonly recipients: readonly string[];
  readonly fromMs: WallMs;
  readonly untilMs: WallMs;
  /**
   * Optional filters by event type, node, and resource or group. An absent filter matches all
   * events.
   */
  readonly types?: readonly string[];
  readonly nodes?: readonly string[];
  readonly resources?: readonly string[];
  readonly reason: string;
  readonly by: string;
}

/** Returns the matching silence that ends last, or null if the event is not silenced. */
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

/**
 * True if the silence applies to this recipient. The silence's event filters are not considered.
 */
export function isSilencing(
  { recipients }: Silence,
  { name, sink, isCopy }: Pick<Route, "name" | "sink" | "isCopy">,
): boolean {
  return isCopy !== true && [name, sink].some((one) => matchesAny(recipients, one));
}
