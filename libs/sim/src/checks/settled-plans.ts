/**
 * Checks that an idle DC has nothing left to do. A fresh plan may have only operations of the DC's
 * last plan, which the DC has therefore held, or refused to repeat. The fresh plan has the input
 * that every node can build, apart from silent members, earlier interruptions and skipped retries.
 * So this also compares the DC's decisions with predictions.
 */
import type { Cib } from "@quorate/cib";
import type { WallMs } from "@quorate/core";
import {
  type Engine,
  factsOf,
  planTransition,
  schedulerInput,
  withFacts,
} from "@quorate/policy-engine";
import type { Graph } from "@quorate/transition";
import { Violation } from "./violation.ts";

type Retries = ReturnType<typeof factsOf>["retries"];

interface Question {
  readonly cib: Cib;
  readonly wallMs: WallMs;
}

export class SettledPlans {
  #last: (Question & { readonly operations: ReadonlySet<string> }) | null = null;
  #checked: Cib | null = null;
  #hasLied = false;

  /** Call for each decision of the DC. `delivered` differs from `planned` after a lie. */
  onDecision(question: Question, planned: Graph, delivered: Graph): void {
    this.#last = { ...question, operations: operationsOf(planned) };
    this.#checked = null;
    this.#hasLied ||= delivered !== planned;
  }

  afterEngineStep(engine: Engine): void {
    const { replica } = engine;
    if (engine.dcSeries.isEndless && !this.#hasLied)
      throw new Violation(`unsettled: the DC keeps planning ${textOf(this.#last!.operations)}`);
    if (this.#last === null || this.#checked === replica.cib || !engine.isDcIdle) return;
    this.#checked = replica.cib;
    const { unresponsive, interrupted } = factsOf(this.#last.cib);
    const fresh = schedulerInput(replica);
    const retries = withSkippedRetries(fresh, this.#last);
    const input = withFacts(fresh, { unresponsive, interrupted, retries });
    // At a later time, a rule may be due that the DC's next tick will notice
    const { graph } = planTransition(input, this.#last.wallMs, "none");
    const forgotten = operationsOf(graph).difference(this.#last.operations);
    if (forgotten.size > 0)
      throw new Violation(`unsettled: the DC is idle, but a fresh plan has ${textOf(forgotten)}`);
  }
}

/** Only the DC knows that a look has found a copy, and that a try which was due is over. */
function withSkippedRetries(fresh: Cib, { cib, wallMs }: Question): Retries {
  return factsOf(fresh).retries.map((retry) => {
    const { resource, node, times } = retry;
    const known = factsOf(cib).retries.find(
      (one) => one.resource === resource && one.node === node,
    );
    return times !== undefined && times.dueAtMs <= wallMs ? (known ?? retry) : retry;
  });
}

function operationsOf({ actions }: Graph): ReadonlySet<string> {
  return new Set(
    actions
      .filter(({ kind }) => kind !== "pseudo")
      .map(
        ({ task, resource, node, intervalMs }) => `${task}/${intervalMs} ${resource} on ${node}`,
      ),
  );
}

function textOf(operations: ReadonlySet<string>): string {
  return [...operations].slice(0, 5).join(", ");
}
