/** The worker thread of run.ts and run-matrix.ts. Answers each job with one result. */
import { parentPort } from "node:worker_threads";
import {
  type FoundMutation,
  type MutationSearch,
  type RoomTrial,
  type ScenarioOptions,
  type ScenarioResult,
  type Trial,
  type TrialResult,
  findMutation,
  runRoomTrial,
  runScenario,
  runTrial,
} from "@quorate/sim";

/**
 * A job for the worker: run one seed, search for a seed that detects a mutation (deliberate bug),
 * or run one trial of the failure matrix.
 */
export type Order =
  | ScenarioOptions
  | MutationSearch
  | { readonly trial: Trial | RoomTrial; readonly keepsNotes: boolean };
export type Report = ScenarioResult | FoundMutation | TrialResult<Trial | RoomTrial>;

parentPort?.on("message", (order: Order) => parentPort?.postMessage(perform(order)));

function perform(order: Order): Report {
  if ("trial" in order)
    return "faults" in order.trial
      ? runTrial(order.trial, order)
      : runRoomTrial(order.trial, order);
  return "seed" in order ? runScenario(order) : findMutation(order);
}
