/**
 * Carries post-notifications of clones with `notify` over to the next transition. An aborted
 * transition must not drop these notifications: a database replica that misses a promotion would
 * follow no primary.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { Action, ActionId, Graph } from "@quorate/transition";
import type { OpenOperation } from "./in-flight-operations.ts";
import type { Reconciled } from "./adopt-running-operations.ts";
import type { Replica } from "@quorate/replica";
import { tiedTo, topOf } from "../../resource-state/related-resources.ts";

interface PendingChange {
  readonly clone: ResourceId;
  /** The operation that the notifications are about: start, stop, promote or demote. */
  readonly change: string;
  /** The nodes on which that operation has run or is running. */
  readonly nodes: readonly NodeName[];
  /** The unsent notify actions, as originally planned. */
  readonly notifications: readonly Action[];
}

/** The final state of a transition that has ended. */
export interface EndedRun {
  readonly graph: Graph;
  /** True if the action was started and has not failed. */
  hasBegun(id: ActionId): boolean;
}

export class PendingNotifications {
  readonly #replica: Replica;
  #pending: readonly PendingChange[] = [];
  /** The carried-over notifications in the current transition, by action id. */
  #sent: ReadonlyMap<ActionId, PendingChange> = new Map();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  forget(): void {
    this.#pending = [];
    this.#sent = new Map();
  }

  /** Saves the post-notifications that the transition did not send. */
  onEnd(run: EndedRun): void {
    const { actions } = run.graph;
    const late = actions.filter(
      (action) => isNotification(action, "post") && !run.hasBegun(action.id),
    );
    const again = [...new Set(this.#sent.values())].map((pending) => ({
      ...pending,
      notifications: late.filter(({ id }) => this.#sent.get(id) === pending),
    }));
    const begun = actions.filter(({ id, kind }) => kind === "rsc" && run.hasBegun(id));
    const fresh = new Map<string, PendingChange>();
    for (const notification of late.filter(({ id }) => !this.#sent.has(id))) {
      const clone = topOf(this.#replica, notification.resource!);
      const change = changeOf(notification);
      const key = `${clone} ${change}`;
      const known = fresh.get(key) ?? {
        clone,
        change,
        nodes: begun.flatMap((one) => (this.#isOf({ clone, change }, one) ? [one.node!] : [])),
        notifications: [],
      };
      fresh.set(key, { ...known, notifications: [...known.notifications, notification] });
    }
    const left = [...again, ...fresh.values()];
    this.#pending = [
      ...this.#pending,
      ...left.filter(({ nodes, notifications }) => nodes.length > 0 && notifications.length > 0),
    ];
    this.#sent = new Map();
  }

  /** Drops the pending notifications about an operation that failed. */
  onFailure(node: NodeName, { operation }: OperationResult): void {
    this.#pending = this.#pending
      .map((one) =>
        this.#isOf(one, operation) ? { ...one, nodes: one.nodes.filter((it) => it !== node) } : one,
      )
      .filter(({ nodes }) => nodes.length > 0);
  }

  /**
   * Adds the pending notifications to a new transition. Actions related to a clone wait for that
   * clone's notifications.
   */
  addTo({ graph, adopted, left }: Reconciled): Graph {
    const isAmong = (one: PendingChange, open: Iterable<OpenOperation>): boolean =>
      [...open].some(
        ({ node, operation }) => this.#isOf(one, operation) && one.nodes.includes(node),
      );
    // If the new transition takes over a running operation, its graph already has that operation's
    // notifications, so drop the saved copies
    const continued = this.#pending.filter((one) => isAmong(one, adopted.values()));
    const mine = this.#pending.filter((one) => !continued.includes(one));
    this.#pending = mine.filter((one) => isAmong(one, left));
    const members = new Set(this.#replica.view.members.map(({ node }) => node));
    const due = mine.filter(
      (one) => !this.#pending.includes(one) && one.nodes.every((node) => members.has(node)),
    );
    const actions = graph.actions.map((action) => this.#asPlanned(action, graph, continued));
    const sent = new Map<ActionId, PendingChange>();
    for (const one of due) {
      const tied = tiedTo(this.#replica, [one.clone]);
      const first = actions.length;
      const notifications = one.notifications
        .filter(({ node }) => node !== null && members.has(node))
        .map((action, at) => ({ ...action, id: first + at, after: [] }));
      for (const { id } of notifications) sent.set(id, one);
      const ids = notifications.map(({ id }) => id);
      for (const [at, action] of actions.entries()) {
        const waits = action.resource !== null && tied.has(topOf(this.#replica, action.resource));
        if (waits) actions[at] = { ...action, after: [...action.after, ...ids] };
      }
      actions.push(...notifications);
    }
    this.#sent = sent;
    return { ...graph, actions };
  }

  /**
   * The new graph does not know of the instances that finished before the transition ended. If it
   * completes the original change, its post-notification gets the original content.
   */
  #asPlanned(action: Action, graph: Graph, continued: readonly PendingChange[]): Action {
    if (continued.length === 0 || !isNotification(action, "post")) return action;
    const about = { resource: action.resource, task: changeOf(action) };
    const one = continued.find((pending) => this.#isOf(pending, about));
    const saved = one?.notifications.find(
      ({ node, resource }) => node === action.node && resource === action.resource,
    );
    if (one === undefined || saved === undefined) return action;
    const changes = graph.actions.filter((other) => other.kind === "rsc" && this.#isOf(one, other));
    const nodes = new Set([...one.nodes, ...changes.map(({ node }) => node)]);
    const planned = new Set(saved.meta[`notify_${one.change}_uname`]?.split(" "));
    const isSame = nodes.size === planned.size && [...planned].every((node) => nodes.has(node));
    return isSame ? { ...action, meta: saved.meta } : action;
  }

  #isOf(
    { clone, change }: Pick<PendingChange, "clone" | "change">,
    { resource, task }: Pick<Action, "resource" | "task">,
  ): boolean {
    return task === change && resource !== null && topOf(this.#replica, resource) === clone;
  }
}

/**
 * Removes the pre-notifications for operations that are already running, because an agent would
 * take such a notification as the announcement of another operation.
 */
export function withoutLateNotices(
  { graph, adopted }: Pick<Reconciled, "graph" | "adopted">,
  replica: Replica,
): Graph {
  if (adopted.size === 0) return graph;
  const isLate = (notice: Action): boolean => {
    if (!isNotification(notice, "pre")) return false;
    const clone = topOf(replica, notice.resource!);
    const changes = graph.actions.filter(
      ({ kind, task, resource }) =>
        kind === "rsc" && task === changeOf(notice) && topOf(replica, resource!) === clone,
    );
    return changes.length > 0 && changes.every(({ id }) => adopted.has(id));
  };
  const actions = graph.actions.map((action): Action =>
    isLate(action) ? { ...action, kind: "pseudo" } : action,
  );
  return { ...graph, actions };
}

function isNotification({ kind, task, meta }: Action, when: "pre" | "post"): boolean {
  return kind === "rsc" && task === "notify" && meta["notify_type"] === when;
}

function changeOf({ meta }: Action): string {
  return meta["notify_operation"] ?? "";
}
