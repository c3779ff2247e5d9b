/**
 * Notices that a disk has died under a PVFS2 server, and that no node could read it. The server may
 * have acknowledged writes that the disk refused, so it must not start until a person has decided.
 *
 * A failure of a running server, or of one of its providers, opens a suspicion. That ends when the
 * failed resources run again, and becomes the fault `dead` if no node can read the disk before.
 * Both are lines of the document that has the server's other faults (libs/pvfs2), so they outlast
 * fencings, cleanups and restarts, and `quorate pvfs2 acknowledge` needs no command of its own.
 */
import {
  type Cib,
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
import type { Command } from "./command.ts";
import type { Replica } from "./replica.ts";
import { isActiveOn } from "./resource-activity.ts";
import { configuredId } from "./resource-index.ts";
import { resourceHistory } from "./status-section.ts";

interface Suspicion {
  /** The server's node comes first, and then those that could not read the disk. */
  readonly nodes: readonly NodeName[];
  /** The resources that have failed on the server's node, and have not run since. */
  readonly failed: readonly ResourceId[];
  /** The resources whose start has found no readable disk. */
  readonly unreadable: readonly ResourceId[];
}

type Verdict = Suspicion | "dead" | null;

interface Step {
  readonly server: ResourceId;
  readonly node: NodeName;
  readonly result: OperationResult;
  /** The CIB without this result. */
  readonly before: Cib;
}

const DOCUMENT = "storage-spaces";
const DEAD_LINE = /^fault\/(\S+) dead$/gm;

/** Returns the servers that may not start. */
export function serversOfDeadDisks({
  documents,
}: Pick<Replica, "documents">): readonly ResourceId[] {
  const text = documents.get(DOCUMENT)?.text ?? "";
  return [...text.matchAll(DEAD_LINE)].map(([, server = ""]) => server);
}

/** Call after a command that was accepted. `before` is the CIB that the command has found. */
export function noteDeadDisks(replica: Replica, command: Command, before: Cib): void {
  if (replica.featureLevel < RETRY_LEVEL) return;
  if (command.kind !== "results" && command.kind !== "joined") return;
  const old = replica.documents.get(DOCUMENT)?.text ?? "";
  const all = command.kind === "results" ? command.results : command.history;
  if (!old.includes("suspect/") && !all.some(isFailure)) return;
  const { node } = command;
  const servers = serversByPart(configurationOf(replica.cib.root));
  let text = old;
  for (const result of all.toSorted((a, b) => a.callId - b.callId)) {
    for (const server of servers.get(configuredId(result.operation.resource)) ?? [])
      if (isNews(result, { all, node, before }))
        text = textAfter(text, { server, node, result, before });
  }
  if (text !== old) replica.documents.set(DOCUMENT, { version: replica.applied, text });
}

/** A claim repeats old results, and a success says nothing if a failure has followed it. */
function isNews(
  result: OperationResult,
  { all, node, before }: { all: readonly OperationResult[]; node: NodeName; before: Cib },
): boolean {
  const { resource } = result.operation;
  const known = resourceHistory(before, node, resource)?.children ?? [];
  if (known.some(({ attributes }) => Number(attributes["call-id"]) >= result.callId)) return false;
  const isLaterFailure = (other: OperationResult): boolean =>
    other.operation.resource === resource && other.callId > result.callId && isFailure(other);
  return result.status !== "cancelled" && (isFailure(result) || !all.some(isLaterFailure));
}

function textAfter(text: string, step: Step): string {
  const [fault, suspect] = [`fault/${step.server} `, `suspect/${step.server} `];
  const lines = text.split("\n").filter((line) => line !== "");
  if (lines.includes(`${fault}dead`)) return text;
  const known = parseSuspicion(lines.find((line) => line.startsWith(suspect)));
  const verdict = isFailure(step.result) ? afterFailure(known, step) : afterSuccess(known, step);
  if (verdict === known) return text;
  const replaced = verdict === "dead" ? [suspect, fault] : [suspect];
  const kept = lines.filter((line) => !replaced.some((key) => line.startsWith(key)));
  if (verdict !== null) kept.push(verdict === "dead" ? `${fault}dead` : suspect + wordOf(verdict));
  return kept.map((line) => `${line}\n`).join("");
}

function afterFailure(known: Suspicion | null, { server, node, result, before }: Step): Verdict {
  const { resource, task, meta } = result.operation;
  const id = configuredId(resource);
  if (task === "start") {
    if (known === null || startFailureOf(result) !== "disk") return known;
    // Each instance of a clone has only one node
    if (LAST_NODE_META in meta && meta["clone_max"] === undefined) return "dead";
    return { ...known, nodes: added(known.nodes, node), unreadable: added(known.unreadable, id) };
  }
  // With this code, the agent has stopped its server before a write could fail
  if (id === server && result.rc === OCF_EXIT.notConfigured) return known;
  if (known?.nodes[0] === node) return { ...known, failed: added(known.failed, id) };
  if (!isActiveOn(before, server, node)) return known;
  return { nodes: [node], failed: [id], unreadable: [] };
}

function afterSuccess(known: Suspicion | null, { server, node, result }: Step): Verdict {
  const { operation, rc } = result;
  const id = configuredId(operation.resource);
  const runs = rc === OCF_EXIT.ok && (operation.task === "start" || isProbe(operation));
  if (known === null || !runs) return known;
  // The cluster has come back to a node that had failed, so the others could not take over either
  if (id !== server && known.unreadable.includes(id) && known.nodes.includes(node)) return "dead";
  const isOther = (other: ResourceId): boolean => other !== id;
  const [failed, unreadable] = [known.failed.filter(isOther), known.unreadable.filter(isOther)];
  return failed.length === 0 ? null : { ...known, failed, unreadable };
}

function added<T>(items: readonly T[], item: T): readonly T[] {
  return items.includes(item) ? items : [...items, item];
}

function wordOf({ nodes, failed, unreadable }: Suspicion): string {
  return [nodes, failed, unreadable].map((names) => names.join(",")).join("/");
}

function parseSuspicion(line: string | undefined): Suspicion | null {
  if (line === undefined) return null;
  const [, word = ""] = line.split(" ");
  const [nodes = [], failed = [], unreadable = []] = word
    .split("/")
    .map((names) => names.split(",").filter((name) => name !== ""));
  return { nodes, failed, unreadable };
}

/** Maps each server, and each of its providers, to the servers that it belongs to. */
const serversByPart = memoized((configuration): ReadonlyMap<ResourceId, readonly ResourceId[]> => {
  const elements = [...descendants(child(configuration, "resources") ?? configuration)];
  const ofAgent = elements.filter(({ attributes }) => attributes["type"] === "PVFS2");
  const ids = new Set(ofAgent.map(idOf));
  const servers = elements
    .filter(({ name }) => name === "primitive")
    .filter((one) => ids.has(one.attributes["template"] ?? idOf(one)))
    .map(idOf);
  const byPart = new Map<ResourceId, readonly ResourceId[]>();
  for (const server of servers)
    for (const part of [server, ...providersOf(configuration, server)])
      byPart.set(part, added(byPart.get(part) ?? [], server));
  return byPart;
});

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}
