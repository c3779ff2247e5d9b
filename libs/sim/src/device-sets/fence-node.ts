/** Fences one node of a site, with the real DC fencing, gateway cores and replica. */
import type { Cib } from "@quorate/cib";
import { FEATURE_LEVEL, type NodeName, type Time, assert } from "@quorate/core";
import {
  type FenceRequest,
  type FencingCore,
  type FencingInput,
  createFencingCore,
} from "@quorate/fencing-gateway";
import {
  DcFencing,
  UNFENCED_DEVICES,
  UNFENCED_DEVICES_META,
  withImpliedUnfencing,
} from "@quorate/policy-engine";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { EventQueue } from "../world/event-queue.ts";
import { type Call, Hardware } from "./hardware.ts";
import type { Site } from "./site.ts";

type Context = Parameters<DcFencing["advance"]>[0];
type Effects = ReturnType<DcFencing["onReply"]>;

/** The state after a fencing, once all gateways are idle again. */
export interface Fenced {
  readonly target: NodeName;
  readonly hardware: Hardware;
  /** The calls of the first request that made a machine boot. */
  readonly boots: readonly Call[];
  readonly replica: Replica;
  /** The truth at the moment when the DC proposed the outcome. Null if it started no fencing. */
  readonly truth: { readonly hasEnded: boolean; readonly isIsolated: boolean } | null;
}

const TIMEOUT_MS = 20_000;
const AGENT_MS = 50;
const REQUEST_MS_MAX = 3_600_000;

export function fenceNode(site: Site, cib: Cib, target: NodeName): Fenced {
  return new Fencing(site, cib, target).run();
}

class Fencing {
  readonly #site: Site;
  readonly #target: NodeName;
  readonly #hardware: Hardware;
  readonly #context: Context;
  readonly #queue = new EventQueue();
  readonly #dc = new DcFencing();
  readonly #gateways = new Map<NodeName, FencingCore>();
  #truth: Fenced["truth"] = null;

  constructor(site: Site, cib: Cib, target: NodeName) {
    this.#site = site;
    this.#target = target;
    this.#hardware = new Hardware(site);
    const replica = createReplica(site.nodes, cib);
    replica.featureLevel = FEATURE_LEVEL;
    const record = { bootId: "boot", session: null, reportSequence: 0, reason: "", sinceMs: 0 };
    replica.nodes.set(target, { ...record, condition: "member" });
    recordUnfencing(replica, site, target);
    replica.nodes.set(target, { ...record, condition: "lost" });
    const members = site.nodes.filter((node) => node !== target);
    this.#context = { replica, members, node: members[0]!, authority: { term: 1, view: 1 } };
    for (const node of site.nodes)
      this.#gateways.set(
        node,
        createFencingCore({ node, stored: { authority: null, ledger: [] } }),
      );
  }

  /** After a failure, the DC chooses other gateways, so each member gets a turn. */
  run(): Fenced {
    const { replica, members } = this.#context;
    const hardware = this.#hardware;
    this.#request();
    const boots = [...hardware.boots];
    const isOpen = (): boolean => replica.nodes.get(this.#target)!.condition === "fencing";
    for (let turn = 1; turn < members.length && isOpen(); turn++) this.#request();
    return { target: this.#target, hardware, boots, replica, truth: this.#truth };
  }

  #request(): void {
    const order = { target: this.#target, bootId: "boot", action: this.#site.action };
    this.#dc.request({ ...order, reason: "lost", actionId: 1, timeoutMs: TIMEOUT_MS });
    this.#perform(this.#dc.advance(this.#context, this.#time, 1).effects);
    const endMs = this.#queue.nowMs + REQUEST_MS_MAX;
    while (this.#queue.next(endMs));
    this.#queue.nowMs = endMs;
    assert(this.#dc.idle, "the fencing has ended");
  }

  get #time(): Time {
    return { nowMs: this.#queue.nowMs, wallMs: this.#queue.nowMs };
  }

  #perform(effects: Effects): void {
    for (const effect of effects) {
      if (effect.kind === "propose") this.#commit(effect.command);
      if (effect.kind === "fenceRequest") this.#send(effect.gateway, effect.request);
    }
  }

  #commit(command: Command): void {
    const { replica } = this.#context;
    applyCommand(replica, replica.applied + 1, command);
    if (command.kind === "fenceStarted")
      this.#perform(this.#dc.onFenceStarted(command.fenceId, this.#context, this.#time));
    if (command.kind !== "fenceEnded") return;
    const hasEnded = this.#hardware.ended.has(this.#target);
    this.#truth = { hasEnded, isIsolated: this.#hardware.isIsolated(this.#target) };
    this.#dc.onFenceEnded(command, this.#time);
  }

  /** The wire format has no field for a device's context. */
  #send(gateway: NodeName, sent: FenceRequest): void {
    const devices = sent.devices.map(({ id, agent, parameters }) => ({ id, agent, parameters }));
    const request = { ...sent, devices };
    this.#post(gateway, 1, { kind: "request", token: 0, request, chance: 0 });
  }

  #post(gateway: NodeName, delayMs: number, input: FencingInput): void {
    this.#queue.after(delayMs, () => this.#step(gateway, input));
  }

  #step(gateway: NodeName, input: FencingInput): void {
    const core = this.#gateways.get(gateway)!;
    const { nowMs } = this.#queue;
    const knownWakeMs = core.nextWakeMs();
    for (const effect of core.step(input, nowMs)) {
      if (effect.kind === "reply")
        this.#perform(this.#dc.onReply(effect.reply, this.#context.authority, this.#time));
      if (effect.kind !== "runDevice") continue;
      const { run, runId } = effect;
      const result = this.#hardware.run(gateway, run);
      const lastsMs = result.kind === "unknown" ? run.timeoutMs : AGENT_MS;
      this.#post(gateway, lastsMs, { kind: "deviceResult", runId, result });
    }
    const wakeMs = core.nextWakeMs();
    if (wakeMs !== null && wakeMs !== knownWakeMs)
      this.#post(gateway, wakeMs - nowMs, { kind: "tick" });
  }
}

/** Records the unfencing that the DC plans for the node, except by the devices added later. */
function recordUnfencing(replica: Replica, { devices }: Site, node: NodeName): void {
  const view = { ...replica.view, members: [{ node, bootId: "boot" }] };
  const empty = { actions: [], batchLimit: 0, recheckAtMs: null };
  const [planned] = withImpliedUnfencing(empty, { ...replica, view }).actions;
  const isDone = (entry: string): boolean =>
    devices.some(({ id, hasUnfenced }) => hasUnfenced && entry.startsWith(`${id}:`));
  const entries = planned?.meta[UNFENCED_DEVICES_META]?.split(",").filter(isDone) ?? [];
  const change = { node, name: UNFENCED_DEVICES, value: `${entries.join(",")},` };
  applyCommand(replica, 1, { kind: "attribute", atMs: 0, requestId: "unfenced", ...change });
}
