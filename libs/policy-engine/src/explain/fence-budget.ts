/**
 * Computes the longest time that fencing a node may take, and finds inconsistent timeouts. It uses
 * the same timeouts as the DC (fence-operation.ts) and the gateway (device-action-timeouts.ts).
 */
import {
  type Cib,
  clusterValue,
  leastWaitMs,
  noticeOf,
  waitAfterMessageMs,
  watchdogWait,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type ActionAsked,
  type FenceAction,
  type FenceDevice,
  WATCHDOG_DEVICE,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  isSbd,
  requestTimes,
  peerFencingPlan,
  timeProblems,
} from "@quorate/fencing-gateway";

/** One request to a gateway: any one of the devices is enough. */
export interface FenceStep {
  readonly devices: readonly string[];
  /**
   * The fencing level. All steps of a level must succeed; if a step fails, the next level is tried.
   */
  readonly level: number;
  readonly maxMs: number;
}

export interface FenceBudget {
  readonly node: NodeName;
  /**
   * The steps, in the order in which they are tried. The list is empty if no device covers the
   * node.
   */
  readonly steps: readonly FenceStep[];
  /**
   * The maximum duration of one fencing attempt. After a failed attempt, the DC pauses and tries
   * again until the fencing succeeds.
   */
  readonly maxMs: number;
}

export interface BudgetWarning {
  /** The id of the device concerned. */
  readonly about: string;
  readonly message: string;
}

export interface FencingBudgets {
  /** The fencing time of each node, or null if fencing is disabled. */
  readonly nodes: readonly FenceBudget[] | null;
  readonly warnings: readonly BudgetWarning[];
}

/**
 * With `isPeerFailover`, only the devices count with which one of two nodes can fence the other.
 */
export function fencingBudgets(
  cib: Cib,
  nodes: readonly NodeName[],
  { isPeerFailover = false }: { readonly isPeerFailover?: boolean } = {},
): FencingBudgets {
  if (!isFencingEnabled(cib.root)) return { nodes: null, warnings: [] };
  const devices = fenceDevices(cib.root);
  const deviceTimeoutMs = clusterValue(cib, "stonith-timeout");
  /** The warnings by device id, so that each device is reported once. */
  const problems = new Map<string, readonly string[]>();
  const stepOf = (part: readonly FenceDevice[], level: number, asked: ActionAsked): FenceStep => {
    for (const device of part) {
      if (!problems.has(device.id)) problems.set(device.id, timeProblems(device, asked));
    }
    const { timeoutMs: maxMs } = requestTimes(part, asked);
    return { devices: part.map(({ id }) => id), level, maxMs };
  };
  const budgets = nodes.map((node): FenceBudget => {
    const plan = isPeerFailover
      ? peerFencingPlan(cib, node, devices)
      : fencePlan({ cib, target: node, devices });
    const steps = plan.flatMap((level, at) => {
      const action = level.length > 1 ? "off" : fencingAction(cib);
      const asked = { action, target: node, deviceTimeoutMs } as const;
      return level.map((part) => stepOf(part, at + 1, asked));
    });
    const devicesMs = steps.reduce((sum, { maxMs }) => sum + maxMs, 0);
    const notice = noticeOf(cib.root, node);
    // The wait for the lease of a node that watches SBD runs while the devices are tried
    if (notice?.sbd !== undefined && plan.flat(2).some(isSbd)) {
      const messageMs = devicesMs + waitAfterMessageMs(notice.sbd);
      return { node, steps, maxMs: Math.max(messageMs, leastWaitMs(notice)) };
    }
    const bootId = notice?.bootId ?? null;
    const wait = watchdogWait(cib.root, { node, bootId });
    if (isPeerFailover || !wait.ok) return { node, steps, maxMs: devicesMs };
    // The watchdog countdown runs while the devices are tried
    const level = (steps.at(-1)?.level ?? 0) + 1;
    const watchdog = { devices: [WATCHDOG_DEVICE.id], level, maxMs: wait.waitMs };
    return { node, steps: [...steps, watchdog], maxMs: Math.max(devicesMs, wait.waitMs) };
  });
  const warnings = [...problems].flatMap(([about, texts]) =>
    texts.map((text) => ({ about, message: `fence device ${about} ${text}` })),
  );
  return { nodes: budgets, warnings };
}

function fencingAction(cib: Cib): FenceAction {
  return clusterValue(cib, "stonith-action") === "reboot" ? "reboot" : "off";
}
