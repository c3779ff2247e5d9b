/**
 * The thread that answers what-if questions. It is separate from the scheduler's thread and has a
 * lower priority, so that a question never delays a real decision.
 */
import { setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { type XmlElement, makeCib } from "@quorate/cib";
import { type QuorateErrorCode, isQuorateError } from "@quorate/core";
import { type Tree, elementOf } from "@quorate/replica";
import { JOBS, type Jobs } from "./analysis-jobs.ts";

export type AnalysisRequest =
  /** A slice of a new CIB, as the JSON of a `Tree`. */
  | { readonly kind: "cib"; readonly json: string; readonly isLast: boolean }
  | {
      readonly kind: "job";
      readonly job: keyof Jobs;
      readonly nowMs: number;
      readonly input: unknown;
    };

export type AnalysisReply =
  | { readonly output: unknown }
  | { readonly code: QuorateErrorCode; readonly message: string };

let root: XmlElement | null = null;
const slices: string[] = [];

try {
  // On Linux this affects only the calling thread
  if (process.platform === "linux") setPriority(workerData as number);
} catch {
  // The process already has a lower priority
}

parentPort?.on("message", (request: AnalysisRequest) => {
  if (request.kind === "job")
    return void answer(request).then((reply) => parentPort?.postMessage(reply));
  slices.push(request.json);
  if (request.isLast) root = elementOf(JSON.parse(slices.splice(0).join("")) as Tree);
});

async function answer({
  job,
  nowMs,
  input,
}: Extract<AnalysisRequest, { kind: "job" }>): Promise<AnalysisReply> {
  try {
    return { output: await JOBS[job](makeCib(root!), nowMs, input as never) };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return { code: error.code, message: error.message };
  }
}
