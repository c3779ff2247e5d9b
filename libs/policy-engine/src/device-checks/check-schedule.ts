/**
 * Schedules the checks of each member's fence devices while this node is the DC: soon after the
 * election, after a device or its secret changes, and then once per interval, at a different time
 * for each member. One device is checked at a time, and no device is checked while a node is being
 * fenced. The result is stored in a node attribute (device-check-attribute.ts in
 * libs/fencing-gateway), and a changed result raises an event.
 */
import { type XmlElement, child } from "@quorate/cib";
import {
  DEVICE_NOT_TESTED,
  type MonotonicMs,
  type NodeName,
  type Time,
  type WallMs,
  secretDocument,
  secretNameIn,
} from "@quorate/core";
import {
  type FenceLevel,
  type DeviceCheckRecord,
  DEVICE_CHECK_ATTRIBUTE,
  canBeChecked,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  parseDeviceCheck,
} from "@quorate/fencing-gateway";
import { type Command, type Replica, nodeState, transientAttributes } from "@quorate/replica";
import { planQuery } from "../fence-state/fence-planning.ts";
import {
  type CheckedNode,
  type DeviceCheckCommand,
  failedChanges,
  isPlanProven,
  provenChanges,
} from "./check-results.ts";
import { type DeviceCheckResult, type FenceTestStep, planFenceTest } from "./fence-test.ts";
import { evidenceSources, newestEvidence } from "./newest-evidence.ts";

/**
 * The wait before the first check after an election or a change of the fence devices, since more
 * changes often follow.
 */
const SETTLE_MS = 10_000;
/** The minimum pause between the checks of two nodes. */
const PAUSE_MS = 2_000;
const RETRY_MS = 30_000;
const RETRY_MS_MAX = 300_000;
/**
 * The number of failed checks required before a failure is reported, since a single failure may be
 * transient.
 */
const FAILURES_MIN = 2;

interface NodeCheck {
  readonly node: NodeName;
  readonly plan: readonly FenceLevel[];
  readonly left: FenceTestStep[];
  readonly results: DeviceCheckResult[];
}

export class DeviceCheckSchedule {
  readonly #intervalMs: number;
  /** When each member's next check is due. A member without an entry is due at once. */
  #dueMs = new Map<NodeName, MonotonicMs>();
  #failures = new Map<NodeName, number>();
  #notBeforeMs: MonotonicMs | null = null;
  #check: NodeCheck | null = null;
  /**
   * The last configuration seen. `#devices` holds that configuration's fence devices and topology,
   * serialised.
   */
  #seen: XmlElement | null = null;
  #devices = "";
  /** The documents of the secrets that the devices name, and their last versions. */
  #secrets: readonly string[] = [];
  #secretVersions = "";

  constructor({ intervalMs }: { readonly intervalMs: number }) {
    this.#intervalMs = intervalMs;
  }

  /** Call while this node is not the DC. */
  reset(): void {
    this.#dueMs = new Map();
    this.#failures = new Map();
    this.#notBeforeMs = null;
    this.#check = null;
  }

  /**
   * Returns the device check that is due, or null. Pass the check's result to `onResult` before
   * calling `next` again.
   */
  next(replica: Replica, time: Time): FenceTestStep | null {
    const { nowMs } = time;
    this.#notBeforeMs ??= nowMs + SETTLE_MS;
    if (this.#haveDevicesChanged(replica)) {
      this.#dueMs = new Map();
      this.#check = null;
      this.#notBeforeMs = nowMs + SETTLE_MS;
    }
    if (nowMs < this.#notBeforeMs || !isFencingEnabled(replica.cib.root)) return null;
    if (replica.fences.some(({ outcome }) => outcome === "pending")) return null;
    if (replica.drills.current !== null) return null;
    this.#check ??= this.#begin(replica, time);
    return this.#check?.left[0] ?? null;
  }

  /**
   * Returns the commands that record a check's result. Usually the list is empty, because nothing
   * has changed.
   */
  onResult(replica: Replica, result: DeviceCheckResult, time: Time): readonly DeviceCheckCommand[] {
    const check = this.#check;
    if (check === null || check.left[0]?.target !== result.node) return [];
    if (result.detail === DEVICE_NOT_TESTED) {
      // The check begins again, because the fencing may remove its target or its gateway
      this.#check = null;
      this.#notBeforeMs = time.nowMs + RETRY_MS;
      return [];
    }
    check.left.shift();
    check.results.push(result);
    if (check.left.length > 0) return [];
    this.#check = null;
    this.#notBeforeMs = time.nowMs + PAUSE_MS;
    return this.#judge(replica, check, time);
  }

  #begin(replica: Replica, time: Time): NodeCheck | null {
    const { nowMs } = time;
    const members = replica.view.members.map(({ node }) => node);
    for (const member of members) this.#adoptFailure(replica, member, time);
    const dueOf = (node: NodeName): number => this.#dueMs.get(node) ?? Number.NEGATIVE_INFINITY;
    const [node] = members
      .filter((one) => dueOf(one) <= nowMs)
      .toSorted((a, b) => dueOf(a) - dueOf(b));
    if (node === undefined) return null;
    const plan = fencePlan(planQuery(replica, node));
    const left = planFenceTest(replica, null).steps.filter(
      ({ target, device }) => target === node && canBeChecked(device),
    );
    if (left.length > 0) return { node, plan, left, results: [] };
    // The node has no device that reports status, or no gateway. Separate warnings report both
    // cases
    this.#dueMs.set(node, nowMs + RETRY_MS_MAX);
    return null;
  }

