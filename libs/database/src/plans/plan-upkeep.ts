/** Plans the runs on a database that exists: restart, recopy, restore, add-node and remove-node. */
import type { NodeName } from "@quorate/core";
import { acksFor } from "../config-text.ts";
import type { Database } from "../find-database.ts";
import type { CopyStatus } from "../host.ts";
import type { AddNodeJob } from "../job.ts";
import { recordedNodes, recordedSystem } from "../record.ts";
import type { PlaceSurvey } from "../survey.ts";
import {
  type SurveyedNode,
  differences,
  displacedOn,
  missingLocales,
  placeRefusals,
} from "./node-refusals.ts";
import { COPY_MS, type Plan, type StepDraft, refused, workOf } from "./planned-steps.ts";

export interface Situation {
  readonly id: string;
  readonly database: Database;
  /** The nodes that have a copy, online or not. */
  readonly nodes: readonly NodeName[];
  /** An entry for each of those that is online. */
  readonly copies: readonly CopyStatus[];
}

type Managed = NonNullable<Database["managed"]>;

/** Restarts the standbys, and then the primary. An empty `only` selects all copies. */
export function planRestart(situation: Situation, only: readonly NodeName[]): Plan {
  const { nodes, copies } = situation;
  const primary = primaryOf(situation);
  const reasons = [
    ...requirePrimary(situation),
    ...only.flatMap((one) => requireCopy(situation, one)),
  ];
  for (const node of nodes)
    if (!copies.some((one) => one.node === node && one.role !== "stopped"))
      reasons.push(`the copy on ${node} is not running, so no other can be spared`);
  if (reasons.length > 0 || primary === undefined) return refused(reasons);
  const order = [...nodes.filter((node) => node !== primary), primary].filter(
    (node) => only.length === 0 || only.includes(node),
  );
  const steps = order.flatMap((node): StepDraft[] => [
    { node, action: "await-spare", text: "checking the other copies", isResumePoint: true },
    { node, action: "stop", text: "stopping the server", stopsCopy: true },
    awaitCurrent(node),
  ]);
  steps.push(awaitScore(order.at(-1)!));
  return workOf({ ...commonOf(situation), verb: "restart" }, { needs: nodes, steps });
}

export interface RecopyRequest {
  readonly node: NodeName;
  readonly place: PlaceSurvey;
  /** The standbys that are current. */
  readonly current: readonly NodeName[];
  readonly isNewDisk: boolean;
}

export function planRecopy(situation: Situation, request: RecopyRequest): Plan {
  const { node, place, current, isNewDisk } = request;
  const { record } = situation.database;
  const primary = primaryOf(situation);
  const reasons = [...requirePrimary(situation), ...requireCopy(situation, node)];
  if (node === primary) reasons.push(`${node} has the primary. Move that role first`);
  reasons.push(...requireSpare(node, current, Number(record["acks"] ?? 0)));
  if (!isNewDisk) reasons.push(...diskRefusals(node, place));
  reasons.push(...dataRefusals(situation.database, node, place));
  if (reasons.length > 0 || primary === undefined) return refused(reasons);
  const steps = [...recopySteps(node, primary), awaitScore(node)];
  // A halt lets a current copy start again, when commits would otherwise wait for the new one
  const needs = [...new Set([node, primary, ...(current.includes(node) ? current : [])])];
  return workOf({ ...commonOf(situation), verb: "recopy" }, { needs, steps });
}

export interface RestoreRequest extends Omit<RecopyRequest, "current"> {
  /** The cluster's other nodes with a copy. One that is not in service has no place. */
  readonly others: readonly { readonly node: NodeName; readonly place: PlaceSurvey | null }[];
  /** The nodes that report WAL which the archive lacks. */
  readonly unarchivedOn?: readonly NodeName[];
}

