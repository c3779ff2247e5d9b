/** Says whether a node could be fenced now, and how that is known. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type DeviceCheckRecord,
  type FenceDevice,
  type FenceLevel,
  WATCHDOG_DEVICE,
  disabledDevices,
  fenceDevices,
  fencePlan,
  fencingGap,
  gatewaysFor,
  sharedOutletsOf,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { FailoverFindings } from "@quorate/health";
import type { FenceRecord } from "@quorate/replica";
import { lastDeviceCheck } from "../device-checks/check-schedule.ts";
import { FAILURE_AGE_MS_MAX, newestEvidence } from "../device-checks/newest-evidence.ts";
import type { DrillResults } from "../fence-state/drill-results.ts";
import { hasPowerPlug } from "../fence-state/quarantined-plugs.ts";
import type { FailedFencings } from "../fence-state/failed-peer-fencings.ts";
import type { FailoverBudget } from "./failover-budget.ts";
import { type Lack, mergedLacks } from "./machine-faults.ts";
import type { Blocker, Evidence, FenceEvidence } from "./readiness-report.ts";

/** The facts about the fence devices that the scheduler's input does not hold. */
export interface FenceKnowledge extends Partial<Pick<FailoverFindings, "fenceFaults">> {
  /** The fencing ledger, oldest first. */
  readonly fences?: readonly FenceRecord[];
  /** The failed attempts that one of two nodes made without quorum. */
  readonly peerFailures?: readonly FailedFencings[];
  readonly drills?: DrillResults;
}

export interface FenceReadiness {
  readonly blockers: readonly Blocker[];
  /** Null if fencing is disabled. */
  readonly evidence: FenceEvidence | null;
}

interface Question extends FenceKnowledge {
  /** The devices that outlast a loss. If set, a watchdog does not hide their faults. */
  readonly surviving?: readonly FenceDevice[];
  readonly cib: Cib;
  readonly nowMs: WallMs;
  readonly budget: FailoverBudget;
  readonly online: readonly NodeName[];
}

/** A single attempt also fails if it is cancelled, or if the DC changes meanwhile. */
const FAILURES_MIN = 2;
const DETAIL_LENGTH_MAX = 200;

export function fenceReadiness(node: NodeName, question: Question): FenceReadiness {
  const { cib, budget, online, drills, nowMs, surviving } = question;
  const steps = budget.fencing?.find((one) => one.node === node)?.steps;
  if (steps === undefined) return { blockers: [], evidence: null };
  const miswired = drills?.miswired.filter((one) => one.node === node) ?? [];
  const devices = (surviving ?? fenceDevices(cib.root)).filter(({ id }) =>
    miswired.every((one) => one.device !== id),
  );
  const levels = switchingLevels(fencePlan({ cib, target: node, devices, gateways: online }));
  const hasWatchdog =
    surviving === undefined && steps.some((step) => step.devices.includes(WATCHDOG_DEVICE.id));
  const quarantine = levels.length > 0 || hasWatchdog ? undefined : miswired[0];
  const level = quarantine?.isFromCheck === true ? "checked" : "drilled";
  const gap =
    quarantine === undefined
      ? planBlocker(node, steps.length, question)
      : blocker("device", { ...quarantine, cause: quarantine.detail }, { level, atMs: nowMs });
  // A watchdog stands in for a device that fails, but not for one that reports a false success
  const blockers = [
    ...(gap === null ? wiringBlockers(node, levels, question) : [gap]),
    ...(gap !== null || hasWatchdog ? [] : deviceBlockers(node, levels, question)),
  ];
  if (blockers.length > 0)
    return { blockers, evidence: { state: "failed", atMs: blockers[0]!.evidence.atMs } };
  const passes = drills?.fencings.filter((one) => one.node === node) ?? [];
  // Any plug that is tried can report a false success, so one proven level is not enough
  const isProven = ({ id }: FenceDevice): boolean => passes.some((one) => one.devices.includes(id));
  if (passes.length > 0 && levels.flat(2).filter(hasPowerPlug).every(isProven)) {
    const atMs = Math.min(...passes.map((one) => one.atMs));
    return { blockers, evidence: { state: "proven", atMs } };
  }
  const check = evidenceOf(node, levels, question);
  const atMs = check?.failedSinceMs === null ? check.provenAtMs : null;
  const state = atMs === null ? "unchecked" : "reachable";
  const limit = check?.isStatusOnly === true ? { isStatusOnly: true } : {};
  return { blockers, evidence: { state, atMs, ...limit } };
}

type Words = Pick<Blocker, "cause" | "remedy">;

function blocker(source: Blocker["source"], { cause, remedy }: Words, evidence: Evidence): Blocker {
  return { kind: "fencing", source, cause, remedy, evidence };
}

function planBlocker(node: NodeName, steps: number, question: Question): Blocker | null {
  const { cib, nowMs: atMs, online: gateways } = question;
  const [devices, disabled] = [fenceDevices(cib.root), disabledDevices(cib.root)];
  const evidence = { level: "simulated", atMs } as const;
  const gap = fencingGap({ cib, target: node, devices, disabled, gateways });
  if (gap !== null && devices.length + disabled.length > 0)
    return blocker("configuration", gap, evidence);
  if (steps > 0) return null;
  const remedy = `Add a fence device for ${node}: quorate fence create`;
  return blocker("configuration", { cause: `no fence device can fence ${node}`, remedy }, evidence);
}

