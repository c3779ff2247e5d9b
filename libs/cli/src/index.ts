export {
  addChangeAction,
  reportChange,
  withChangeFormat,
  withJsonFailure,
} from "./change-output.ts";
export { readCibFile, printEvaluationTime } from "./cib/cib-file.ts";
export { endOfLifetime, endOfSpan } from "./cib/move-lifetime.ts";
export { fetchCib } from "./cib/live-cib.ts";
export { activityOf, awaitActivity, failedResources } from "./cib/resource-activity.ts";
export { fetchDecision, fetchTransition } from "./cib/fetch-scheduler-decision.ts";
export type { FetchedDecision } from "./cib/fetch-scheduler-decision.ts";
export { addQueryAction, createCli, withOutputAs, writeWarnings } from "./cli.ts";
export type { Cli, CliRun, OutputAs, OutputOption } from "./cli.ts";
export { callOrFallback } from "./connection/call-or-fallback.ts";
export { connectTo } from "./connection/connect.ts";
export { readContexts, writeContexts } from "./connection/context-file.ts";
export { type ContextList, findContext, withPort } from "@quorate/client/contexts";
export { newKeysText } from "./connection/detect-changed-ca.ts";
export { parseDuration } from "./duration.ts";
export { columnsOf, processEnvironment } from "./environment/environment.ts";
export type { CliEnvironment } from "./environment/environment.ts";
export { inputFailure, readErrorText, readInputFile } from "./environment/input-file.ts";
export {
  replaceOutputFile,
  replacePublicFile,
  writeOutputFile,
} from "./environment/output-file.ts";
export { replaceFile } from "./environment/replace-file.ts";
export type { TypedLines } from "./environment/line-reader.ts";
export { defectLine, keepDetails } from "./failure/defect-report.ts";
export { CommandFailure, EXIT, exitOfCode } from "./failure/exit-code.ts";
export { explainError } from "./failure/explain-error.ts";
export type { Failed } from "./failure/explain-error.ts";
export { collectValues, parseNumber, parseSeconds } from "./option-values.ts";
export { pollUntil } from "./poll-until.ts";
export type { PollOptions } from "./poll-until.ts";
export { Timer } from "@quorate/runtime/timer";
export { withTimeout } from "./with-timeout.ts";
export { fetchNodeNames, spelledNode } from "./cib/node-names.ts";
export { readSecretInput } from "./environment/read-secret.ts";
