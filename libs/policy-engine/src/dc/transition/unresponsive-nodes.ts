/**
 * Keeps the cluster working while the DC waits for unresponsive members. Source: decision
 * "Suspects".
 *
 * - No resource is placed on an unresponsive node unless it already runs there.
 * - Actions that need an unresponsive node are held back, together with the actions of all
 *   resources tied to them by constraints. No resource is stopped if its restart would be held
 *   back. An optional order after a held action is dropped.
 * - An executor that has not accepted this DC may still obey a start from the previous DC. The
 *   previous DC can only have started clone instances, and resources that the committed state
 *   showed as not running elsewhere. So this DC may start only uncloned resources that were
 *   running elsewhere, or that no DC can have sent to that node (absence-proof.ts).
 */
import { type Cib, attribute, child, makeElement, withChild } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Action, Graph } from "@quorate/transition";
import {
  type Replica,
  historyOf,
  isActive,
  isHealthy,
  nodeState,
  resourceIndex,
} from "@quorate/replica";
import { AbsenceProof } from "../../state-queries/absence-proof.ts";
import type { Indexed } from "../../state-queries/constrained-resources.ts";
import { exclusiveNodes } from "../../state-queries/exclusive-nodes.ts";
import { isSingle, topOf } from "../../state-queries/related-resources.ts";
import { queryUnsettled } from "../../state-queries/unsettled-configurations.ts";
import { type HeldPlan, holdBack } from "./hold-back.ts";

/**
 * The committed state at the moment when this DC first noticed that an executor had not accepted
 * its leadership.
 */
interface Baseline {
  readonly cib: Cib;
  readonly members: readonly NodeName[];
}

const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_to", "migrate_from"]);

const clonedSinceSettled = queryUnsettled(clonedInAny);

export class UnresponsiveNodes {
  readonly #replica: Replica;
  readonly #unclaimed = new Map<NodeName, Baseline>();
  #nodes: readonly NodeName[] = [];

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  has(node: NodeName): boolean {
    return this.#nodes.includes(node);
  }

  /**
   * Sets the unresponsive members that the DC is waiting for. Returns the reason for a new
   * scheduler run, or null if no run is needed.
   */
  update(nodes: readonly NodeName[]): string | null {
    const added = nodes.find((node) => !this.has(node));
    const removed = this.#nodes.find((node) => !nodes.includes(node));
    this.#nodes = nodes;
    if (added !== undefined) return `${added} does not respond`;
    return removed === undefined ? null : `${removed} responds again`;
  }

  /**
   * Sets the members whose executors have not yet accepted this DC's leadership. Call after every
   * step.
   */
  noteUnclaimed(nodes: readonly NodeName[]): void {
    for (const node of this.#unclaimed.keys())
      if (!nodes.includes(node)) this.#unclaimed.delete(node);
    const added = nodes.filter((node) => !this.#unclaimed.has(node));
    if (added.length === 0) return;
    const { cib, nodes: records } = this.#replica;
    const members = [...records.keys()].filter((node) => records.get(node)?.condition === "member");
    for (const node of added) this.#unclaimed.set(node, { cib, members });
  }

  /**
   * Returns the scheduler's input, with one ban for each unresponsive node. It names the resources
   * that the node could get, and does not already run.
   */
  withBans(cib: Cib): Cib {
    if (this.#nodes.length === 0) return cib;
    const configuration = child(cib.root, "configuration");
    const constraints = configuration === null ? null : child(configuration, "constraints");
    if (configuration === null || constraints === null) return cib;
    const replica = this.#replica;
    const { source, primitivesOf } = resourceIndex(replica);
    const exclusive = exclusiveNodes(replica);
    const movable = source.children
      .map((element) => attribute(element, "id") ?? "")
      .filter((top) => isSingle(replica, top))
      .map((top) => ({ top, nodes: exclusive.get(primitivesOf.get(top)?.[0] ?? "") }));
    const bans = this.#nodes.flatMap((node) => {
      const active = historyAt(cib, node).filter(isActive);
      const staying = new Set(active.map((history) => topOf(replica, idOf(history))));
      const references = movable
        .filter(({ top, nodes }) => !staying.has(top) && nodes?.has(node) !== false)
        .map(({ top }) => makeElement("resource_ref", { id: top }));
      if (references.length === 0) return [];
      const id = `quorate-${node}-does-not-respond`;
      const set = makeElement("resource_set", { id: `${id}-set` }, references);
      return [makeElement("rsc_location", { id, node, score: "-INFINITY" }, [set])];
    });
    const more = { ...constraints, children: [...constraints.children, ...bans] };
    return { ...cib, root: withChild(cib.root, withChild(configuration, more)) };
  }

  /** Returns the part of a plan that can be carried out safely without the unresponsive nodes. */
  restrict(graph: Graph): HeldPlan {
    if (this.#nodes.length === 0) return { graph, held: new Set() };
    const replica = this.#replica;
    const operations = graph.actions.filter(({ kind }) => kind === "rsc");
    const needNode = operations.filter(({ node }) => node !== null && this.has(node));
    const blocked = [
      ...needNode.filter((action) => !isPassive(action)),
      ...this.#unsafeStarts(operations),
    ];
    const resources = blocked.flatMap(({ resource }) => resource ?? []);
    return holdBack(graph, { resources, actions: needNode, followers: "overtake" }, replica);
  }

  #unsafeStarts(operations: readonly Action[]): readonly Action[] {
    const unclaimed = [...this.#unclaimed].filter(([node]) => this.has(node));
    const starts = operations.filter(
      ({ task, agent }) => ACTIVATING.has(task) && agent?.class !== "stonith",
    );
    if (unclaimed.length === 0 || starts.length === 0) return [];
    const known = unclaimed.map(([node, since]) => ({ node, ran: this.#runningElsewhere(since) }));
    const absence = new AbsenceProof(this.#replica);
    // While one instance ran, the previous DC may have started or promoted another. That command
    // outlasts the removal of the clone
    const cloned = clonedSinceSettled(this.#replica);
    if (cloned === null) return starts;
    const isSafe = (resource: ResourceId): boolean =>
      isSingle(this.#replica, topOf(this.#replica, resource)) &&
      !cloned.has(resource) &&
      known.every(({ node, ran }) => ran.has(resource) || absence.covers(resource, node));
    return starts.filter(({ resource }) => resource === null || !isSafe(resource));
  }

  #runningElsewhere({ cib, members }: Baseline): ReadonlySet<ResourceId> {
    const others = members.filter((node) => !this.has(node));
    return new Set(others.flatMap((node) => historyAt(cib, node).filter(isHealthy).map(idOf)));
  }
}

function clonedInAny(_replica: Replica, earlier: Iterable<Indexed>): ReadonlySet<ResourceId> {
  const cloned = new Set<ResourceId>();
  for (const configuration of earlier)
    for (const [id, top] of resourceIndex(configuration).topOf)
      if (!isSingle(configuration, top)) cloned.add(id);
  return cloned;
}

/**
 * True if the rest of the plan stays valid when this action is skipped. A probe cannot be skipped:
 * the plan assumes its result.
 */
function isPassive({ task, intervalMs }: Action): boolean {
  return task === "cancel" || (task === "monitor" && intervalMs > 0);
}

function historyAt(cib: Cib, node: NodeName): ReturnType<typeof historyOf> {
  const state = nodeState(cib, node);
  return state === null ? [] : historyOf(state);
}

function idOf(history: ReturnType<typeof historyOf>[number]): ResourceId {
  return attribute(history, "id") ?? "";
}
