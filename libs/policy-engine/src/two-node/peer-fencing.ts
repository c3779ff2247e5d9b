/**
 * One fencing of the peer without quorum, through this node's own gateway. It runs the DC's state
 * machine (fence-operation.ts), but keeps the log entries until the peer failover can commit them.
 */
import { clusterValue } from "@quorate/cib";
import type { Authority, BootId, NodeName, Time } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  type FenceReply,
  fenceDevices,
  isFencingEnabled,
  isSbd,
  peerFencingPlan,
} from "@quorate/fencing-gateway";
import type { Command, Replica } from "@quorate/replica";
import {
  type Blackout,
  type DcFencingContext,
  FenceOperation,
  type TargetStatus,
} from "../dc/fencing/fence-operation.ts";
import { cancelRequest } from "../dc/fencing/cancel-request.ts";
import { GatewaySelection } from "../dc/fencing/gateway-selection.ts";
import { actionFor } from "../dc/fencing/other-machine.ts";
import { withoutUnwatchedSbd } from "../dc/fencing/sbd-fencing.ts";
import type { LastHeartbeats } from "../dc/fencing/watchdog-countdown.ts";
import type { DcEffect } from "../io/effects.ts";
import type { StepOutput } from "../io/step-output.ts";
import { disprovedDevices } from "../fence-state/disproved-devices.ts";
import { holdsFencing } from "../fence-state/drill-hold.ts";
import { attemptQuery } from "../fence-state/fence-planning.ts";
import { inRaceOrder } from "../fence-state/level-order.ts";
import { hasPowerPlug } from "../fence-state/quarantined-plugs.ts";

type Started = Extract<Command, { kind: "fenceStarted" }>;
export type FenceEnded = Extract<Command, { kind: "fenceEnded" }>;

export interface PeerFencingOptions {
  readonly node: NodeName;
  readonly target: NodeName;
  readonly fenceId: string;
  readonly reason: string;
  readonly plan: readonly FenceLevel[];
  /** True if the target is known to have power. */
  readonly hasPower: boolean;
  readonly blackout: Blackout | null;
  /** The state at the end of this node's log. */
  readonly replica: Replica;
  readonly authority: Authority;
  readonly heartbeats: LastHeartbeats;
  readonly out: StepOutput;
}

/**
 * Returns the levels with which the peer can be fenced without quorum. `distrusted` lists devices
 * that have wrongly reported the peer as off.
 */
export function peerFencePlan(
  replica: Replica,
  target: NodeName,
  distrusted: readonly string[],
): readonly FenceLevel[] {
  const { cib, nodes } = replica;
  if (!isFencingEnabled(cib.root)) return [];
  const disproved = new Set([...disprovedDevices(replica, target), ...distrusted]);
  const devices = attemptQuery(replica, target).devices.filter(
    (device) => !disproved.has(device.id) && !isSuspectPlug(replica, device, target),
  );
  const bootId = nodes.get(target)?.bootId ?? null;
  const plan = inRaceOrder(replica, target, peerFencingPlan(cib, target, devices));
  return withoutUnwatchedSbd(plan, replica, { target, bootId });
}

/**
 * A drilled node that has outlived its peer cannot commit the verdict. The peer's plug may be its
 * own, so it treats that plug as quarantined, also after the hold. A node that has rebooted
 * during its peer's drill does the same, because that plug may have cut its own power.
 */
function isSuspectPlug(replica: Replica, device: FenceDevice, peer: NodeName): boolean {
  const { nodes } = replica;
  const drill = replica.drills.current;
  const hasVictim =
    drill?.phase === "switching" &&
    drill.boots.some(({ node, bootId }) => node !== peer && nodes.get(node)?.bootId !== bootId);
  const mayBeSwapped = holdsFencing(drill, peer) && (drill?.target !== peer || hasVictim);
  return mayBeSwapped && hasPowerPlug(device);
}

/** True if only SBD could fence the node, whose current boot has not announced its devices. */
export function awaitsSbdNotice(replica: Replica, target: NodeName): boolean {
  const { cib } = replica;
  if (!isFencingEnabled(cib.root) || peerFencePlan(replica, target, []).length > 0) return false;
  return peerFencingPlan(cib, target, fenceDevices(cib.root)).flat(2).some(isSbd);
}

export class PeerFencing {
  readonly started: Started;
  /** The result, or null while the fencing is in progress. */
  ended: FenceEnded | null = null;
  readonly #operation: FenceOperation;
  readonly #context: DcFencingContext;
  readonly #out: StepOutput;

  constructor(options: PeerFencingOptions, time: Time) {
    const { node, target, fenceId, reason, replica, authority, heartbeats, out } = options;
    const { hasPower, blackout } = options;
    const plan = blackout === null ? options.plan : options.plan.flatMap(splitAlternatives);
    const bootId: BootId | null = replica.nodes.get(target)?.bootId ?? null;
    // An uncommitted result has already cleared the request for an `off`, which must not be undone
    const isLeftOff = replica.fences.some(
      (one) =>
        one.target === target &&
        one.bootId === bootId &&
        one.action === "off" &&
        one.outcome === "succeeded",
    );
    const isReboot = !isLeftOff && clusterValue(replica.cib, "stonith-action") === "reboot";
    const action = actionFor({ replica, heartbeats }, target, isReboot ? "reboot" : "off");
    const deviceTimeoutMs = clusterValue(replica.cib, "stonith-timeout");
    const about = { fenceId, target, bootId, action };
    const devices = [...new Set(plan.flat(2).map(({ id }) => id))];
    const atMs = time.wallMs;
    this.started = { kind: "fenceStarted", atMs, ...about, gateway: node, devices, reason };
    const gateways = plan.map((level) => level.map(() => node));
    const intent = { ...about, plan, deviceTimeoutMs, hasPower, blackout };
    this.#operation = new FenceOperation(intent, gateways, new GatewaySelection());
    this.#context = { replica, authority, node, members: [node], heartbeats };
    this.#out = out;
    this.#perform(this.#operation.onIntentCommitted(this.#context, time));
  }

  get awaitsOnlySbd(): boolean {
    return this.#operation.awaitsOnlySbd;
  }

  /** Ends the gateway's attempt, because the peer's boot is known to be over. */
  cancel(): void {
    const { node: gateway, authority } = this.#context;
    const request = cancelRequest(this.started, authority);
    this.#out.effect({ kind: "fenceRequest", gateway, request });
  }

  /** Once the target has rebooted, no further request is sent. */
  tick(target: TargetStatus, time: Time): void {
    this.#perform(this.#operation.tick(this.#context, target, time));
  }

  onReply(reply: FenceReply, target: TargetStatus, time: Time): void {
    if (!this.#operation.awaits(reply.fenceId)) return;
    const { authority } = this.#context;
    this.#perform(this.#operation.onReply(reply, { authority, target }, time));
  }

  #perform(effects: readonly DcEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === "fenceRequest")
        this.#out.effect({ ...effect, request: { ...effect.request, isUnshared: true } });
      else if (effect.kind === "log") this.#out.effect(effect);
      else if (effect.kind === "propose" && effect.command.kind === "fenceEnded")
        this.ended = effect.command;
    }
  }
}

/** Makes a level of each alternative device, because the gateway knows of no blackout. */
function splitAlternatives(level: FenceLevel): readonly FenceLevel[] {
  return level.length === 1 ? level[0]!.map((device) => [[device]]) : [level];
}
