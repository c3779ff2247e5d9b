export { describeEffect } from "./change-effect.ts";
export type { DescribedEffect } from "./change-effect.ts";
export { addChange } from "./dry-run-option.ts";
export type { Preview } from "./dry-run-option.ts";
export { checkChanges, inMemoryCluster } from "./in-memory-cluster.ts";
export {
  actionText,
  actionsOfDecision,
  actionsOfPacemakerGraph,
  actionsUntilStable,
  activeResources,
  disruptions,
  extraActions,
  withoutPastFailures,
} from "./planned-actions.ts";
export type { PlannedAction } from "./planned-actions.ts";
export { readinessWarnings } from "./readiness-warnings.ts";
export { simulatedReplica } from "./simulated-replica.ts";
export { describeSteps } from "./transition-steps.ts";
