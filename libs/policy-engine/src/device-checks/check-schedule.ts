/**
 * Keeps the way to fence each member proven, while this node is the DC: soon after it was elected,
 * after a change of the devices, and then once in every interval, spread over it. One device is
 * asked at a time, and none while a node is being fenced. What came of it stands in an attribute of
 * the node (libs/fencing-gateway/src/devices/device-check-attribute.ts), and an event tells when it changes.
 */
import { type XmlElement, child } from "@quorate/cib";
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceLevel,
  type DeviceCheckRecord,
  DEVICE_CHECK_ATTRIBUTE,
  canConfirm,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  parseDeviceCheck,
} from "@quorate/fencing-gateway";
import { type Command, type Replica, nodeState, transientAttributes } from "@quorate/replica";
import {
  type CheckedNode,
  type DeviceCheckCommand,
  failedChanges,
  isPlanProven,
  provenChanges,
} from "./check-results.ts";
import { type DeviceCheckResult, type FenceTestStep, planFenceTest } from "./fence-test.ts";

/** After an election, or a change of the devices: both seldom come alone. */
const SETTLE_MS = 10_000;
/** Between two nodes that are not to wait for their turn. */
const PAUSE_MS = 2_000;
const RETRY_MS = 30_000;
const RETRY_MS_MAX = 300_000;
/** One answer that does not come may be chance. */
const FAILURES_MIN = 2;

interface NodeCheck {
  readonly node: NodeName;
  readonly plan: readonly FenceLevel[];
  readonly left: FenceTestStep[];
  readonly results: DeviceCheckResult[];
}

export class DeviceCheckSchedule {
  readonly #intervalMs: number;
  /** When each member is due; who is not in it is due at once. */
  #dueMs = new Map<NodeName, MonotonicMs>();
  #failures = new Map<NodeName, number>();
  #notBeforeMs: MonotonicMs | null = null;
  #check: NodeCheck | null = null;
  /** The configuration that was looked at last, and what it says of devices. */
  #seen: XmlElement | null = null;
  #devices = "";

  constructor({ intervalMs }: { readonly intervalMs: number }) {
    this.#intervalMs = intervalMs;
  }

  /** This node is not the DC, or not any more. */
  reset(): void {
    this.#dueMs = new Map();
    this.#failures = new Map();
    this.#notBeforeMs = null;
    this.#check = null;
  }

  /** The question that is due; null: none is. Each is answered by `onResult` before the next. */
  next(replica: Replica, { nowMs }: Time): FenceTestStep | null {
    this.#notBeforeMs ??= nowMs + SETTLE_MS;
    if (this.#haveDevicesChanged(replica)) {
      this.#dueMs = new Map();
      this.#check = null;
      this.#notBeforeMs = nowMs + SETTLE_MS;
    }
    if (nowMs < this.#notBeforeMs || !isFencingEnabled(replica.cib.root)) return null;
    if (replica.fences.some(({ outcome }) => outcome === "pending")) return null;
    this.#check ??= this.#begin(replica, nowMs);
    return this.#check?.left[0] ?? null;
  }

  /** What the answer changes; most change nothing. */
  onResult(replica: Replica, result: DeviceCheckResult, time: Time): readonly DeviceCheckCommand[] {
    const check = this.#check;
    if (check === null || check.left[0]?.target !== result.node) return [];
    check.left.shift();
    check.results.push(result);
    if (check.left.length > 0) return [];
    this.#check = null;
    this.#notBeforeMs = time.nowMs + PAUSE_MS;
    return this.#judge(replica, check, time);
  }

  #begin(replica: Replica, nowMs: MonotonicMs): NodeCheck | null {
    const members = replica.view.members.map(({ node }) => node);
    for (const member of members) this.#adoptFailure(replica, member, nowMs);
    const dueOf = (node: NodeName): number => this.#dueMs.get(node) ?? Number.NEGATIVE_INFINITY;
    const [node] = members
      .filter((one) => dueOf(one) <= nowMs)
      .toSorted((a, b) => dueOf(a) - dueOf(b));
    if (node === undefined) return null;
    const { cib } = replica;
    const plan = fencePlan({ cib, target: node, devices: fenceDevices(cib.root) });
    const left = planFenceTest(replica, null).steps.filter(
      ({ target, device }) => target === node && canConfirm(device),
    );
    if (left.length > 0) return { node, plan, left, results: [] };
    // Nothing can switch it or say so, or nobody is there to ask: warnings tell that
    this.#dueMs.set(node, nowMs + RETRY_MS_MAX);
    return null;
  }

