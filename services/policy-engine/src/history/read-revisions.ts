/** Reads revisions of the configuration with their changes, without blocking the event loop. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type ConfigChange, type DocumentPair, changedPart } from "@quorate/cib";
import { type CibRevision, type Replica, revisionsOf } from "@quorate/replica";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { prepareComparison } from "./compare-versions.ts";

export interface DescribedRevision {
  readonly revision: CibRevision;
  readonly changes: readonly ConfigChange[];
}

/** The longest time between two turns of the event loop, which also sends Raft heartbeats. */
const SLICE_MS = 10;

/**
 * Describes `wanted`, newest first. `agentSecrets` is null for a reader who may see secrets.
 * Revisions that the history no longer has are left out.
 */
export async function describeRevisions(
  replica: Pick<Replica, "cib" | "cibHistory">,
  wanted: readonly CibRevision[],
  agentSecrets: AgentSecrets | null,
): Promise<readonly DescribedRevision[]> {
  const pause = timeSlices();
  const missing = new Set(wanted);
  const found: { readonly revision: CibRevision; readonly pair: DocumentPair }[] = [];
  for (const { revision, before, after } of revisionsOf(replica)) {
    if (missing.delete(revision)) found.push({ revision, pair: changedPart(before, after) });
    if (missing.size === 0) break;
    await pause();
  }
  const compare = await prepareComparison(
    found.map(({ pair }) => pair),
    agentSecrets,
  );
  const described: DescribedRevision[] = [];
  for (const { revision, pair } of found) {
    described.push({ revision, changes: compare(pair).changes });
    await pause();
  }
  return described;
}

/** Returns a function that yields to the event loop if the current slice is used up. */
function timeSlices(): () => Promise<void> {
  let endMs = performance.now() + SLICE_MS;
  return async () => {
    if (performance.now() < endMs) return;
    await nextTurn();
    endMs = performance.now() + SLICE_MS;
  };
}
