export { askAgents } from "./agent-metadata.ts";
export { runAgent } from "./run-agent.ts";
export { checkCib, checkRunningCib } from "./check/check-cib.ts";
export { type Checked, checkText } from "./check/check-text.ts";
export { introducedIssues, reviewChange } from "./check/review-change.ts";
export { schedulerWarnings } from "./check/scheduler-warnings.ts";
export {
  AGENT_CLASSES,
  definitionOf,
  findAgent,
  installedAgents,
  metaDataOf,
} from "./installed-agents.ts";
export type { AgentClass } from "./installed-agents.ts";
export { agentsMissingHere } from "./missing-agents.ts";
export { programsMissingHere } from "./required-programs.ts";
export { serviceMetaData } from "./service-operations.ts";
export { refusals } from "./validate-parameters.ts";
export { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";
export { cloneMetaFor } from "./clone-meta.ts";
export { pvfs2Warnings } from "./pvfs2-warnings.ts";
export type { RememberedMetaData } from "./remembered-meta-data.ts";
export { chooseHeartbeatAgents } from "./heartbeat-agents.ts";
export { type AgentUse, ownAgentFor } from "./preferred-agent.ts";
export { deviceMetaData } from "./device-metadata.ts";
