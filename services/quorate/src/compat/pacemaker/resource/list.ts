/**
 * Implements `crm_resource -L`, `-l`, `-W` and `-O`, which list resources, their nodes and their
 * operations.
 */
import { makeElement } from "@quorate/cib";
import { type ResourceView, renderResources, leavesOf } from "@quorate/status-view";
import { localTimeText } from "@quorate/terminal";
import { resourceElement } from "../simulate/render-xml.ts";
import type { ResourceGiven } from "./parsed-flags.ts";
import { type HistoryOperation, historyOf } from "../mon/history.ts";
import { runningOn, runningText } from "../mon/node-lines.ts";
import { pendingEntries } from "../mon/pending-history.ts";
import { readMonView } from "../mon/read-view.ts";
import { type MonView, nodeIds } from "../mon/view.ts";
import { wantsXml, writeAnswer, writeNames, writeResult } from "../output.ts";
import { pacemakerTexts } from "../pacemaker-result.ts";
import type { ToolContext } from "../tool.ts";
import { noResource, resourceId } from "./resolve-resource-and-node.ts";

export async function listResources(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { resources, nodes, cib } = await readMonView(context);
  if (wantsXml(given)) {
    const offline = new Set(nodes.filter(({ online }) => !online).map(({ name }) => name));
    const inner = resources.map((one) => resourceElement(one, nodeIds(cib), { offline }));
    return writeAnswer(given, context, { xml: [makeElement("resources", {}, inner)] });
  }
  const lines = renderResources(resources, { depth: 1, inactive: true, nodes, stateOnly: true });
  const shown = lines.length === 0 ? ["  * No resources"] : lines;
  return writeResult(given, context, `${["Full List of Resources:", ...shown].join("\n")}\n`);
}

export async function listIds(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { resources } = await readMonView(context);
  const ids = resources.flatMap(leavesOf).map(({ id }) => id);
  const list = makeElement("list", { name: "resource names", count: String(ids.length) });
  const item = { name: "item", attributes: { name: "resource" } };
  return writeNames(given, context, { list, item, names: ids });
}

export async function locate(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = resourceId(given);
  const { resources } = await readMonView(context);
  const found = resources.flatMap((one) => meantBy(one, id));
  if (found.length === 0) throw noResource(id);
  const leaves = found.flatMap(leavesOf);
  const promoted = new Set(
    leaves.filter(({ role }) => role === "Promoted").flatMap(({ nodes }) => nodes),
  );
  const nodes = [...new Set(leaves.flatMap((one) => one.nodes))].sort();
  if (wantsXml(given)) {
    const items = nodes.map((text) => {
      const state: Record<string, string> = promoted.has(text) ? { state: "promoted" } : {};
      return { name: "node", attributes: state, text };
    });
    const list = makeElement("nodes", { resource: id });
    return writeResult(given, context, pacemakerTexts(context.request, list, items));
  }
  if (nodes.length === 0) context.cli.environment.writeError(`resource ${id} is NOT running\n`);
  const role = (node: string): string => (promoted.has(node) ? " Promoted" : "");
  const text = nodes.map((node) =>
    given.has("quiet") ? `${node}\n` : `resource ${id} is running on: ${node}${role(node)}\n`,
  );
  return writeResult(given, context, text.join(""));
}

/** Finds the resources with the given id. For a cloned primitive, returns all instances. */
function meantBy(resource: ResourceView, id: string): readonly ResourceView[] {
  if (resource.id === id || resource.id.replace(/:\d+$/, "") === id) return [resource];
  return resource.children.flatMap((one) => meantBy(one, id));
}

export async function listOperations(
  given: ResourceGiven,
  context: ToolContext,
  which: "all" | "there",
): Promise<number> {
  const view = await readMonView(context);
  const [node, resource] = [given.value("node"), given.value("resource")];
  const names = view.nodes
    .filter(({ name, online }) => (node === null || name === node) && (which === "all" || online))
    .map(({ name }) => name);
  const pending = pendingEntries(view.resources).map(({ operation }) => operation);
  const operations = names
    .flatMap((name) => [
      ...historyOf(view.cib, name).flatMap((one) => one.operations),
      ...pending.filter((one) => one.node === name),
    ])
    .filter(
      (one) =>
        resource === null ||
        one.resource.replace(/:\d+$/, "") === resource ||
        one.resource === resource,
    )
    .filter((one, at, all) => all.findIndex((other) => isSame(one, other)) === at);
  const inner = operations.map((one) => makeElement("operation", operationAttributes(one)));
  const xml = [makeElement("operations", {}, inner)];
  if (wantsXml(given)) return writeAnswer(given, context, { xml });
  const lines = operations.map((one) => `${stateOf(view, one)}: ${operationText(one)}\n`);
  return writeResult(given, context, lines.join(""));
}

/**
 * True if two history entries describe the same operation. The history records a failure twice: as
 * an operation and as the last failure.
 */
function isSame(one: HistoryOperation, other: HistoryOperation): boolean {
  const isOperation = one.key === other.key && one.call === other.call && one.rc === other.rc;
  return isOperation && one.node === other.node && one.atMs === other.atMs;
}

function stateOf(view: MonView, { node, resource, agent }: HistoryOperation): string {
  const busy = pendingEntries(view.resources).filter(({ operation }) => operation.node === node);
  const present = [...runningOn(view, node), ...busy.map((entry) => entry.resource)];
  const found = present.find(({ id }) => id === resource);
  return found === undefined ? `${resource}\t(${agent}):\t Stopped` : runningText(found);
}

/** Operation status names, indexed by `op-status`. */
const STATES: readonly string[] = [
  "complete",
  "Cancelled",
  "Timed Out",
  "Not Supported",
  "Error",
  "Hard error",
  "Fatal error",
  "Not installed",
  "Not connected",
  "No fencing device",
  "Invalid",
];

function stateName({ status }: HistoryOperation): string {
  return status === -1 ? "pending" : (STATES[status] ?? "UNKNOWN");
}

function operationText(one: HistoryOperation): string {
  const at = one.atMs === null ? "" : `, last-rc-change='${localTimeText(one.atMs)}'`;
  const facts = `node=${one.node}, call=${one.call}, rc=${one.rc}${at}, exec=${one.execMs}ms`;
  return `${one.key} (${facts}): ${stateName(one)}`;
}

function operationAttributes(one: HistoryOperation): Record<string, string> {
  return {
    op: one.key,
    node: one.node,
    call: String(one.call),
    rc: String(one.rc),
    status: stateName(one),
    rsc: one.resource,
    agent: one.agent,
    ...(one.atMs === null
      ? {}
      : { "last-rc-change": localTimeText(one.atMs), "exec-time": one.execMs }),
  };
}