export function planRestore(situation: Situation, request: RestoreRequest): Plan {
  const { node: source, place, isNewDisk, others, unarchivedOn = [] } = request;
  const { database, copies } = situation;
  const { server, record, managed, clone } = database;
  const reasons = requireCopy(situation, source);
  if (place.data?.includes("recovery.signal") !== true) {
    reasons.push(
      `${server.dataDirectory} on ${source} has no recovery.signal. Stop the database with ` +
        `\`quorate resource disable ${clone}\`, and restore the backup there`,
    );
  } else if (copies.some(({ node, role }) => node === source && role !== "stopped")) {
    reasons.push(`the server on ${source} is running. Stop it, and restore the backup again`);
  }
  const system = place.system === null ? undefined : recordedSystem(place.system);
  if (system !== undefined && system !== (record["system"] ?? system))
    reasons.push(`the backup on ${source} is of another database. Use \`create --adopt\` for it`);
  if (!isNewDisk) reasons.push(...diskRefusals(source, place));
  for (const node of unarchivedOn) {
    reasons.push(
      `the archive lacks WAL of ${node}, so the recovery may end early: see ` +
        `${server.dataDirectory}.unarchived there. If your target is before that, use --force`,
    );
  }
  if (reasons.length > 0) return refused(reasons);
  const replaced = others
    .filter((one) => whyLeftOut(database, one) === null)
    .map((one) => one.node);
  const own = (action: string, text: string): StepDraft => ({ node: source, action, text });
  const steps = [
    own("stop-all", "stopping all copies"),
    { ...own("recover", "recovering the backup"), timeoutMs: COPY_MS },
    { ...own("record", "recording it as the database"), isResumePoint: true },
    { ...own("start", "starting it as the primary"), isResumePoint: true },
    ...replaced.flatMap((node) => recopySteps(node, source)),
    ...replaced.map(awaitScore),
  ];
  // The score of a former primary that is offline would keep the restored one from its promotion
  const nodes = [source, ...others.map(({ node }) => node)];
  const generation = Number(record["generation"] ?? 0);
  const job = {
    ...commonOf(situation),
    nodes,
    source,
    replaced,
    generation,
    isManaged: managed !== null,
  };
  const notes = others.flatMap((one) => whyLeftOut(database, one) ?? []);
  if (replaced.length < Number(record["acks"] ?? 0))
    notes.push("Commits wait until enough standbys run.");
  const undo = [own("undo", "stopping the recovery")];
  return workOf({ ...job, verb: "restore" }, { needs: [source, ...replaced], steps, undo, notes });
}

/** A restore does not wait for a node that it cannot copy to. */
function whyLeftOut(
  database: Database,
  { node, place }: RestoreRequest["others"][number],
): string | null {
  if (place === null)
    return `${node} is not in service. Its copy is replaced when it returns, and kept.`;
  const [reason] = [...diskRefusals(node, place), ...dataRefusals(database, node, place)];
  return reason === undefined ? null : `Left for afterwards: ${reason}.`;
}

export interface AddNodeRequest {
  readonly target: SurveyedNode;
  readonly primary: SurveyedNode;
  readonly locales: readonly string[];
  /** The room that the copy needs. */
  readonly bytes: number;
  readonly isNewDisk: boolean;
}

export function planAddNode(situation: Situation, managed: Managed, request: AddNodeRequest): Plan {
  const { target, primary, locales, bytes, isNewDisk } = request;
  const { node, place, machine } = target;
  const { server, address } = managed;
  const { name, record } = situation.database;
  const isNew = !managed.nodes.includes(node);
  const isOwn = place.system !== null && recordedSystem(place.system) === record["system"];
  if (isOwn && !isNew)
    return refused([
      `${node} has a copy. To replace it: \`quorate database recopy ${name} ${node}\``,
    ]);
  // A node that was removed has left its copy, which is kept aside
  const judged = isOwn ? { ...target, place: { ...place, data: null } } : target;
  const reasons = [
    ...differences(target, primary, server),
    ...missingLocales(target, locales),
    ...placeRefusals(judged, server, bytes),
    ...(isNewDisk ? [] : diskRefusals(node, place)),
  ];
  if (reasons.length > 0) return refused(reasons);
  const found = displacedOn(machine, server);
  const displaced = isOwn && found?.dataDirectory === server.dataDirectory ? undefined : found;
  const job: AddNodeJob = {
    ...commonOf(situation),
    verb: "add-node",
    server,
    nodes: isNew ? [...managed.nodes, node] : managed.nodes,
    node,
    isNew,
    address,
    source: primary.node,
    sourceAddress: address,
    displaced: displaced === undefined ? {} : { [node]: displaced },
  };
  const reloads = reloadSteps(situation, node);
  const steps = [
    { ...copyStep(node, primary.node), action: "copy" },
    ...(isNew ? [{ node, action: "list", text: "naming it as a standby" }, ...reloads] : []),
    { node, action: "admit", text: "admitting it", stopsCopy: true },
    awaitCurrent(node),
    awaitScore(node),
  ];
  const undo = [
    ...(isNew ? [excludeStep(primary.node, node), ...reloads] : []),
    { node, action: "discard", text: "removing the unfinished copy" },
  ];
  return workOf(job, { needs: [node, ...reloads.map((one) => one.node)], steps, undo });
}

