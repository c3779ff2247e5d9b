/** Every kind of line in a site's script. steps.test.ts checks that no changing call is missing. */
import type { Intent } from "@quorate/operations";
import { CLUSTER_STEPS } from "./cluster-steps.ts";
import { DISK_STEPS } from "./disk-steps.ts";
import { DOCUMENT_STEPS } from "./document-steps.ts";
import { FALLIBLE_STEPS } from "./fallible-steps.ts";
import { MISHAPS } from "./mishaps.ts";
import { PAIR_STEPS } from "./pair-steps.ts";
import { RESOURCE_STEPS } from "./resource-steps.ts";
import { RETRY_STEPS } from "./retry-steps.ts";
import type { Step } from "./step.ts";

export const STEPS: Readonly<Record<string, Step>> = {
  ...RESOURCE_STEPS,
  ...CLUSTER_STEPS,
  ...DOCUMENT_STEPS,
  ...FALLIBLE_STEPS,
  ...MISHAPS,
  ...PAIR_STEPS,
  ...DISK_STEPS,
  ...RETRY_STEPS,
};

/**
 * A new intent fails the type check until it is listed, and the test until it is drawn. `apply` is
 * drawn as the `define` that it becomes.
 */
export const INTENTS: Readonly<Record<Exclude<Intent["kind"], "apply">, true>> = {
  set: true,
  property: true,
  rename: true,
  move: true,
  ban: true,
  clear: true,
  create: true,
  clone: true,
  delete: true,
  group: true,
  ungroup: true,
  "add-operation": true,
  "update-operation": true,
  "remove-operation": true,
  "add-constraint": true,
  "update-constraint": true,
  node: true,
  define: true,
};
