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

/** A job: run one seed, or search seeds until one detects a mutation. */
export type Order = ScenarioOptions | MutationSearch;
export type Report = ScenarioResult | FoundMutation;

parentPort?.on("message", (order: Order) => {
  const report: Report = "seed" in order ? runScenario(order) : findMutation(order);
  parentPort?.postMessage(report);
});
