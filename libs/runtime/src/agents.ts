/**
 * `@quorate/runtime/agents`: running agents, for programs that should not load the bus, the store
 * and the log for it.
 */
export { readAgentEnvironment, withAgentEnvironment } from "./process/agent-environment.ts";
export { runProcess } from "./process/spawn.ts";
export type { RunResult } from "./process/supervise-process.ts";
