export { tellEffect } from "./change-effect.ts";
export type { ToldEffect } from "./change-effect.ts";
export { addChange } from "./dry-run-option.ts";
export { pretendedCluster } from "./in-memory-cluster.ts";