  /** A failure that `quorate fence rehearse` recorded is retried like one that was found here. */
  #adoptFailure(replica: Replica, node: NodeName, nowMs: MonotonicMs): void {
    const dueMs = this.#dueMs.get(node);
    if (dueMs === undefined || dueMs <= nowMs + RETRY_MS || this.#failures.has(node)) return;
    if ((lastDeviceCheck(replica, node)?.failedSinceMs ?? null) === null) return;
    this.#failures.set(node, 1);
    this.#dueMs.set(node, nowMs + RETRY_MS);
  }

  #judge(
    replica: Replica,
    { node, plan, results }: NodeCheck,
    time: Time,
  ): readonly DeviceCheckCommand[] {
    const before = lastDeviceCheck(replica, node);
    if (isPlanProven(plan, results)) {
      this.#failures.delete(node);
      this.#dueMs.set(node, time.nowMs + this.#turnMs(replica, node));
      return this.#recordSuccess({ node, before, results }, time);
    }
    const count = (this.#failures.get(node) ?? 0) + 1;
    this.#failures.set(node, count);
    const pauseMs = Math.min(RETRY_MS * 2 ** (count - 1), RETRY_MS_MAX, this.#intervalMs);
    this.#dueMs.set(node, time.nowMs + pauseMs);
    const isKnown = before !== null && before.failedSinceMs !== null;
    return count < FAILURES_MIN || isKnown
      ? []
      : failedChanges({ node, before, results }, time.wallMs);
  }

  /** The first time each gets its place in the interval, and keeps it from then on. */
  #turnMs({ view }: Replica, node: NodeName): number {
    if (this.#dueMs.has(node)) return this.#intervalMs;
    const place = view.members.findIndex((member) => member.node === node);
    return (this.#intervalMs * (place + 1)) / view.members.length;
  }

  #recordSuccess(
    { node, before, results }: CheckedNode,
    { wallMs: atMs }: Time,
  ): readonly DeviceCheckCommand[] {
    const hasFailed = before !== null && before.failedSinceMs !== null;
    const ageMs = atMs - (before?.provenAtMs ?? Number.NEGATIVE_INFINITY);
    // What is written costs every node a place in its log
    if (!hasFailed && ageMs >= 0 && ageMs < this.#intervalMs / 2) return [];
    return provenChanges({ node, before, results }, atMs);
  }

  #haveDevicesChanged({ cib }: Replica): boolean {
    const configuration = child(cib.root, "configuration");
    if (configuration === this.#seen) return false;
    this.#seen = configuration;
    const topology = configuration === null ? null : child(configuration, "fencing-topology");
    const before = this.#devices;
    // Where they stand in the document may change
    const withoutPlaces = (key: string, value: unknown): unknown =>
      key === "place" ? null : value;
    this.#devices = JSON.stringify([fenceDevices(cib.root), topology], withoutPlaces);
    return this.#devices !== before;
  }
}

export function lastDeviceCheck(
  { cib }: Pick<Replica, "cib">,
  node: NodeName,
): DeviceCheckRecord | null {
  const state = nodeState(cib, node);
  return state === null
    ? null
    : parseDeviceCheck(transientAttributes(state).get(DEVICE_CHECK_ATTRIBUTE));
}

/** It is news for people: nothing has to be decided again, and nothing that is under way ends. */
export function isDeviceCheckRecord(command: Command): boolean {
  return command.kind === "attribute" && command.name === DEVICE_CHECK_ATTRIBUTE;
}
