/**
 * Times the probes of disputed and unconfirmed holders, with a back-off. A holder is *disputed* if
 * it keeps an action from being sent, although the plan does nothing about it. An instance lasts
 * for one leadership term.
 */
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { type OperationResult, isProbe } from "@quorate/executor";
import {
  type Replica,
  hasInconclusiveProbe,
  isHeldByMember,
  isInconclusive,
} from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { type Place, placeKey, placesOf } from "../../snapshot/facts.ts";

interface BackOff extends Place {
  isDisputed: boolean;
  pauseMs: number;
  /** Null once the next probe may run. */
  pausedUntilMs: MonotonicMs | null;
}

const PAUSE = { minMs: 1_000, maxMs: 60_000 };

export class HolderProbes {
  readonly #replica: Replica;
  readonly #backOffs = new Map<string, BackOff>();
  /** The holders that the last plan has taken for unconfirmed. */
  #planned = placesOf([]);

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  get disputed(): readonly Place[] {
    return [...this.#backOffs.values()].filter(
      (holder) => holder.isDisputed && isHeldByMember(this.#replica, holder),
    );
  }

  isUnconfirmed(place: Place): boolean {
    return hasInconclusiveProbe(this.#replica, place);
  }

  /** Call before every scheduler run. */
  onInput(): void {
    this.#planned = placesOf([...this.#replica.notes.inconclusive.values()]);
  }

  /**
   * Applies `adapt` to the graph without the monitors of unconfirmed holders, and then adds their
   * due probes. So no action waits for such a probe, which may stay inconclusive for ever.
   */
  besideProbes(graph: Graph, adapt: (rest: Graph) => Graph): Graph {
    if (this.#replica.notes.inconclusive.size === 0) return adapt(graph);
    const monitors = graph.actions
      .filter(isOperation)
      .filter((action) => action.task === "monitor" && this.isUnconfirmed(action));
    const actions = [...graph.actions];
    for (const monitor of monitors)
      actions[monitor.id] = { ...monitor, kind: "pseudo", task: "skipped" };
    const rest = adapt({ ...graph, actions });
    const probes = monitors
      .filter((monitor) => isProbe(monitor) && this.#backOffOf(monitor).pausedUntilMs === null)
      .map((probe, at) => ({ ...probe, id: rest.actions.length + at, after: [], canFail: true }));
    return { ...rest, actions: [...rest.actions, ...probes] };
  }

  /** Makes a holder's probe due, unless it is due already or must wait. Returns true if it did. */
  dispute(place: Place): boolean {
    if (!isHeldByMember(this.#replica, place) || this.isUnconfirmed(place)) return false;
    const backOff = this.#backOffOf(place);
    if (backOff.isDisputed || backOff.pausedUntilMs !== null) return false;
    backOff.isDisputed = true;
    return true;
  }

  /** Call for every applied result. Returns true if it makes the plan outdated. */
  onResult(node: NodeName, result: OperationResult, nowMs: MonotonicMs): boolean {
    const place = { resource: result.operation.resource, node };
    const [wasUnconfirmed, isUnconfirmed] = [this.#planned.has(place), this.isUnconfirmed(place)];
    if (!isProbe(result.operation)) return isUnconfirmed !== wasUnconfirmed;
    const hasRun = result.status !== "cancelled" || isInconclusive(result);
    if (hasRun && (isUnconfirmed || this.#backOffs.has(placeKey(place)))) {
      const backOff = this.#backOffOf(place);
      backOff.isDisputed = false;
      backOff.pausedUntilMs = nowMs + backOff.pauseMs;
      backOff.pauseMs = Math.min(2 * backOff.pauseMs, PAUSE.maxMs);
    }
    // A probe that never ran does not fail its transition, and must be repeated
    return isUnconfirmed !== wasUnconfirmed || (wasUnconfirmed && !hasRun);
  }

  /** A cleanup asks for probes at once. The next `tick` makes them due. */
  endPauses(nowMs: MonotonicMs): void {
    for (const backOff of this.#backOffs.values()) backOff.pausedUntilMs &&= nowMs;
  }

  /** Returns the resource of an unconfirmed holder whose pause has just ended, or null. */
  tick(nowMs: MonotonicMs): ResourceId | null {
    let due: ResourceId | null = null;
    for (const [key, backOff] of this.#backOffs) {
      if (!isHeldByMember(this.#replica, backOff)) this.#backOffs.delete(key);
      if (backOff.pausedUntilMs === null || nowMs < backOff.pausedUntilMs) continue;
      backOff.pausedUntilMs = null;
      if (this.isUnconfirmed(backOff)) due = backOff.resource;
    }
    // One decision serves all probes
    for (const backOff of due === null ? [] : this.#backOffs.values())
      if (this.isUnconfirmed(backOff)) backOff.pausedUntilMs = null;
    return due;
  }

  #backOffOf({ resource, node }: Place): BackOff {
    const initial = { isDisputed: false, pauseMs: PAUSE.minMs, pausedUntilMs: null };
    const key = placeKey({ resource, node });
    if (!this.#backOffs.has(key)) this.#backOffs.set(key, { resource, node, ...initial });
    return this.#backOffs.get(key)!;
  }
}
