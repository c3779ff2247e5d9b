/**
 * A node without connected quorum acts alone: it decides with its last committed CIB as if
 * `have-quorum` were 0, and performs only its own stops and demotes. Source: decision D6. Starting
 * daemons is no loss of quorum: a node that never had it waits `graceMs` before it touches what it
 * found running (invariant 8). What its executor began before the loss and ended after it no log
 * will ever say: such results are seen directly and added to the document.
 */
import { type Cib, clusterValue } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId, SessionId, Time } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import { type Action, Walk, type WalkEffect, restrictToNode } from "@quorate/transition";
import type { DcEffect, DecisionInBrief } from "../io/effects.ts";
import { withResults } from "../explain/known-results.ts";
import { NO_QUORUM_SESSION_PREFIX } from "@quorate/replica";
import { actionIdOf, operationOf } from "../io/action-to-operation.ts";
import { withoutPrivateAttributes } from "../state-queries/private-attributes.ts";
import { SelfFencing } from "./self-fencing.ts";

export interface NoQuorumConfig {
  readonly node: NodeName;
  readonly session: SessionId;
  readonly graceMs: number;
  /** Pause before what failed is tried again. */
  readonly retryMs: number;
}

/**
 * A request to the executor, or its result, may be lost, and refused while it has not heard of the
 * loss itself: it is repeated until answered.
 */
const REPEAT_MS = 1_000;
/** Tasks after which a resource may be active where the document says it is not. */
const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_to", "migrate_from"]);
/**
 * Policies that leave alone what runs. A node alone can only stop, and `ignore` counts as `freeze`
 * in a live cluster.
 */
const FREEZING: ReadonlySet<string> = new Set(["freeze", "ignore"]);

export class NoQuorumController {
  readonly #config: NoQuorumConfig;
  readonly #startedAtMs: MonotonicMs;
  #hadQuorum = false;
  #round = 0;
  #token: number | null = null;
  #walk: Walk | null = null;
  #settled = false;
  #notBeforeMs = 0;
  #askedAtMs = 0;
  /** Something became active since the scheduler was asked. */
  #needsReplan = false;
  /** Last result per resource that made it active, committed or not. */
  readonly #activated = new Map<ResourceId, OperationResult>();
  readonly #selfFencing = new SelfFencing();
  #effects: DcEffect[] = [];

  constructor(config: NoQuorumConfig, startedAtMs: MonotonicMs) {
    this.#config = config;
    this.#startedAtMs = startedAtMs;
  }

  drain(): readonly DcEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  onQuorum(connected: boolean): void {
    if (!connected) return;
    this.#hadQuorum = true;
    this.#token = null;
    this.#walk = null;
    this.#settled = false;
    this.#notBeforeMs = 0;
    this.#selfFencing.end();
  }

  /**
   * Call at every tick while there is no connected quorum. `isThisBoot`: the document tells of this
   * life of the machine.
   */
  tick(cib: Cib, token: number, time: Time, isThisBoot = false): boolean {
    const due = this.#hadQuorum || time.nowMs - this.#startedAtMs > this.#config.graceMs;
    this.#repeat(time);
    if (due) this.#selfFenceIfDue(cib, isThisBoot, time);
    if (
      !due ||
      this.#settled ||
      this.#token !== null ||
      this.#walk !== null ||
      time.nowMs < this.#notBeforeMs
    )
      return false;
    if (FREEZING.has(clusterValue(cib, "no-quorum-policy"))) {
      this.#settled = true;
      this.#effects.push({
        kind: "log",
        level: "warn",
        message: "no connected quorum: this node's resources stay as they are (no-quorum-policy)",
        fields: {},
      });
      return false;
    }
    this.#token = token;
    this.#needsReplan = false;
    const known = withResults(
      withoutPrivateAttributes(cib),
      this.#config.node,
      this.#activated.values(),
    );
    const root = { ...known.root, attributes: { ...known.root.attributes, "have-quorum": "0" } };
    this.#effects.push({
      kind: "log",
      level: "warn",
      message: "no connected quorum: acting alone on this node's resources",
      fields: {},
    });
    this.#effects.push({ kind: "schedule", token, cib: { ...known, root }, wallMs: time.wallMs });
    return true;
  }

  #selfFenceIfDue(cib: Cib, isThisBoot: boolean, { nowMs }: Time): void {
    const isDone = this.#settled;
    const why = this.#selfFencing.reason({ cib, isThisBoot, isDone, nowMs });
    if (why !== null) this.#effects.push({ kind: "rebootMachine", why });
  }

  onScheduled(token: number, decision: DecisionInBrief, time: Time): void {
    if (token !== this.#token) return;
    this.#token = null;
    this.#round += 1;
    this.#walk = new Walk(restrictToNode(decision.graph, this.#config.node));
    this.#perform(this.#walk.begin(), time);
  }

  /** Asked again after a pause: what runs here must stop in the end. */
  onScheduleFailed(token: number, why: string, time: Time): void {
    if (token !== this.#token) return;
    this.#token = null;
    this.#notBeforeMs = time.nowMs + this.#config.retryMs;
    this.#effects.push({
      kind: "log",
      level: "error",
      message: "the scheduler gave no decision for this node alone",
      fields: { why },
    });
  }

  /** Every result of this node's executor, with quorum and without. */
  onResult(result: OperationResult, time: Time): void {
    if (ACTIVATING.has(result.operation.task) && result.status !== "cancelled") {
      this.#activated.set(result.operation.resource, result);
      this.#settled = false;
      this.#needsReplan = true;
    }
    const walk = this.#walk;
    if (walk === null) return;
    const id = actionIdOf(result.operation.transitionKey, this.#key());
    if (id === null) return;
    const { task, resource, agent } = result.operation;
    // Nothing runs here for a fence device
    const isLeft = result.status !== "cancelled" && isFailure(result) && agent.class !== "stonith";
    if (isLeft) this.#selfFencing.failed(`the ${task} of ${resource} failed`);
    this.#perform(
      result.status === "cancelled" || isFailure(result)
        ? walk.failed(id, `${result.status}, rc ${result.rc}`)
        : walk.succeeded(id),
      time,
    );
  }

  /**
   * An operation that the executor has already is not run twice by this: it knows it by its
   * transition key, and answers again.
   */
  #repeat(time: Time): void {
    if (this.#walk === null || time.nowMs - this.#askedAtMs < REPEAT_MS) return;
    for (const action of this.#walk.inFlight()) this.#ask(action, time);
  }

  #perform(effects: readonly WalkEffect[], time: Time): void {
    for (const effect of effects) {
      if (effect.kind === "ended") this.#finish(effect.outcome, time);
      else if (effect.action.task === "cancel")
        this.#perform(this.#walk?.succeeded(effect.action.id) ?? [], time); // the stop ends recurring operations itself
      else this.#ask(effect.action, time);
    }
  }

  #ask(action: Action, time: Time): void {
    this.#askedAtMs = time.nowMs;
    this.#effects.push({ kind: "executeLocal", operation: operationOf(action, this.#key()) });
  }

  #finish(outcome: "complete" | "failed", time: Time): void {
    this.#walk = null;
    this.#settled = outcome === "complete" && !this.#needsReplan;
    this.#notBeforeMs = time.nowMs + this.#config.retryMs;
  }

  /** Own numbers: results of these walks are never taken for those of a DC's transition. */
  #key(): { transition: number; session: string } {
    return {
      transition: this.#round,
      session: `${NO_QUORUM_SESSION_PREFIX}${this.#config.session}`,
    };
  }
}
