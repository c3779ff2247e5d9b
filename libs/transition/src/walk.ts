/**
 * Tracks the execution of one transition graph and determines which actions may start next. Pure.
 * The DC reports each action's result and performs the returned effects in order. Pseudo actions
 * complete immediately.
 *
 * Invariants:
 * - An action starts only after all actions in its `after` have succeeded.
 * - At most `batchLimit` actions are in flight, and at most `nodeLimit` per node. A fencing waits
 *   for neither limit (invariant 9). Quick actions may exceed a limit that the graph does not set.
 * - No action starts after a failure, unless the failed action has `canFail`.
 * - `ended` is emitted exactly once, when no action is in flight.
 *
 * Source: Pacemaker Administration, "How transitions work".
 */
import type { NodeName } from "@quorate/core";
import { ActionLimit } from "./action-limit.ts";
import type { Action, ActionId, Graph } from "./graph.ts";
import { ReadyActions, executorOf } from "./ready-actions.ts";

export type WalkOutcome = "complete" | "failed";

export type WalkEffect =
  | { readonly kind: "start"; readonly action: Action }
  | {
      readonly kind: "ended";
      readonly outcome: WalkOutcome;
      readonly detail: string;
      /** Set if the remaining actions wait for each other. */
      readonly hasCycle?: true;
    };

/** Maximum number of actions in flight if the graph sets no limit. */
const BATCH_LIMIT_DEFAULT = 32;
/** Quick actions widen a node's limit no further, because sent commands outlive an aborted plan. */
const QUICK_PER_NODE_MAX = 32;

/** `early`: an adopted action has succeeded before its predecessors. */
type State = "waiting" | "inFlight" | "postponed" | "early" | "succeeded" | "failed";

export class Walk {
  readonly graph: Graph;
  readonly #batchLimit: ActionLimit;
  readonly #nodeLimit: number;
  readonly #hasFencing: boolean;
  /** The operations in flight on each node's executor. */
  readonly #busy = new Map<NodeName, ActionLimit>();
  readonly #state: State[];
  /** For each action, the number of predecessors that have not succeeded yet. */
  readonly #missing: number[];
  readonly #followers: ActionId[][];
  readonly #ready = new ReadyActions();
  /** The value is true if the action counted as quick when it started. */
  readonly #inFlight = new Map<Action, boolean>();
  readonly #isQuick: (action: Action) => boolean;
  #postponed = 0;
  #succeeded = 0;
  #stopped: { readonly outcome: "failed"; readonly detail: string } | null = null;
  #ended = false;

