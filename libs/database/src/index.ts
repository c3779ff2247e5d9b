export { callsOf, performCall, runTask } from "./task.ts";
export type { Call, Calls, Performers, Task } from "./task.ts";
export type { PlannedStep, Work } from "./work.ts";
