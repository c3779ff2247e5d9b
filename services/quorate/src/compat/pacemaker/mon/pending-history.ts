/** Describes a live cluster's operations in progress as Pacemaker's history entries do. */
import type { ResourceView } from "@quorate/status-view";
import type { HistoryOperation } from "./history.ts";

const TASKS: Readonly<Record<string, string>> = {
  Starting: "start",
  Stopping: "stop",
  Promoting: "promote",
  Demoting: "demote",
  Monitoring: "monitor",
};

const NO_RESULT = { call: -1, rc: 193, status: -1, atMs: null, execMs: "0", queueMs: "0" };

export interface PendingEntry {
  readonly resource: ResourceView;
  readonly operation: HistoryOperation;
}

export function pendingEntries(resources: readonly ResourceView[]): readonly PendingEntry[] {
  return resources.flatMap((resource): readonly PendingEntry[] => {
    const { id, agent, nodes, pendingTask, pendingNode: node, children } = resource;
    if (agent === null || pendingTask === null || node === undefined)
      return pendingEntries(children);
    const migration = nodes.includes(node) ? "migrate_to" : "migrate_from";
    const task = TASKS[pendingTask] ?? migration;
    const operation = {
      node,
      resource: id,
      agent: [agent.class, agent.provider, agent.type].filter((part) => part !== null).join(":"),
      key: `${id.replace(/:\d+$/, "")}_${task}_0`,
      task,
      intervalMs: 0,
      ...NO_RESULT,
    };
    return [{ resource, operation }];
  });
}
