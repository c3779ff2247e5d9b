/** Reports the resources that a node found it could not start. */
import { type Fault, error, note } from "./fault.ts";
import type { Fact } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";

/** A node's check of a primitive that does not run there. */
export interface JudgedStart extends Omit<Fact<"starts">, "outcome"> {
  readonly node: string;
  /** `doubted`: the agent rejects it, but no running copy shows whether that matters. */
  readonly outcome: "passed" | "failed" | "doubted" | "unchecked";
}

export function isFailedStart({ outcome }: Fact<"starts">): boolean {
  return outcome === "failed" || outcome === "rejected";
}

/**
 * Some agents reject a resource that they do start: Debian's nginx rejects its own default URL. So
 * a rejection counts only if the agent did not make the same one where it started the resource.
 */
export function judgedStarts({ workers }: Site): readonly JudgedStart[] {
  const all = workers.flatMap(({ node, starts }) => starts.map((start) => ({ ...start, node })));
  const active = all.filter(({ outcome }) => outcome === "running");
  const running = Map.groupBy(active, ({ resource }) => resource);
  return all.flatMap((start): JudgedStart | [] => {
    const { outcome, resource, detail } = start;
    if (outcome === "running") return [];
    if (outcome !== "rejected") return start as JudgedStart;
    const copies = running.get(resource);
    if (copies === undefined) return { ...start, outcome: "doubted" };
    if (!copies.some((copy) => gistOf(copy) === gistOf(start)))
      return { ...start, outcome: "failed" };
    const reason = `its validation fails even where it runs: ${detail}`;
    return { ...start, outcome: "unchecked", detail: reason };
  });
}

/** Drops what differs between nodes anyway: their names, and times and process ids. */
function gistOf({ node, detail }: { readonly node: string; readonly detail: string }): string {
  return detail.replaceAll(node, "").replaceAll(/\d+/g, "0");
}

/** `known` holds the findings of the other checks, which name a cause better than an agent does. */
export function* checkStarts(site: Site, known: readonly Fault[]): Iterable<Fault> {
  for (const { node, resource, outcome, detail, remedy } of judgedStarts(site)) {
    if (outcome !== "failed" && outcome !== "doubted") continue;
    if (known.some((fault) => fault.node === node && fault.prevents?.includes(resource))) continue;
    const advice = "start it on one node, then check again";
    yield outcome === "failed"
      ? { ...error(node, `${resource} cannot start: ${detail}`, remedy), prevents: [resource] }
      : note(node, `${resource} may not start: ${detail}`, advice);
  }
}

/** Returns null if no node has checked a resource. */
export function startsText(site: Site): string | null {
  const starts = judgedStarts(site);
  if (starts.length === 0) return null;
  const passed = starts.filter(({ outcome }) => outcome === "passed").length;
  const rest = passed === starts.length ? "" : "; `quorate readiness` lists the others";
  return `${passed} of ${starts.length} possible starts on other nodes were checked${rest}`;
}
