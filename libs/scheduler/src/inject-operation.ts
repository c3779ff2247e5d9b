/**
 * Injects a simulated operation result into the status section, as an executor and the DC would
 * write it, including the fail count of a failure. Used by `quorate simulate`. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  descendants,
  failCountAfter,
  makeCib,
  makeElement,
  readNvpairs,
  withAttributes,
  withChild,
  withSection,
} from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import { findNode } from "./model/find-node.ts";
import { presentDigest } from "./read/history/digests.ts";
import { hasPlainFailCounts } from "./read/history/fail-counts.ts";
import { readCluster } from "./read/history/read-cluster.ts";
import { didYouMean } from "./why/did-you-mean.ts";

export interface PretendedResult {
  /**
   * The resource id. For an anonymous clone, the instance number is optional and may have any
   * value.
   */
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly node: string;
  /** OCF exit code. */
  readonly rc: number;
}

export interface Injected {
  readonly cib: Cib;
  /** The node attributes that the injection changed. */
  readonly attributes: readonly {
    readonly node: string;
    readonly name: string;
    readonly value: string;
  }[];
}

const SIMULATED_DC_ID = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

/** Probe exit codes that are not failures: running, not running, and running promoted. */
const PROBE_FINDINGS: ReadonlySet<number> = new Set([0, 7, 8]);

function namesIn({ root }: Cib, section: "nodes" | "resources"): string[] {
  const elements = descendants(child(child(root, "configuration") ?? root, section) ?? root);
  return [...elements].flatMap((one) =>
    ["node", "primitive"].includes(one.name)
      ? (attribute(one, "uname") ?? attribute(one, "id") ?? [])
      : [],
  );
}

/**
 * Injects `result` at wall-clock time `nowMs`. Returns an error if the node or resource is unknown.
 */
export function injectOperation(
  cib: Cib,
  result: PretendedResult,
  nowMs: number,
): Result<Injected, string> {
  const state = findNodeState(cib.root, result.node);
  if (state === null)
    return err(
      `the CIB has no node ${result.node}${didYouMean(result.node, namesIn(cib, "nodes"))}`,
    );
  const history = findHistory(cib.root, state, result.resource);
  if (history === null)
    return err(
      `the CIB has no resource ${result.resource}${didYouMean(result.resource, namesIn(cib, "resources"))}`,
    );
  const probe = result.task === "monitor" && result.intervalMs === 0;
  const failed = probe ? !PROBE_FINDINGS.has(result.rc) : result.rc !== 0;
  const entries = entryIds(history, result, failed);
  const digest = digestOf(cib, result, nowMs);
  const filled = entries.reduce(
    (list, id) => withChild(list, operationEntry(history, result, { id, probe, nowMs, digest })),
    history,
  );
  const counted =
    failed && !probe
      ? withFailCount(cib, state, { resource: attribute(history, "id") ?? "", result, nowMs })
      : { state, attributes: [] };
  return ok({
    cib: makeCib(withNodeState(cib.root, withHistory(counted.state, filled))),
    attributes: counted.attributes,
  });
}

/**
 * Returns the ids of the history entries to write. A failure also gets a `_last_failure_0` entry,
 * because a later success overwrites the entry for the last operation.
 */
function entryIds(
  history: XmlElement,
  { task, intervalMs }: PretendedResult,
  failed: boolean,
): string[] {
  const id = attribute(history, "id") ?? "";
  const own = intervalMs > 0 ? `${id}_${task}_${intervalMs}` : `${id}_last_0`;
  if (!failed) return [own];
  return intervalMs > 0 ? [`${id}_last_failure_0`] : [own, `${id}_last_failure_0`];
}

interface Entry {
  readonly id: string;
  readonly probe: boolean;
  readonly nowMs: number;
  readonly digest: string | null;
}

function operationEntry(
  history: XmlElement,
  { task, intervalMs, rc }: PretendedResult,
  { id, probe, nowMs, digest }: Entry,
): XmlElement {
  const key = `${attribute(history, "id") ?? ""}_${task}_${intervalMs}`;
  const callId =
    1 +
    Math.max(
      0,
      ...history.children
        .filter((entry) => attribute(entry, "id") !== id)
        .map((entry) => Number(attribute(entry, "call-id")) || 0),
    );
  const target = probe && PROBE_FINDINGS.has(rc) ? rc : 0;
  return makeElement("lrm_rsc_op", {
    id,
    operation_key: key,
    operation: task,
    interval: String(intervalMs),
    "call-id": String(callId),
    "rc-code": String(rc),
    "op-status": "0",
    "transition-key": `${callId}:-1:${target}:${SIMULATED_DC_ID}`,
    "transition-magic": `0:${rc};${callId}:-1:${target}:${SIMULATED_DC_ID}`,
    "exit-reason": "simulated",
    "last-rc-change": seconds(nowMs),
    "exec-time": "0",
    "queue-time": "0",
    ...(digest === null ? {} : { "op-digest": digest }),
  });
}

