/**
 * Walks one transition graph: given what has finished, says what may start. Pure. The DC reports
 * each result and performs the returned effects in order; pseudo actions are passed through here.
 * Invariants: no action starts before everything in its `after` succeeded; at most `batchLimit` are
 * in flight, and `nodeLimit` on one node; after the first failure of an action that may not fail
 * nothing starts any more; `ended` comes exactly once, when nothing is in flight. Source: Pacemaker
 * Administration, "How transitions work".
 */
import type { NodeName } from "@quorate/core";
import type { Action, ActionId, Graph } from "./graph.ts";

export type WalkOutcome = "complete" | "failed";

export type WalkEffect =
  | { readonly kind: "start"; readonly action: Action }
  | { readonly kind: "ended"; readonly outcome: WalkOutcome; readonly detail: string };

/** Actions in flight when the graph names no limit of its own. */
const BATCH_LIMIT_DEFAULT = 32;

type State = "waiting" | "inFlight" | "postponed" | "succeeded" | "failed";

export class Walk {
  readonly graph: Graph;
  readonly #batchLimit: number;
  readonly #nodeLimit: number;
  /** Operations in flight, by the node whose executor does them. */
  readonly #busy = new Map<NodeName, number>();
  readonly #state: State[];
  /** Per action: how many of its `after` have not succeeded yet. */
  readonly #missing: number[];
  readonly #followers: ActionId[][];
  /** Actions whose predecessors all succeeded, not started; kept in id order. */
  #ready: ActionId[] = [];
  #inFlight = 0;
  #postponed = 0;
  #succeeded = 0;
  #stopped: { readonly outcome: "failed"; readonly detail: string } | null = null;
  #ended = false;

  /** `nodeLimit`: when the graph names none. */
  constructor(graph: Graph, nodeLimit: number = Number.POSITIVE_INFINITY) {
    this.graph = graph;
    this.#nodeLimit = graph.nodeActionLimit ?? nodeLimit;
    this.#batchLimit = graph.batchLimit > 0 ? graph.batchLimit : BATCH_LIMIT_DEFAULT;
    this.#state = graph.actions.map(() => "waiting");
    this.#missing = graph.actions.map((action) => action.after.length);
    this.#followers = graph.actions.map(() => []);
    for (const action of graph.actions)
      for (const before of action.after) this.#followers[before]!.push(action.id);
    this.#ready = graph.actions.filter((action) => action.after.length === 0).map(({ id }) => id);
  }

  /**
   * Before `begin`: these are being done already, whatever should have come before them. They count
   * as started, and end like all others.
   */
  adopt(ids: readonly ActionId[]): void {
    for (const id of ids) {
      this.#state[id] = "inFlight";
      this.#count(this.graph.actions[id]!, 1);
    }
    this.#ready = this.#ready.filter((id) => this.#state[id] === "waiting");
  }

  /** Starts the walk; an empty graph ends at once. */
  begin(): readonly WalkEffect[] {
    return this.#advance();
  }

  /**
   * Results may arrive twice or late (at-least-once bus): one for an action not in flight changes
   * nothing.
   */
  succeeded(id: ActionId): readonly WalkEffect[] {
    if (this.#state[id] !== "inFlight") return [];
    this.#count(this.graph.actions[id]!, -1);
    this.#settle(id);
    return this.#advance();
  }

  failed(id: ActionId, detail: string): readonly WalkEffect[] {
    if (this.#state[id] !== "inFlight") return [];
    const action = this.graph.actions[id]!;
    this.#count(action, -1);
    if (action.canFail) {
      this.#settle(id);
    } else {
      this.#state[id] = "failed";
      this.#stopped ??= {
        outcome: "failed",
        detail: `${action.key} on ${action.node ?? "?"}: ${detail}`,
      };
    }
    return this.#advance();
  }

  /**
   * An action that was to start waits for its time. It takes no place of others meanwhile and keeps
   * only what comes after it; a failure does not wait for it.
   */
  postpone(id: ActionId): readonly WalkEffect[] {
    if (this.#state[id] !== "inFlight") return [];
    this.#count(this.graph.actions[id]!, -1);
    this.#state[id] = "postponed";
    this.#postponed += 1;
    return this.#advance();
  }

  /** Its time has come: it starts as soon as there is a place. */
  resume(id: ActionId): readonly WalkEffect[] {
    if (this.#state[id] !== "postponed") return [];
    this.#state[id] = "waiting";
    this.#postponed -= 1;
    this.#ready.push(id);
    this.#ready.sort((a, b) => a - b);
    return this.#advance();
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether it is in flight, or has succeeded. */
  hasBegun(id: ActionId): boolean {
    return this.#state[id] === "inFlight" || this.#state[id] === "succeeded";
  }

  inFlight(): readonly Action[] {
    return this.graph.actions.filter(({ id }) => this.#state[id] === "inFlight");
  }

  #settle(id: ActionId): void {
    this.#state[id] = "succeeded";
    this.#succeeded += 1;
    for (const next of this.#followers[id]!) {
      this.#missing[next]! -= 1;
      if (this.#missing[next] === 0 && this.#state[next] === "waiting") this.#ready.push(next);
    }
    this.#ready.sort((a, b) => a - b);
  }

  #count(action: Action, change: 1 | -1): void {
    this.#inFlight += change;
    const executor = executorOf(action);
    if (executor !== null) this.#busy.set(executor, (this.#busy.get(executor) ?? 0) + change);
  }

  /** The next that may start: the first in id order whose node has room. */
  #takeReady(): Action | null {
    if (this.#stopped !== null || this.#inFlight >= this.#batchLimit) return null;
    const at = this.#ready.findIndex((id) => {
      const executor = executorOf(this.graph.actions[id]!);
      return executor === null || (this.#busy.get(executor) ?? 0) < this.#nodeLimit;
    });
    return at === -1 ? null : this.graph.actions[this.#ready.splice(at, 1)[0]!]!;
  }

  #advance(): readonly WalkEffect[] {
    if (this.#ended) return [];
    const effects: WalkEffect[] = [];
    for (let action = this.#takeReady(); action !== null; action = this.#takeReady()) {
      if (action.kind === "pseudo") {
        this.#settle(action.id);
      } else {
        this.#state[action.id] = "inFlight";
        this.#count(action, 1);
        effects.push({ kind: "start", action });
      }
    }
    if (this.#inFlight > 0 || (this.#postponed > 0 && this.#stopped === null)) return effects;
    this.#ended = true;
    if (this.#stopped !== null) return [...effects, { kind: "ended", ...this.#stopped }];
    const left = this.graph.actions.length - this.#succeeded;
    if (left > 0)
      return [
        ...effects,
        {
          kind: "ended",
          outcome: "failed",
          detail: `the graph has a cycle: ${left} actions can never start`,
        },
      ];
    return [
      ...effects,
      { kind: "ended", outcome: "complete", detail: `${this.#succeeded} actions` },
    ];
  }
}

/** Null for what no executor does. */
function executorOf({ kind, router, node }: Action): NodeName | null {
  return kind === "rsc" ? (router ?? node) : null;
}
