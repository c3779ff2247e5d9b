/**
 * Applies `no-quorum-policy`. A node without quorum runs the scheduler on its last committed CIB
 * with `have-quorum=0`, and performs only its own stops and demotes. Source: decision "No quorum".
 *
 * Startup is not a loss of quorum: a node that has never had quorum waits `graceMs` before touching
 * running resources (invariant 8). Operations that finish after quorum is lost cannot be committed,
 * so their results are taken directly from the executor and added to the scheduler's copy of the
 * CIB. This process may have missed some, so no stop begins until the executor has repeated them.
 */
import { type Cib, clusterValue, configurationOf } from "@quorate/cib";
import {
  FEATURE_LEVEL,
  type MonotonicMs,
  type NodeName,
  type ResourceId,
  type SessionId,
  type Time,
} from "@quorate/core";
import {
  type OperationResult,
  isActivation,
  isFailure,
  withTies,
  NO_QUORUM_SESSION_PREFIX,
} from "@quorate/executor";
import { type Action, Walk, type WalkEffect, restrictToNode } from "@quorate/transition";
import type { DcEffect, DecisionInBrief } from "../io/effects.ts";
import { withResults } from "../explain/uncommitted-results.ts";
import { actionIdOf, operationOf } from "../io/action-to-operation.ts";
import { withSecretMark } from "../io/secret-mark.ts";
import { withUsersStoppedFirst } from "../planning/graph/user-orderings.ts";
import { tiedPrimitives } from "../resource-state/related-resources.ts";
import { SelfFencing } from "./self-fencing.ts";

export interface NoQuorumConfig {
  readonly node: NodeName;
  readonly session: SessionId;
  readonly graceMs: number;
  /** The pause before a failure is retried. */
  readonly retryMs: number;
  /** Returns the cluster's level. Default: that of this release. */
  readonly featureLevel?: () => number;
}

/**
 * Requests to the executor repeat at this interval until they are answered. A request or result may
 * be lost, and the executor refuses requests until it has noticed the loss of quorum itself.
 */
const REPEAT_MS = 1_000;
const DEACTIVATING: ReadonlySet<string> = new Set(["stop", "demote"]);
/**
 * The values of `no-quorum-policy` that leave resources running. `ignore` acts as `freeze`, since
 * no resource can be started without quorum.
 */
const FREEZING: ReadonlySet<string> = new Set(["freeze", "ignore"]);

