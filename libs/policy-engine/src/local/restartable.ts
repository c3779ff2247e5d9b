/**
 * Decides from this node's whole log which resources it may restart in place. The executor checks
 * every step too, against what it has really done: see restart-permits.ts in @quorate/executor.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isRestartStep } from "@quorate/executor";
import { type Replica, historyOf, nodeState } from "@quorate/replica";

/** The exit codes with which a probe reports that the resource is not running. */
const INACTIVE: ReadonlySet<string | null> = new Set(["5", "7"]);

export class Restartable {
  /** The state after the last entry of the log, committed or not. */
  readonly #state: Replica;
  /** The CIB of that state, with this node's uncommitted results. */
  readonly #known: Cib;
  readonly #node: NodeName;

  constructor(state: Replica, known: Cib, node: NodeName) {
    this.#state = state;
    this.#known = known;
    this.#node = node;
  }

  /**
   * True if the log shows the resource active here and nowhere else, and no DC has ordered or
   * carried out its stop or migration.
   */
  has(resource: ResourceId): boolean {
    const { cib, nodes, decisions, transition } = this.#state;
    const others = [...nodes.keys()].filter((node) => node !== this.#node);
    if (others.some((node) => mayRun(lastOperation(cib, node, resource)))) return false;
    if (!runsHere(lastOperation(cib, this.#node, resource))) return false;
    const decision = decisions.get(resource)?.at(-1);
    if (decision?.transition === transition && decision.reason.to !== this.#node) return false;
    const last = lastOperation(this.#known, this.#node, resource)!;
    return runsHere(last) || isOwnStop(last);
  }
}

/** Returns the resource's newest history entry that is not from a recurring operation. */
function lastOperation(cib: Cib, node: NodeName, resource: ResourceId): XmlElement | undefined {
  const state = nodeState(cib, node);
  const all = state === null ? [] : historyOf(state);
  const entries = all.find((history) => attribute(history, "id") === resource)?.children ?? [];
  const callId = (entry: XmlElement): number => Number(attribute(entry, "call-id"));
  return entries
    .filter((entry) => attribute(entry, "interval") === "0")
    .toSorted((a, b) => callId(a) - callId(b))
    .at(-1);
}

/** A failed resource counts as active until it has been stopped. */
function mayRun(last: XmlElement | undefined): boolean {
  if (last === undefined) return false;
  const [task, rc] = [attribute(last, "operation"), attribute(last, "rc-code")];
  if (task === "stop") return rc !== "0";
  return task !== "monitor" || !INACTIVE.has(rc);
}

function runsHere(last: XmlElement | undefined): boolean {
  const task = last === undefined ? null : attribute(last, "operation");
  return mayRun(last) && task !== "stop" && task !== "migrate_to";
}

function isOwnStop(last: XmlElement): boolean {
  return !mayRun(last) && isRestartStep({ transitionKey: attribute(last, "transition-key") ?? "" });
}
