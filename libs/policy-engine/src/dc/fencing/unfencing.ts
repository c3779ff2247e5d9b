/**
 * Drives unfencing on the DC. Devices that cut off something other than power, such as a SCSI
 * reservation or a switch port, must readmit a node with `on` before resources that require
 * unfencing start there. The scheduler decides when to unfence and with which devices, and each
 * device must confirm. implied-unfencing.ts adds the devices that the scheduler does not know of.
 *
 * The request goes to the target's own fencing-gateway if the device may register the machine on
 * which its agent runs. As in Pacemaker, the result is stored in transient attributes,
 * which are cleared when the node is fenced or reboots. A late `on` is harmless: dependent
 * resources do not start until the `on` is confirmed, and a fenced boot is never readmitted.
 */
import type { Authority, BootId, MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceLevel,
  type FenceReply,
  type FenceRequest,
  type FenceDevice,
  describeDevice,
  gatewaysFor,
  isSwitch,
  mayFence,
  requestTimes,
  fenceDevices,
} from "@quorate/fencing-gateway";
import type { Action } from "@quorate/transition";
import { type Command, type Replica, ownAlarm } from "@quorate/replica";
import type { FenceCompletion } from "./dc-fencing.ts";
import type { DcEffect } from "../../io/effects.ts";
import { NODE_UNFENCED, UNFENCED_DEVICES } from "../../fence-state/unfencing-attributes.ts";
import { UNFENCED_DEVICES_META, hasUnfenced } from "./implied-unfencing.ts";
import { RetryBackoff } from "./retry-backoff.ts";

const PAUSE_MAX_MS = 10_000;
/**
 * The DC waits this much longer than the gateway's own timeout before counting the outcome as
 * unknown.
 */
const REPLY_SLACK_MS = 2_000;

export interface UnfencingContext {
  readonly replica: Replica;
  readonly authority: Authority;
  readonly members: readonly NodeName[];
  /** The prefix of the request ids that this DC proposes. */
  readonly name: string;
  /** True if a fencing of the node is in progress. */
  readonly isFencing: (node: NodeName) => boolean;
}

/** One requested unfencing. */
interface Order {
  readonly target: NodeName;
  readonly bootId: BootId | null;
  /** The transition action that waits for this unfencing, or null if none does. */
  actionId: number | null;
  /** The value of `stonith-timeout`. */
  readonly deviceTimeoutMs: number;
  /**
   * The node attributes to set after the unfencing: digests of the device parameters that were
   * used.
   */
  readonly digests: Readonly<Record<string, string>>;
}

interface RunningOrder extends Order {
  readonly id: string;
  readonly devices: FenceLevel;
  /** The index in `devices` of the current request. */
  at: number;
  /** The node that serves the current request. */
  gateway: NodeName;
  deadlineMs: MonotonicMs;
  /**
   * Request ids of the attribute changes awaiting commit. Null until all devices have confirmed.
   */
  notes: Set<string> | null;
}

interface Step {
  readonly effects: readonly DcEffect[];
  readonly completions: readonly FenceCompletion[];
}

const NOTHING: Step = { effects: [], completions: [] };

export class Unfencing {
  #orders: Order[] = [];
  #running: RunningOrder[] = [];
  readonly #backoff = new RetryBackoff(PAUSE_MAX_MS);
  #counter = 0;

  /**
   * Requests an unfencing for a transition action. If the same boot is already being unfenced with
   * the same devices, the action waits for that unfencing.
   */
  request({ id, node, timeoutMs, meta }: Action, replica: Replica): void {
    const target = node!;
    const bootId = replica.nodes.get(target)?.bootId ?? null;
    const digests = digestsOf(meta);
    const order: Order = { target, bootId, actionId: id, deviceTimeoutMs: timeoutMs, digests };
    const same = this.#running.find((running) => isSame(running, order));
    if (same !== undefined && same.actionId === null) same.actionId = id;
    else this.#orders.push(order);
  }

