export { describeEffect } from "./change-effect.ts";
export type { DescribedEffect } from "./change-effect.ts";
export { addChange } from "./dry-run-option.ts";
export { inMemoryCluster } from "./in-memory-cluster.ts";
