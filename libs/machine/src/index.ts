export { detectPlatform } from "./detect-platform.ts";
export { GATHER_MS, gatherFacts } from "./gather-facts.ts";
export type { FactsOptions } from "./gather-facts.ts";
export type { Run } from "./inspector.ts";
export { createPrivateParameterReader } from "./private-parameters.ts";
export type { ReadPrivateParameters } from "./private-parameters.ts";
