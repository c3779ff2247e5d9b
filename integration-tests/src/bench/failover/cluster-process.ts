/** The trials of a cluster that runs in a process of its own. */
import { join } from "node:path";
import { type ProcessContext, startPrivateProcess } from "../private-process.ts";
import type { ClusterOptions, Trials } from "./trials.ts";

const PROGRAM = join(import.meta.dirname, "cluster-main.ts");

/** Takes one call at a time. */
export interface ClusterProcess extends Trials {
  close(): Promise<void>;
}

export function startClusterProcess(
  options: ClusterOptions,
  context: ProcessContext,
): ClusterProcess {
  const { call, close } = startPrivateProcess<keyof Trials>(PROGRAM, options, context);
  return {
    prepare: (row) => call("prepare", row),
    measure: (trial) => call("measure", trial),
    survivesPause: (pauseMs) => call("survivesPause", pauseMs),
    close,
  };
}
