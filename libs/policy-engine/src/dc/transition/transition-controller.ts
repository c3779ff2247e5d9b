/**
 * The transition under way, the operations that are left of earlier ones, and the fencings.
 * A new decision does not wait for them: see reconcile.ts.
 */
import type { Cib } from "@quorate/cib";
import type { Authority, NodeName, SessionId, Time } from "@quorate/core";
import {
  type Operation,
  type OperationResult,
  changesState,
  isFailure,
  isPutOff,
} from "@quorate/executor";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { Action, Graph } from "@quorate/transition";
import { type Command, type Replica, isUnexpectedProbeResult } from "@quorate/replica";
import type { DcEffect, DecisionInBrief } from "../../io/effects.ts";
import type { CommandBody } from "./executor-link.ts";
import { DcFencing, type FenceCompletion } from "../fencing/dc-fencing.ts";
import type { DcFencingContext } from "../fencing/fence-operation.ts";
import { FenceDelays } from "../fencing/fence-delays.ts";
import { withoutFailedLeaving } from "../../state-queries/leave-request.ts";
import { withoutNeedlessFencing } from "../fencing/fencing-dependencies.ts";
import { type OpenOperation, withPending } from "./open-operations.ts";
import { reasonsOf } from "../../explain/reasons.ts";
import { type Reconciled, reconcile } from "./reconcile.ts";
import { RestartPauses } from "../../state-queries/restart-pause.ts";
import { StartDelays } from "./start-delays.ts";
import { topOf } from "./related-resources.ts";
import { TransitionRun } from "./transition-run.ts";
import { Unfencing, type UnfencingContext } from "../fencing/unfencing.ts";
import { PendingNotifications, withoutLateNotices } from "./pending-notifications.ts";
import type { HeldPlan } from "./unresponsive-nodes.ts";
import type { LastHeartbeats } from "../fencing/watchdog-countdown.ts";

export interface TransitionControllerPorts {
  readonly emit: (effect: DcEffect) => void;
  /** The scheduler must run. */
  readonly want: (why: string) => void;
  readonly command: (node: NodeName, tag: string, body: CommandBody, time: Time) => void;
  /** What ran on the node is elsewhere: it may leave. */
  readonly leave: (node: NodeName, time: Time) => void;
}

export interface TransitionControllerOptions {
  readonly node: NodeName;
  /** Life of this policy-engine; stands in transition keys, with the term. */
  readonly session: SessionId;
  /** Operations at once on one node when the CIB says nothing of it. */
  readonly nodeActionLimit: number;
  readonly replica: Replica;
  readonly ports: TransitionControllerPorts;
}

export interface RunContext {
  readonly term: number;
  readonly authority: Authority | null;
  readonly heartbeats: LastHeartbeats;
  /** The members that can act as a fencing-gateway. Default: all. */
  readonly gateways?: readonly NodeName[];
}

export interface NewRun {
  readonly decision: DecisionInBrief;
  readonly trigger: string;
  readonly term: number;
  /** Takes out of a plan what must wait for unresponsive nodes. Default: nothing must. */
  readonly restrict?: (graph: Graph) => HeldPlan;
}

export class TransitionController {
  readonly #options: TransitionControllerOptions;
  readonly #fencing: DcFencing = new DcFencing();
  readonly #unfencing: Unfencing = new Unfencing();
  readonly #delays = new StartDelays();
  readonly #pauses = new RestartPauses();
  readonly #fenceDelays = new FenceDelays();
  readonly #pendingNotifications: PendingNotifications;
  #run: TransitionRun | null = null;
  /** Under way, and no part of the present transition. */
  #leftover: readonly OpenOperation[] = [];
  /** Ended well since the scheduler was asked: the decision takes them to be under way. */
  #ended: OpenOperation[] = [];
  /** A decision is awaited. */
  #asked = false;
  #transition = 0;

  constructor(options: TransitionControllerOptions) {
    this.#options = options;
    this.#pendingNotifications = new PendingNotifications(options.replica);
  }

  get running(): boolean {
    return this.#run !== null;
  }

  /** Whether no fencing is under way. */
  get fencingIdle(): boolean {
    return this.#fencing.idle;
  }

