export { detectPlatform } from "./detect-platform.ts";
export { GATHER_MS, gatherFacts } from "./gather-facts.ts";
export type { FactsOptions } from "./gather-facts.ts";
export { inspectPacemaker } from "./inspect-pacemaker.ts";
export type { Run } from "./read-only-command-runner.ts";
export { createPrivateParameterReader } from "./private-parameters.ts";
export type { ReadPrivateParameters } from "./private-parameters.ts";
export { findMissingParts } from "./find-missing-parts.ts";
export { agentPlacesOf } from "./agents.ts";