/** Returns the digest of the currently configured parameters, or null for an unknown resource. */
function digestOf(
  cib: Cib,
  { resource, task, intervalMs, node }: PretendedResult,
  nowMs: number,
): string | null {
  const { cluster } = readCluster(cib, nowMs);
  const plain = resource.replace(/:\d+$/, "");
  const found = cluster.allResources.find(
    ({ kind, id, configId }) => kind === "primitive" && (id === resource || configId === plain),
  );
  return found === undefined
    ? null
    : presentDigest(cluster, found, { task, intervalMs, node: findNode(cluster, node) });
}

/**
 * Returns the node's `node_state` element. Returns an empty element if the node is configured but
 * has no status entry, and null if the node does not exist.
 */
function findNodeState(root: XmlElement, name: string): XmlElement | null {
  const status = child(root, "status");
  const known = status?.children.find(
    (state) => state.name === "node_state" && attribute(state, "uname") === name,
  );
  if (known !== undefined) return known;
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  const node = nodes?.children.find(
    (one) => one.name === "node" && (attribute(one, "uname") ?? attribute(one, "id")) === name,
  );
  const id = node === undefined ? null : attribute(node, "id");
  return id === null ? null : makeElement("node_state", { id, uname: name });
}

/**
 * Returns the resource's history on the node. Returns an empty history if the resource was never
 * probed there, and null if the resource does not exist.
 */
function findHistory(root: XmlElement, state: XmlElement, resource: string): XmlElement | null {
  const plain = resource.replace(/:\d+$/, "");
  const list = child(child(state, "lrm") ?? state, "lrm_resources");
  const entryOf = (id: string): XmlElement | undefined =>
    list?.children.find((one) => attribute(one, "id") === id);
  const found = entryOf(resource) ?? entryOf(plain);
  if (found !== undefined) return found;
  const resources = child(child(root, "configuration") ?? root, "resources") ?? root;
  const primitive = [...descendants(resources)].find(
    (one) => one.name === "primitive" && attribute(one, "id") === plain,
  );
  if (primitive === undefined) return null;
  const { class: standard = "", provider, type = "" } = primitive.attributes;
  return makeElement("lrm_resource", {
    id: plain,
    class: standard,
    ...(provider === undefined ? {} : { provider }),
    type,
  });
}

interface Failure {
  /** The resource id as it appears in the node's history. */
  readonly resource: string;
  readonly result: PretendedResult;
  readonly nowMs: number;
}

function withFailCount(
  cib: Cib,
  state: XmlElement,
  { resource, result, nowMs }: Failure,
): { readonly state: XmlElement; readonly attributes: Injected["attributes"] } {
  const id = attribute(state, "id") ?? "";
  const transient =
    child(state, "transient_attributes") ?? makeElement("transient_attributes", { id });
  const set =
    child(transient, "instance_attributes") ??
    makeElement("instance_attributes", { id: `status-${id}` });
  const { task, intervalMs, node } = result;
  const name = hasPlainFailCounts(cib.root) ? resource : `${resource}#${task}_${intervalMs}`;
  const count = failCountAfter(cib, task, readNvpairs(set).get(`fail-count-${name}`) ?? null);
  const values = [
    [`fail-count-${name}`, count],
    [`last-failure-${name}`, seconds(nowMs)],
  ] as const;
  const changed = values.reduce((pairs, [key, value]) => withPair(pairs, id, { key, value }), set);
  return {
    state: withSection(state, withSection(transient, changed)),
    attributes: values.map(([key, value]) => ({ node, name: key, value })),
  };
}

function withPair(
  set: XmlElement,
  nodeId: string,
  { key, value }: { readonly key: string; readonly value: string },
): XmlElement {
  const known = set.children.find((pair) => attribute(pair, "name") === key);
  const pair =
    known === undefined
      ? makeElement("nvpair", {
          id: `status-${nodeId}-${key.replaceAll(/[^\w.-]/g, ".")}`,
          name: key,
          value,
        })
      : withAttributes(known, { value });
  return known === undefined
    ? withChild(set, pair)
    : { ...set, children: set.children.map((one) => (one === known ? pair : one)) };
}

function withHistory(state: XmlElement, history: XmlElement): XmlElement {
  const lrm = child(state, "lrm") ?? makeElement("lrm", { id: attribute(state, "id") ?? "" });
  const list = child(lrm, "lrm_resources") ?? makeElement("lrm_resources");
  return withSection(state, withSection(lrm, withChild(list, history)));
}

function withNodeState(root: XmlElement, state: XmlElement): XmlElement {
  return withSection(root, withChild(child(root, "status") ?? makeElement("status"), state));
}

function seconds(ms: number): string {
  return String(Math.floor(ms / 1000));
}
