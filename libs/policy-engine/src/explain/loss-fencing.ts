/** Says whether the survivors of a loss could fence its nodes, and how long that may take. Pure. */
import { clusterOption, clusterValue, isSelfFencing, noticeOf, parseBoolean } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  WATCHDOG_DEVICE,
  fenceDevices,
  fencePlan,
  isPoweredByTarget,
  isSbd,
  isSwitch,
  mayFence,
  peerFencingPlan,
  sbdNoticeOf,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { FailoverBudget } from "./failover-budget.ts";
import { type LossSet, isConfiguredFor, unmappedDoubt } from "./failure-domains.ts";
import { fenceReadiness } from "./fence-readiness.ts";
import type { ReadinessInput } from "./readiness-input.ts";
import { type Blocker, type Doubt, namesText } from "./readiness-report.ts";

export interface FencingQuestion extends ReadinessInput {
  readonly budget: FailoverBudget;
  readonly loss: LossSet;
  /** The online nodes outside the loss. */
  readonly survivors: readonly NodeName[];
  readonly isStarted: (device: string) => boolean;
}

export interface LossFencing {
  readonly blockers: readonly Blocker[];
  readonly doubts: readonly Doubt[];
}

const FENCED: LossFencing = { blockers: [], doubts: [] };
const ADD_LEVEL = "Add a fencing level that outlasts this loss, such as a PDU or SBD";
const ADD_WATCHDOGS =
  "Or use hardware watchdogs. They also reset the survivors if those lose quorum, " +
  "as when the witness fails next";
const CONFIRM = "After such a loss, check each machine's power before `quorate fence confirm NODE`";
const SBD_RACE: Doubt = {
  cause: "without its peer and the SBD disks, the survivor may reset before it has fenced the peer",
  remedy: "Put the SBD disks in a third location, or add a witness there",
};
const WATCHDOG_DOUBTS = {
  softdog: "is softdog, which may hang with the kernel",
  virtual: "is virtual, and may be paused with its machine",
  unknown: "is not known to be hardware",
} as const;

export function lossFencing(target: NodeName, question: FencingQuestion): LossFencing {
  const { cib, budget, loss, survivors, votes, drills, nowMs: atMs } = question;
  if (budget.fencing === null) return FENCED;
  const isPair = votes.mayContinueAlone;
  const planned = (
    devices: readonly FenceDevice[],
    gateways?: readonly NodeName[],
  ): FenceDevice[] =>
    switchingLevels(
      isPair
        ? peerFencingPlan(cib, target, devices)
        : fencePlan({ cib, target, devices, gateways }),
    ).flat(2);
  const isDead = (device: FenceDevice): boolean =>
    loss.devices.includes(device.id) || isPoweredByTarget(cib, device);
  const bootId = noticeOf(cib.root, target)?.bootId ?? null;
  const isUsable = (device: FenceDevice): boolean =>
    (!isSbd(device) || sbdNoticeOf(cib.root, { node: target, bootId }).ok) &&
    drills?.miswired.some((one) => one.node === target && one.device === device.id) !== true;
  const all = fenceDevices(cib.root);
  const dead = [...new Set(planned(all).filter(isDead))].map(({ id }) => id);
  const alive = all.filter((device) => !isDead(device) && isUsable(device));
  const left = planned(alive, survivors);
  const { blockers } = fenceReadiness(target, { ...question, online: survivors, surviving: alive });
  // A plug that switches another machine reports a false success before any watchdog counts
  if (blockers.some(({ source }) => source === "wiring")) return { blockers, doubts: [] };
  // The periodic check shows only that some level works, which may be a dead one
  const doubtsAbout = (device: FenceDevice): readonly Doubt[] => {
    if (dead.length === 0) return [];
    if (isSwitch(device) && !isConfiguredFor(cib, device, target)) return [unmappedDoubt(device)];
    return question.isStarted(device.id) ? [] : [stoppedDoubt(device)];
  };
  const trusted = planned(
    alive.filter((one) => doubtsAbout(one).length === 0),
    survivors,
  );
  if (trusted.length > 0 && blockers.length === 0) {
    if (isPair && all.some((one) => isSbd(one) && isDead(one)))
      return { blockers, doubts: [SBD_RACE] };
    return trusted.every(isSbd) ? { blockers, doubts: watchdogDoubts(target, question) } : FENCED;
  }
  if (!isPair && isSelfFencing(cib.root, target))
    return { blockers: [], doubts: watchdogDoubts(target, question) };
  if (blockers.length > 0) return { blockers, doubts: [] };
  if (left.length > 0)
    return {
      blockers: [],
      doubts: alive.filter((one) => mayFence(one, target)).flatMap(doubtsAbout),
    };
  const cause =
    dead.length > 0
      ? `${target} could not be fenced without ${namesText(dead)}`
      : `no remaining node could use a fence device for ${target}`;
  const mayUseWatchdog = !isPair && !all.some(isSbd);
  const remedy = [ADD_LEVEL, ...(mayUseWatchdog ? [ADD_WATCHDOGS] : []), CONFIRM].join("\n");
  const evidence = { level: "simulated", atMs } as const;
  return {
    blockers: [{ kind: "fencing", source: "configuration", cause, remedy, evidence }],
    doubts: [],
  };
}

/** Returns the time until all targets are fenced, if every device takes its whole timeout. */
export function untilAllFencedMs(
  targets: readonly NodeName[],
  { cib, budget }: Pick<FencingQuestion, "cib" | "budget">,
): number {
  const { noticeMs, raceDelayMs, deviceWaitMs = 0 } = budget;
  const fencings = (budget.fencing ?? []).filter(({ node }) => targets.includes(node));
  const devices = fencings
    .flatMap(({ steps }) => [...new Set(steps.flatMap((step) => step.devices))])
    .filter((id) => id !== WATCHDOG_DEVICE.id);
  // A device may serve only one request at a time
  const isSerial =
    parseBoolean(clusterOption(cib, "concurrent-fencing")) === false ||
    new Set(devices).size < devices.length;
  const timesMs = fencings.map(({ maxMs }) => maxMs);
  const fenceMs = isSerial ? timesMs.reduce((sum, ms) => sum + ms, 0) : Math.max(0, ...timesMs);
  const delayMs = raceDelayMs ?? clusterValue(cib, "priority-fencing-delay");
  return noticeMs + delayMs + deviceWaitMs + fenceMs;
}

function stoppedDoubt({ id }: FenceDevice): Doubt {
  return { cause: `${id} is stopped or has failed`, remedy: `Find out why: quorate why ${id}` };
}

function watchdogDoubts(node: NodeName, { watchdogs }: ReadinessInput): readonly Doubt[] {
  const kind = watchdogs?.get(node) ?? "unknown";
  if (kind === "hardware") return [];
  const cause = `the fencing of ${node} would rest on its watchdog, which ${WATCHDOG_DOUBTS[kind]}`;
  return [{ cause, remedy: `Add a power switch that outlasts this loss\n${ADD_WATCHDOGS}` }];
}