  /** Number of the transition that a decision made now would become. */
  get nextTransition(): number {
    return 1 + Math.max(this.#transition, this.#options.replica.transition);
  }

  /** Whether the power of this node is being switched off. */
  isFencing(node: NodeName): boolean {
    return this.#fencing.isFencing(node);
  }

  /** Ids of the fence devices that are being used to fence a node. */
  get devicesInUse(): ReadonlySet<string> {
    return this.#fencing.devicesInUse;
  }

  /** Whether a fencing still waits for the answer to this request. */
  awaitsFenceReply(fenceId: string): boolean {
    return this.#fencing.awaits(fenceId);
  }

  /** Whether it is about to leave the cluster, with nothing left to run there. */
  isLeaving(node: NodeName): boolean {
    return this.#run?.isLeaving(node) ?? false;
  }

  /** This node leads no more. */
  abandon(): void {
    this.#run = null;
    this.#leftover = [];
    this.#ended = [];
    this.#asked = false;
    this.#transition = 0;
    this.#fencing.abandon();
    this.#unfencing.abandon();
    this.#fenceDelays.forget();
    this.#pendingNotifications.forget();
  }

  /** What the scheduler is to decide about: the replica's document with what is under way. */
  schedulerInput({ wallMs }: Time): Cib {
    this.#asked = true;
    this.#ended = [];
    const { replica } = this.#options;
    const known = withoutFailedLeaving(replica.cib, replica);
    return withPending(known, this.#leftover, wallMs);
  }

  /** A new decision came, whether or not it is followed. */
  renewDelays(): void {
    this.#delays.renew();
  }

  /**
   * Names what is ordered. Of one leadership only: the next may count from the same transition,
   * when this one's are lost with its entries.
   */
  nameOf(term: number): string {
    return `${this.#options.session}-${term}`;
  }

  start({ decision, trigger, term, restrict }: NewRun, time: Time): void {
    const { replica, ports, nodeActionLimit } = this.#options;
    const ended = this.#ended;
    this.#ended = [];
    this.#asked = false;
    const open = [...this.#leftover, ...ended];
    const planned = withoutNeedlessFencing(decision.graph, replica);
    const possible = restrict?.(planned) ?? { graph: planned, held: [] };
    const fitted = reconcile(possible.graph, open, replica);
    const parts = { ...fitted, held: new Set([...fitted.held, ...possible.held]) };
    const missed = parts.left.find(
      (one) => ended.includes(one) && changesState(one.operation.task),
    );
    // The decision counted on its going on
    if (missed !== undefined) return ports.want(`${textOf(missed.operation)} ended`);
    const noticed = { ...parts, graph: withoutLateNotices(parts, replica) };
    const graph = this.#pendingNotifications.addTo(noticed);
    if (!graph.actions.some(({ kind }) => kind !== "pseudo")) return;
    this.#leftover = parts.left;
    this.#transition = this.nextTransition;
    const transition = this.#transition;
    const reasons = newReasons(decision, parts, replica);
    const command = { atMs: time.wallMs, transition, trigger, reasons };
    ports.emit({ kind: "propose", command: { kind: "transitionStarted", ...command } });
    const run = new TransitionRun({
      transition,
      trigger,
      graph,
      adopted: parts.adopted,
      nodeActionLimit,
      session: this.nameOf(term),
      replica,
      ports: {
        command: ports.command,
        leave: ports.leave,
        fence: (action) => this.#fence(action),
        emit: ports.emit,
        waitMs: (action, now) => this.#waitMs(action, now),
      },
    });
    this.#run = run;
    run.begin(time);
    for (const [id, one] of parts.adopted) if (ended.includes(one)) run.actionSucceeded(id, time);
  }

  /** Takes everything on; what a transition ended with goes into the log. */
  advance(context: RunContext, time: Time): void {
    const { ports } = this.#options;
    this.#run?.tick(time);
    const transition = this.#run?.transition ?? this.#transition;
    this.#follow(this.#fencing.advance(this.#context(context), time, transition), time);
    this.#follow(this.#unfencing.advance(this.#unfencingContext(context), time), time, "unfenced");
    const end = this.#run?.end ?? null;
    if (end === null) return;
    this.#close(end, time);
    if (end.outcome === "failed") ports.want(end.detail);
  }

  /** The transition begins nothing more. What executors and gateways were told goes on. */
  abort(why: string, time: Time): void {
    if (this.#run === null) return;
    this.#leftover = [...this.#leftover, ...this.#run.open];
    this.#fencing.detach();
    this.#unfencing.detach();
    this.#close({ outcome: "aborted", detail: why }, time);
  }

  /** Operations of an earlier DC go on there. */
  onFound(node: NodeName, operations: readonly Operation[]): void {
    const known = [...this.#leftover, ...(this.#run?.open ?? [])];
    const found = operations.map((operation) => ({ node, operation, tag: null }));
    const completions = found.filter((one) => !known.some((other) => isSame(one, other)));
    this.#leftover = [...this.#leftover, ...completions];
  }

  /** A result is in the log: the transition goes on with it, or a new decision is due. */
  onResult(node: NodeName, result: OperationResult, time: Time): void {
    const { want } = this.#options.ports;
    const what = `${textOf(result.operation)} on ${node}`;
    // The graph was made for a world in which a probe finds what it expects
    if (isUnexpectedProbeResult(result)) {
      const why = `a probe of ${result.operation.resource} on ${node} found what was not known`;
      want(why);
      this.abort(why, time);
    }
    if (isFailure(result)) {
      want(`${what} failed`);
      this.#pendingNotifications.onFailure(node, result);
    }
    if (this.#run?.onResult(result, time) === true) return;
    const one = this.#takeLeftover(node, result);
    if (one === null) return result.status === "cancelled" ? undefined : want(`${what} came late`);
    if (!changesState(one.operation.task)) return;
    if (this.#asked && result.status !== "cancelled") this.#ended.push(one);
    else want(`${what} ended`);
  }

  #takeLeftover(node: NodeName, { operation }: OperationResult): OpenOperation | null {
    const one = this.#leftover.find((other) => isSame(other, { node, operation }));
    if (one === undefined) return null;
    this.#leftover = this.#leftover.filter((other) => other !== one);
    return one;
  }

  onTaken(tag: string, time: Time): void {
    this.#run?.onTaken(tag, time);
    // Nobody waits for a monitor that comes only after its start-delay, and it may never come
    this.#leftover = this.#leftover.filter((one) => one.tag !== tag || !isPutOff(one.operation));
  }

  onRefused(tag: string, detail: string, time: Time): void {
    this.#run?.onRefused(tag, detail, time);
    const refused = this.#leftover.find((one) => one.tag === tag);
    if (refused === undefined) return;
    this.#leftover = this.#leftover.filter((one) => one !== refused);
    this.#options.ports.want(`${textOf(refused.operation)} was refused`);
  }

  /**
   * The node is out of the view, or its executor began again: nothing will be heard of what it did.
   */
  onNodeGone(node: NodeName, time: Time): void {
    this.#leftover = this.#leftover.filter((one) => one.node !== node);
    this.#run?.onNodeGone(node, time);
  }

  /**
   * A change that this DC proposed is in the log. True when the present transition waited for it.
   */
  onProposalApplied(requestId: string, time: Time): boolean {
    const unfenced = this.#unfencing.onApplied(requestId);
    if (unfenced !== null) {
      for (const item of unfenced) this.#onFenceCompletion(item, time, "unfenced");
      return true;
    }
    return this.#run?.onProposalApplied(requestId, time) ?? false;
  }

  onFenceReply(reply: FenceReply, context: RunContext, time: Time): void {
    const { authority } = this.#context(context);
    const effects = this.#fencing.onReply(reply, authority, time);
    for (const effect of effects) this.#options.ports.emit(effect);
    const step = this.#unfencing.onReply(reply, this.#unfencingContext(context), time);
    this.#follow(step, time, "unfenced");
  }

  onFenceStarted(fenceId: string, context: RunContext, time: Time): void {
    const effects = this.#fencing.onFenceStarted(fenceId, this.#context(context), time);
    for (const effect of effects) this.#options.ports.emit(effect);
  }

  onFenceEnded(command: Extract<Command, { kind: "fenceEnded" }>, time: Time): void {
    for (const completions of this.#fencing.onFenceEnded(command, time))
      this.#onFenceCompletion(completions, time);
  }

  /**
   * A fencing that an earlier DC began has an unknown result here: it is closed as such, and the
   * scheduler asks for a new one.
   */
  closeOpenFences({ wallMs }: Time): void {
    const { replica, ports } = this.#options;
    const detail = "the DC that asked for it is gone";
    for (const fencing of replica.fences) {
      const { fenceId, outcome } = fencing;
      if (outcome !== "pending") continue;
      this.#fencing.inherit(fencing);
      const command = { atMs: wallMs, fenceId, outcome: "unknown", device: null, detail } as const;
      ports.emit({ kind: "propose", command: { kind: "fenceEnded", ...command } });
    }
  }

  #close({ outcome, detail }: NonNullable<TransitionRun["end"]>, { wallMs: atMs }: Time): void {
    const transition = this.#run?.transition ?? 0;
    if (this.#run !== null) this.#pendingNotifications.onEnd(this.#run);
    this.#run = null;
    const command = { kind: "transitionEnded", atMs, transition, outcome, detail } as const;
    this.#options.ports.emit({ kind: "propose", command });
  }

  #waitMs(action: Action, time: Time): number {
    const { replica, ports } = this.#options;
    const context = { replica, time, emit: ports.emit };
    if (action.kind === "fence") return this.#fenceDelays.before(action, context);
    const pauseMs = this.#pauses.before(action, context);
    return Math.max(this.#delays.waitMs(action, time.nowMs), pauseMs);
  }

  #fence(order: Action): void {
    const { node, task, id, timeoutMs, reason } = order;
    if (task === "on") return this.#unfencing.request(order, this.#options.replica);
    const target = node!;
    const bootId = this.#options.replica.nodes.get(target)?.bootId ?? null;
    const action = task === "off" ? task : "reboot";
    this.#fencing.request({ target, bootId, action, actionId: id, timeoutMs, reason });
  }

  #follow(
    { effects, completions }: ReturnType<Unfencing["advance"]>,
    time: Time,
    done: "fenced" | "unfenced" = "fenced",
  ): void {
    for (const effect of effects) this.#options.ports.emit(effect);
    for (const item of completions) this.#onFenceCompletion(item, time, done);
  }

  #onFenceCompletion(
    { target, actionId, succeeded, detail }: FenceCompletion,
    time: Time,
    done: "fenced" | "unfenced" = "fenced",
  ): void {
    const { want } = this.#options.ports;
    if (!succeeded) want(`${done === "fenced" ? "fencing" : "unfencing"} failed: ${detail}`);
    else if (actionId === null) want(`${target} was ${done}`);
    if (actionId === null) return;
    if (succeeded) this.#run?.actionSucceeded(actionId, time);
    else this.#run?.actionFailed(actionId, detail, time);
  }

  #context({ term, authority, heartbeats, gateways }: RunContext): DcFencingContext {
    const { replica, node } = this.#options;
    const members = gateways ?? replica.view.members.map((member) => member.node);
    return { replica, authority: authority ?? { term, view: 0 }, node, members, heartbeats };
  }

  #unfencingContext(context: RunContext): UnfencingContext {
    const isFencing = (node: NodeName): boolean => this.#fencing.isFencing(node);
    return { ...this.#context(context), name: this.nameOf(context.term), isFencing };
  }
}

/** What was decided before, and goes on, is not told again; nor what is held. */
function newReasons(
  decision: DecisionInBrief,
  { adopted, held }: Reconciled,
  replica: Replica,
): ReturnType<typeof reasonsOf> {
  const known = new Set(Array.from(adopted.values(), ({ operation }) => operation.resource));
  return reasonsOf(decision).filter(
    ({ resource }) => !known.has(resource) && !held.has(topOf(replica, resource)),
  );
}

type Place = Pick<OpenOperation, "node" | "operation">;

function isSame(a: Place, b: Place): boolean {
  const { transitionKey, resource } = a.operation;
  const same = b.operation.transitionKey === transitionKey && b.operation.resource === resource;
  return same && a.node === b.node;
}

function textOf({ task, resource }: Operation): string {
  return `${task} of ${resource}`;
}
