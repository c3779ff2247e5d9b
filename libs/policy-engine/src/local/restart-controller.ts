/**
 * Restarts failed resources in place on one of two nodes that has lost its peer. It runs the
 * scheduler with the peer in maintenance, so that nothing moves, and carries out the restarts that
 * restartable.ts allows. Source: docs/adr/0010-alone-without-quorum.md.
 *
 * An instance lasts for one period without quorum. It stores nothing: the executor repeats its
 * results on request, so a restarted policy-engine continues where the previous one ended.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId, SessionId, Time } from "@quorate/core";
import {
  type OperationResult,
  RESTART_SESSION_PREFIX,
  hasDelayedFirstRun,
  isFailure,
  startDelayMs,
} from "@quorate/executor";
import {
  FENCE_REQUEST,
  type Replica,
  changeNodeState,
  setNodeStatus,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";
import { type ActionId, type Graph, Walk, type WalkEffect } from "@quorate/transition";
import { actionIdOf, operationOf } from "../io/action-to-operation.ts";
import { withSecretMark } from "../io/secret-mark.ts";
import type { EngineEffect } from "../io/engine-io.ts";
import { withUsersStoppedFirst } from "../planning/graph/user-orderings.ts";
import { withNodeOutOfReach } from "../snapshot/facts.ts";
import { inputWithoutQuorum } from "../snapshot/scheduler-input.ts";
import { OutageHistory } from "./outage-history.ts";
import { withHeldDisk } from "./restart-disk.ts";
import { restartsIn } from "./restart-graph.ts";
import { Restartable } from "./restartable.ts";

export interface RestartOptions {
  readonly node: NodeName;
  readonly session: SessionId;
  /** Returns the state after the whole log, or null if this node may no longer restart anything. */
  readonly state: () => Replica | null;
  /** Returns a new token for a scheduler run. */
  readonly nextToken: () => number;
  readonly emit: (effect: EngineEffect) => void;
}

/** An operation is sent again at this interval until it has a result. */
const RESEND_MS = 1_000;
/** Results arrive one by one, so the scheduler runs once none has arrived for this long. */
const SETTLE_MS = 200;
/** The results are requested, and the scheduler is run, at least this often. */
const REFRESH_MS = 10_000;
/** Tells the agent of a start that it cannot wait for the cluster's answers. */
const WITHOUT_QUORUM = { without_quorum: "true" };

export class RestartController {
  readonly #options: RestartOptions;
  readonly #history: OutageHistory;
  /** No DC uses this name in transition keys, and no other instance does. */
  readonly #session: string;
  /** The resources for which the executor has refused a stop or start. */
  readonly #refused = new Set<ResourceId>();
  /** When each action in flight is next sent to the executor. */
  readonly #sendAtMs = new Map<ActionId, MonotonicMs>();
  #token: number | null = null;
  /** The CIB of the last scheduler run. */
  #input: Cib | null = null;
  #walk: Walk | null = null;
  #round = 0;
  #planAtMs: MonotonicMs;
  #refreshAtMs: MonotonicMs;

  constructor(options: RestartOptions, nowMs: MonotonicMs) {
    this.#options = options;
    this.#history = new OutageHistory(options.node);
    this.#session = `${RESTART_SESSION_PREFIX}${options.session}-${Math.round(nowMs)}`;
    this.#planAtMs = nowMs + SETTLE_MS;
    this.#refreshAtMs = nowMs;
  }

