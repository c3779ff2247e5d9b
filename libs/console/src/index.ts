export { askAgents } from "./agents/advice.ts";
export { alertAgentWarnings } from "./agents/alert-agents.ts";
export { changeWarnings } from "./agents/change-warnings.ts";
export { askFenceAgents } from "./agents/fence-agents.ts";
export {
  AGENT_CLASSES,
  findAgent,
  installedAgents,
  metaDataOf,
  type AgentClass,
} from "./agents/installed-agents.ts";
export { programWarnings, programsMissingHere } from "./agents/programs.ts";
export { refusals } from "./agents/validation.ts";
export { addChange } from "./change/add-change.ts";
export { tellEffect, type ToldEffect } from "./change/effect.ts";
export { lookUntil } from "./change/look-until.ts";
export { pretendedCluster } from "./change/pretended-cluster.ts";
export { addToldChange, tellChange, tellFailure, withChangeFormat } from "./change/tell-change.ts";
export { changesBetween } from "./cib/changes.ts";
export { checkText, type Checked } from "./cib/check-text.ts";
export { documentTimeMs, readCibFile, tellTime } from "./cib/cib-file.ts";
export { fetchDecision, fetchTransition, type FetchedDecision } from "./cib/kept-decision.ts";
export { endOfLifetime, endOfSpan } from "./cib/lifetime.ts";
export { fetchCib } from "./cib/live-cib.ts";
export { setNodeAttribute } from "./cib/node-attribute.ts";
export { createCli, withOutputAs, type Cli, type CliRun, type OutputAs } from "./cli.ts";
export { connectTo } from "./connection/connect.ts";
export { readContexts, writeContexts, type ContextList } from "./connection/context-file.ts";
export { findContext, withPort } from "./connection/find-context.ts";
export { columnsOf, processEnvironment, type CliEnvironment } from "./environment/environment.ts";
export { readInputFile } from "./environment/input-file.ts";
export {
  replaceOutputFile,
  replacePublicFile,
  writeOutputFile,
} from "./environment/output-file.ts";
export { replaceFile } from "./environment/replace-file.ts";
export type { TypedLines } from "./environment/typed-lines.ts";
export { defectLine, keepDetails } from "./failure/defect-report.ts";
export { CommandFailure, EXIT, exitOfCode } from "./failure/exit-code.ts";
export { explainError, type Failed } from "./failure/explain-error.ts";
export { enabledUnitWarnings } from "./agents/unit-warnings.ts";
export { parseDuration } from "./duration.ts";
export { parseNumber, parseSeconds } from "./option-values.ts";
export { countText, issueLine } from "./render/issue-text.ts";
export { alarmLine, bullet, displayWidth, foldText, section, wrap } from "./render/layout.ts";
export { placeOfMove } from "./render/move-line.ts";
export { hasColours, paintStatus, painted } from "./render/paint-status.ts";
export {
  renderFailCounts,
  renderFailedOperations,
  renderFenceRecords,
} from "./render/render-history.ts";
export { renderMoves } from "./render/render-moves.ts";
export { renderNodes, type NodeView } from "./render/render-nodes.ts";
export { renderProofs, withProofs } from "./render/render-proofs.ts";
export {
  countResources,
  renderResources,
  type ResourceCounts,
  type ResourceOptions,
  type ResourceView,
} from "./render/render-resources.ts";
export { renderStatus } from "./render/render-status.ts";
export {
  LOCAL_TIMES,
  localMomentText,
  localTimeText,
  spanText,
  type MomentText,
  type TimeText,
  type Times,
} from "./render/time-text.ts";
export { textOfLines, visibleLine, visibleText } from "./render/visible.ts";
export { fetchView } from "./status/cluster-view.ts";
export { printStatus, type StatusOptions } from "./status/print-status.ts";
export { watchScreen, watchStatus } from "./status/watch-status.ts";
