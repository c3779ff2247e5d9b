/**
 * Executes one transition graph, without any policy of its own: turns actions into commands, fence
 * requests and proposals, and feeds the results back into the graph traversal.
 */
import { attribute } from "@quorate/cib";
import { type NodeName, type Time, assert } from "@quorate/core";
import { type OperationResult, isFailure, hasDelayedFirstRun } from "@quorate/executor";
import { type Refusal, type Step, refusalText } from "@quorate/interlock";
import { type Action, type Graph, Walk, type WalkEffect } from "@quorate/transition";
import { type Command, type Replica, nodeState, transientAttributes } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import type { Verdict } from "./action-gate.ts";
import type { CommandBody } from "./executor-link.ts";
import {
  type OperationAction,
  actionIdOf,
  cancelledBy,
  isOperation,
  operationOf,
  transitionKey,
} from "../../io/action-to-operation.ts";
import type { OpenOperation } from "./in-flight-operations.ts";
import { QuickOperations } from "./quick-operations.ts";
import { withThresholdMark } from "./threshold-mark.ts";

/** The effects that a transition needs, implemented by the DC. */
export interface RunPorts {
  command(node: NodeName, tag: string, body: CommandBody, time: Time): void;
  /** Asks the interlock whether the operation with this transition key may be sent now. */
  check(action: OperationAction, key: string): Verdict;
  /** False while the operation waits for a look. If this callback is absent, none does. */
  hasLooked?(action: OperationAction, time: Time): boolean;
  fence(action: Action): void;
  emit(effect: DcEffect): void;
  /** Lets a node leave the cluster. The action completes when the node is out of the view. */
  leave(node: NodeName, time: Time): void;
  /** Returns an action's remaining delay. If this callback is absent, no action is delayed. */
  waitMs?(action: Action, time: Time): number;
}

export interface RunEnd {
  readonly outcome: "complete" | "aborted" | "failed";
  readonly detail: string;
  readonly hasCycle?: true;
}

/** Tasks that produce no result, and complete when the executor accepts them. */
const WITHOUT_RESULT: ReadonlySet<string> = new Set(["cancel", "delete"]);

/** The action that lets a node leave once its resources have stopped. */
const LEAVE = "do_shutdown";

export class TransitionRun {
  readonly transition: number;
  readonly trigger: string;
  readonly #walk: Walk;
  readonly #session: string;
  readonly #replica: Replica;
  readonly #ports: RunPorts;
  /** Maps the request id of each proposed log entry to the action that waits for it. */
  readonly #proposals = new Map<string, number>();
  /** The due time of each delayed action, by action id. */
  readonly #waiting = new Map<number, number>();
  /** Operations that were already running when this transition began, by action id. */
  readonly #adopted: ReadonlyMap<number, OpenOperation>;
  /** The operations that wait for a look. */
  readonly #looking = new Set<OperationAction>();
  /** The operations that the interlock has not allowed yet. */
  readonly #gated = new Map<OperationAction, Exclude<Verdict, "allowed">>();
  /** The log index at which they were last checked. */
  #checkedAt = 0;
  readonly #sent = new Set<number>();
  readonly #quick = new QuickOperations();
  #end: RunEnd | null = null;

