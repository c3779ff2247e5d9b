/**
 * The log commands that take a stored cluster to `LOWEST_LEVEL`. Each follows from the replicated
 * state alone, and the level comes last. So any node can continue after an interruption, and no
 * cluster reaches that level without its documents. Source: docs/adr/0021.
 */
import {
  DEVICE_DESCRIPTION_LEVEL,
  DOCUMENTS_LEVEL,
  HEALTH_LEVEL,
  LOWEST_LEVEL,
  STORAGE_RECORDS_LEVEL,
  type WallMs,
} from "@quorate/core";
import {
  ACCEPTED_DOCUMENT,
  type Acceptance,
  type Finding,
  covers,
  distinct,
  entryName,
  entryOf,
  parseAcceptances,
  watchdogFindings,
} from "@quorate/health";
import { STORAGE_DOCUMENT, storageRecords, storageText, withExistingServers } from "@quorate/pvfs2";
import { type Command, type Replica, applyCommand } from "@quorate/replica";
import { witnessesIn } from "../node-state/witnesses.ts";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { announcedProblems } from "../problems/store-problems-in-attributes.ts";
import { FENCING_LEVEL_DOCUMENT } from "./lost-fencing.ts";

export type MigrationStep = Extract<Command, { kind: "document" | "featureLevel" }>;

const BY = "the upgrade";

/** The level that first reported a deliberate state, by its entry. Default: `HEALTH_LEVEL`. */
const FIRST_REPORTED: ReadonlyMap<string, number> = new Map([
  ["power-loss/watchdog", 9],
  ["power-loss", 8],
  ["maintenance/unmanaged", 8],
  ["maintenance/defaults", 8],
]);

/** Returns the next command, or null if the cluster has reached `LOWEST_LEVEL`. */
export function nextMigrationStep(replica: Replica, atMs: WallMs): MigrationStep | null {
  const { featureLevel, applied, documents } = replica;
  if (featureLevel >= LOWEST_LEVEL) return null;
  // The log answers a repeated id with its first outcome, so a refused step needs a new one
  const head = { atMs, requestId: `migration-${applied}`, by: BY };
  if (featureLevel < DOCUMENTS_LEVEL)
    return { ...head, kind: "featureLevel", level: DOCUMENTS_LEVEL };
  const wanted: Record<string, string | null> = {
    [STORAGE_DOCUMENT]: featureLevel < STORAGE_RECORDS_LEVEL ? existingStorage(replica) : null,
    [ACCEPTED_DOCUMENT]: acceptedStates(replica, atMs),
    [FENCING_LEVEL_DOCUMENT]: featureLevel < DEVICE_DESCRIPTION_LEVEL ? String(featureLevel) : null,
  };
  for (const [name, text] of Object.entries(wanted)) {
    const { version: expected = 0, text: old = "" } = documents.get(name) ?? {};
    if (text !== null && text !== old) return { ...head, kind: "document", name, expected, text };
  }
  return { ...head, kind: "featureLevel", level: LOWEST_LEVEL };
}

/** Migrates a replica that is about to be stored as a snapshot. Returns why it failed, or null. */
export function migrateInPlace(replica: Replica, atMs: WallMs): string | null {
  const next = (): MigrationStep | null => nextMigrationStep(replica, atMs);
  for (let step = next(); step !== null; step = next()) {
    const { error } = applyCommand(replica, replica.applied + 1, step);
    if (error !== null) return error.message;
  }
  return null;
}

/** Any PVFS2 server may have been started by a release that kept no records. */
function existingStorage({ cib, documents }: Replica): string {
  const records = storageRecords(documents.get(STORAGE_DOCUMENT)?.text, cib);
  return storageText(withExistingServers(records, cib));
}

/**
 * Accepts the deliberate states that the cluster's level did not report, so that an upgrade turns
 * no monitoring red. Returns null if all are accepted.
 */
function acceptedStates(replica: Replica, wallMs: WallMs): string | null {
  const accepted = parseAcceptances(replica.documents.get(ACCEPTED_DOCUMENT)?.text, wallMs);
  const inherited = accepted.filter(({ isInherited }) => isInherited === true);
  const missing = currentFindings(replica, wallMs)
    .filter((one) => entryOf(one).accept === "deliberate" && one.severity !== "critical")
    .filter((one) => replica.featureLevel < (FIRST_REPORTED.get(entryName(one)) ?? HEALTH_LEVEL))
    .filter((one) => !inherited.some((acceptance) => covers(acceptance, one)))
    .map(inheritedAcceptance);
  return missing.length === 0 ? null : JSON.stringify([...accepted, ...missing]);
}

function currentFindings(replica: Replica, wallMs: WallMs): readonly Finding[] {
  const ofDc = announcedProblems(replica).filter((one) => entryOf(one).scope === "dc");
  // The next DC may find these in its readiness. It drops an acceptance that is needless
  const witnesses = witnessesIn(replica);
  const nodes = [...replica.nodes.keys()].filter((node) => !witnesses.includes(node));
  const cluster = { cib: replica.cib, nodes, online: [], isPair: replica.nodes.size === 2 };
  const possible = watchdogFindings(cluster, nodes);
  return distinct([...clusterFindings(replica, wallMs), ...ofDc, ...possible]);
}

function inheritedAcceptance({ kind, reason, node, resource }: Finding): Acceptance {
  return { kind, reason, subject: resource ?? node, by: BY, untilMs: null, isInherited: true };
}
