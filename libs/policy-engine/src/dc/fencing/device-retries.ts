/**
 * Retries fence devices that have failed. A failed start bans a resource from its node until the
 * resource is cleaned up. A fence device's outage is usually short and caused outside the cluster,
 * so the DC cleans up failed fence devices automatically, at growing intervals.
 */
import type { MonotonicMs, NodeName, ResourceId, Time } from "@quorate/core";
import { fenceDevices } from "@quorate/fencing-gateway";
import {
  type Command,
  type Replica,
  configuredId,
  isStartedOn,
  nodeState,
  transientAttributes,
} from "@quorate/replica";

const FIRST_PAUSE_MS = 10_000;
const PAUSE_MS_MAX = 300_000;
/** The backoff resets after this long without a failure. */
const RESET_MS = 600_000;
const SCAN_MS = 1_000;
const FAIL_COUNT = /^fail-count-(.+)#[^#]*$/;

interface Backoff {
  retries: number;
  /** When the next cleanup is due, or null while no failure is waiting for a retry. */
  dueAtMs: MonotonicMs | null;
  failedAtMs: MonotonicMs;
}

export class DeviceRetries {
  readonly #name: string;
  readonly #replica: Replica;
  readonly #backoffs = new Map<ResourceId, Backoff>();
  #scan: { readonly atMs: MonotonicMs; readonly applied: number } | null = null;
  #failed: ReadonlyMap<ResourceId, ReadonlySet<NodeName>> = new Map();
  #count = 0;

  /** `name` identifies this DC's leadership term. */
  constructor(options: { name: string; replica: Replica }) {
    this.#name = options.name;
    this.#replica = options.replica;
  }

  /** Returns the cleanups to propose. */
  tick({ nowMs, wallMs: atMs }: Time): readonly Command[] {
    if (nowMs - (this.#scan?.atMs ?? Number.NEGATIVE_INFINITY) < SCAN_MS) return [];
    const { applied } = this.#replica;
    if (this.#scan?.applied !== applied) this.#failed = failedDevices(this.#replica);
    this.#scan = { atMs: nowMs, applied };
    for (const [device, backoff] of this.#backoffs) {
      if (this.#failed.has(device)) continue;
      backoff.dueAtMs = null;
      if (nowMs - backoff.failedAtMs > RESET_MS) this.#backoffs.delete(device);
    }
    const due = [...this.#failed].filter(([device]) => this.#isDue(device, nowMs));
    return due.flatMap(([resource, nodes]) =>
      Array.from(nodes, (node): Command => {
        this.#count += 1;
        const requestId = `device-retry/${this.#name}/${this.#count}`;
        return { kind: "cleanup", atMs, requestId, resource, node, by: "an automatic retry" };
      }),
    );
  }

  #isDue(device: ResourceId, nowMs: MonotonicMs): boolean {
    const backoff = this.#backoffs.get(device) ?? { retries: 0, dueAtMs: null, failedAtMs: nowMs };
    this.#backoffs.set(device, backoff);
    backoff.failedAtMs = nowMs;
    backoff.dueAtMs ??= nowMs + Math.min(FIRST_PAUSE_MS * 2 ** backoff.retries, PAUSE_MS_MAX);
    if (nowMs < backoff.dueAtMs) return false;
    backoff.retries += 1;
    backoff.dueAtMs = null;
    return true;
  }
}

/**
 * Returns, for each fence device, the members on which the device has failed and is not running.
 */
function failedDevices(replica: Replica): ReadonlyMap<ResourceId, ReadonlySet<NodeName>> {
  const failed = new Map<ResourceId, Set<NodeName>>();
  const failures = replica.view.members.flatMap(({ node }) => {
    const state = nodeState(replica.cib, node);
    const names = state === null ? [] : [...transientAttributes(state).keys()];
    return names.flatMap((name) => FAIL_COUNT.exec(name)?.[1] ?? []).map((id) => ({ id, node }));
  });
  if (failures.length === 0) return failed;
  const devices = new Set(fenceDevices(replica.cib.root).map(({ id }) => id));
  for (const { id, node } of failures) {
    const device = configuredId(id);
    if (!devices.has(device) || isStartedOn(replica, id, node)) continue;
    failed.set(device, (failed.get(device) ?? new Set()).add(node));
  }
  return failed;
}
