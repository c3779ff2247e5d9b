/**
 * Decides whether the DC gives up a node whose executor keeps restarting. Its services may still be
 * running, so the scheduler is asked what the node's loss would do to them. Source:
 * docs/adr/0034-liveness-record.md.
 */
import { type Cib, configurationOf, makeCib } from "@quorate/cib";
import type { MonotonicMs, NodeName, Time, WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { isUnconfirmed } from "@quorate/replica";
import { plannedState } from "../../planning/plan-transition.ts";
import type { Graph } from "@quorate/transition";
import type { DcEffect } from "../../io/effects.ts";
import type { Liveness } from "../../liveness/liveness.ts";
import {
  CRASH_LOOP_REASON,
  hasCrashLoopLossWithinHour,
} from "../../node-state/crash-loop-losses.ts";
import { factsOf } from "../../snapshot/facts.ts";
import { assumingLost } from "../../snapshot/scheduler-input.ts";
import { canFence } from "../fencing/can-fence.ts";
import type { ExecutorLink } from "../transition/executor-link.ts";
import { forecastFailover } from "./failover-forecast.ts";

/**
 * Short-lived processes that make a loop. The DC's own limit is lower, as it only hands over. The
 * forecast begins earlier, so that it is ready in time.
 */
const PROCESSES_MIN = { forecast: 2, own: 3, peer: 5 };
/** How often the forecast follows the status. It follows the configuration at once. */
const FORECAST_EVERY_MS = 1_000;

export interface CrashLoopsOptions {
  readonly node: NodeName;
  readonly replica: Replica;
  readonly liveness: Liveness;
  readonly links: ReadonlyMap<NodeName, ExecutorLink>;
  /** Returns the scheduler's current input. */
  readonly input: () => Cib;
  readonly emit: (effect: DcEffect) => void;
  /** Returns a token for a scheduler run. */
  readonly nextToken: () => number;
}

interface Question {
  readonly token: number;
  readonly node: NodeName;
  readonly survivors: readonly NodeName[];
  /** The replica's CIB, and the scheduler's input that was made from it. */
  readonly cib: Cib;
  readonly input: Cib;
}

interface Verdict extends Question {
  readonly atMs: MonotonicMs;
  /** The reason to keep the node, or null if there is none. */
  readonly objection: string | null;
}

/** An instance lasts for one leadership term. */
export class CrashLoops {
  readonly #options: CrashLoopsOptions;
  #asked: Question | null = null;
  #verdict: Verdict | null = null;

  constructor(options: CrashLoopsOptions) {
    this.#options = options;
  }

  /** True if the answers of the node's executor no longer count, so that it will be lost. */
  givesUp(node: NodeName): boolean {
    const { node: dc, liveness } = this.#options;
    if (this.#verdict?.node !== node || this.#verdict.objection !== null) return false;
    const looping = this.#loneLoop(PROCESSES_MIN[node === dc ? "own" : "peer"]);
    return looping === node && liveness.hasQuorumWithout(node);
  }

  /** True if the node's loss must wait for a forecast, because the configuration has changed. */
  isUndecided(node: NodeName): boolean {
    if (this.#verdict?.node !== node || !this.#hasNewConfiguration(this.#verdict)) return false;
    const suspect = this.#options.liveness.of(node);
    return suspect?.isInCrashLoop === true && suspect.symptom === "unanswered";
  }

  /** Call before the view is computed. */
  update(time: Time): void {
    const { liveness } = this.#options;
    const node = this.#loneLoop(PROCESSES_MIN.forecast);
    if (this.#verdict?.node !== node) this.#verdict = null;
    for (const member of liveness.inCrashLoop)
      if (!this.givesUp(member)) liveness.withdrawRequests(member);
    if (node === null || this.#asked !== null) return;
    const last = this.#verdict;
    const isRecent = last !== null && time.nowMs - last.atMs < FORECAST_EVERY_MS;
    if (!isRecent || this.#hasNewConfiguration(last)) this.#ask(node, time);
  }

  /** `graph` is null if the scheduler failed. Ignores the tokens of other runs. */
  onScheduled(token: number, graph: Graph | null, { nowMs, wallMs }: Time): void {
    const question = this.#asked;
    if (question?.token !== token) return;
    const why = graph === null ? "the scheduler failed" : this.#objection(question, graph, wallMs);
    if (why !== null && why !== this.#verdict?.objection) {
      const message = "a node will not be fenced for the restarts of its executor";
      const fields = { node: question.node, why };
      this.#options.emit({ kind: "log", level: "warn", message, fields });
    }
    this.#asked = null;
    this.#verdict = { ...question, atMs: nowMs, objection: why };
  }

  /** Several loops probably share a cause, such as a bad upgrade, and a failover would not help. */
  #loneLoop(processesMin: number): NodeName | null {
    const links = [...this.#options.links.values()];
    const [link, other] = links.filter(({ unstableProcesses }) => unstableProcesses > 0);
    if (link === undefined || other !== undefined) return null;
    return link.unstableProcesses >= processesMin ? link.node : null;
  }

  #hasNewConfiguration({ cib }: Question): boolean {
    return configurationOf(cib.root) !== configurationOf(this.#options.replica.cib.root);
  }

  #ask(node: NodeName, time: Time): void {
    const { replica, liveness, links, emit, nextToken } = this.#options;
    const survivors = [...links.keys()].filter(
      (other) => other !== node && liveness.of(other)?.isUnresponsive !== true,
    );
    const [token, input] = [nextToken(), this.#options.input()];
    this.#asked = { token, node, survivors, cib: replica.cib, input };
    const { root } = assumingLost(input, node, CRASH_LOOP_REASON);
    // A DC hands over before it is lost
    const attributes = { ...root.attributes, "dc-uuid": survivors[0] ?? node };
    emit({ kind: "schedule", token, cib: makeCib({ ...root, attributes }), wallMs: time.wallMs });
  }

  #objection({ node, survivors, input }: Question, graph: Graph, wallMs: WallMs): string | null {
    const { replica } = this.#options;
    const loss = {
      node,
      survivors,
      state: plannedState(input, wallMs),
      unconfirmed: factsOf(input).copies.filter(isUnconfirmed),
    };
    const { isFailover, recoversFailure, stranded } = forecastFailover(loss, graph);
    if (!isFailover) return "its loss would cause no failover";
    if (!canFence(replica, node, survivors)) return "it has no working fence device";
    if (recoversFailure) return null;
    if (stranded.length > 0) return `no other node would take over ${stranded.join(", ")}`;
    // The cause may move with the resources, and would then take down one node after another
    const isTooSoon = hasCrashLoopLossWithinHour(replica, wallMs);
    return isTooSoon ? "a node was fenced for the same reason within the last hour" : null;
  }
}