  /**
   * Call when the transition ends. Drops the queued unfencings; unfencings in progress continue.
   */
  detach(): void {
    this.#orders = [];
    for (const running of this.#running) running.actionId = null;
  }

  /** Call when this node stops being the DC. */
  abandon(): void {
    this.#orders = [];
    this.#running = [];
  }

  /**
   * Starts the unfencings that are due. Fails any unfencing that timed out or whose target is gone.
   */
  advance(context: UnfencingContext, time: Time): Step {
    const steps: Step[] = [];
    for (const running of this.#running) {
      const { target, bootId, deadlineMs, notes } = running;
      const isThere = context.members.includes(target);
      if (!isThere || context.replica.nodes.get(target)?.bootId !== bootId) {
        this.#forget(running);
        steps.push({ effects: [], completions: [failureOf(running, `${target} is gone`)] });
      } else if (notes === null && time.nowMs > deadlineMs) {
        steps.push(
          this.#fail(running, `no answer from the fencing-gateway on ${running.gateway}`, time),
        );
      }
    }
    for (const order of this.#orders) {
      const { target } = order;
      if (!this.#backoff.isOver(target, time.nowMs) || context.isFencing(target)) continue;
      // The unfencing of an unresponsive member would fail at once, and be planned again at once
      if (!context.members.includes(target)) continue;
      if (this.#running.some((running) => running.target === target)) continue;
      this.#orders = this.#orders.filter((other) => other !== order);
      steps.push(this.#begin(order, context, time));
    }
    return joined(steps);
  }

  onReply(reply: FenceReply, context: UnfencingContext, time: Time): Step {
    const running = this.#running.find((one) => requestId(one) === reply.fenceId);
    if (running === undefined || running.notes !== null) return NOTHING;
    const isNeedless = isImplied(running) && reply.isNotCovered === true;
    if (reply.outcome !== "succeeded" && !isNeedless)
      return this.#fail(running, reply.detail, time);
    running.at += 1;
    if (running.at < running.devices.length) return this.#ask(running, context, time);
    return this.#record(running, time);
  }

  /** Returns null if the applied request does not belong to an unfencing. */
  onApplied(change: string): readonly FenceCompletion[] | null {
    const running = this.#running.find(({ notes }) => notes?.has(change) === true);
    if (running === undefined) return null;
    running.notes!.delete(change);
    if (running.notes!.size > 0) return [];
    this.#forget(running);
    this.#backoff.succeeded(running.target);
    return [{ ...failureOf(running, ""), succeeded: true }];
  }

  #begin(order: Order, context: UnfencingContext, time: Time): Step {
    const { target } = order;
    const devices = devicesOf(order, context.replica);
    this.#counter += 1;
    const id = `${context.name}/on/${this.#counter}/${target}/${time.wallMs}`;
    const rest = { id, devices, at: 0, gateway: target, deadlineMs: 0, notes: null } as const;
    const running: RunningOrder = { ...order, ...rest };
    this.#running.push(running);
    if (devices.length > 0) return this.#ask(running, context, time);
    return this.#fail(running, `no fence device can unfence ${target}`, time);
  }

  #ask(running: RunningOrder, { authority, members }: UnfencingContext, time: Time): Step {
    const { target, bootId, deviceTimeoutMs, at } = running;
    const devices = running.devices[at]!;
    const gateways = unfencingGateways(devices, target, members);
    running.gateway = gateways[this.#backoff.count(target) % gateways.length]!;
    const times = requestTimes(devices, { action: "on", target, deviceTimeoutMs });
    running.deadlineMs = time.nowMs + times.timeoutMs + REPLY_SLACK_MS;
    const request: FenceRequest = {
      authority,
      fenceId: requestId(running),
      action: "on",
      target,
      targetBootId: bootId,
      devices,
      ...times,
    };
    const { gateway } = running;
    return { effects: [{ kind: "fenceRequest", gateway, request }], completions: [] };
  }

  /**
   * Records the unfencing in node attributes. `#node-unfenced` is written last, so that it never
   * exists without the digest attributes.
   */
  #record(running: RunningOrder, { wallMs: atMs }: Time): Step {
    const { id, target, digests, devices } = running;
    const since = { [NODE_UNFENCED]: String(Math.floor(atMs / 1_000)) };
    const values = isImplied(running) ? digests : { ...digests, ...since };
    const changes = Object.entries(values).map(
      ([attribute, value]): Command & { kind: "attribute" } => {
        const change = `${id}/${attribute}`;
        return { kind: "attribute", atMs, requestId: change, node: target, name: attribute, value };
      },
    );
    running.notes = new Set(changes.map(({ requestId: change }) => change));
    const by = devices.map((part) => part.map((device) => device.id).join(" or ")).join(", ");
    const event = alarm({ target, atMs, id: `${id}/event` }, "fencing.unfenced", {
      severity: "info",
      message: `${target} was unfenced by ${by}. Resources that require unfencing may now start there`,
    });
    const proposals = [...changes, event].map((command) => ({ kind: "propose", command }) as const);
    return { effects: proposals, completions: [] };
  }

  #fail(running: RunningOrder, detail: string, { nowMs, wallMs: atMs }: Time): Step {
    const { id, target } = running;
    this.#forget(running);
    const isFirst = this.#backoff.count(target) === 0;
    this.#backoff.failed(target, nowMs);
    const fields = { node: target, why: detail };
    const log = { kind: "log", level: "error", message: "cannot unfence", fields } as const;
    const event = alarm({ target, atMs, id: `${id}/event` }, "fencing.unfencing-failed", {
      severity: "error",
      message: `Unfencing of ${target} failed: ${detail}. Resources that require unfencing cannot start there`,
    });
    const alarms = isFirst ? [{ kind: "propose", command: event } as const] : [];
    return { effects: [log, ...alarms], completions: [failureOf(running, detail)] };
  }

  #forget(running: RunningOrder): void {
    this.#running = this.#running.filter((other) => other !== running);
  }
}

