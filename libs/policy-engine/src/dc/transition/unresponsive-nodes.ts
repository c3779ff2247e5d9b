/**
 * Keeps the cluster working while the DC waits for unresponsive members. Source: decision
 * "Suspects".
 *
 * - No resource is placed on an unresponsive node unless it already runs there.
 * - Actions that need an unresponsive node are held back, together with the actions of all
 *   resources tied to them by constraints. No resource is stopped if its restart would be held
 *   back.
 * - An executor that has not accepted this DC may still obey a start from the previous DC. The
 *   previous DC can only have started resources that the committed state showed as not running
 *   elsewhere. So this DC may start only resources that were running elsewhere.
 */
import { type Cib, attribute, child, makeElement, withChild } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Action, type Graph, withoutActions } from "@quorate/transition";
import {
  type Replica,
  historyOf,
  isActive,
  isHealthy,
  nodeState,
  resourceIndex,
} from "@quorate/replica";
import { tiedTo, topOf } from "../../state-queries/related-resources.ts";

/**
 * The committed state at the moment when this DC first noticed that an executor had not accepted
 * its leadership.
 */
interface Baseline {
  readonly cib: Cib;
  readonly members: readonly NodeName[];
}

export interface HeldPlan {
  readonly graph: Graph;
  /**
   * Top-level resources that get no actions until the unresponsive nodes respond or are declared
   * lost.
   */
  readonly held: ReadonlySet<ResourceId>;
}

const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_to", "migrate_from"]);
const MOVABLE: ReadonlySet<string> = new Set(["primitive", "group"]);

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
   * Returns the scheduler's input, with bans that keep each unresponsive node from getting
   * resources that it does not already run.
   */
  withBans(cib: Cib): Cib {
    if (this.#nodes.length === 0) return cib;
    const configuration = child(cib.root, "configuration");
    const constraints = configuration === null ? null : child(configuration, "constraints");
    if (configuration === null || constraints === null) return cib;
    const movable = resourceIndex(this.#replica)
      .source.children.filter(({ name }) => MOVABLE.has(name))
      .map((element) => attribute(element, "id") ?? "");
    const bans = this.#nodes.flatMap((node) => {
      const active = historyAt(cib, node).filter(isActive);
      const staying = new Set(active.map((history) => topOf(this.#replica, idOf(history))));
      return movable
        .filter((rsc) => !staying.has(rsc))
        .map((rsc) => {
          const id = `quorate-${node}-does-not-respond-${rsc}`;
          return makeElement("rsc_location", { id, rsc, node, score: "-INFINITY" });
        });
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
    const held = tiedTo(
      replica,
      blocked.flatMap(({ resource }) => resource ?? []),
    );
    const ofHeld = graph.actions.filter(
      ({ resource }) => resource !== null && held.has(topOf(replica, resource)),
    );
    const left = new Set([...needNode, ...ofHeld].map(({ id }) => id));
    return { graph: withoutActions(graph, left), held };
  }

  #unsafeStarts(operations: readonly Action[]): readonly Action[] {
    const baselines = this.#nodes.flatMap((node) => this.#unclaimed.get(node) ?? []);
    const starts = operations.filter(
      ({ task, agent }) => ACTIVATING.has(task) && agent?.class !== "stonith",
    );
    if (baselines.length === 0 || starts.length === 0) return [];
    const running = baselines.map((baseline) => this.#runningElsewhere(baseline));
    const { elementOf } = resourceIndex(this.#replica);
    const isSafe = (resource: ResourceId): boolean =>
      // Clones are never safe: while one instance runs, the previous DC may have started or
      // promoted another instance
      MOVABLE.has(elementOf.get(topOf(this.#replica, resource))?.name ?? "") &&
      running.every((resources) => resources.has(resource));
    return starts.filter(({ resource }) => resource === null || !isSafe(resource));
  }

  #runningElsewhere({ cib, members }: Baseline): ReadonlySet<ResourceId> {
    const others = members.filter((node) => !this.has(node));
    return new Set(others.flatMap((node) => historyAt(cib, node).filter(isHealthy).map(idOf)));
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
