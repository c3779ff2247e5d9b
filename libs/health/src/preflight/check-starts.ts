/** Reports the resources that a node found it could not start, and its unreadable fence secrets. */
import type { StartFacts } from "./node-facts.ts";
import { type PreflightInput, reportedFacts, workers } from "./preflight-input.ts";
import type { CheckRow } from "./report-row.ts";

/** A node's check of a primitive that does not run there. */
export interface JudgedStart extends Omit<StartFacts, "outcome"> {
  readonly node: string;
  /** `doubted`: the agent rejects it, but no running copy shows whether that matters. */
  readonly outcome: "passed" | "failed" | "doubted" | "unchecked";
}

const judged = new WeakMap<PreflightInput, readonly JudgedStart[]>();

/**
 * Some agents reject a resource that they do start: Debian's nginx rejects its own default URL. So
 * a rejection counts only if the agent did not make the same one where it started the resource.
 */
export function judgedStarts(input: PreflightInput): readonly JudgedStart[] {
  const known = judged.get(input);
  if (known !== undefined) return known;
  const all = workers(input).flatMap(({ node, facts: { starts = [] } }) =>
    starts.map((start) => ({ ...start, node })),
  );
  const running = new Map<string, typeof all>();
  for (const one of all.filter(({ outcome }) => outcome === "running"))
    running.set(one.resource, [...(running.get(one.resource) ?? []), one]);
  const found = all.flatMap((start): JudgedStart | [] => {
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
  judged.set(input, found);
  return found;
}

/** Drops what differs between nodes anyway: their names, and times and process ids. */
function gistOf({ node, detail }: { readonly node: string; readonly detail: string }): string {
  return detail.replaceAll(node, "").replaceAll(/\d+/g, "0");
}

/** `known` holds the findings of the other checks, which name a cause better than an agent does. */
export function checkStarts(
  input: PreflightInput,
  known: readonly CheckRow[],
): readonly CheckRow[] {
  return judgedStarts(input).flatMap(
    ({ node, resource, outcome, detail, remedy }): CheckRow | [] => {
      if (outcome !== "failed" && outcome !== "doubted") return [];
      if (known.some((row) => row.node === node && row.prevents?.includes(resource))) return [];
      const head = { check: "starts", node } as const;
      if (outcome === "failed") {
        const text = `${resource} cannot start: ${detail}`;
        return { ...head, level: "error", text, remedy, prevents: [resource] };
      }
      const text = `${resource} may not start: ${detail}`;
      return { ...head, level: "ok", text, remedy: "start it on one node, then check again" };
    },
  );
}

export function checkFenceSecrets(input: PreflightInput): readonly CheckRow[] {
  return reportedFacts(input).flatMap(({ node, facts: { fenceSecrets = [] } }) =>
    fenceSecrets.map(({ device, detail }) => {
      const text = `the secret of the fence device ${device} cannot be read: ${detail}`;
      const remedy = "copy it from a node that has it";
      return { check: "fencing", node, level: "error", text, remedy, disables: [device] };
    }),
  );
}

/** Returns null if no node has checked a resource. */
export function startsText(input: PreflightInput): string | null {
  const starts = judgedStarts(input);
  if (starts.length === 0) return null;
  const passed = starts.filter(({ outcome }) => outcome === "passed").length;
  const rest = passed === starts.length ? "" : "; `quorate readiness` lists the others";
  return `${passed} of ${starts.length} possible starts on other nodes were checked${rest}`;
}