  /**
   * `nodeLimit` is the per-node action limit to use if the graph sets none. `isQuick` predicts
   * whether an action will end almost at once.
   */
  constructor(
    graph: Graph,
    nodeLimit: number = Number.POSITIVE_INFINITY,
    isQuick: (action: Action) => boolean = () => false,
  ) {
    this.graph = graph;
    this.#nodeLimit = graph.nodeActionLimit ?? nodeLimit;
    this.#batchLimit = new ActionLimit(
      graph.batchLimit > 0
        ? { slots: graph.batchLimit, actionsMax: graph.batchLimit }
        : { slots: BATCH_LIMIT_DEFAULT, actionsMax: Number.POSITIVE_INFINITY },
    );
    this.#isQuick = isQuick;
    this.#hasFencing = graph.actions.some(isFencing);
    this.#state = graph.actions.map(() => "waiting");
    this.#missing = graph.actions.map((action) => action.after.length);
    this.#followers = graph.actions.map(() => []);
    for (const action of graph.actions)
      for (const before of action.after) this.#followers[before]!.push(action.id);
    for (const action of graph.actions) if (action.after.length === 0) this.#ready.add(action);
  }

  /**
   * Marks actions that are already running as in flight, regardless of their predecessors. Call
   * this method before `begin`. The caller reports the results of these actions like any other
   * results. Their successors still wait for those predecessors.
   */
  adopt(ids: readonly ActionId[]): void {
    for (const id of ids) {
      this.#state[id] = "inFlight";
      this.#count(this.graph.actions[id]!, 1);
      this.#ready.remove(this.graph.actions[id]!);
    }
  }

  /** Starts executing the graph. An empty graph ends at once. */
  begin(): readonly WalkEffect[] {
    return this.#advance();
  }

  /**
   * Records that an action succeeded. The message bus may deliver results twice or late, so a
   * result for an action that is not in flight is ignored.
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
   * Postpones an action that was just started, until `resume` is called. A postponed action does
   * not count towards the batch and node limits, and blocks only its successors. If another action
   * fails, the transition ends without waiting for the postponed action.
   */
  postpone(id: ActionId): readonly WalkEffect[] {
    if (this.#state[id] !== "inFlight") return [];
    this.#count(this.graph.actions[id]!, -1);
    this.#state[id] = "postponed";
    this.#postponed += 1;
    return this.#advance();
  }

  /**
   * Makes a postponed action ready again. The action starts as soon as the batch and node limits
   * allow.
   */
  resume(id: ActionId): readonly WalkEffect[] {
    if (this.#state[id] !== "postponed") return [];
    this.#state[id] = "waiting";
    this.#postponed -= 1;
    this.#ready.add(this.graph.actions[id]!);
    return this.#advance();
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** True if the action is in flight or has succeeded. */
  hasBegun(id: ActionId): boolean {
    return ["inFlight", "early", "succeeded"].includes(this.#state[id] ?? "");
  }

  isInFlight(id: ActionId): boolean {
    return this.#state[id] === "inFlight";
  }

  hasSucceeded(id: ActionId): boolean {
    return this.#state[id] === "early" || this.#state[id] === "succeeded";
  }

  /** Returns the actions in id order. */
  inFlight(): readonly Action[] {
    return [...this.#inFlight.keys()].sort((a, b) => a.id - b.id);
  }

  /** Returns the actions that only a limit keeps from starting. */
  queued(): readonly Action[] {
    return this.#stopped === null ? this.#ready.all() : [];
  }

  #settle(id: ActionId): void {
    if (this.#missing[id]! > 0) return void (this.#state[id] = "early");
    this.#state[id] = "succeeded";
    this.#succeeded += 1;
    for (const next of this.#followers[id]!) {
      this.#missing[next]! -= 1;
      if (this.#missing[next] !== 0) continue;
      if (this.#state[next] === "waiting") this.#ready.add(this.graph.actions[next]!);
      else if (this.#state[next] === "early") this.#settle(next);
    }
  }

  #count(action: Action, change: 1 | -1): void {
    const isQuick = this.#inFlight.get(action) ?? this.#isQuick(action);
    if (change === 1) this.#inFlight.set(action, isQuick);
    else this.#inFlight.delete(action);
    this.#batchLimit.count(change, isQuick);
    const executor = executorOf(action);
    if (executor !== null) this.#limitOf(executor).count(change, isQuick);
  }

  #limitOf(executor: NodeName): ActionLimit {
    if (!this.#busy.has(executor)) {
      const slots = this.#nodeLimit;
      const actionsMax = this.graph.nodeActionLimit ?? Math.max(slots, QUICK_PER_NODE_MAX);
      this.#busy.set(executor, new ActionLimit({ slots, actionsMax }));
    }
    return this.#busy.get(executor)!;
  }

  /** Removes and returns the next ready action that the batch and node limits allow to start. */
  #takeReady(): Action | null {
    if (this.#stopped !== null) return null;
    if (!this.#batchLimit.hasRoom)
      return this.#hasFencing ? this.#ready.take((executor) => executor === null, isFencing) : null;
    return this.#ready.take(
      (executor) => executor === null || this.#limitOf(executor).hasRoom,
      (action) => action.task !== "migrate_to" || !this.#exceedsMigrationLimit(action),
      this.#isQuick,
    );
  }

  /** A migration counts on both its nodes, until its `migrate_from` has ended. */
  #exceedsMigrationLimit(departure: Action): boolean {
    const { migrationLimit } = this.graph;
    if (migrationLimit === undefined) return false;
    const arriving = this.#ready.all().filter(({ task }) => task === "migrate_from");
    const busy = [...this.inFlight(), ...arriving].flatMap(migrationNodes);
    return migrationNodes(departure).some(
      (node) => busy.filter((other) => other === node).length >= migrationLimit,
    );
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
    if (this.#inFlight.size > 0 || (this.#postponed > 0 && this.#stopped === null)) return effects;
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
          hasCycle: true,
        },
      ];
    return [
      ...effects,
      { kind: "ended", outcome: "complete", detail: `${this.#succeeded} actions` },
    ];
  }
}

function migrationNodes({ task, meta }: Action): readonly (string | undefined)[] {
  return task.startsWith("migrate_") ? [meta["migrate_source"], meta["migrate_target"]] : [];
}

function isFencing({ kind, task }: Action): boolean {
  return kind === "fence" && task !== "on";
}
