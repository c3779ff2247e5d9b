/**
 * Notices that a disk has died under a PVFS2 server, and that no node could read it. The server may
 * have acknowledged writes that the disk refused, so it must not start until a person has decided.
 *
 * A failure of a running server, or of one of its providers, opens a suspicion. That ends when the
 * server runs again, or all its file systems do. It becomes the fault `dead` if no other node can
 * read the disk before. Both are lines of the document that has the server's other faults
 * (libs/pvfs2), so they outlast fencings, cleanups and restarts.
 */
import {
  type XmlElement,
  child,
  configurationOf,
  descendants,
  memoized,
  providersOf,
} from "@quorate/cib";
import { type NodeName, RETRY_LEVEL, type ResourceId } from "@quorate/core";
import {
  LAST_NODE_META,
  type OperationResult,
  isFailure,
  isProbe,
  startFailureOf,
} from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { hasFailCount } from "./failed-monitors.ts";
import type { Replica } from "./replica.ts";
import { isActiveOn, isStartedOn, lastCallOf } from "./resource-activity.ts";
import { configuredId } from "./resource-index.ts";
import { nodeState, resourceHistory } from "./status-section.ts";

interface Suspicion {
  /** The server's node comes first, and then those on which a provider has failed to start. */
  readonly nodes: readonly NodeName[];
  /** The resources that have failed on the server's node, and have not run there since. */
  readonly failed: readonly ResourceId[];
  /** The file systems that have failed to start, and the providers that have found no disk. */
  readonly unreadable: readonly ResourceId[];
  /** The file systems that have run since. */
  readonly mounted: readonly ResourceId[];
}

type Verdict = Suspicion | "dead" | null;

interface Server {
  readonly id: ResourceId;
  readonly fileSystems: readonly ResourceId[];
}

interface Step {
  /** Its CIB lacks this result, unless a claim has brought it before its report. */
  readonly replica: Replica;
  readonly server: Server;
  readonly node: NodeName;
  readonly result: OperationResult;
}

const DOCUMENT = "storage-spaces";
const DEAD_LINE = /^fault\/(\S+) dead$/gm;
const FILE_SYSTEM_TYPE = /^Filesystem|\.mount$/;

/** Returns the servers that may not start. */
export function serversOfDeadDisks({
  documents,
}: Pick<Replica, "documents">): readonly ResourceId[] {
  const text = documents.get(DOCUMENT)?.text ?? "";
  return [...text.matchAll(DEAD_LINE)].map(([, server = ""]) => server);
}

/**
 * Call before a reported result is recorded, even if a claim has brought newer ones. A claim lacks
 * the failed monitor of a resource that has since been stopped, as it is without quorum.
 */
export function noteDeadDisks(replica: Replica, node: NodeName, result: OperationResult): void {
  if (replica.featureLevel < RETRY_LEVEL || result.status === "cancelled") return;
  const old = replica.documents.get(DOCUMENT)?.text ?? "";
  if (!isFailure(result) && !old.includes("suspect/")) return;
  const servers = serversByPart(configurationOf(replica.cib.root));
  let text = old;
  for (const server of servers.get(configuredId(result.operation.resource)) ?? [])
    text = textAfter(text, { replica, server, node, result });
  if (text !== old) replica.documents.set(DOCUMENT, { version: replica.applied, text });
}

/** Call before the history of a claim replaces the stored one, most of which it repeats. */
export function noteDeadDisksInHistory(
  replica: Replica,
  node: NodeName,
  history: readonly OperationResult[],
): void {
  for (const result of history.toSorted((a, b) => a.callId - b.callId)) {
    const known = resourceHistory(replica.cib, node, result.operation.resource)?.children ?? [];
    if (known.every((entry) => callIdOf(entry) < result.callId))
      noteDeadDisks(replica, node, result);
  }
}

function textAfter(text: string, step: Step): string {
  const [fault, suspect] = [`fault/${step.server.id} `, `suspect/${step.server.id} `];
  const lines = text.split("\n").filter((line) => line !== "");
  if (lines.includes(`${fault}dead`)) return text;
  const known = parseSuspicion(lines.find((line) => line.startsWith(suspect)));
  const verdict = verdictAfter(known, step);
  if (verdict === known) return text;
  const replaced = verdict === "dead" ? [suspect, fault] : [suspect];
  const kept = lines.filter((line) => !replaced.some((key) => line.startsWith(key)));
  if (verdict !== null) kept.push(verdict === "dead" ? `${fault}dead` : suspect + wordOf(verdict));
  return kept.map((line) => `${line}\n`).join("");
}

function verdictAfter(known: Suspicion | null, step: Step): Verdict {
  const { operation, rc } = step.result;
  const isStart = operation.task === "start";
  if (isFailure(step.result) && !isStart) return afterFailure(known, step);
  if (known === null) return null;
  if (isFailure(step.result)) return afterFailedStart(known, step);
  return rc === OCF_EXIT.ok && (isStart || isProbe(operation)) ? afterRun(known, step) : known;
}