/** The configuration does not say which of two nodes on one outlet is the right one. */
function wiringBlockers(
  node: NodeName,
  levels: readonly FenceLevel[],
  { cib, nowMs: atMs }: Question,
): readonly Blocker[] {
  const used = levels.flat(2).map(({ id }) => id);
  return sharedOutletsOf(cib.root)
    .filter(({ users }) => users.some((one) => one.node === node && used.includes(one.device)))
    .map((shared) => blocker("wiring", shared, { level: "simulated", atMs }));
}

/** A fault of the machines comes first, because it also explains failed queries and attempts. */
function deviceBlockers(
  node: NodeName,
  levels: readonly FenceLevel[],
  question: Question,
): readonly Blocker[] {
  const ofGateways = gatewayBlockers(node, levels, question);
  if (ofGateways.length > 0) return ofGateways;
  const found =
    statusBlocker(node, question) ??
    ledgerBlocker(node, levels.flat(2), question) ??
    reportBlocker(node, levels, question);
  return found === null ? [] : [found];
}

/** The DC tries every gateway in turn, so one that can use the device is enough. */
function gatewayBlockers(
  node: NodeName,
  levels: readonly FenceLevel[],
  { online, fenceFaults = [] }: Question,
): readonly Blocker[] {
  const others = online.filter((one) => one !== node);
  const faultsOf = ({ id }: FenceDevice): readonly Lack[] =>
    fenceFaults.filter((fault) => fault.node !== node && fault.resources.includes(id));
  const isUsable = (device: FenceDevice): boolean =>
    gatewaysFor([device], others).some((one) => faultsOf(device).every((it) => it.node !== one));
  if (levels.some((level) => level.every((part) => part.some(isUsable)))) return [];
  return mergedLacks(levels.flat(2).flatMap(faultsOf)).map((fault) => {
    return { kind: "fencing", ...fault };
  });
}

function statusBlocker(node: NodeName, { cib }: Question): Blocker | null {
  const check = lastDeviceCheck({ cib }, node);
  if (check === null || check.failedSinceMs === null) return null;
  const cause = `the fence device of ${node} failed its last check: ${check.detail}`;
  const remedy = "Repair the device, then test it: quorate fence rehearse";
  return blocker("device", { cause, remedy }, { level: "checked", atMs: check.failedSinceMs });
}

/** Finds the failures of starts, monitors and single fencings since the last check. */
function reportBlocker(
  node: NodeName,
  levels: readonly FenceLevel[],
  question: Question,
): Blocker | null {
  const evidence = evidenceOf(node, levels, question);
  if (evidence === null || evidence.failedSinceMs === null) return null;
  const remedy = "Repair the device, then run: quorate resource cleanup; quorate fence rehearse";
  const at = { level: "checked", atMs: evidence.failedSinceMs } as const;
  return blocker("device", { cause: evidence.detail, remedy }, at);
}

function evidenceOf(
  node: NodeName,
  levels: readonly FenceLevel[],
  { cib, online, fences = [], drills, nowMs }: Question,
): DeviceCheckRecord | null {
  const sources = { cib, fences, drilled: drills?.fencings ?? [], online, levels };
  return newestEvidence(node, lastDeviceCheck({ cib }, node), sources, nowMs);
}

/**
 * A device may answer status queries and still refuse to switch, so only a fencing or a drill
 * clears failed attempts. Failures with another node count until the device has switched any node.
 */
function ledgerBlocker(
  node: NodeName,
  devices: readonly FenceDevice[],
  { fences = [], peerFailures = [], drills, nowMs }: Question,
): Blocker | null {
  const ids = devices.map(({ id }) => id);
  if (ids.length === 0) return null;
  const switchings = fences.filter(({ action }) => action !== "on");
  const successes = [
    ...(drills?.fencings ?? []),
    ...switchings
      .filter(({ outcome }) => outcome === "succeeded")
      .map(({ target, device, startedAtMs: atMs }) => {
        return { node: target, devices: device?.split(",") ?? [], atMs };
      }),
  ].filter((success) => success.devices.some((id) => ids.includes(id)));
  const isCleared = ({ target, startedAtMs }: FailedFencings): boolean =>
    successes.some((one) => one.atMs >= startedAtMs && (target !== node || one.node === node));
  const recorded = switchings
    .filter(({ outcome }) => outcome === "failed" || outcome === "unknown")
    .map((record) => ({ ...record, count: 1 }));
  const failures = [...recorded, ...peerFailures]
    .filter((one) => nowMs - one.startedAtMs < FAILURE_AGE_MS_MAX)
    .filter((one) => ids.every((id) => one.devices.includes(id)) && !isCleared(one))
    .toSorted((a, b) => a.startedAtMs - b.startedAtMs);
  const count = failures.reduce((sum, one) => sum + one.count, 0);
  const last = failures.at(-1);
  if (last === undefined || count < FAILURES_MIN) return null;
  const attempts = `${count} real attempts, the last to fence ${last.target}`;
  const cause = `${ids.join(", ")} failed ${attempts}: ${last.detail.slice(0, DETAIL_LENGTH_MAX)}`;
  const remedy = "Repair the device, then prove that it switches: quorate drill";
  return blocker("ledger", { cause, remedy }, { level: "drilled", atMs: last.startedAtMs });
}