/** Without a primary, the record would go on naming the node, and wait for its data. */
export function planRemoveNode(
  situation: Situation,
  managed: Managed,
  { node, current }: Pick<RecopyRequest, "node" | "current">,
): Plan {
  const { record } = situation.database;
  const isSynchronous = record["acks"] !== "0";
  const nodes = managed.nodes.filter((one) => one !== node);
  const reloads = reloadSteps(situation, node);
  const reasons = [
    ...requirePrimary(situation),
    // An abort with --force can leave only the name of a node
    ...(recordedNodes(record).includes(node) ? [] : requireCopy(situation, node)),
    ...requireSpare(node, current, isSynchronous ? acksFor(nodes) : 0),
  ];
  if (node === primaryOf(situation)) reasons.push(`${node} has the primary. Move that role first`);
  if (nodes.length < 2) reasons.push("the database needs at least two nodes");
  if (reasons.length > 0) return refused(reasons);
  const job = { ...commonOf(situation), server: managed.server, nodes, node };
  const exclude = excludeStep(reloads[0]!.node, node);
  const recording = { node: exclude.node, action: "await-record", text: "recording the standbys" };
  const steps = [exclude, ...reloads, recording];
  const undo = [{ ...exclude, action: "undo", text: "checking the standbys' names" }, ...reloads];
  const isFragile = nodes.length === 2 && isSynchronous;
  const notes = isFragile ? ["With two nodes, commits stop while either is down."] : [];
  const needs = reloads.map((one) => one.node);
  return workOf({ ...job, verb: "remove-node" }, { needs, steps, undo, notes });
}

export function requireSpare(node: NodeName, current: readonly NodeName[], acks: number): string[] {
  return current.includes(node) && current.length <= acks
    ? [`commits need the standby on ${node}, which is current. Repair the others first`]
    : [];
}

function dataRefusals(
  { name, server, managed }: Database,
  node: NodeName,
  { data }: PlaceSurvey,
): string[] {
  if ((data?.length ?? 0) > 0) return [];
  const remedy =
    managed === null ? "copy it by hand" : `use \`quorate database add-node ${name} ${node}\``;
  return [`${node} has no data in ${server.dataDirectory}. Mount its disk, or ${remedy}`];
}

/** A copy under a missing mount would be hidden later by the disk's older one. */
function diskRefusals(node: NodeName, { disk, recordedDisk }: PlaceSurvey): string[] {
  if (recordedDisk === null || recordedDisk === disk) return [];
  return [
    `the data of ${node} belongs on ${recordedDisk}, but would be on ${disk}. Mount that disk, ` +
      "or confirm its replacement with --new-disk",
  ];
}

function commonOf({
  id,
  database,
  nodes,
}: Situation): Pick<Situation, "id" | "nodes"> & Pick<Database, "name" | "clone" | "server"> {
  const { name, clone, server } = database;
  return { id, name, clone, server, nodes };
}

export function primaryOf({ copies }: Pick<Situation, "copies">): NodeName | undefined {
  return copies.find(({ role }) => role === "primary")?.node;
}

function requirePrimary(situation: Situation): string[] {
  const { name } = situation.database;
  return primaryOf(situation) === undefined
    ? [`${name} has no primary: see \`quorate health\``]
    : [];
}

function requireCopy({ database, nodes }: Situation, node: NodeName): string[] {
  return nodes.includes(node) ? [] : [`${database.name} has no copy on ${node}`];
}

function recopySteps(node: NodeName, source: NodeName): readonly StepDraft[] {
  const check = { node, action: "check", text: "checking the other copies", isResumePoint: true };
  return [check, copyStep(node, source), awaitCurrent(node)];
}

function awaitScore(node: NodeName): StepDraft {
  return { node, action: "await-score", text: "becoming a candidate" };
}

function copyStep(node: NodeName, source: NodeName): StepDraft {
  const text = `copying the data from ${source}`;
  return { node, action: "recopy", text, stopsCopy: true, timeoutMs: COPY_MS };
}

function awaitCurrent(node: NodeName): StepDraft {
  return { node, action: "await-current", text: "starting the server", isResumePoint: true };
}

function excludeStep(performer: NodeName, node: NodeName): StepDraft {
  return { node: performer, action: "exclude", text: `taking ${node} out of the database` };
}

/** The primary comes last, so that no successor has an older list of standbys than it had. */
function reloadSteps({ copies }: Situation, except: NodeName): readonly StepDraft[] {
  return copies
    .filter(({ node }) => node !== except)
    .toSorted((a, b) => Number(a.role === "primary") - Number(b.role === "primary"))
    .map(({ node }) => ({ node, action: "reload", text: "reloading the settings" }));
}
