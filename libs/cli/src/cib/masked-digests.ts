/** Lets live-cib.ts load one function on demand, without the scheduler's other exports. */
export { withAssumedDigests } from "@quorate/scheduler";
