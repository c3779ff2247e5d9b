/** Starts one cluster, runs a measurement plan, and removes the cluster. */
import { reasonOf } from "@quorate/core";
import { runBenchmarkProgram } from "../run-in-namespaces.ts";
import type { Plan, Sample } from "./samples.ts";

export type Side =
  | { readonly system: "quorate"; readonly witnesses?: number }
  | { readonly system: "pacemaker"; readonly peer: string };

/**
 * Runs the plan on one system. Never rejects: a failure is reported as a final sample of kind
 * `error`.
 */
export async function measureSide(
  { system, ...options }: Side,
  plan: Plan,
  onSample: (sample: Sample) => void,
): Promise<void> {
  const words = Object.entries({ ...options, plan: JSON.stringify(plan) }).map(
    ([name, value]) => `--${name}=${value}`,
  );
  try {
    await runBenchmarkProgram<Sample>(`five-nodes/${system}-side.ts`, words, onSample);
  } catch (error) {
    onSample({ kind: "error", message: reasonOf(error) });
  }
}
