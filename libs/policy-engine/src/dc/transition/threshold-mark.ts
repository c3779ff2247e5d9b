/** Tells an executor that a monitor's next failure would ban its resource. Source: ADR 0036. */
import { type Cib, effectiveMeta, parseScore, readMeta } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { AT_THRESHOLD_META, type Operation, watchesKernelObject } from "@quorate/executor";
import { configuredId, nodeState, transientAttributes } from "@quorate/replica";

export function withThresholdMark(operation: Operation, cib: Cib, node: NodeName): Operation {
  if (!watchesKernelObject(operation)) return operation;
  const { resource, meta } = operation;
  const text = effectiveMeta(cib, configuredId(resource), "migration-threshold");
  const threshold = readMeta("migration-threshold", text);
  const state = nodeState(cib, node);
  const count = (state === null ? [] : [...transientAttributes(state)])
    .filter(([name]) => name.startsWith(`fail-count-${resource}#`))
    .reduce((sum, [, value]) => sum + parseScore(value), 0);
  if (threshold === 0 || count + 1 < threshold) return operation;
  return { ...operation, meta: { ...meta, [AT_THRESHOLD_META]: "true" } };
}
