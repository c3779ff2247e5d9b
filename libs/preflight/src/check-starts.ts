/** Reports the resources that a node found it could not start, and its unreadable fence secrets. */
import { type PreflightInput, reportedFacts, workers } from "./preflight-input.ts";
import type { CheckRow } from "./report-row.ts";

/** `known` holds the findings of the other checks, which name a cause better than an agent does. */
export function checkStarts(
  input: PreflightInput,
  known: readonly CheckRow[],
): readonly CheckRow[] {
  return workers(input).flatMap(({ node, facts: { starts = [] } }) => {
    const explained = new Set(known.flatMap((row) => (row.node === node && row.prevents) || []));
    return starts
      .filter(({ resource, outcome }) => outcome === "failed" && !explained.has(resource))
      .map(({ resource, detail, remedy }) => {
        const text = `${resource} cannot start: ${detail}`;
        return { check: "starts", node, level: "error", text, remedy, prevents: [resource] };
      });
  });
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
  const starts = workers(input).flatMap(({ facts }) => facts.starts ?? []);
  if (starts.length === 0) return null;
  const passed = starts.filter(({ outcome }) => outcome === "passed").length;
  const rest = passed === starts.length ? "" : "; `quorate readiness` lists the others";
  return `${passed} of ${starts.length} possible starts on other nodes were checked${rest}`;
}