  /**
   * Schedules an early recheck if a rehearsal, a monitor or a fencing has failed, just as after a
   * failed periodic check.
   */
  #adoptFailure(replica: Replica, node: NodeName, { nowMs, wallMs }: Time): void {
    const dueMs = this.#dueMs.get(node);
    if (dueMs === undefined || dueMs <= nowMs + RETRY_MS || this.#failures.has(node)) return;
    if ((deviceEvidence(replica, node, wallMs)?.failedSinceMs ?? null) === null) return;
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
      return this.#recordSuccess(replica, { node, before, results }, time);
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

  /**
   * Returns the time until the node's next check. The members' first checks are spread across the
   * interval.
   */
  #turnMs({ view }: Replica, node: NodeName): number {
    if (this.#dueMs.has(node)) return this.#intervalMs;
    const place = view.members.findIndex((member) => member.node === node);
    return (this.#intervalMs * (place + 1)) / view.members.length;
  }

  #recordSuccess(
    replica: Replica,
    { node, before, results }: CheckedNode,
    { wallMs: atMs }: Time,
  ): readonly DeviceCheckCommand[] {
    const hasFailed = (deviceEvidence(replica, node, atMs)?.failedSinceMs ?? null) !== null;
    const ageMs = atMs - (before?.provenAtMs ?? Number.NEGATIVE_INFINITY);
    // Do not rewrite a recent result, since every write adds a log entry
    if (!hasFailed && ageMs >= 0 && ageMs < this.#intervalMs / 2) return [];
    return provenChanges({ node, before, results }, atMs, replica);
  }

  #haveDevicesChanged(replica: Replica): boolean {
    const hasNewSettings = this.#hasConfigurationChanged(replica);
    const before = this.#secretVersions;
    const { documents } = replica;
    this.#secretVersions = this.#secrets.map((name) => documents.get(name)?.version).join();
    return hasNewSettings || this.#secretVersions !== before;
  }

  #hasConfigurationChanged({ cib }: Replica): boolean {
    const configuration = child(cib.root, "configuration");
    if (configuration === this.#seen) return false;
    this.#seen = configuration;
    const topology = configuration === null ? null : child(configuration, "fencing-topology");
    const before = this.#devices;
    // Ignore XML source positions, which change with unrelated edits
    const withoutPlaces = (key: string, value: unknown): unknown =>
      key === "place" ? null : value;
    const devices = fenceDevices(cib.root);
    this.#devices = JSON.stringify([devices, topology], withoutPlaces);
    const values = devices.flatMap(({ parameters }) => Object.values(parameters));
    this.#secrets = values.flatMap((value) => secretNameIn(value) ?? []).map(secretDocument);
    return this.#devices !== before;
  }
}

/** Returns the last check of the node's fence devices, unless newer evidence contradicts it. */
export function deviceEvidence(
  replica: Replica,
  node: NodeName,
  nowMs: WallMs,
): DeviceCheckRecord | null {
  const check = lastDeviceCheck(replica, node);
  const sources = evidenceSources(replica, node);
  return sources === null ? check : newestEvidence(node, check, sources, nowMs);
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

/**
 * True if the command records the result of a device check. Such a command triggers no scheduler
 * run and aborts no transition.
 */
export function isDeviceCheckRecord(command: Command): boolean {
  return command.kind === "attribute" && command.name === DEVICE_CHECK_ATTRIBUTE;
}
