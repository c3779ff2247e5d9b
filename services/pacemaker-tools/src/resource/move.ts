/**
 * Implements `crm_resource --move`, `--ban` and `--clear`, which manage temporary location
 * constraints.
 */
import {
  type XmlElement,
  BAN_PREFIX,
  PREFER_PREFIX,
  attribute,
  dateText,
  endOfMove,
  findById,
  moveConstraint,
  movesOf,
  nodeOfMove,
  putConstraint,
  removeConstraints,
} from "@quorate/cib";
import { CommandFailure, EXIT, endOfLifetime } from "@quorate/cli";
import type { ResourceView } from "@quorate/status-view";
import type { CibOperation } from "@quorate/wire";
import type { ResourceGiven } from "./parsed-flags.ts";
import { readMonView } from "../mon/read-view.ts";
import type { ToolContext } from "../tool.ts";
import { knownNode, resourceId, resourcePath } from "./resolve-resource-and-node.ts";

interface Subject {
  readonly root: XmlElement;
  readonly id: string;
  /** The nodes on which the resource runs or, for a promotable clone, is promoted. */
  readonly nodes: readonly string[];
}

async function subjectOf(given: ResourceGiven, context: ToolContext): Promise<Subject> {
  const asked = resourceId(given);
  context.actsAs("resource move");
  const { cib, resources } = await readMonView(context);
  const path = resourcePath(cib.root, asked);
  // A constraint on a clone instance applies to the whole clone.
  const [outer] = path;
  const owner =
    outer !== undefined && ["clone", "master"].includes(outer.name) ? outer : path.at(-1)!;
  const id = attribute(owner, "id") ?? asked;
  const view = resources.flatMap((one) => withId(one, id))[0];
  const leaves = view === undefined ? [] : leavesOf(view);
  const promoted = leaves.filter(({ role }) => role === "Promoted");
  const active = promoted.length > 0 || given.has("promoted") ? promoted : leaves;
  return { root: cib.root, id, nodes: [...new Set(active.flatMap(({ nodes }) => nodes))] };
}

function withId(resource: ResourceView, id: string): readonly ResourceView[] {
  return resource.id === id ? [resource] : resource.children.flatMap((one) => withId(one, id));
}

function leavesOf(resource: ResourceView): readonly ResourceView[] {
  return resource.kind === "primitive" ? [resource] : resource.children.flatMap(leavesOf);
}

export async function move(given: ResourceGiven, context: ToolContext): Promise<number> {
  if (!given.has("node")) return ban(given, context);
  const subject = await subjectOf(given, context);
  const { root, id, nodes } = subject;
  const node = knownNode(root, given.value("node") ?? "");
  if (nodes.includes(node) && !given.has("force")) {
    throw new CommandFailure(
      EXIT.exists,
      `${id} is already on ${node}. Use --force to keep it there`,
    );
  }
  const constraint = locationOf(given, context, { id, node, kind: "prefer" });
  const isBanned = findById(root, `${BAN_PREFIX}${id}-on-${node}`) !== null;
  if (isBanned) await send(context, removeConstraints([`${BAN_PREFIX}${id}-on-${node}`]));
  await put(context, subject, constraint);
  const elsewhere = nodes.filter((one) => one !== node);
  if (given.has("force")) {
    for (const one of elsewhere) await keepAway(given, context, { ...subject, nodes: [one] });
  }
  return EXIT.ok;
}

export async function ban(given: ResourceGiven, context: ToolContext): Promise<number> {
  const subject = await subjectOf(given, context);
  const named = given.value("node");
  const nodes = named === null ? subject.nodes : [knownNode(subject.root, named)];
  if (nodes.length !== 1) {
    const where = nodes.length === 0 ? "nowhere" : `on ${nodes.join(", ")}`;
    throw new CommandFailure(EXIT.usage, `${subject.id} runs ${where}: name the node with --node`);
  }
  await keepAway(given, context, { ...subject, nodes });
  return EXIT.ok;
}

async function keepAway(
  given: ResourceGiven,
  context: ToolContext,
  subject: Subject,
): Promise<void> {
  const { id, nodes } = subject;
  const node = nodes[0] ?? "";
  const constraint = locationOf(given, context, { id, node, kind: "ban" });
  await put(context, subject, constraint);
  if (given.has("quiet")) return;
  context.cli.printText(
    `WARNING: the constraint ${attribute(constraint, "id")} keeps ${id} away from ${node}, ` +
      `even if no other node is left. Remove it with: crm_resource --clear -r ${id}`,
  );
}

interface Location {
  readonly id: string;
  readonly node: string;
  readonly kind: "ban" | "prefer";
}

function locationOf(
  given: ResourceGiven,
  { cli }: ToolContext,
  { id, node, kind }: Location,
): XmlElement {
  const role = given.has("promoted") ? "Promoted" : "Started";
  const wish = { resource: id, node, kind, role, endMs: null } as const;
  const lifetime = given.value("lifetime");
  if (lifetime === null) return moveConstraint(wish);
  const endMs = endOfLifetime(lifetime, cli.environment.wallMs());
  if (endMs === null) {
    const message = `--lifetime=${lifetime}: expected a duration such as PT1H or P2D`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const until = `Migration will take effect until: ${dateText(endMs)}`;
  if (!given.has("quiet")) cli.printLine(until);
  return moveConstraint({ ...wish, endMs });
}

async function put(context: ToolContext, { root }: Subject, constraint: XmlElement): Promise<void> {
  await send(context, putConstraint(root, constraint));
}

async function send({ cli }: ToolContext, operation: CibOperation): Promise<void> {
  await (await cli.client()).cibApply(operation, cli.environment.user);
}

export async function clear(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { root, id } = await subjectOf(given, context);
  const node = given.value("node");
  if (node !== null) knownNode(root, node);
  const nowMs = context.cli.environment.wallMs();
  const ids = movesOf(root, id).filter((one) => {
    const constraint = findById(root, one);
    if (constraint === null) return false;
    const isPreferred = one === PREFER_PREFIX + id;
    const isThere =
      node === null || nodeOfMove(constraint) === node || (isPreferred && given.has("force"));
    const isRole = !given.has("promoted") || attribute(constraint, "role") === "Promoted";
    return isThere && isRole && (!given.has("expired") || hasExpired(constraint, nowMs));
  });
  if (ids.length > 0) await send(context, removeConstraints(ids));
  const reported = given.has("quiet") ? [] : ids;
  for (const one of reported) context.cli.printLine(`Removing constraint: ${one}`);
  return EXIT.ok;
}

function hasExpired(constraint: XmlElement, nowMs: number): boolean {
  const endMs = endOfMove(constraint);
  return endMs !== null && endMs <= nowMs;
}