function afterFailure(known: Suspicion | null, step: Step): Verdict {
  const { server, node, result } = step;
  const id = configuredId(result.operation.resource);
  // With this code, the agent has stopped its server before a write could fail
  if (id === server.id && result.rc === OCF_EXIT.notConfigured) return known;
  if (known?.nodes[0] === node)
    return { ...known, failed: added(known.failed, id), mounted: without(known.mounted, id) };
  if (!wasServing(step) || runsElsewhere(server.id, step)) return known;
  return { nodes: [node], failed: [id], unreadable: [], mounted: [] };
}

function afterFailedStart(known: Suspicion, step: Step): Verdict {
  const { server, node, result } = step;
  const id = configuredId(result.operation.resource);
  // A hold would stop a server that runs
  if (id === server.id || startedOn(step.replica, server.id).length > 0) return known;
  const isOfDisk = server.fileSystems.includes(id) || startFailureOf(result) === "disk";
  const nodes = added(known.nodes, node);
  const unreadable = isOfDisk ? added(known.unreadable, id) : known.unreadable;
  if (unreadable.includes(id) && hasTriedAll(nodes, step)) return "dead";
  return { ...known, nodes, unreadable, mounted: without(known.mounted, id) };
}

function afterRun(known: Suspicion, step: Step): Verdict {
  const { replica, server, node, result } = step;
  const id = configuredId(result.operation.resource);
  const isHome = node === known.nodes[0];
  if (id === server.id && !isHome) return null;
  const isServing = id === server.id || startedOn(replica, server.id).length > 0;
  // The cluster has come back to a node that had failed, so no other has taken over
  const isBack = known.unreadable.includes(id) && known.nodes.includes(node);
  if (isBack && !isServing && !runsElsewhere(id, step)) return "dead";
  const failed = isHome ? without(known.failed, id) : known.failed;
  const mounted = server.fileSystems.includes(id) ? added(known.mounted, id) : known.mounted;
  const isReadable = mounted.length > 0 && mounted.length >= server.fileSystems.length;
  if (isReadable || (isServing && failed.length === 0)) return null;
  return { ...known, failed, unreadable: without(known.unreadable, id), mounted };
}

/** True if the server was active on the node when the operation began. */
function wasServing({ replica: { cib }, server, node, result }: Step): boolean {
  if (isActiveOn(cib, server.id, node)) return true;
  const history = resourceHistory(cib, node, server.id);
  const last = history === null ? undefined : lastCallOf(history);
  return last?.attributes["operation"] === "stop" && callIdOf(last) > result.callId;
}

/** True if this start was on the last node, and no older failure has excluded another one. */
function hasTriedAll(tried: readonly NodeName[], { replica, result }: Step): boolean {
  const { resource, meta } = result.operation;
  // Each instance of a clone has only one node
  if (!(LAST_NODE_META in meta) || meta["clone_max"] !== undefined) return false;
  return members(replica).every((node) => {
    const state = nodeState(replica.cib, node);
    return tried.includes(node) || state === null || !hasFailCount(state, resource);
  });
}

function runsElsewhere(id: ResourceId, { replica, node }: Step): boolean {
  return startedOn(replica, id).some((other) => other !== node);
}

function startedOn(replica: Replica, id: ResourceId): readonly NodeName[] {
  return members(replica).filter((node) => isStartedOn(replica, id, node));
}

function members({ nodes }: Replica): readonly NodeName[] {
  return [...nodes].filter(([, { condition }]) => condition === "member").map(([name]) => name);
}

function added<T>(items: readonly T[], item: T): readonly T[] {
  return items.includes(item) ? items : [...items, item];
}

function without<T>(items: readonly T[], item: T): readonly T[] {
  return items.filter((other) => other !== item);
}

function wordOf({ nodes, failed, unreadable, mounted }: Suspicion): string {
  return [nodes, failed, unreadable, mounted].map((names) => names.join(",")).join("/");
}

function parseSuspicion(line: string | undefined): Suspicion | null {
  if (line === undefined) return null;
  const [, word = ""] = line.split(" ");
  const [nodes = [], failed = [], unreadable = [], mounted = []] = word
    .split("/")
    .map((names) => names.split(",").filter((name) => name !== ""));
  return { nodes, failed, unreadable, mounted };
}

/** Maps each server, and each of its providers, to the servers that it belongs to. */
const serversByPart = memoized((configuration): ReadonlyMap<ResourceId, readonly Server[]> => {
  const elements = [...descendants(child(configuration, "resources") ?? configuration)];
  const types = new Map(elements.map((one) => [idOf(one), one.attributes["type"] ?? ""]));
  const primitives = elements.filter(({ name }) => name === "primitive");
  const ofType = (type: RegExp): readonly ResourceId[] =>
    primitives
      .filter((one) => type.test(types.get(one.attributes["template"] ?? idOf(one)) ?? ""))
      .map(idOf);
  const fileSystems = new Set(ofType(FILE_SYSTEM_TYPE));
  const byPart = new Map<ResourceId, readonly Server[]>();
  for (const id of ofType(/^PVFS2$/)) {
    const providers = providersOf(configuration, id);
    const server = { id, fileSystems: providers.filter((one) => fileSystems.has(one)) };
    for (const part of [id, ...providers]) byPart.set(part, added(byPart.get(part) ?? [], server));
  }
  return byPart;
});

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}

function callIdOf({ attributes }: XmlElement): number {
  return Number(attributes["call-id"]);
}
