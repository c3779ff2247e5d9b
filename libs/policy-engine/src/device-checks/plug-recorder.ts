/**
 * Records the power status that any check on this node has read. An "on" is recorded at once. An
 * "off" counts only if the same boot of the node answers a query that was sent after the reading,
 * so a real loss of power is never taken for a disproof. A heartbeat could not show that, because
 * it may be late. Source: docs/adr/0045-slow-devices.md, rule 5.
 */
import {
  type BootId,
  type MonotonicMs,
  type NodeName,
  PLUG_READINGS_LEVEL,
  type Time,
} from "@quorate/core";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Command, Replica } from "@quorate/replica";
import { type PlugStatus, mappedPlugs, newReadings } from "../fence-state/new-readings.ts";
import { powerPlugs } from "../fence-state/power-plugs.ts";
import type { BootAnswer } from "../io/packet.ts";
import type { StaleOffTimer } from "../liveness/stale-off-timer.ts";

/** A machine may outlast the "off" of its device for a moment. */
const HOLD_UP_MS = 1_000;
const QUERY_PAUSE_MS = 1_000;
const QUERIES_MAX = 60;
/** The limit of the open requests, and that of the unconfirmed readings. The oldest are dropped. */
const PENDING_MAX = 256;

export interface PlugRecorderOptions {
  /** Unique to this process. */
  readonly name: string;
  readonly replica: Replica;
  readonly lag: Pick<StaleOffTimer, "lagLeftMs">;
  /** The time of the engine's last tick. */
  readonly nowMs: () => MonotonicMs;
  /** Asks a node for its boot id. Pass the answer to `onBootAnswer`. */
  readonly askBoot: (node: NodeName, id: string) => void;
  readonly submit: (command: Extract<Command, { kind: "plugs" }>) => void;
}

/** The plugs that one pass over a node's devices has found off, as in `PlugStatus.withinLag`. */
export type OffPlugs = Map<string, boolean>;

interface OpenRequest {
  readonly node: NodeName;
  readonly bootId: BootId;
  /** By device id. */
  readonly withinLag: ReadonlyMap<string, PlugStatus["withinLag"]>;
  readonly round: OffPlugs;
}

interface UnconfirmedOff extends PlugStatus {
  readonly round: OffPlugs;
  /** Null until the first tick after the reading. */
  dueAtMs: MonotonicMs | null;
  queries: number;
}

export class PlugRecorder {
  readonly #options: PlugRecorderOptions;
  readonly #open = new Map<string, OpenRequest>();
  readonly #unconfirmed = new Map<string, UnconfirmedOff>();
  readonly #ready: PlugStatus[] = [];
  #count = 0;

  constructor(options: PlugRecorderOptions) {
    this.#options = options;
  }

  /**
   * Call for every request before it is sent. Requests with the same `round` are judged together:
   * the supplies of a node may be off one after the other.
   */
  onRequest(request: FenceRequest, round: OffPlugs = new Map()): void {
    const { replica, lag, nowMs } = this.#options;
    const { fenceId, action, isAdvisory, target: node, devices } = request;
    if (action !== "status" || isAdvisory !== true || node === null) return;
    const bootId = this.#readableBoot(node);
    if (bootId === null || this.#open.has(fenceId)) return;
    const plugs = devices.map((device) => {
      const isWithinLag = lag.lagLeftMs(node, device, nowMs()) > 0;
      const own = powerPlugs(replica, node, [device]);
      return [device.id, new Map(own.map(({ plug }) => [plug, isWithinLag]))] as const;
    });
    addBounded(this.#open, fenceId, { node, bootId, withinLag: new Map(plugs), round });
  }

  onReply({ fenceId, outcome, device, powered }: FenceReply): void {
    const open = this.#open.get(fenceId);
    this.#open.delete(fenceId);
    const withinLag = open?.withinLag.get(device ?? "");
    if (open === undefined || withinLag === undefined || withinLag.size === 0) return;
    const { node, bootId, round } = open;
    if (outcome !== "succeeded" || this.#readableBoot(node) !== bootId) return;
    // A gateway reports an "off" that may be stale as a success without a status
    const status = { node, bootId, isOn: powered === true, withinLag };
    if (!status.isOn) {
      const off = { ...status, round, dueAtMs: null, queries: 0 };
      return addBounded(this.#unconfirmed, this.#nextId(), off);
    }
    // A plug of several outlets is on if any one of them is
    if (withinLag.size > 1) return;
    this.#ready.push(status);
    const [plug] = withinLag.keys();
    for (const [id, off] of this.#unconfirmed) {
      const isOvertaken = off.withinLag.get(plug!) === true;
      if (off.node === node && isOvertaken) this.#unconfirmed.delete(id);
    }
  }

  onBootAnswer({ from, id, bootId }: BootAnswer): void {
    const off = this.#unconfirmed.get(id);
    if (off?.node !== from) return;
    this.#unconfirmed.delete(id);
    if (off.bootId !== bootId) return;
    for (const [plug, isWithinLag] of off.withinLag) off.round.set(plug, isWithinLag);
    this.#ready.push({ node: from, bootId, isOn: false, withinLag: off.round });
  }

  tick({ nowMs, wallMs: atMs }: Time): void {
    const { replica, askBoot, submit } = this.#options;
    for (const [id, off] of this.#unconfirmed) {
      off.dueAtMs ??= nowMs + HOLD_UP_MS;
      if (nowMs < off.dueAtMs) continue;
      off.dueAtMs = nowMs + QUERY_PAUSE_MS;
      off.queries += 1;
      if (off.queries > QUERIES_MAX || !mayRun(replica, off)) this.#unconfirmed.delete(id);
      else askBoot(off.node, id);
    }
    for (const status of this.#ready.splice(0)) {
      const { node } = status;
      const readings = mayRun(replica, status) ? newReadings(replica, status) : [];
      if (readings.length === 0) continue;
      const mapped = mappedPlugs(replica, node).map(({ plug }) => plug);
      submit({ kind: "plugs", atMs, requestId: this.#nextId(), node, mapped, readings });
    }
  }

  /** Returns the node's boot, or null if the cluster may be switching the node's plugs itself. */
  #readableBoot(node: NodeName): BootId | null {
    const { replica } = this.#options;
    const { featureLevel, nodes, fences, drills } = replica;
    const bootId = nodes.get(node)?.bootId ?? null;
    if (featureLevel < PLUG_READINGS_LEVEL || bootId === null) return null;
    const isFencing = fences.some((one) => one.target === node && one.outcome === "pending");
    const isSwitched = isFencing || drills.current?.target === node;
    return !isSwitched && mayRun(replica, { node, bootId }) ? bootId : null;
  }

  #nextId(): string {
    this.#count += 1;
    return `plugs/${this.#options.name}/${this.#count}`;
  }
}

function mayRun(
  { nodes }: Replica,
  { node, bootId }: Pick<PlugStatus, "node" | "bootId">,
): boolean {
  const record = nodes.get(node);
  return record?.bootId === bootId && record.condition !== "fenced" && record.condition !== "left";
}

function addBounded<V>(map: Map<string, V>, key: string, value: V): void {
  map.set(key, value);
  if (map.size > PENDING_MAX) map.delete(map.keys().next().value!);
}
