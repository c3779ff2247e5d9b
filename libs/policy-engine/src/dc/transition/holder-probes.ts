/**
 * Probes the holders whose state is in doubt, with a back-off. A holder is *disputed* if it keeps an
 * action from being sent, although the plan does nothing about it. It is *unconfirmed* while its
 * probe answers "not installed" or "invalid parameter". An instance lasts for one leadership term.
 */
import { type Cib, type XmlElement, makeElement } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { type Operation, type OperationResult, isProbe } from "@quorate/executor";
import {
  type Holder,
  type Replica,
  changeNodeState,
  changeResourceHistory,
  configuredId,
  doubtfulCopy,
  holderDefinition,
  holdersOf,
  mayBeActive,
  presumedActive,
} from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { withMarksApplied } from "./operation-marks.ts";
import { hiddenIn, withoutOutweighed } from "../../snapshot/possible-copies.ts";
import { withProbeDue } from "../../snapshot/with-rechecks.ts";
import { type Place, placeKey, withFacts } from "../../snapshot/facts.ts";

interface Doubt extends Place {
  /** `answered`: a probe has ended the doubt, and the record remains for its back-off. */
  state: "disputed" | "unconfirmed" | "answered";
  pauseMs: number;
  /** Null once the next probe may run. */
  pausedUntilMs: MonotonicMs | null;
  /** The agent that the last probe has called. */
  agent?: Operation["agent"];
}

const PAUSE = { minMs: 1_000, maxMs: 60_000 };
/** The exit codes of a probe that the scheduler reads as "stopped", although they prove nothing. */
const INCONCLUSIVE: ReadonlySet<number> = new Set([2, 5]);