export class NoQuorumController {
  readonly #config: NoQuorumConfig;
  readonly #startedAtMs: MonotonicMs;
  #hadQuorum = false;
  #round = 0;
  #token: number | null = null;
  #walk: Walk | null = null;
  /** The wait has no limit, because an executor that does not answer can stop nothing either. */
  #awaitsResults = false;
  #settled = false;
  /** True if the last plan lacks a stop or demotion that the policy asks for. */
  #isIncomplete = false;
  #notBeforeMs = 0;
  #askedAtMs = 0;
  #tiedTo: (resource: ResourceId) => readonly ResourceId[] = () => [];
  /** The result that last changed each resource's state, whether or not it was committed. */
  readonly #changes = new Map<ResourceId, OperationResult>();
  /** The activations seen since quorum was lost. A repeat of one must not discard the plan. */
  readonly #seenActivations = new Set<string>();
  readonly #selfFencing = new SelfFencing();
  #effects: DcEffect[] = [];
  /** The CIB of the last scheduler run. */
  #planned: Cib | null = null;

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
    this.#dropPlan();
    this.#seenActivations.clear();
    this.#notBeforeMs = 0;
    this.#selfFencing.end();
  }

  #dropPlan(): void {
    this.#token = null;
    this.#walk = null;
    this.#awaitsResults = false;
    this.#settled = false;
    this.#isIncomplete = false;
  }

  /**
   * Call at every tick without quorum. `cib` comes from `inputWithoutQuorum`, and `isThisBoot` is
   * true if it describes the machine's current boot. Returns true if `token` was used for a
   * scheduler run.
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
        message: "no quorum: leaving this node's resources running (no-quorum-policy)",
        fields: {},
      });
      return false;
    }
    this.#token = token;
    this.#planned = cib;
    this.#tiedTo = tiedPrimitives({ cib, index: null });
    const known = withResults(cib, this.#config.node, this.#changes.values());
    const root = { ...known.root, attributes: { ...known.root.attributes, "have-quorum": "0" } };
    this.#effects.push({
      kind: "log",
      level: "warn",
      message: "no quorum: applying no-quorum-policy to this node's resources",
      fields: {},
    });
    this.#awaitsResults = true;
    this.#askForResults(time);
    this.#effects.push({ kind: "schedule", token, cib: { ...known, root }, wallMs: time.wallMs });
    return true;
  }

  #selfFenceIfDue(cib: Cib, isThisBoot: boolean, { nowMs }: Time): void {
    const isDone = this.#settled && !this.#isIncomplete;
    const why = this.#selfFencing.reason({ cib, isThisBoot, isDone, nowMs });
    if (why !== null) this.#effects.push({ kind: "rebootMachine", why });
  }

  onScheduled(token: number, decision: DecisionInBrief, time: Time): void {
    if (token !== this.#token) return;
    this.#token = null;
    this.#round += 1;
    const { node } = this.#config;
    const own = restrictToNode(decision.graph, node);
    const changes = decision.actions.filter(({ from }) => from === node);
    this.#isIncomplete = changes.some(
      ({ task, blocked }) => blocked && DEACTIVATING.has(task.toLowerCase()),
    );
    const configuration = configurationOf(this.#planned!.root);
    this.#walk = new Walk(withUsersStoppedFirst(own, configuration, changes));
    if (!this.#awaitsResults) this.#perform(this.#walk.begin(), time);
  }

  /** Begins a plan that has waited for the repeated results, none of which has outdated it. */
  onRepeatEnd(time: Time): void {
    if (!this.#awaitsResults) return;
    this.#awaitsResults = false;
    if (this.#walk !== null) this.#perform(this.#walk.begin(), time);
  }

  /** Retries the scheduler after a pause, because this node's resources must stop eventually. */
  onScheduleFailed(token: number, why: string, time: Time): void {
    if (token !== this.#token) return;
    this.#token = null;
    this.#notBeforeMs = time.nowMs + this.#config.retryMs;
    this.#effects.push({
      kind: "log",
      level: "error",
      message: "the scheduler failed while this node has no quorum; retrying",
      fields: { why },
    });
  }

  /** Call for every result from this node's executor, with or without quorum. */
  onResult(result: OperationResult, time: Time): void {
    this.#noteChange(result);
    const walk = this.#walk;
    if (walk === null) return;
    const id = actionIdOf(result.operation.transitionKey, this.#key());
    if (id === null) return;
    const { task, resource, agent } = result.operation;
    // A failed stop of a fence device leaves nothing running
    const isLeft = result.status !== "cancelled" && isFailure(result) && agent.class !== "stonith";
    if (isLeft) this.#selfFencing.failed(`the ${task} of ${resource} failed`);
    this.#perform(
      result.status === "cancelled" || isFailure(result)
        ? walk.failed(id, `${result.status}, rc ${result.rc}`)
        : walk.succeeded(id),
      time,
    );
  }

  #noteChange(result: OperationResult): void {
    const { operation, status, callId, startedAtMs } = result;
    const activates = isActivation(operation);
    const deactivates = DEACTIVATING.has(operation.task) && !isFailure(result);
    if (status === "cancelled" || !(activates || deactivates)) return;
    const known = this.#changes.get(operation.resource);
    if (known !== undefined && known.callId >= callId && known.startedAtMs >= startedAtMs) return;
    this.#changes.set(operation.resource, result);
    const key = `${callId} ${startedAtMs}`;
    if (!activates || this.#seenActivations.has(key)) return;
    this.#seenActivations.add(key);
    // The plan would stop what this resource now depends on
    this.#dropPlan();
  }

  /**
   * Resends the unanswered requests. Resending is safe, because the executor recognises the
   * transition key and only repeats its answer.
   */
  #repeat(time: Time): void {
    if (this.#walk === null || time.nowMs - this.#askedAtMs < REPEAT_MS) return;
    if (this.#awaitsResults) return this.#askForResults(time);
    for (const action of this.#walk.inFlight()) this.#ask(action, time);
  }

  #askForResults(time: Time): void {
    this.#askedAtMs = time.nowMs;
    this.#effects.push({ kind: "repeatResults" });
  }

  #perform(effects: readonly WalkEffect[], time: Time): void {
    for (const effect of effects) {
      if (effect.kind === "ended") this.#finish(effect.outcome, time);
      else if (effect.action.task === "cancel")
        // a stop cancels recurring operations anyway
        this.#perform(this.#walk?.succeeded(effect.action.id) ?? [], time);
      else this.#ask(effect.action, time);
    }
  }

  #ask(action: Action, time: Time): void {
    this.#askedAtMs = time.nowMs;
    const marked = withSecretMark(action, this.#config.featureLevel?.() ?? FEATURE_LEVEL);
    const operation = withTies(operationOf(marked, this.#key()), this.#tiedTo(action.resource!));
    this.#effects.push({ kind: "executeLocal", operation });
  }

  #finish(outcome: "complete" | "failed", time: Time): void {
    this.#walk = null;
    this.#settled = outcome === "complete";
    this.#notBeforeMs = time.nowMs + this.#config.retryMs;
  }

  /**
   * Returns transition key fields that no DC uses, so that the results of operations run without
   * quorum are never mistaken for results of a DC's transition.
   */
  #key(): { transition: number; session: string } {
    return {
      transition: this.#round,
      session: `${NO_QUORUM_SESSION_PREFIX}${this.#config.session}`,
    };
  }
}
