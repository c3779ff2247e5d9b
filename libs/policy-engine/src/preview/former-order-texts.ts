/** Tells in a dry run which stops keep an order that the change removes. Pure. */
import type { XmlElement } from "@quorate/cib";
import { configuredId } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { formerEdges } from "../planning/graph/former-orderings.ts";

const TEXTS_MAX = 5;

/** Returns one sentence for each provider that waits for its former users. */
export function formerOrderTexts(graph: Graph, configuration: XmlElement): readonly string[] {
  const { actions } = graph;
  const usersOf = new Map<string, Set<string>>();
  for (const { first, next } of formerEdges(graph, configuration)) {
    const { task, resource, after } = actions[next]!;
    if (!after.includes(first)) continue;
    const step = `${configuredId(resource!)} ${task === "stop" ? "stops" : "is demoted"}`;
    const users = usersOf.get(step) ?? new Set<string>();
    usersOf.set(step, users.add(configuredId(actions[first]!.resource!)));
  }
  const texts = [...usersOf].map(
    ([step, users]) => `the previous order still applies: ${step} after ${[...users].join(", ")}`,
  );
  const more = texts.length - TEXTS_MAX;
  if (more <= 0) return texts;
  return [...texts.slice(0, TEXTS_MAX), `the previous order applies to ${more} more resources`];
}
