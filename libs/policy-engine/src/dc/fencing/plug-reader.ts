/**
 * Reads the plugs whose status the replicated table lacks: after a join, a change of the mapping
 * or an upgrade. It repeats a reading that failed, or that a lagging device may still change. A
 * settled cluster is not read. An instance lasts for one leadership term.
 * Source: docs/adr/0045-slow-devices.md, rule 2.
 */
import { child } from "@quorate/cib";
import { type MonotonicMs, type NodeName, PLUG_READINGS_LEVEL, type Time } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  type FenceRequest,
  gatewaysFor,
  isFencingEnabled,
  requestTimes,
} from "@quorate/fencing-gateway";
import { type Replica, isLastingDisproof, isLost, isStartedOn } from "@quorate/replica";
import type { OffPlugs, PlugRecorder } from "../../device-checks/plug-recorder.ts";
import { ANY_AUTHORITY } from "../../device-checks/status-request.ts";
import { deviceQueryTimeoutMs } from "../../fence-state/device-query-timeout.ts";
import { configuredSets } from "../../fence-state/disproved-levels.ts";
import { type PowerPlug, powerPlugs } from "../../fence-state/power-plugs.ts";
import type { DcEffect } from "../../io/effects.ts";
import type { StaleOffTimer } from "../../liveness/stale-off-timer.ts";
import { probeRequest } from "./gateway-probes.ts";
import { GatewaySelection } from "./gateway-selection.ts";
import type { RecentChecks } from "./recent-checks.ts";

/** Each device and each node has one request at most. */
const AT_ONCE_MAX = 4;
/** The pauses after each round over a node's plugs. The last value repeats. */
const PAUSES_MS: readonly number[] = [2_000, 4_000, 8_000, ...Array(7).fill(10_000), 60_000];
/** The pauses after rounds with a failure grow faster, because devices lock accounts. */
const FAILURE_PAUSES_MS: readonly number[] = [1_000, 3_000, 10_000, 30_000, 60_000, 300_000];

export interface PlugReaderOptions {
  readonly node: NodeName;
  /** Identifies this DC's leadership term. */
  readonly name: string;
  readonly replica: Replica;
  readonly recentChecks: RecentChecks;
  readonly recorder: Pick<PlugRecorder, "onRequest">;
  readonly lag: Pick<StaleOffTimer, "lagLeftMs">;
  readonly emit: (effect: DcEffect) => void;
}

export interface PlugReaderContext {
  /** The members that can act as a gateway. */
  readonly members: readonly NodeName[];
  readonly hasSuspects: boolean;
  /** False while the DC may be about to start fence devices. */
  readonly isSettled: boolean;
}

/** The reading of one boot with one configuration of its devices. */
interface Target {
  readonly key: string;
  /** The plugs that may need a reading, according to the table. */
  plugs: readonly PowerPlug[];
  /** Describes the plugs that are not on. */
  offText: string;
  /** True if those have changed. They are then read together, since all may be off at once. */
  hasNewOff: boolean;
  /** The plugs of devices that do not know the node. */
  readonly uncovered: Set<string>;
  /** The plugs that are left in this round. */
  queue: PowerPlug[];
  round: OffPlugs;
  rounds: number;
  failedRounds: number;
  hasFailed: boolean;
  dueAtMs: MonotonicMs;
}

interface Read {
  readonly node: NodeName;
  readonly target: Target;
  readonly plug: PowerPlug;
  readonly gateway: NodeName;
  isCancelled: boolean;
}

export class PlugReader {
  readonly #options: PlugReaderOptions;
  readonly #gateways = new GatewaySelection();
  readonly #reads = new Map<string, Read>();
  #targets = new Map<NodeName, Target>();
  /** The parts of the replica from which `#targets` was made. */
  #basis: readonly unknown[] = [];
  #count = 0;

  constructor(options: PlugReaderOptions) {
    this.#options = options;
  }