  constructor(options: {
    transition: number;
    trigger: string;
    graph: Graph;
    nodeActionLimit: number;
    session: string;
    replica: Replica;
    ports: RunPorts;
    adopted?: ReadonlyMap<number, OpenOperation>;
  }) {
    this.transition = options.transition;
    this.trigger = options.trigger;
    this.#walk = new Walk(options.graph, options.nodeActionLimit, (action) =>
      this.#quick.has(action),
    );
    this.#session = options.session;
    this.#replica = options.replica;
    this.#ports = options.ports;
    this.#adopted = options.adopted ?? new Map();
  }

  get end(): RunEnd | null {
    return this.#end;
  }

  get graph(): Graph {
    return this.#walk.graph;
  }

  /** True if the action was started and has not failed. */
  hasBegun(id: number): boolean {
    return this.#walk.hasBegun(id);
  }

  hasSucceeded(id: number): boolean {
    return this.#walk.hasSucceeded(id);
  }

  get refusals(): readonly Refusal[] {
    return [...this.#gated.values()].filter((verdict) => verdict !== "ungranted");
  }

  /** The operations that this transition has sent to executors. */
  get sent(): readonly Action[] {
    return Array.from(this.#sent, (id) => this.graph.actions[id]!);
  }

  /** Like `open`, but without the operations that are about to be checked. */
  get inProgress(): readonly Step[] {
    const operations = this.#walk.inFlight().filter(isOperation);
    return operations.filter(({ id }) => this.#sent.has(id) || this.#adopted.has(id));
  }

  /** The actions that are in flight, or wait only for a limit. */
  get due(): readonly Action[] {
    return [...this.#walk.inFlight(), ...this.#walk.queued()];
  }

  /** The actions that are in flight, or still to come. */
  get unfinished(): readonly Action[] {
    return [...this.#walk.inFlight(), ...this.graph.actions.filter(({ id }) => !this.hasBegun(id))];
  }

  /** Operations that were sent to executors and have no result yet. */
  get open(): readonly OpenOperation[] {
    return this.#walk.inFlight().flatMap((action) => {
      const adopted = this.#adopted.get(action.id);
      if (adopted !== undefined) return [adopted];
      if (action.kind !== "rsc" || action.node === null || WITHOUT_RESULT.has(action.task))
        return [];
      const operation = operationOf(action, {
        transition: this.transition,
        session: this.#session,
      });
      return [{ node: action.node, operation, tag: this.#tagOf(action) }];
    });
  }

  begin(time: Time): void {
    this.#walk.adopt([...this.#adopted.keys()]);
    this.#perform(this.#walk.begin(), time);
  }

  /** Starts the actions whose delay or look has ended, and those that the interlock now allows. */
  tick(time: Time): void {
    for (const [id, dueAtMs] of this.#waiting) {
      if (dueAtMs > time.nowMs) continue;
      this.#waiting.delete(id);
      this.#perform(this.#walk.resume(id), time);
    }
    for (const action of Array.from(this.#looking)) {
      if (!this.#hasLooked(action, time)) continue;
      this.#perform(this.#walk.resume(action.id), time);
    }
    if (this.#gated.size === 0 || this.#end !== null) return;
    if (this.#checkedAt !== this.#replica.applied) this.#checkAgain(time);
    const { refusals } = this;
    const isWaiting = this.#waiting.size + this.#looking.size > 0;
    const isStuck = this.#walk.inFlight().length === 0 && !isWaiting;
    if (isStuck && refusals.length > 0 && refusals.length === this.#gated.size)
      this.#end ??= { outcome: "aborted", detail: refusalText(refusals[0]!) };
  }

  #checkAgain(time: Time): void {
    this.#checkedAt = this.#replica.applied;
    for (const action of Array.from(this.#gated.keys()))
      if (this.#passesGate(action)) this.#perform(this.#walk.resume(action.id), time);
  }

  #hasLooked(action: OperationAction, time: Time): boolean {
    const hasLooked = this.#ports.hasLooked?.(action, time) ?? true;
    if (hasLooked) this.#looking.delete(action);
    else this.#looking.add(action);
    return hasLooked;
  }

  #passesGate(action: OperationAction): boolean {
    const key = transitionKey(action, { transition: this.transition, session: this.#session });
    const verdict = this.#ports.check(action, key);
    if (verdict === "allowed") this.#gated.delete(action);
    else this.#gated.set(action, verdict);
    return verdict === "allowed";
  }

  /** Returns true if the result belongs to this transition. */
  onResult(result: OperationResult, time: Time): boolean {
    const id = this.#actionOfResult(result);
    if (id === null || !this.#walk.isInFlight(id)) return false;
    this.#quick.onResult(this.graph.actions[id]!, result);
    if (result.status === "cancelled" || isFailure(result))
      this.actionFailed(id, `${result.status}, rc ${result.rc}`, time);
    else this.actionSucceeded(id, time);
    return true;
  }

  actionSucceeded(id: number, time: Time): void {
    this.#perform(this.#walk.succeeded(id), time);
  }

  actionFailed(id: number, detail: string, time: Time): void {
    this.#perform(this.#walk.failed(id, detail), time);
  }

  /**
   * Call when the executor accepts a command. Acceptance completes a cancel, a delete, or a monitor
   * with a start-delay. Other operations complete when their result is committed.
   */
  onTaken(tag: string, time: Time): void {
    const id = this.#actionOfTag(tag);
    const action = id === null ? undefined : this.#walk.graph.actions[id];
    if (action === undefined) return;
    if (action.task === "cancel" || action.task === "delete") this.#afterTaken(action, time);
    else if (hasDelayedFirstRun(action)) this.actionSucceeded(action.id, time);
  }

  onRefused(tag: string, detail: string, time: Time): void {
    const id = this.#actionOfTag(tag);
    if (id !== null) this.actionFailed(id, detail, time);
  }

  /** True if the node's resources have stopped but the node has not left the view yet. */
  isLeaving(node: NodeName): boolean {
    return this.#walk.inFlight().some((action) => action.task === LEAVE && action.node === node);
  }

  /** Returns false if the proposal does not belong to this transition. */
  onProposalApplied(requestId: string, time: Time): boolean {
    const id = this.#proposals.get(requestId);
    if (id === undefined) return false;
    this.#proposals.delete(requestId);
    if (![...this.#proposals.values()].includes(id)) this.actionSucceeded(id, time);
    return true;
  }

  /**
   * Fails the node's running operations, since their results will never arrive, and completes the
   * node's `do_shutdown` action.
   */
  onNodeGone(node: NodeName, time: Time): void {
    for (const action of this.#walk.inFlight()) {
      if (action.node !== node) continue;
      if (action.kind === "rsc") this.actionFailed(action.id, `${node} is out of the view`, time);
      else if (action.task === LEAVE) this.actionSucceeded(action.id, time);
    }
  }

  #actionOfResult({ operation }: OperationResult): number | null {
    const { transitionKey, resource } = operation;
    for (const [id, { operation: known }] of this.#adopted) {
      if (known.transitionKey === transitionKey && known.resource === resource) return id;
    }
    return actionIdOf(transitionKey, { transition: this.transition, session: this.#session });
  }

  /** Does not recurse, because thousands of actions may be postponed one after the other. */
  #perform(effects: readonly WalkEffect[], time: Time): void {
    const stack = effects.toReversed();
    for (let effect = stack.pop(); effect !== undefined; effect = stack.pop()) {
      if (effect.kind === "ended") this.#end = effect;
      else stack.push(...this.#start(effect.action, time).toReversed());
    }
  }

  /** Returns the effects of postponing the action, if it is not due or not allowed yet. */
  #start(action: Action, time: Time): readonly WalkEffect[] {
    const waitMs = action.kind === "cluster" ? 0 : (this.#ports.waitMs?.(action, time) ?? 0);
    if (waitMs > 0) {
      this.#waiting.set(action.id, time.nowMs + waitMs);
      return this.#walk.postpone(action.id);
    }
    if (isOperation(action) && !(this.#hasLooked(action, time) && this.#passesGate(action)))
      return this.#walk.postpone(action.id);
    if (action.kind === "cluster") this.#startClusterAction(action, time);
    if (action.kind === "fence") this.#ports.fence(action);
    if (action.kind === "rsc") this.#startOperation(action, time);
    return [];
  }

  #startOperation(action: Action, time: Time): void {
    const { node, resource } = action;
    assert(node !== null && resource !== null, `action ${action.key} has no node or resource`);
    const tag = this.#tagOf(action);
    this.#sent.add(action.id);
    const command = (body: CommandBody): void => this.#ports.command(node, tag, body, time);
    if (action.task === "cancel") {
      command({ kind: "cancel", resource, ...cancelledBy(action) });
    } else if (action.task === "delete") {
      command({ kind: "forget", resource });
    } else {
      const operation = operationOf(action, {
        transition: this.transition,
        session: this.#session,
      });
      command({
        kind: "execute",
        budgetMs: Math.max(action.timeoutMs, 1_000),
        operation: withThresholdMark(operation, this.#replica.cib, node),
      });
    }
  }

  #afterTaken(action: Action, time: Time): void {
    if (action.task === "cancel") {
      this.actionSucceeded(action.id, time);
      return;
    }
    this.#deleteHistory(action, time);
  }

  #deleteHistory(action: Action, time: Time): void {
    this.#propose(action, {
      kind: "cleanup",
      atMs: time.wallMs,
      requestId: `${this.#session}/${this.transition}/${action.id}`,
      resource: action.resource!,
      node: action.node,
      by: "the DC",
      deletesHistory: true,
    });
  }

  /**
   * Runs an action on the DC itself. Only `do_shutdown`, clearing a fail count and deleting a
   * shutdown lock need any work.
   */
  #startClusterAction(action: Action, time: Time): void {
    if (action.task === LEAVE && action.node !== null) return this.#ports.leave(action.node, time);
    if (action.task === "lrm_delete") return this.#deleteHistory(action, time);
    const names =
      action.task === "clear_failcount" && action.node !== null && action.resource !== null
        ? this.#failureAttributes(action.node, action.resource)
        : [];
    if (names.length === 0) {
      this.actionSucceeded(action.id, time);
      return;
    }
    names.forEach((name, ordinal) => {
      this.#propose(action, {
        kind: "attribute",
        atMs: time.wallMs,
        requestId: `${this.#session}/${this.transition}/${action.id}/${ordinal}`,
        node: action.node!,
        name,
        value: null,
      });
    });
  }

  #failureAttributes(node: NodeName, resource: string): string[] {
    const state = nodeState(this.#replica.cib, node);
    if (state === null || attribute(state, "uname") === null) return [];
    return [...transientAttributes(state).keys()].filter(
      (name) =>
        name.startsWith(`fail-count-${resource}#`) || name.startsWith(`last-failure-${resource}#`),
    );
  }

  #propose(action: Action, command: Command & { readonly requestId: string }): void {
    this.#proposals.set(command.requestId, action.id);
    this.#ports.emit({ kind: "propose", command });
  }

  #tagOf({ id }: Action): string {
    return `${this.transition}/${id}`;
  }

  #actionOfTag(tag: string): number | null {
    for (const [id, adopted] of this.#adopted) if (adopted.tag === tag) return id;
    const [transition, id] = tag.split("/");
    return Number(transition) === this.transition && id !== undefined ? Number(id) : null;
  }
}
