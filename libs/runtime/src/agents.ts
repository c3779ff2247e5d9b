/** `@quorate/runtime/agents`: runs agents without loading the bus, store or logger modules. */
export { readAgentEnvironment, withAgentEnvironment } from "./agents/agent-environment.ts";
export { runProcess } from "./process/spawn.ts";
export type { RunResult } from "./process/supervise-process.ts";
