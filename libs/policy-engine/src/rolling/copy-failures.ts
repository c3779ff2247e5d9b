/** Reads the failures of one primitive from its fail counts, without a run of the scheduler. */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Replica, configuredId, nodeState, transientAttributes } from "@quorate/replica";
import type { Failure } from "./cluster-survey.ts";

interface CopyFailure extends Failure {
  readonly node: NodeName;
  readonly task: string;
}

const FAIL_COUNT = /^fail-count-((.+)#(.+)_\d+)$/;

export function copyFailures(
  { cib, nodes }: Replica,
  primitive: ResourceId,
): readonly CopyFailure[] {
  return [...nodes.keys()].flatMap((node) => {
    const state = nodeState(cib, node);
    const values = state === null ? new Map<string, string>() : transientAttributes(state);
    return [...values].flatMap(([name, count]) => {
      const [, operation, resource = "", task = ""] = FAIL_COUNT.exec(name) ?? [];
      if (configuredId(resource) !== primitive || count === "0") return [];
      const key = `${node} ${operation} ${count} ${values.get(`last-failure-${operation}`)}`;
      return { key, node, task, text: `${task} of ${primitive} failed on ${node}` };
    });
  });
}
