/** The recipients that one node's notifier delivers to. Source: decision "Events". */
import type { NodeName } from "@quorate/core";
import type { Route } from "./routing.ts";

export interface Share {
  /** True on the DC or its substitute, which delivers to all sinks except those in `sinks`. */
  readonly isDefault: boolean;
  /** The sinks that the default node has handed over, or that another node has taken over. */
  readonly sinks: readonly string[];
}

export const ALL_SINKS: Share = { isDefault: true, sinks: [] };

/** Returns null if the node delivers to no sink. `deliverers` has the exceptions, by sink. */
export function shareOf(
  node: NodeName,
  { isDefault, deliverers }: { isDefault: boolean; deliverers: Readonly<Record<string, NodeName>> },
): Share | null {
  const sinks = Object.keys(deliverers).filter((sink) => (deliverers[sink] === node) !== isDefault);
  return isDefault || sinks.length > 0 ? { isDefault, sinks: sinks.toSorted() } : null;
}

/** The addresses of a mail sink share a server, and therefore a node. */
export function isInShare(
  { isDefault, sinks }: Share,
  { name, sink = name }: Pick<Route, "name" | "sink">,
): boolean {
  return sinks.includes(sink) !== isDefault;
}
