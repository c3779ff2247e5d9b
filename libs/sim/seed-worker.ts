/** The worker thread of run.ts. Answers each job with one result. */
import { parentPort } from "node:worker_threads";
import {
  type FoundMutation,
  type MutationSearch,
  type ScenarioOptions,
  type ScenarioResult,
  findMutation,
  runScenario,
} from "@quorate/sim";

/**
 * A job for the worker: either run one seed, or search for a seed that detects a mutation
 * (deliberate bug).
 */
export type Order = ScenarioOptions | MutationSearch;
export type Report = ScenarioResult | FoundMutation;

parentPort?.on("message", (order: Order) => {
  const report: Report = "seed" in order ? runScenario(order) : findMutation(order);
  parentPort?.postMessage(report);
});
