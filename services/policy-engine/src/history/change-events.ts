/**
 * Adds the old and new values to `cib.changed` events. The replicated events cannot contain them,
 * because only the agents on a node know which parameters are private.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type ConfigChange, configChangeText } from "@quorate/cib";
import type { ClusterEvent } from "@quorate/core";
import type { CibRevision, Replica } from "@quorate/replica";
import { type AgentSecrets, UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { describeRevisions } from "./read-revisions.ts";

/** Events also go to mail and chat, so secrets are masked for every reader. */
export type AddChanges = (events: readonly ClusterEvent[]) => Promise<readonly ClusterEvent[]>;

interface Summary {
  readonly short: string;
  readonly long: string;
}

/** Later events wait for this lookup. When the time is up, all parameters count as private. */
const AGENT_WAIT_MS = 1_000;
const MESSAGE_LENGTH_MAX = 200;
const FACT_LENGTH_MAX = 2_000;

export function createChangeEvents(
  replica: Pick<Replica, "cib" | "cibHistory">,
  agentSecrets: AgentSecrets,
): AddChanges {
  const summaries = new WeakMap<CibRevision, Summary>();

  async function summarise(revisions: readonly CibRevision[]): Promise<Map<number, Summary>> {
    let isLate = false;
    const inTime: AgentSecrets = async (root) => {
      const timeout = sleep(AGENT_WAIT_MS, null, { ref: false });
      const found = await Promise.race([agentSecrets(root), timeout]);
      isLate = found === null;
      return found ?? UNKNOWN_AGENTS(root);
    };
    const byIndex = new Map<number, Summary>();
    for (const revision of revisions) {
      const known = summaries.get(revision);
      if (known !== undefined) byIndex.set(revision.index, known);
    }
    const missing = revisions.filter(({ index }) => !byIndex.has(index));
    if (missing.length === 0) return byIndex;
    for (const { revision, changes } of await describeRevisions(replica, missing, inTime)) {
      const summary = {
        short: listText(changes, MESSAGE_LENGTH_MAX),
        long: listText(changes, FACT_LENGTH_MAX),
      };
      byIndex.set(revision.index, summary);
      if (!isLate) summaries.set(revision, summary);
    }
    return byIndex;
  }

  return async (events) => {
    const indexes = new Set(events.filter(isCibChange).map(({ index }) => index));
    if (indexes.size === 0) return events;
    const byIndex = await summarise(replica.cibHistory.filter(({ index }) => indexes.has(index)));
    return events.map((event) => {
      const summary = isCibChange(event) ? byIndex.get(event.index) : undefined;
      if (summary === undefined || summary.long === "") return event;
      const { by, version } = event.data;
      const message = `${by} changed the CIB to version ${version}: ${summary.short}`;
      return { ...event, message, data: { ...event.data, changes: summary.long } };
    });
  };
}

function isCibChange({ type }: ClusterEvent): boolean {
  return type === "cib.changed";
}

/** Lists as many changes as fit, and at least one. */
function listText(changes: readonly ConfigChange[], lengthMax: number): string {
  const parts: string[] = [];
  let length = 0;
  for (const change of changes) {
    const text = configChangeText(change);
    length += text.length;
    if (length > lengthMax && parts.length > 0) break;
    parts.push(text);
  }
  const more = changes.length - parts.length;
  return [...parts, ...(more === 0 ? [] : [`and ${more} more`])].join("; ");
}
