/**
 * Describes a CIB change for its event, with the old and new values. The node that proposes the
 * change does this, because replicas cannot ask agents which parameters are private.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Cib,
  type ConfigChange,
  type DocumentPair,
  changedPart,
  child,
  configChangeText,
} from "@quorate/cib";
import { type AgentSecrets, UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { prepareComparison } from "./compare-versions.ts";

/** The change waits for this lookup. When the time is up, all parameters count as private. */
const AGENT_WAIT_MS = 1_000;
const LENGTH_MAX = 1_000;

/** Events also go to mail and chat, so secrets are masked for every reader. */
export function describeChange(
  before: Cib,
  after: Cib,
  agentSecrets: AgentSecrets,
): Promise<string> {
  const [old, next] = [before, after].map(({ root }) => child(root, "configuration") ?? root);
  return describeEntries(changedPart(old!, next!), agentSecrets);
}

/** Like `describeChange`, for a result of `changedPart`. */
export async function describeEntries(
  pair: DocumentPair,
  agentSecrets: AgentSecrets,
): Promise<string> {
  const changesWith = async (lookUp: AgentSecrets): Promise<readonly ConfigChange[]> =>
    (await prepareComparison([pair], lookUp))(pair).changes;
  const cautious = await changesWith(UNKNOWN_AGENTS);
  if (!cautious.some(({ isMasked }) => isMasked)) return listText(cautious);
  const timeout = sleep(AGENT_WAIT_MS, cautious, { ref: false });
  return listText(await Promise.race([changesWith(agentSecrets), timeout]));
}

/** Lists as many changes as fit, and at least one. */
function listText(changes: readonly ConfigChange[]): string {
  const parts: string[] = [];
  let length = 0;
  for (const change of changes) {
    const text = configChangeText(change);
    length += text.length;
    if (length > LENGTH_MAX && parts.length > 0) break;
    parts.push(text);
  }
  const more = changes.length - parts.length;
  return [...parts, ...(more === 0 ? [] : [`and ${more} more`])].join("; ");
}
