/** `quorate upgrade finish`: raises the feature level, unless a node would lose its fencing. */
import {
  DEVICE_DESCRIPTION_LEVEL,
  DOCUMENTS_LEVEL,
  FEATURE_LEVEL,
  HEALTH_LEVEL,
  QuorateError,
} from "@quorate/core";
import { type AgentReadings, agentsToRead, mergeReadings } from "@quorate/fencing-gateway";
import {
  ACCEPTED_DOCUMENT,
  distinct,
  entryOf,
  inheritedAcceptances,
  parseAcceptances,
} from "@quorate/health";
import {
  announcedProblems,
  clusterFindings,
  fencingLostByUpgrade,
  metadataRequest,
  possibleWatchdogFindings,
  readingOf,
} from "@quorate/policy-engine";
import type { FinishUpgradeRequestProto } from "@quorate/wire";
import type { FenceTestParts, RecordingParts } from "./fence-test-call.ts";
import { type DocumentWriterParts, submitDocument } from "./document-changes.ts";
import { recordExistingServers } from "./storage-calls.ts";

export function finishUpgradeCall(
  parts: Omit<RecordingParts, "log">,
): (request: FinishUpgradeRequestProto) => Promise<{ readonly featureLevel: number }> {
  const { engine, requests, clock } = parts;
  return async ({ by }) => {
    if (engine.replica.featureLevel < DEVICE_DESCRIPTION_LEVEL) await checkFencing(parts);
    const before = engine.replica.featureLevel;
    const inherit = async (): Promise<void> => {
      if (before < HEALTH_LEVEL) await recordExistingServers(parts, before, by);
      await acceptDeliberateStates(parts, before, by);
    };
    // Write the documents first if they exist, so that a crash in between loses neither
    if (before >= DOCUMENTS_LEVEL) await inherit();
    await requests.submit((requestId) => ({
      kind: "featureLevel",
      atMs: clock.wallMs(),
      requestId,
      level: FEATURE_LEVEL,
      by,
    }));
    if (before < DOCUMENTS_LEVEL) await inherit();
    return { featureLevel: engine.replica.featureLevel };
  };
}

async function acceptDeliberateStates(
  parts: DocumentWriterParts,
  level: number,
  by: string,
): Promise<void> {
  const [{ replica }, wallMs] = [parts.engine, parts.clock.wallMs()];
  const ofDc = announcedProblems(replica).filter((one) => entryOf(one).scope === "dc");
  // A DC that has just restarted has not evaluated the readiness. It drops a needless acceptance
  const possible = possibleWatchdogFindings(replica);
  const found = distinct([...clusterFindings(replica, wallMs), ...ofDc, ...possible]);
  const inherited = inheritedAcceptances(found, level);
  if (inherited.length === 0) return;
  const { version: expected = 0, text: old } = replica.documents.get(ACCEPTED_DOCUMENT) ?? {};
  // An interrupted attempt may have written the same ones
  const kept = parseAcceptances(old, wallMs).filter(
    ({ kind, reason, subject, isInherited }) =>
      isInherited !== true ||
      !inherited.some(
        (one) => one.kind === kind && one.reason === reason && one.subject === subject,
      ),
  );
  const text = JSON.stringify([...kept, ...inherited]);
  await submitDocument(parts, { name: ACCEPTED_DOCUMENT, expected, text, by });
}

async function checkFencing(parts: FenceTestParts): Promise<void> {
  const readings = await readAgents(parts);
  const losses = fencingLostByUpgrade(parts.engine.replica, readings);
  if (losses.length === 0) return;
  const message = [
    "the upgrade was not finished, because a node would lose its fencing:",
    ...losses,
  ];
  throw new QuorateError("QUORATE_UNSAFE", message.join("\n"));
}

/** Returns the readings that the members will publish once the level is raised. */
async function readAgents({ engine, askGateway, newId }: FenceTestParts): Promise<AgentReadings> {
  const { cib, view } = engine.replica;
  const asked = view.members.flatMap(({ node }) =>
    agentsToRead(cib.root).map(async (agent) => {
      const reply = await askGateway(node, metadataRequest(agent, newId()));
      return new Map([[agent, readingOf(reply)]]);
    }),
  );
  return mergeReadings(await Promise.all(asked));
}
