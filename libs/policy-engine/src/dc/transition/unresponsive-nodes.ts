/**
 * Keeps the cluster working while the DC waits for unresponsive members. Source: decision
 * "Suspects".
 *
 * - No resource is placed on an unresponsive node unless it already runs there.
 * - Actions that need an unresponsive node are held back, together with the actions of all
 *   resources tied to them by constraints. No resource is stopped if its restart would be held
 *   back. An optional order after a held action is dropped.
 * - A dependent does not start if an earlier DC may be stopping its primary on such a node.

 */
import { type Cib, attribute, child, configurationOf, makeElement, withChild } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { gainOf, usesOf } from "@quorate/interlock";
import type { Action, Graph } from "@quorate/transition";
import {
  type Replica,
  configuredId,
  historyOf,
  holdersOf,
  isActive,
  nodeState,
  resourceIndex,
} from "@quorate/replica";
import { isOperation } from "../../io/action-to-operation.ts";
import { exclusiveNodes } from "../../resource-state/exclusive-nodes.ts";
import { isSingle, topOf } from "../../resource-state/related-resources.ts";
import { type HeldPlan, holdBack } from "./hold-back.ts";

export class UnresponsiveNodes {
  readonly #replica: Replica;
  #nodes: readonly NodeName[] = [];
  #unclaimed: readonly NodeName[] = [];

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
  update(nodes: readonly NodeName[], unclaimed: readonly NodeName[] = []): string | null {
    const added = nodes.find((node) => !this.has(node));
    const removed = this.#nodes.find((node) => !nodes.includes(node));
    this.#nodes = nodes;
    this.#unclaimed = unclaimed.filter((node) => this.has(node));
    if (added !== undefined) return `${added} does not respond`;
    return removed === undefined ? null : `${removed} responds again`;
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
      ...this.#startsNeedingUnclaimedNodes(graph),
    ];
    const resources = blocked.flatMap(({ resource }) => resource ?? []);
    return holdBack(graph, { resources, actions: needNode, followers: "overtake" }, replica);
  }

  /** A stop is logged only when it ends, so an unclaimed executor may be running one. */
  #startsNeedingUnclaimedNodes({ actions }: Graph): readonly Action[] {
    const { cib, ledger } = this.#replica;
    const uses = this.#unclaimed
      .flatMap((node) => historyAt(cib, node).filter(isActive))
      .map((history) => configuredId(idOf(history)))
      .filter((id) => holdersOf(ledger, id).every(({ node }) => this.#unclaimed.includes(node)))
      .flatMap((id) => usesOf(configurationOf(cib.root), id))
      .filter(({ alternatives }) => alternatives.length === 0);
    const gains = new Set(
      uses.flatMap(({ users, userRole }) => users.map((id) => `${id} ${userRole}`)),
    );
    return actions
      .filter(isOperation)
      .filter((one) => gains.has(`${configuredId(one.resource)} ${gainOf(one)?.role}`));
  }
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