export class HolderProbes {
  readonly #replica: Replica;
  readonly #doubts = new Map<string, Doubt>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  isUnconfirmed(place: Place): boolean {
    return this.#doubts.get(placeKey(place))?.state === "unconfirmed" && this.#canProbe(place);
  }

  /**
   * Applies `adapt` to the graph without the monitors of unconfirmed holders, and then adds their
   * due probes. So no action waits for such a probe, which may stay inconclusive for ever.
   */
  besideProbes(graph: Graph, adapt: (rest: Graph) => Graph): Graph {
    if (this.#doubts.size === 0) return adapt(graph);
    const monitors = graph.actions
      .filter(isOperation)
      .filter((one) => one.task === "monitor" && this.isUnconfirmed(one));
    const actions = [...graph.actions];
    for (const one of monitors) actions[one.id] = { ...one, kind: "pseudo", task: "skipped" };
    const rest = adapt({ ...graph, actions });
    const probes = monitors
      .filter((one) => isProbe(one) && this.#doubts.get(placeKey(one))!.pausedUntilMs === null)
      .map((one, at) => ({ ...one, id: rest.actions.length + at, after: [], canFail: true }));
    return { ...rest, actions: [...rest.actions, ...probes] };
  }

  /** Makes a holder's probe due, unless it is due already or must wait. Returns true if it did. */
  dispute({ resource, node }: Place): boolean {
    if (!this.#canProbe({ resource, node })) return false;
    const doubt = this.#doubtAt({ resource, node });
    if (doubt.state !== "answered" || doubt.pausedUntilMs !== null) return false;
    doubt.state = "disputed";
    return true;
  }

  /** Call for every committed result. Returns true if it makes the plan outdated. */
  onResult(node: NodeName, result: OperationResult, nowMs: MonotonicMs): boolean {
    const place = { resource: result.operation.resource, node };
    const isMarked = (): boolean => this.#doubts.get(placeKey(place))?.state === "unconfirmed";
    const wasMarked = isMarked();
    this.#record(place, result, nowMs);
    // The probe may fail without ending its transition, and must be repeated if it never ran
    const isMissed = wasMarked && isProbe(result.operation) && !isInconclusive(result);
    return isMissed || isMarked() !== wasMarked;
  }

  #record(place: Place, result: OperationResult, nowMs: MonotonicMs): void {
    const isUnconfirmed = isInconclusive(result) && this.#canProbe(place);
    if (!isUnconfirmed && !this.#doubts.has(placeKey(place))) return;
    if (!this.#canProbe(place)) return void this.#doubts.delete(placeKey(place));
    if (!isProbe(result.operation) || (result.status === "cancelled" && !isUnconfirmed)) return;
    const doubt = this.#doubtAt(place);
    doubt.state = isUnconfirmed ? "unconfirmed" : "answered";
    doubt.agent = result.operation.agent;
    doubt.pausedUntilMs = nowMs + doubt.pauseMs;
    doubt.pauseMs = Math.min(2 * doubt.pauseMs, PAUSE.maxMs);
  }

  /** A cleanup asks for probes at once. The next `tick` makes them due. */
  endPauses(nowMs: MonotonicMs): void {
    for (const doubt of this.#doubts.values()) doubt.pausedUntilMs &&= nowMs;
  }

  /** Returns the resource of an unconfirmed holder whose pause has just ended, or null. */
  tick(nowMs: MonotonicMs): ResourceId | null {
    let due: ResourceId | null = null;
    for (const [key, doubt] of this.#doubts) {
      if (!this.#canProbe(doubt)) this.#doubts.delete(key);
      if (doubt.pausedUntilMs === null || nowMs < doubt.pausedUntilMs) continue;
      doubt.pausedUntilMs = null;
      if (doubt.state === "unconfirmed") due = doubt.resource;
    }
    // One decision serves all probes
    if (due !== null) for (const doubt of this.#current("unconfirmed")) doubt.pausedUntilMs = null;
    return due;
  }

  /** Marks the holders in doubt for the scheduler. Where it never probes, it stops them instead. */
  withDueProbes(input: Cib): Cib {
    const marked = (history: XmlElement | null, doubt: Doubt): XmlElement | null => {
      if (history !== null && mayBeActive(history)) return withProbeDue(history);
      // Without a history the scheduler probes first, but nothing waits for an unconfirmed holder
      const model = history ?? (doubt.state === "unconfirmed" ? emptyHistory(doubt) : null);
      return model && presumedActive(model, history, this.#replica.transition);
    };
    const judged = withoutOutweighed(input, this.#current("unconfirmed"), this.#replica);
    const isHidden = hiddenIn(judged);
    const due = this.#current("disputed", "unconfirmed")
      .filter((one) => !isHidden(one))
      .reduce(
        (cib, doubt) =>
          changeNodeState(cib, doubt.node, (state) =>
            changeResourceHistory(state, doubt.resource, (history) => marked(history, doubt)),
          ),
        judged,
      );
    const unconfirmed = this.#current("unconfirmed").map(({ resource, node }) => ({
      resource,
      node,
      ...(hasNeverRun(this.#replica, { resource, node }) && { hasNeverRun: true as const }),
    }));
    return withFacts(due, { unconfirmed });
  }

  #current(...states: readonly Doubt["state"][]): readonly Doubt[] {
    const doubts = [...this.#doubts.values()];
    return doubts.filter((one) => states.includes(one.state) && this.#canProbe(one));
  }

  #canProbe(place: Place): boolean {
    const isMember = this.#replica.nodes.get(place.node)?.condition === "member";
    return isMember && holderAt(this.#replica, place) !== undefined;
  }

  #doubtAt(place: Place): Doubt {
    const initial = { state: "answered", pauseMs: PAUSE.minMs, pausedUntilMs: null } as const;
    if (!this.#doubts.has(placeKey(place)))
      this.#doubts.set(placeKey(place), { ...place, ...initial });
    return this.#doubts.get(placeKey(place))!;
  }
}

/**
 * Returns the results with each inconclusive probe of a holder marked as cancelled. The replica
 * records no cancelled operation, so the last known state stands, and the probe stays due.
 */
export function withoutInconclusiveProbes(
  results: readonly OperationResult[],
  replica: Replica,
  node: NodeName,
): readonly OperationResult[] {
  return results.map((reported) => {
    const holder = holderAt(replica, { resource: reported.operation.resource, node });
    const result = withMarksApplied(reported, holder?.role === "promoted");
    const isKept = !isInconclusive(result) || holder === undefined;
    return isKept ? result : { ...result, status: "cancelled" };
  });
}

function hasNeverRun(replica: Replica, place: Place): boolean {
  const isRejected = doubtfulCopy(replica, place)?.blocks === "rejection";
  return isRejected && holderDefinition(replica, place) === undefined;
}

function emptyHistory({ resource, agent }: Doubt): XmlElement {
  const { class: kind, provider, type } = agent!;
  return makeElement("lrm_resource", {
    id: resource,
    class: kind,
    type,
    ...(provider && { provider }),
  });
}

function isInconclusive({ operation, rc }: OperationResult): boolean {
  return isProbe(operation) && INCONCLUSIVE.has(rc);
}

function holderAt({ ledger }: Replica, { resource, node }: Place): Holder | undefined {
  return holdersOf(ledger, resource)
    .filter((one) => one.node === node && one.grant === undefined)
    .find((one) => [one.resource, configuredId(one.resource)].includes(resource));
}