/** Maps each node attribute to the scheduler's meta attribute that supplies its value. */
const DIGESTS = {
  "#digests-all": "digests_all",
  "#digests-secure": "digests_secure",
  [UNFENCED_DEVICES]: UNFENCED_DEVICES_META,
} as const;

/** True for an unfencing that the scheduler did not plan, and whose result it must not see. */
function isImplied({ digests }: Order): boolean {
  return UNFENCED_DEVICES in digests;
}

/** Returns the nodes that may unfence the target, in the order in which to try them. */
function unfencingGateways(
  devices: readonly FenceDevice[],
  target: NodeName,
  members: readonly NodeName[],
): readonly NodeName[] {
  const isRemote = devices
    .map(describeDevice)
    .every(({ needsUnfencing, unfencesOnTarget }) => needsUnfencing && !unfencesOnTarget);
  const allowed = isRemote ? gatewaysFor(devices, [...new Set([target, ...members])]) : [];
  return allowed.length > 0 ? allowed : [target];
}

function digestsOf(meta: Action["meta"]): Readonly<Record<string, string>> {
  const known = Object.entries(DIGESTS).flatMap(([name, key]) => {
    const value = meta[key];
    return value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(known);
}

/**
 * Returns the unfencing devices that the scheduler listed (as `id:agent:digest,`) and that cover
 * the node. If the scheduler listed no devices, any device that covers the node is enough.
 */
function devicesOf({ target, digests }: Order, replica: Replica): FenceLevel {
  const able = fenceDevices(replica.cib.root).filter(
    (device) => mayFence(device, target) && isSwitch(device),
  );
  const text = digests[UNFENCED_DEVICES] ?? digests["#digests-all"] ?? "";
  const listed = text.split(",").filter((entry) => entry !== "");
  if (listed.length === 0) return able.length === 0 ? [] : [able];
  const ids = new Set(listed.map((entry) => entry.replace(/(?::\d+)?:[^:]*:[^:]*$/, "")));
  const isDone = (device: FenceDevice): boolean =>
    UNFENCED_DEVICES in digests && hasUnfenced(replica, device, target);
  return able.filter((one) => ids.has(one.id) && !isDone(one)).map((device) => [device]);
}

function isSame(a: Order, b: Order): boolean {
  const places = [a, b].map(({ target, bootId, digests }) => [target, bootId, digests]);
  return JSON.stringify(places[0]) === JSON.stringify(places[1]);
}

function requestId({ id, at }: RunningOrder): string {
  return `${id}/${at}`;
}

function failureOf({ target, actionId }: RunningOrder, detail: string): FenceCompletion {
  return { target, actionId, succeeded: false, detail };
}

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

/** Builds an event as an `alarm` log entry. */
function alarm(
  { target, atMs, id }: { readonly target: NodeName; readonly atMs: number; readonly id: string },
  type: "fencing.unfenced" | "fencing.unfencing-failed",
  what: Pick<Alarm, "severity" | "message">,
): Alarm {
  const about = { node: target, resource: null } as const;
  return { kind: "alarm", atMs, requestId: id, ...ownAlarm(type, {}), ...about, ...what };
}

function joined(steps: readonly Step[]): Step {
  return {
    effects: steps.flatMap(({ effects }) => effects),
    completions: steps.flatMap(({ completions }) => completions),
  };
}