  tick({ nowMs, wallMs }: Time): void {
    const { node, state, nextToken, emit } = this.#options;
    if (nowMs >= this.#refreshAtMs) {
      this.#refreshAtMs = nowMs + REFRESH_MS;
      emit({ kind: "repeatResults" });
    }
    this.#sendDue(nowMs);
    if (this.#walk !== null || nowMs < this.#planAtMs) return;
    this.#planAtMs = nowMs + REFRESH_MS;
    const logged = state();
    const known = logged === null ? null : this.#history.addTo(inputWithoutQuorum(logged));
    if (logged === null || known === null) return;
    const peers = [...logged.nodes.keys()].filter((other) => other !== node);
    const cib = peers.reduce(inMaintenance, known);
    this.#token = nextToken();
    this.#input = cib;
    emit({ kind: "schedule", token: this.#token, cib, wallMs });
  }

  onScheduled(token: number, planned: Graph, { nowMs, wallMs }: Time): void {
    if (token !== this.#token) return;
    this.#token = null;
    const restartable = this.#restartable();
    if (restartable === null) return;
    const { node, emit } = this.#options;
    const mayRestart = (resource: ResourceId): boolean => {
      if (this.#refused.has(resource) || !restartable.has(resource)) return false;
      const atMs = this.#history.restartAtMs(resource);
      if (atMs > nowMs) this.#planAtMs = Math.min(this.#planAtMs, atMs);
      return atMs <= nowMs;
    };
    const ordered = withUsersStoppedFirst(planned, configurationOf(this.#input!.root));
    const graph = restartsIn(ordered, { node, mayRestart }, { cib: this.#input!, index: null });
    const recheckMs = Math.max(RESEND_MS, (planned.recheckAtMs ?? Infinity) - wallMs);
    this.#planAtMs = Math.min(this.#planAtMs, nowMs + recheckMs);
    for (const { task, resource, node: where } of planned.actions)
      if (task === "clear_failcount" && where === node) this.#history.expire(resource ?? "");
    const steps = graph.actions.filter(({ kind, task }) => kind === "rsc" && task !== "monitor");
    if (steps.length > 0) {
      const fields = { steps: steps.map(({ task, resource }) => `${task} ${resource}`).join(", ") };
      emit({ kind: "log", level: "warn", message: "no quorum: recovering in place", fields });
    }
    this.#round += 1;
    this.#walk = new Walk(graph);
    this.#follow(this.#walk.begin(), nowMs);
  }

  /** The next refresh tries again. */
  onScheduleFailed(token: number, why: string): void {
    if (token !== this.#token) return;
    this.#token = null;
    const message = "the scheduler failed while this node has no quorum; retrying";
    this.#options.emit({ kind: "log", level: "error", message, fields: { why } });
  }

  /** Call for every result from this node's executor. */
  onResult(result: OperationResult, { nowMs }: Time): void {
    const { resource, intervalMs, transitionKey } = result.operation;
    const id = actionIdOf(transitionKey, this.#key);
    const isCancelled = result.status === "cancelled";
    const isRefused = id !== null && isCancelled && intervalMs === 0;
    if (isRefused) this.#refused.add(resource);
    if (this.#history.add(result, nowMs) || isRefused) {
      // A decision that is being made does not know this result
      this.#token = null;
      this.#planAtMs = nowMs + SETTLE_MS;
    }
    if (id === null || this.#walk === null) return;
    const hasFailed = isCancelled || isFailure(result);
    this.#follow(
      hasFailed ? this.#walk.failed(id, result.status) : this.#walk.succeeded(id),
      nowMs,
    );
  }

  #follow(effects: readonly WalkEffect[], nowMs: MonotonicMs): void {
    for (const effect of effects) {
      if (effect.kind === "ended") return this.#endWalk();
      const { action } = effect;
      this.#sendAtMs.set(action.id, nowMs + (action.intervalMs > 0 ? 0 : startDelayMs(action)));
    }
    this.#sendDue(nowMs);
  }

  #sendDue(nowMs: MonotonicMs): void {
    const walk = this.#walk;
    const action = walk?.inFlight().find(({ id }) => this.#sendAtMs.get(id)! <= nowMs);
    if (walk === null || action === undefined) return;
    // The log can grow without quorum, for example over a link that works in one direction
    if (this.#restartable()?.has(action.resource!) !== true) {
      this.#planAtMs = nowMs + SETTLE_MS;
      return this.#endWalk();
    }
    this.#sendAtMs.set(action.id, nowMs + RESEND_MS);
    const { node, state, emit } = this.#options;
    const meta = action.task === "start" ? { ...action.meta, ...WITHOUT_QUORUM } : action.meta;
    const marked = withSecretMark({ ...action, meta }, state()!.featureLevel);
    const operation = withHeldDisk(operationOf(marked, this.#key), state()!, node);
    emit({ kind: "restartLocal", operation });
    this.#follow(hasDelayedFirstRun(action) ? walk.succeeded(action.id) : [], nowMs);
  }

  #endWalk(): void {
    this.#walk = null;
    this.#sendAtMs.clear();
  }

  #restartable(): Restartable | null {
    const { node, state } = this.#options;
    const logged = state();
    if (logged === null) return null;
    return new Restartable(logged, this.#history.addTo(logged.cib) ?? logged.cib, node);
  }

  get #key(): { transition: number; session: string } {
    return { transition: this.#round, session: this.#session };
  }
}

/** The scheduler neither touches the resources of such a node, nor gives it any, nor fences it. */
function inMaintenance(cib: Cib, node: NodeName): Cib {
  return changeNodeState(withNodeOutOfReach(cib, node), node, (state) => {
    const values = new Map(transientAttributes(state)).set("maintenance", "true");
    for (const name of [FENCE_REQUEST, "shutdown"]) values.delete(name);
    return setNodeStatus(withTransientAttributes(state, values), "member");
  });
}
