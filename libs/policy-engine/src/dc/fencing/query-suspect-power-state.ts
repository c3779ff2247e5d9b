/**
 * Asks the fence devices whether a suspected node still has power. The answer "off" does not
 * replace fencing: it only stops the DC from waiting for the node, which is then declared lost and
 * fenced as usual. Source: decision "Suspects".
 */
import type { Authority, MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  type FenceRequest,
  canConfirm,
  describeDevice,
  fencePlan,
  isFencingEnabled,
  narrowLevels,
} from "@quorate/fencing-gateway";
import type { DcEffect } from "../../io/effects.ts";
import type { Replica } from "@quorate/replica";
import type { Suspect } from "../../liveness/liveness.ts";
import { planQuery } from "../../fence-state/fence-planning.ts";
import { probeRequest } from "./gateway-probes.ts";
import { GatewaySelection } from "./gateway-selection.ts";
import type { RecentChecks } from "./recent-checks.ts";

/**
 * The pauses between successive checks of one device while a node is silent. The last value
 * repeats.
 */
const PAUSES_MS: readonly number[] = [1_000, 2_000, 4_000, 8_000, 10_000];
/** The pause before retrying a check that the gateway refused because a fencing had priority. */
const REFUSED_PAUSE_MS = 300;
const TIMEOUT_MS_MAX = 20_000;
/**
 * No check is started if the node will be declared lost within this time anyway, because the answer
 * would come too late to help.
 */
const TIMEOUT_MS_MIN = 200;

type Subject = Pick<Suspect, "node" | "episode" | "leftMs">;

export interface PowerCheckContext {
  readonly suspects: readonly Subject[];
  readonly authority: Authority;
  /** The members that can act as a gateway. */
  readonly members: readonly NodeName[];
  /** Ids of the devices that a fencing is using. */
  readonly devicesInUse: ReadonlySet<string>;
}

/** One power supply of a node. Any one of `devices` can report the supply's status. */
interface Supply {
  readonly devices: readonly FenceDevice[];
  /** A key built from the node's name and the device ids. */
  readonly key: string;
  pending: { readonly fenceId: string; readonly gateway: NodeName; isCancelled: boolean } | null;
  checks: number;
  dueAtMs: MonotonicMs;
  /** The device whose last answer was "off". */
  offBy: string | null;
}

interface Watch {
  readonly episode: number;
  /**
   * The power supplies of each fencing level. The node is off when all supplies of any one level
   * are off.
   */
  readonly levels: readonly (readonly Supply[])[];
}

export class PowerChecks {
  readonly #node: NodeName;
  readonly #name: string;
  readonly #replica: Replica;
  readonly #gateways = new GatewaySelection();
  readonly #watches = new Map<NodeName, Watch>();
  /**
   * Power checks that are still running for nodes that are no longer suspected. Such a check may
   * still occupy a device that allows only one login.
   */
  #abandoned: Supply[] = [];
  readonly #recent: RecentChecks;
  #count = 0;

  /** `name` identifies this DC's leadership term. */
  constructor(options: {
    node: NodeName;
    name: string;
    replica: Replica;
    recentChecks: RecentChecks;
  }) {
    this.#recent = options.recentChecks;
    this.#node = options.node;
    this.#name = options.name;
    this.#replica = options.replica;
  }

