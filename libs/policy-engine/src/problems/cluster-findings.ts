/** Gathers facts from the replicated state, and applies the health rules to them. */
import { type Cib, noticeOf } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type FencingGap,
  allFenceDevices,
  fenceDevices,
  fencingGap,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import {
  type FenceTarget,
  type Finding,
  blockedCommitFindings,
  blocksWork,
  configurationFindings,
  fencingSetupFindings,
  finding,
  lostResourceFindings,
  powerLossFindings,
  promotionFindings,
  replicationFindings,
  targetFinding,
  twoNodeGapFinding,
  twoNodeGaps,
  unfencedWithoutPower,
} from "@quorate/health";
import { STORAGE_DOCUMENT, storageFaults } from "@quorate/pvfs2";
import {
  NO_DRILLS,
  type PlugReading,
  type Replica,
  isLost,
  miswiringOfRun,
  runStatusCommand,
  runTitle,
} from "@quorate/replica";
import { leaseBounds } from "@quorate/watchdog";
import { deviceEvidence } from "../device-checks/check-schedule.ts";
import { activeResources } from "../resource-state/active-resources.ts";
import { changedHostKeys } from "../fence-state/changed-host-keys.ts";
import { disproofGap, disprovedLevels, plugName } from "../fence-state/disproved-levels.ts";
import { powerPlugs } from "../fence-state/power-plugs.ts";
import { planQuery } from "../fence-state/fence-planning.ts";
import { isIsolated } from "../fence-state/isolated-nodes.ts";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { isLatestEvent, lagMsOf, unsettledPowerOns } from "../fence-state/power-ons.ts";
import { quarantineGap } from "../fence-state/quarantined-plugs.ts";
import { recordedCopies, recordedDatabaseFindings } from "../resource-state/recorded-copies.ts";
import { witnessesIn } from "../node-state/witnesses.ts";
import { attachmentFindings } from "./attachment-findings.ts";
import { guestDiskFindings } from "./guest-findings.ts";

/** After the repair of a miswired plug, the halted drill raises an alert only if it is forgotten. */
const RESUME_MS = 600_000;

/** The DC asks every second, also while it is idle. `basis` has the inputs beside the CIB. */
const known = new WeakMap<Cib, { readonly basis: string; readonly found: readonly Finding[] }>();

export function clusterFindings(replica: Replica, wallMs: WallMs): readonly Finding[] {
  const { cib, featureLevel, nodes } = replica;
  const basis = `${featureLevel} ${nodes.size}`;
  if (known.get(cib)?.basis !== basis) known.set(cib, { basis, found: setupFindings(replica) });
  const ofTargets = fenceTargets(replica, wallMs)
    .flatMap((one) => [
      targetFinding(one, replica, wallMs),
      one.quarantine === null ? disproofFinding(replica, one.node) : null,
      unprovenPlugFinding(replica, one.node),
      powerOnFinding(replica, one.node),
    ])
    .filter((one) => one !== null);
  const copies = recordedCopies(replica);
  const ofCopies = [
    ...replicationFindings(copies).filter(blocksWork),
    ...blockedCommitFindings(copies),
    ...recordedDatabaseFindings(replica).filter(({ severity }) => severity !== "info"),
  ];
  const ofKeys = changedHostKeys(replica).map(({ device, trusted, offered }) =>
    finding("host-key-changed", { resource: device.id, trusted, offered }),
  );
  const ofStorage = [...storageFaults(replica.documents.get(STORAGE_DOCUMENT)?.text)].map(
    ([resource, fault]) => finding(`pvfs2-disk/${fault}`, { resource }),
  );
  const ofLost = lostResourceFindings(cib, replica.notes.lostCopies);
  return [
    ...known.get(cib)!.found,
    ...ofTargets,
    ...ofKeys,
    ...ofCopies,
    ...ofStorage,
    ...guestDiskFindings(replica),
    ...ofLost,
    ...attachmentFindings(replica),
    ...haltFindings(replica),
  ];
}

export function fenceTargets(replica: Replica, wallMs: WallMs): readonly FenceTarget[] {
  const { cib, nodes, view } = replica;
  const quarantined = [...nodes.keys()].filter((node) => quarantineGap(replica, node) !== null);
  // A miswired plug is reported even without fencing, because its problem may be the only alert
  const names = isFencingEnabled(cib.root) ? [...nodes.keys()] : quarantined;
  return names.map((node) => ({
    node,
    isIsolated: isIsolated(replica, node),
    quarantine: quarantineGap(replica, node),
    isLaterInQuarantine: node !== quarantined[0],
    check: view.members.some((one) => one.node === node)
      ? deviceEvidence(replica, node, wallMs)
      : null,
  }));
}

/**
 * Finds the members without a vote. `storeless` are the nodes with an empty store. A store from
 * before `quorate recover` never gets its vote back by itself (ADR 0023).
 */