  tick(context: PlugReaderContext, { nowMs }: Time): void {
    const { fences, drills, featureLevel } = this.#options.replica;
    if (featureLevel < PLUG_READINGS_LEVEL) return;
    // Every other user of a device goes first, because it may allow only one login
    const isFencing = fences.some(({ outcome }) => outcome === "pending");
    if (isFencing || context.hasSuspects || drills.current !== null) return this.giveWay();
    this.#update();
    for (const [node, target] of this.#targets) {
      if ([...this.#reads.values()].some((read) => read.node === node)) continue;
      if (target.queue.length === 0) this.#beginRound(node, target, nowMs);
      if (this.#reads.size < AT_ONCE_MAX) this.#readNext(node, target, context, nowMs);
    }
  }

  /** Aborts the reads in progress. A probe makes a gateway abort its advisory requests. */
  giveWay(): void {
    for (const [id, read] of this.#reads) {
      if (read.isCancelled) continue;
      read.isCancelled = true;
      const request = probeRequest(`${id}/cancel`, ANY_AUTHORITY);
      this.#options.emit({ kind: "fenceRequest", gateway: read.gateway, request });
    }
  }

  onReply({ fenceId, outcome, isNotCovered }: FenceReply, { nowMs }: Time): void {
    const read = this.#reads.get(fenceId);
    if (read === undefined) return;
    this.#reads.delete(fenceId);
    const { node, target, plug, gateway } = read;
    if (isNotCovered === true) target.uncovered.add(plug.plug);
    else if (outcome !== "succeeded") {
      target.hasFailed = true;
      if (outcome !== "refused") this.#gateways.failed(node, [plug.device], gateway);
    }
    if (target.queue.length > 0) return;
    const [pauses, count] = target.hasFailed
      ? [FAILURE_PAUSES_MS, target.failedRounds++]
      : [PAUSES_MS, target.rounds++];
    target.dueAtMs = nowMs + (pauses[count] ?? pauses.at(-1)!);
  }

  #update(): void {
    const { replica } = this.#options;
    const { cib, plugs, view, nodes } = replica;
    const basis = [child(cib.root, "configuration"), plugs, view];
    if (basis.every((part, at) => part === this.#basis[at])) return;
    this.#basis = basis;
    const previous = this.#targets;
    this.#targets = new Map();
    for (const [node, { bootId }] of isFencingEnabled(cib.root) ? nodes : []) {
      const devices = [...new Set(configuredSets(replica, node).flat())];
      const key = JSON.stringify([bootId, devices.map(({ id, parameters }) => [id, parameters])]);
      const known = previous.get(node);
      const target = known?.key === key ? known : newTarget(key);
      target.plugs = powerPlugs(replica, node, devices).filter(
        ({ reading }) => reading === undefined || !isLastingDisproof(reading),
      );
      const offText = target.plugs
        .flatMap(({ reading }) => (reading?.isOn === false ? JSON.stringify(reading) : []))
        .join();
      target.hasNewOff ||= offText !== target.offText;
      target.offText = offText;
      this.#targets.set(node, target);
    }
  }

  #beginRound(node: NodeName, target: Target, nowMs: MonotonicMs): void {
    const { replica, lag } = this.#options;
    if (nowMs < target.dueAtMs && !target.hasNewOff) return;
    const { bootId, condition } = replica.nodes.get(node) ?? {};
    const isDue = ({ plug, device, reading }: PowerPlug): boolean => {
      if (target.uncovered.has(plug)) return false;
      // An "on" still ends a disproof after the node is lost
      if (condition !== "member") return isLost(replica, node) && reading?.isDisproved === true;
      if (reading === undefined || reading.bootId !== bootId) return true;
      if (!reading.isOn) return reading.isEarly || target.hasNewOff;
      return reading.isEarly && lag.lagLeftMs(node, device, nowMs) === 0;
    };
    target.queue = target.plugs.filter(isDue);
    target.hasNewOff = false;
    if (target.queue.length === 0) return;
    target.round = new Map();
    target.hasFailed = false;
  }

  #readNext(node: NodeName, target: Target, context: PlugReaderContext, nowMs: MonotonicMs): void {
    const { name, replica, recentChecks, recorder, emit } = this.#options;
    const busy = [...this.#reads.values()].map(({ plug }) => plug.device.id);
    for (const plug of target.queue.filter(({ device }) => !busy.includes(device.id))) {
      const { device } = plug;
      const key = `plug/${node}/${device.id}`;
      if (!recentChecks.allows(key, nowMs)) continue;
      const gateway = this.#gatewayFor(node, target, device, context);
      if (gateway === null) continue;
      recentChecks.note(key, nowMs);
      target.queue = target.queue.filter((one) => one !== plug);
      this.#count += 1;
      const id = `plug/${name}/${this.#count}`;
      const request = readRequest(replica, { node, device, fenceId: id });
      this.#reads.set(id, { node, target, plug, gateway, isCancelled: false });
      recorder.onRequest(request, target.round);
      return emit({ kind: "fenceRequest", gateway, request });
    }
  }

  /**
   * A read must not take the only login from the device's start or monitor. So it goes through the
   * gateway that runs those, even if that is the target's own.
   */
  #gatewayFor(
    node: NodeName,
    { failedRounds }: Target,
    device: FenceDevice,
    { members, isSettled }: PlugReaderContext,
  ): NodeName | null {
    const { replica, node: dc } = this.#options;
    const home = gatewaysFor([device], members).find((one) => isStartedOn(replica, device.id, one));
    if (home === undefined && !isSettled) return null;
    if (home !== undefined && failedRounds === 0) return home;
    const query = { replica, target: node, devices: [device], node: dc, members, busy: [] };
    return this.#gateways.choose(query) ?? home ?? null;
  }
}

/** Unlike a device check, it does not ask for the permission to switch, which takes time. */
function readRequest(
  { cib }: Replica,
  { node: target, device, fenceId }: { node: NodeName; device: FenceDevice; fenceId: string },
): FenceRequest {
  const asked = { action: "status", target, deviceTimeoutMs: deviceQueryTimeoutMs(cib) } as const;
  const head = { authority: ANY_AUTHORITY, fenceId, targetBootId: null, isAdvisory: true } as const;
  return { ...head, ...asked, devices: [device], ...requestTimes([device], asked) };
}

function newTarget(key: string): Target {
  const unread = { plugs: [], offText: "", hasNewOff: false, uncovered: new Set<string>() };
  const counts = { rounds: 0, failedRounds: 0, hasFailed: false };
  return { key, ...unread, queue: [], round: new Map(), ...counts, dueAtMs: -Infinity };
}