  /** Returns the requests that are due. */
  advance(context: PowerCheckContext, { nowMs }: Time): readonly DcEffect[] {
    const { suspects } = context;
    if (suspects.length + this.#watches.size + this.#abandoned.length === 0) return [];
    this.#dropEnded(suspects);
    const effects = this.#abandoned.flatMap((supply) => this.#cancelIfInUse(supply, context));
    for (const suspect of suspects) {
      const watch = this.#watches.get(suspect.node) ?? this.#newWatch(suspect);
      this.#watches.set(suspect.node, watch);
      for (const supply of watch.levels.flat()) {
        effects.push(...this.#cancelIfInUse(supply, context));
        effects.push(...this.#checkIfDue(supply, suspect, context, nowMs));
      }
    }
    return effects;
  }

  /**
   * If this reply shows that a suspected node is powered off, returns the node and the devices that
   * reported "off".
   */
  onReply(
    reply: FenceReply,
    { nowMs }: Time,
  ): { readonly node: NodeName; readonly episode: number; readonly devices: string } | null {
    const isAnswered = ({ pending }: Supply): boolean => pending?.fenceId === reply.fenceId;
    this.#abandoned = this.#abandoned.filter((supply) => !isAnswered(supply));
    for (const [node, { episode, levels }] of this.#watches) {
      const supply = levels.flat().find(isAnswered);
      if (supply === undefined) continue;
      this.#noteAnswer(node, supply, reply, nowMs);
      const off = levels.find((level) => level.every(({ offBy }) => offBy !== null));
      if (off === undefined) return null;
      return { node, episode, devices: off.map(({ offBy }) => offBy).join(", ") };
    }
    return null;
  }

  #noteAnswer(node: NodeName, supply: Supply, reply: FenceReply, nowMs: MonotonicMs): void {
    const { gateway } = supply.pending!;
    supply.pending = null;
    const isOff = reply.outcome === "succeeded" && reply.powered === false;
    supply.offBy = isOff ? (reply.device ?? "its fence device") : null;
    supply.dueAtMs = nowMs + REFUSED_PAUSE_MS;
    if (reply.outcome === "refused") return;
    if (reply.outcome !== "succeeded") this.#gateways.failed(node, supply.devices, gateway);
    supply.dueAtMs = nowMs + PAUSES_MS[Math.min(supply.checks, PAUSES_MS.length - 1)]!;
    supply.checks += 1;
  }

  #dropEnded(suspects: readonly Subject[]): void {
    for (const [node, { episode, levels }] of this.#watches) {
      if (suspects.some((one) => one.node === node && one.episode === episode)) continue;
      this.#watches.delete(node);
      this.#abandoned.push(...levels.flat().filter(({ pending }) => pending !== null));
    }
  }

  #newWatch({ node, episode }: Subject): Watch {
    const { cib } = this.#replica;
    if (!isFencingEnabled(cib.root)) return { episode, levels: [] };
    const cutsPower = (device: FenceDevice): boolean =>
      describeDevice(device).effect === "ends-boot";
    const levels = narrowLevels(fencePlan(planQuery(this.#replica, node)), cutsPower)
      .map((level) => level.map((part) => newSupply(node, part.filter(canConfirm))))
      .filter((level) => level.every(({ devices }) => devices.length > 0));
    return { episode, levels };
  }

  /**
   * Cancels a power check if a fencing needs the same device. The fencing may go through another
   * gateway, which cannot abort this check.
   */
  #cancelIfInUse(supply: Supply, context: PowerCheckContext): readonly DcEffect[] {
    const { pending } = supply;
    if (pending === null || pending.isCancelled || !isInUse(supply, context)) return [];
    pending.isCancelled = true;
    const request = probeRequest(`${pending.fenceId}/cancel`, context.authority);
    return [{ kind: "fenceRequest", gateway: pending.gateway, request }];
  }

  #checkIfDue(
    supply: Supply,
    { node: target, leftMs }: Subject,
    context: PowerCheckContext,
    nowMs: MonotonicMs,
  ): readonly DcEffect[] {
    const { authority, members } = context;
    const { devices, key, pending, dueAtMs } = supply;
    // Do not wait for a gateway that has itself become unresponsive
    const isAwaited = pending !== null && members.includes(pending.gateway);
    if (isAwaited || nowMs < dueAtMs || leftMs < TIMEOUT_MS_MIN) return [];
    if (!this.#recent.allows(key, nowMs) || isInUse(supply, context)) return [];
    const replica = this.#replica;
    const wanted = { replica, target, devices, node: this.#node, members, busy: [] };
    const gateway = this.#gateways.choose(wanted);
    if (gateway === null) return [];
    this.#recent.note(key, nowMs);
    this.#count += 1;
    const fenceId = `power/${this.#name}/${this.#count}`;
    supply.pending = { fenceId, gateway, isCancelled: false };
    const request: FenceRequest = {
      authority,
      fenceId,
      action: "status",
      target,
      targetBootId: replica.nodes.get(target)?.bootId ?? null,
      devices,
      // The answer is of no use once fencing has begun
      timeoutMs: Math.floor(Math.min(leftMs, TIMEOUT_MS_MAX)),
      isAdvisory: true,
    };
    return [{ kind: "fenceRequest", gateway, request }];
  }
}

function newSupply(node: NodeName, devices: readonly FenceDevice[]): Supply {
  const key = [node, ...devices.map(({ id }) => id)].join(" ");
  const dueAtMs = Number.NEGATIVE_INFINITY;
  return { devices, key, pending: null, checks: 0, dueAtMs, offBy: null };
}

function isInUse({ devices }: Supply, { devicesInUse }: PowerCheckContext): boolean {
  return devices.some(({ id }) => devicesInUse.has(id));
}