export function* voteFindings(
  { view, roster, cib }: Replica,
  storeless: readonly NodeName[],
): Iterable<Finding> {
  for (const { node } of view.members) {
    const isEmpty = storeless.includes(node);
    if ((isEmpty || roster?.members[node]?.votes === false) && !isAskedToLeave(cib, node))
      yield finding(isEmpty ? "no-vote/empty" : "no-vote/removed", { node });
  }
}

function setupFindings(replica: Replica): readonly Finding[] {
  const { cib, view } = replica;
  const members = view.members.map(({ node }) => node);
  const witnesses = witnessesIn(replica);
  const nodes = [...replica.nodes.keys()].map((name) => ({
    name,
    isWitness: witnesses.includes(name),
  }));
  const ofPair = view.id === 0 ? null : twoNodeGaps({ cib, nodes });
  const ofFencing = fencingSetupFindings({
    cib,
    members,
    witnesses,
    gaps: new Map(nodes.length > 1 ? fencingGaps(replica) : []),
    shortLeases: shortLeases(replica),
    isAnyResourceActive: () => activeResources(cib, members).size > 0,
  });
  const workers = nodes.filter(({ isWitness }) => !isWitness).map(({ name }) => name);
  const powered = { cib, nodes: workers, online: members, isPair: ofPair !== null };
  return [
    ...ofFencing,
    ...(ofPair?.length ? [] : powerLossFindings(unfencedWithoutPower(powered))),
    ...(ofPair ?? []).map(twoNodeGapFinding),
    ...configurationFindings(cib),
    ...promotionFindings(cib),
  ];
}

function* fencingGaps(replica: Replica): Iterable<[NodeName, FencingGap]> {
  if (allFenceDevices(replica.cib.root).length === 0) return;
  // Quarantines and disproofs are not in the CIB, and have their own findings
  const configured = { cib: replica.cib, drills: NO_DRILLS, plugs: new Map() };
  for (const { node } of replica.view.members) {
    const gap = fencingGap(planQuery(configured, node));
    if (gap !== null) yield [node, gap];
  }
}

function shortLeases({ cib: { root }, nodes }: Replica): readonly NodeName[] {
  const { leastLeaseMs, resetsWithinMsMax } = leaseBounds(root);
  if (leastLeaseMs === undefined || resetsWithinMsMax === undefined) return [];
  return [...nodes.keys()].filter(
    (node) => (noticeOf(root, node)?.resetsWithinMs ?? 0) >= resetsWithinMsMax,
  );
}

function disproofFinding(replica: Replica, node: NodeName): Finding | null {
  const gap = disproofGap(replica, node);
  if (gap === null) return null;
  const values = { node, cause: gap.cause, advice: gap.remedy };
  const hasOtherWay = fencingGap(planQuery(replica, node)) === null;
  if (!hasOtherWay && isLost(replica, node))
    return { ...finding("miswired/lost", values), evidence: "checked" };
  const found = finding(hasOtherWay ? "miswired/level" : "miswired/off", values);
  // A slow BMC shows "off" after every boot, which is no news
  const plugs = disprovedLevels(replica, node).flatMap((level) => level.plugs);
  if (!plugs.every(({ reading }) => reading!.isEarly && reading!.hasShownOn)) return found;
  return { ...found, delayMs: Math.max(...plugs.map(({ device }) => lagMsOf(replica, device))) };
}

/** Later readings do not prove such a plug, so its "off" would confirm no fencing. */
function unprovenPlugFinding(replica: Replica, node: NodeName): Finding | null {
  const isUnproven = (one: PlugReading | undefined): boolean =>
    one?.isOn === true && !one.hasShownOn && !one.isDisproved;
  if (replica.plugs.get(node)?.some(isUnproven) !== true) return null;
  const names = powerPlugs(replica, node, fenceDevices(replica.cib.root))
    .filter(({ reading }) => isUnproven(reading))
    .map(({ device }) => plugName(device, node));
  const devices = [...new Set(names)].join(" and ");
  return devices === "" ? null : finding("plug-unproven", { node, devices });
}

/** Reports the reboots whose power-on the DC has given up. */
function powerOnFinding(replica: Replica, node: NodeName): Finding | null {
  const isMember = replica.nodes.get(node)?.condition === "member";
  const devices = unsettledPowerOns(replica, node)
    .filter(
      ({ state, fence }) =>
        (state === "overdue" || state === "stays-off") &&
        (isMember || isLatestEvent(replica, fence)),
    )
    .map(({ device }) => device.id)
    .join(", ");
  return devices === "" ? null : finding("power-on-failed", { node, devices });
}

function haltFindings({ run, drills }: Replica): readonly Finding[] {
  if (run?.state !== "halted") return [];
  const drain = run.turn?.isDrained === true ? `. ${run.turn.node} stays drained` : "";
  const verb = run.kind === "reboot" ? "rolling" : run.kind;
  const about = { title: runTitle(run), cause: run.reason + drain };
  const halt = finding("rolling-halted", { ...about, verb, statusCommand: runStatusCommand(run) });
  if (miswiringOfRun({ run, drills }) !== null) return [{ ...halt, delayMs: RESUME_MS }];
  return [{ ...halt, repeats: "cluster.rolling-halted" }];
}
