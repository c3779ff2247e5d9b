/** Finds the conditions that commands wait for, before the cluster has recorded them. */
import type { QuorateClient } from "@quorate/client";
import {
  ACCEPTED_DOCUMENT,
  type Finding,
  blocksWork,
  covers,
  decisionFindings,
  parseAcceptances,
} from "@quorate/health";
import type { Decision } from "@quorate/scheduler";

export async function unacceptedBlockers(
  client: QuorateClient,
  decision: Decision,
  wallMs: number,
): Promise<readonly Finding[]> {
  const blockers = decisionFindings(decision).filter(blocksWork);
  if (blockers.length === 0) return [];
  // If the acceptances cannot be read, waiting is the safe choice
  const document = await client.getDocument(ACCEPTED_DOCUMENT).catch(() => null);
  const accepted = parseAcceptances(document?.text, wallMs);
  return blockers.filter((found) => !accepted.some((one) => covers(one, found)));
}
