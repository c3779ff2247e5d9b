/**
 * Checks whether a recorded operation ran with the currently configured parameters (see
 * libs/scheduler/rules/1-state.md G4, G5).
 */
import { operationDigest } from "@quorate/ocf";
import { type Cluster, nodeContext } from "../../model/cluster.ts";
import type { OperationOptions } from "../../model/resource-definition-types.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { isFenceDevice } from "../../model/resource.ts";
import { type HistoryEntry, isProbe } from "./history-entry.ts";
import { operationOptions, optionsKey, resourceParameters } from "../operations.ts";

export type DigestVerdict = "same" | "changed" | "restart" | "unknown";

/**
 * Compares a history entry's parameter digests with the current parameters. A sanitized CIB lacks
 * the secret parameters listed in `op-secure-params`, so a match of the digest without secrets is
 * accepted too, unless `withSecrets` is true. As in Pacemaker, callers set `withSecrets` when they
 * check whether a failure is still relevant.
 */
export function compareDigests(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  entry: HistoryEntry,
  withSecrets = false,
): DigestVerdict {
  const recorded = entry.element.attributes;
  if (
    recorded["op-restart-digest"] === undefined &&
    recorded["op-digest"] === cachedDigest(cluster, resource, entry)
  )
    return "same";
  const options = operationOptions(cluster, resource, entry.task, entry.intervalMs);
  const parameters = operationParameters(
    resourceParameters(cluster, resource, nodeContext(cluster, node)),
    options,
  );
  const present: Present = {
    parameters,
    options,
    recurringTimeoutMs: recurringTimeout(entry, options),
  };
  const verdict = compareRecorded(entry, present);
  if (verdict === "same" || withSecrets) return verdict;
  return matchesSecurely(resource, entry, present) ? "same" : verdict;
}

/** The parameters and options that the operation would run with now. */
interface Present {
  readonly parameters: Readonly<Record<string, string>>;
  readonly options: OperationOptions;
  readonly recurringTimeoutMs: number | null;
}

function compareRecorded(
  entry: HistoryEntry,
  { parameters, options, recurringTimeoutMs }: Present,
): DigestVerdict {
  const recorded = entry.element.attributes;
  const restart = recorded["op-restart-digest"];
  if (restart !== undefined) {
    const names = recorded["op-force-restart"];
    const only =
      names === undefined ? undefined : new Set(names.split(" ").filter((name) => name !== ""));
    const digest = operationDigest(
      parameters,
      only === undefined ? { recurringTimeoutMs } : { recurringTimeoutMs, only },
    );
    if (digest !== restart) return "restart";
  }
  if (recorded["op-digest"] === undefined) return "unknown";
  if (operationDigest(parameters, { recurringTimeoutMs }) === recorded["op-digest"]) return "same";
  return entry.intervalMs === 0 && options.parameters.size > 0 ? "restart" : "changed";
}

/** Returns the digest of an operation with the currently configured parameters. */
export function presentDigest(
  cluster: Cluster,
  resource: Resource,
  {
    task,
    intervalMs,
    node,
    ...selection
  }: {
    readonly task: string;
    readonly intervalMs: number;
    readonly node: Node | null;
    readonly only?: ReadonlySet<string>;
  },
): string {
  const options = operationOptions(cluster, resource, task, intervalMs);
  const parameters = operationParameters(
    resourceParameters(cluster, resource, nodeContext(cluster, node)),
    options,
  );
  return operationDigest(parameters, {
    recurringTimeoutMs: intervalMs > 0 ? options.timeoutMs : null,
    ...selection,
  });
}

/**
 * Returns the cached digest of the operation's configured parameters. Returns null if the
 * parameters have not been read yet or depend on the node.
 */
function cachedDigest(cluster: Cluster, resource: Resource, entry: HistoryEntry): string | null {
  const { parameters, digests } = resource.definition;
  if (parameters === null) return null;
  const key = optionsKey(entry.task, entry.intervalMs);
  let digest = digests.get(key);
  if (digest === undefined) {
    const options = operationOptions(cluster, resource, entry.task, entry.intervalMs);
    digests.set(
      key,
      (digest = operationDigest(operationParameters(parameters, options), {
        recurringTimeoutMs: recurringTimeout(entry, options),
      })),
    );
  }
  return digest;
}

/** Merges the parameters of the resource and the `<op>`. The resource's values take precedence. */
function operationParameters(
  own: ReadonlyMap<string, string>,
  { parameters }: OperationOptions,
): Readonly<Record<string, string>> {
  return Object.fromEntries([...parameters, ...own]);
}

/**
 * Returns the timeout of a recurring operation, because that timeout is part of the operation's
 * digest. Returns null for a non-recurring operation.
 */
function recurringTimeout(
  { intervalMs }: HistoryEntry,
  { timeoutMs }: OperationOptions,
): number | null {
  return intervalMs > 0 ? timeoutMs : null;
}

function matchesSecurely(
  resource: Resource,
  entry: HistoryEntry,
  { parameters, recurringTimeoutMs }: Present,
): boolean {
  const { "op-secure-digest": digest, "op-secure-params": hidden = "" } = entry.element.attributes;
  if (digest === undefined) return false;
  const names = new Set(hidden.split(" ").filter((name) => name !== ""));
  const old = featureSetBefore(entry.element.attributes["crm_feature_set"] ?? "", [3, 16, 0]);
  const kept = Object.entries(parameters).filter(([name]) => {
    if (names.has(name)) return false;
    return !(
      old &&
      isFenceDevice(resource) &&
      (name.startsWith("pcmk_") || name === "provides" || name === "stonith-timeout")
    );
  });
  return (
    operationDigest(Object.fromEntries(kept), {
      recurringTimeoutMs: old ? null : recurringTimeoutMs,
    }) === digest
  );
}

export function featureSetBefore(text: string, version: readonly number[]): boolean {
  const parts = text.split(".").map((part) => Number.parseInt(part, 10) || 0);
  for (let i = 0; i < version.length; i++) {
    const difference = (parts[i] ?? 0) - (version[i] ?? 0);
    if (difference !== 0) return difference < 0;
  }
  return false;
}

/** True for operations whose recorded parameters are compared with the configuration. */
export function isCompared(entry: HistoryEntry): boolean {
  return (
    entry.intervalMs > 0 ||
    isProbe(entry) ||
    ["start", "promote", "migrate_from"].includes(entry.task)
  );
}
