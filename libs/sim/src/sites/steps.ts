/** Every kind of line in a site's script. steps.test.ts checks that no changing call is missing. */
import { CLUSTER_STEPS } from "./cluster-steps.ts";
import { DOCUMENT_STEPS } from "./document-steps.ts";
import { MISHAPS } from "./mishaps.ts";
import { PAIR_STEPS } from "./pair-steps.ts";
import { RESOURCE_STEPS } from "./resource-steps.ts";
import type { Step } from "./step.ts";

export const STEPS: Readonly<Record<string, Step>> = {
  ...RESOURCE_STEPS,
  ...CLUSTER_STEPS,
  ...DOCUMENT_STEPS,
  ...MISHAPS,
  ...PAIR_STEPS,
};
