/**
 * A node's fence devices are checked only once an hour. In between, their starts, their monitors
 * and real fencings also show whether they work. For each device the newest report counts.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type DeviceCheckRecord,
  type FenceDevice,
  type FenceLevel,
  TARGET_REBOOTED,
  canBeChecked,
  fencePlan,
  gatewaysFor,
  switchingLevels,
} from "@quorate/fencing-gateway";
import {
  type FenceRecord,
  type Replica,
  configuredId,
  historyOf,
  nodeState,
} from "@quorate/replica";
import { type DrillResults, drillResults } from "../fence-state/drill-results.ts";
import { planQuery } from "../fence-state/fence-planning.ts";

export interface EvidenceSources {
  readonly cib: Cib;
  /** The fencing ledger. */
  readonly fences: readonly FenceRecord[];
  readonly drilled: DrillResults["fencings"];
  /** The nodes that are up. */
  readonly online: readonly NodeName[];
  /** The levels that can switch the target. */
  readonly levels: readonly FenceLevel[];
}

interface Report {
  readonly device: string;
  /** Rounded down to seconds, as the operation history and the checks are. */
  readonly atMs: WallMs;
  /** Null for a success. */
  readonly failure: string | null;
}

/** Older failures of real fencings are forgotten. */
export const FAILURE_AGE_MS_MAX: number = 30 * 86_400_000;
const DETAIL_LENGTH_MAX = 300;

/** The last start or monitor of each device, by the `node_state` that has it. */
const operationReports = new WeakMap<XmlElement, readonly Report[]>();

/**
 * Returns the target's last check, or a failure if every level has a device that has failed, and
 * no check has passed since. A start or monitor reads no plug, so it never ends a failed check.
 */
export function newestEvidence(
  target: NodeName,
  check: DeviceCheckRecord | null,
  sources: EvidenceSources,
  nowMs: WallMs,
): DeviceCheckRecord | null {
  if (check !== null && check.failedSinceMs !== null) return check;
  const failureOf = (device: FenceDevice): Report | null => {
    const reports = [
      ...reportsOfGateways(device, target, sources),
      ...reportsOfFencings(device, target, sources, nowMs),
    ];
    const last = newest(reports);
    return last === null || last.failure === null ? null : last;
  };
  // A level needs all of its parts, and a part any one of its devices
  const failure = ifAllFailed(
    sources.levels.map((level) =>
      newest(level.flatMap((part) => ifAllFailed(part.map(failureOf)) ?? [])),
    ),
  );
  const provenAtMs = check?.provenAtMs ?? null;
  if (failure === null || (provenAtMs !== null && provenAtMs > failure.atMs)) return check;
  const detail = failure.failure!.slice(0, DETAIL_LENGTH_MAX);
  return { provenAtMs, failedSinceMs: failure.atMs, detail };
}

/** Returns null if no device has failed. The DC asks every second, so that case plans nothing. */
export function evidenceSources(replica: Replica, target: NodeName): EvidenceSources | null {
  const { cib, fences, view } = replica;
  const online = view.members.map(({ node }) => node);
  const hasFailure =
    fences.some(({ outcome }) => outcome === "failed" || outcome === "unknown") ||
    online.some((node) => reportsOfNode(cib, node).some(({ failure }) => failure !== null));
  if (!hasFailure) return null;
  const levels = switchingLevels(fencePlan(planQuery(replica, target, online)));
  return { cib, fences, drilled: drillResults(replica).fencings, online, levels };
}

/** Within one second a success counts as newer, because a recovery follows a failure at once. */
function newest(reports: readonly Report[]): Report | null {
  const isPassed = ({ failure }: Report): number => Number(failure === null);
  return reports.toSorted((a, b) => a.atMs - b.atMs || isPassed(a) - isPassed(b)).at(-1) ?? null;
}

function ifAllFailed(failures: readonly (Report | null)[]): Report | null {
  return failures.every((one) => one !== null) ? newest(failures) : null;
}

/** Only the nodes that could fence the target count. */
function reportsOfGateways(
  device: FenceDevice,
  target: NodeName,
  { cib, online }: EvidenceSources,
): readonly Report[] {
  return gatewaysFor([device], online)
    .filter((node) => node !== target)
    .flatMap((node) => reportsOfNode(cib, node).filter((one) => one.device === device.id));
}

function reportsOfNode(cib: Cib, node: NodeName): readonly Report[] {
  const state = nodeState(cib, node);
  if (state === null) return [];
  const reports =
    operationReports.get(state) ??
    historyOf(state)
      .filter((history) => attribute(history, "class") === "stonith")
      .flatMap((history) => lastOperation(history, node) ?? []);
  operationReports.set(state, reports);
  return reports;
}

function lastOperation(history: XmlElement, node: NodeName): Report | null {
  const number = (entry: XmlElement, name: string): number => Number(attribute(entry, name));
  const by = (name: string, a: XmlElement, b: XmlElement): number =>
    number(a, name) - number(b, name);
  // A probe, a stop and a monitor that finds the resource stopped do not contact the device
  const last = history.children
    .filter((one) => attribute(one, "operation") === "start" || number(one, "interval") > 0)
    .filter((one) => number(one, "rc-code") !== 7)
    .toSorted((a, b) => by("call-id", a, b) || by("last-rc-change", a, b))
    .at(-1);
  if (last === undefined) return null;
  const device = configuredId(attribute(history, "id") ?? "");
  const reason = attribute(last, "exit-reason") || `exit code ${number(last, "rc-code")}`;
  const failure = `the ${attribute(last, "operation")} of ${device} failed on ${node}: ${reason}`;
  const atMs = number(last, "last-rc-change") * 1_000;
  return { device, atMs, failure: number(last, "rc-code") === 0 ? null : failure };
}

function reportsOfFencings(
  device: FenceDevice,
  target: NodeName,
  { fences, drilled }: EvidenceSources,
  nowMs: WallMs,
): readonly Report[] {
  const report = (atMs: WallMs, failure: string | null): Report => {
    return { device: device.id, atMs: Math.floor(atMs / 1_000) * 1_000, failure };
  };
  const ofLedger = fences.flatMap((one) => {
    // Without a device, the fencing was cancelled, or its DC or its gateway was lost
    if (one.action === "on" || one.device === null || one.endedAtMs === null) return [];
    const isNamed = one.device.split(",").includes(device.id);
    if (one.outcome === "succeeded") return isNamed ? report(one.endedAtMs, null) : [];
    // Every level of its own target has failed. Otherwise only the last device is known to have
    const hasFailed = isNamed || (one.target === target && one.devices.includes(device.id));
    const isRecent = nowMs - one.endedAtMs < FAILURE_AGE_MS_MAX;
    // A check must be able to end the failure
    if (!hasFailed || !isRecent || !canBeChecked(device) || one.detail.includes(TARGET_REBOOTED))
      return [];
    return report(one.endedAtMs, `the fencing of ${one.target} failed: ${one.detail}`);
  });
  const passes = drilled.filter(({ devices }) => devices.includes(device.id));
  return [...ofLedger, ...passes.map(({ atMs }) => report(atMs, null))];
}
