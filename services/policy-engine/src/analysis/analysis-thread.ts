/**
 * The thread that answers what-if questions. It is separate from the scheduler's thread and has a
 * lower priority, so that a question never delays a real decision.
 */
import { setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { type XmlElement, makeCib, withChildren, withSection } from "@quorate/cib";
import { type QuorateErrorCode, isQuorateError } from "@quorate/core";
import { type Tree, elementOf } from "@quorate/replica";
import { JOBS, type Jobs } from "./analysis-jobs.ts";

export type AnalysisRequest =
  /** A new CIB without the contents of its status section, as the JSON of a `Tree`. */
  | { readonly kind: "cib"; readonly json: string }
  /** The next child of that status section. */
  | { readonly kind: "status"; readonly json: string }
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

try {
  // On Linux this affects only the calling thread
  if (process.platform === "linux") setPriority(workerData as number);
} catch {
  // The process already has a lower priority
}

parentPort?.on("message", (request: AnalysisRequest) => {
  if (request.kind === "job")
    return void answer(request).then((reply) => parentPort?.postMessage(reply));
  const element = elementOf(JSON.parse(request.json) as Tree);
  const status =
    request.kind === "cib" ? undefined : root?.children.find(({ name }) => name === "status");
  root =
    status === undefined
      ? element
      : withSection(root!, withChildren(status, [...status.children, element]));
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
