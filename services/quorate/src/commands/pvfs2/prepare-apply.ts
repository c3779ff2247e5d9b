/** Compares a description with the cluster for `quorate pvfs2 apply`. Changes nothing. */
import {
  type Cib,
  attribute,
  clusterOption,
  configuredNodes,
  parseCib,
  makeCib,
  makeElement,
  withSection,
} from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, activityOf, fetchCib } from "@quorate/cli";
import { fenceableNodes } from "@quorate/fencing-gateway";
import { isLayoutWarning } from "@quorate/health";
import { type Intent, someOf } from "@quorate/operations";
import {
  type ClusterDescription,
  type FileSystemPlan,
  STORAGE_DOCUMENT,
  type SitePlan,
  checkPvfs2,
  daemonsOf,
  disksOf,
  extendedConf,
  findingLine,
  generateCib,
  generateConf,
  heldServers,
  isUnknownServerFault,
  nodesOf,
  planFileSystem,
  planSite,
  readPvfs2Config,
  storageRecords,
  withLastingRetries,
} from "@quorate/pvfs2";
import { effectLines } from "../../output/render-effect.ts";
import { factsOf, planIntents } from "../../targets/local-host.ts";
import { performOrExplain } from "../configuration/change-cib.ts";
import { longestFailover } from "../failover-time/longest-failover.ts";
import { readExisting } from "./existing-file-system.ts";
import { resolveServerNames } from "./server-names.ts";
import { readServerPrograms } from "./server-programs.ts";
import { type SharedConf, copyFaults, readSharedConf } from "./shared-conf.ts";

export interface PrepareOptions {
  /** The name of the description, for messages. */
  readonly name: string;
  readonly force: boolean;
  readonly isNew: boolean;
}

interface FoundFileSystem extends FileSystemPlan {
  readonly shared: SharedConf | null;
  /** The shared configuration, or else this node's. Null for a new file system. */
  readonly existing: string | null;
}

export interface PreparedFileSystem extends FoundFileSystem {
  /** The time that the clients' retries must outlast. */
  readonly failoverMs: number;
}

/** The lists that the user sees. Any obstacle refuses the change. */
export interface Preview extends Omit<SitePlan, "intents"> {
  readonly differences: readonly string[];
  readonly actions: readonly string[];
  readonly warnings: readonly string[];
}

export interface PreparedSite {
  readonly fileSystems: readonly PreparedFileSystem[];
  /** Empty if the CIB matches the description. */
  readonly intents: readonly Intent[];
  readonly preview: Preview;
}

/** @throws CommandFailure if the description does not fit the cluster's nodes or file systems */
export async function prepareApply(
  cli: Cli,
  description: ClusterDescription,
  options: PrepareOptions,
): Promise<PreparedSite> {
  const client = await cli.client();
  const cib = await fetchCib(client, { latest: true });
  const isNode = ((await cli.environment.remoteClient?.()) ?? null) === null;
  await requireNodes(cli, cib, description);
  const found = await findFileSystems(cli, description, { cib, isNode, isNew: options.isNew });
  const { intents, kept, risks, obstacles } = planSite(description, found, cib);
  if (obstacles.length > 0) throw refusal(obstacles);
  const change = { name: options.name, intents, dryRun: true, typed: { force: options.force } };
  const { summary, issues, effect } = await performOrExplain(cli, { client, file: null }, change);
  const after = makeCib(planIntents(cli, cib, intents).root);

  const fenceable = fenceableNodes(after.root);
  const lost = fenceableNodes(cib.root).filter((node) => !fenceable.includes(node));
  const interrupted = (effect?.actions ?? []).filter(
    ({ task, resource }) => task !== "Start" && !isOfDevice(description, resource),
  );
  const preview = {
    differences: [...summary],
    actions: effect === null ? [] : [...effectLines(effect, cli.environment.wallMs())],
    kept,
    warnings: [
      ...issues.map(({ message }) => message).filter((text) => !isUnknownServerFault(text)),
      ...(effect?.warnings ?? []),
    ],
    risks: [...risks, ...interrupted.map(({ resource }) => `${resource} is interrupted`)],
    obstacles: lost.map((node) => `${node} could no longer be fenced. Add it to the description`),
  };
  preview.obstacles.push(...(await sharingObstacles(cli, found)));
  const fileSystems: PreparedFileSystem[] = [];
  for (const one of found) {
    const fileSystem = { ...one, failoverMs: await failoverMsOf(cli, description, one, after) };
    fileSystems.push(fileSystem);
    preview.differences.push(...fileDifferences(fileSystem, cib));
    preview.risks.push(...outageRisks(cli, fileSystem, cib));
    const { errors, warnings } = joined([
      await checkConf(cli, fileSystem, { after, isNode }),
      await checkCopies(cli, fileSystem),
      await checkDisks(cli, fileSystem),
    ]);
    preview.warnings.push(...warnings, ...(options.force ? errors : []));
    if (!options.force) preview.obstacles.push(...errors);
    preview.obstacles.push(...stopObstacles(cli, fileSystem, cib));
  }
  return { fileSystems, intents: summary.length === 0 ? [] : intents, preview };
}

export function refusal(obstacles: readonly string[]): CommandFailure {
  return new CommandFailure(EXIT.unsafe, [...obstacles, "nothing was changed"].join("\n"));
}

async function requireNodes(cli: Cli, cib: Cib, description: ClusterDescription): Promise<void> {
  const { nodes } = await (await cli.client()).status();
  const known = new Set([
    ...nodes.map(({ name }) => name),
    ...configuredNodes(cib.root).flatMap((node) => attribute(node, "uname") ?? []),
  ]);
  const unknown = nodesOf(description).filter((node) => !known.has(node));
  if (unknown.length === 0) return;
  throw refusal([
    `unknown node ${someOf(unknown)}: the cluster has ${[...known].join(", ")}. ` +
      "Correct the name, or first add the node with `quorate join`",
  ]);
}

async function findFileSystems(
  cli: Cli,
  { fileSystems }: ClusterDescription,
  { cib, isNode, isNew }: { cib: Cib; isNode: boolean; isNew: boolean },
): Promise<readonly FoundFileSystem[]> {
  const document = await (await cli.client()).getDocument(STORAGE_DOCUMENT);
  const records = storageRecords(document?.text, cib);
  const found: FoundFileSystem[] = [];
  for (const fileSystem of fileSystems) {
    const name = fileSystem.confPath;
    const shared = await readSharedConf(cli, name);
    const local = shared === null && isNode ? await readExisting(cli, name) : null;
    const existing = shared === null ? local : { name, text: shared.text };
    const plan = planFileSystem(fileSystem, { cib, records, existing, isNew });
    if (!plan.ok) throw refusal(plan.error);
    found.push({ ...plan.value, shared, existing: existing?.text ?? null });
  }
  return found;
}

function isOfDevice({ devices }: ClusterDescription, resource: string): boolean {
  return devices.some(({ name }) => name === resource.replace(/:\d+$/, ""));
}

/** While no server of the live CIB could fail over, as in maintenance, the generated one counts. */
async function failoverMsOf(
  cli: Cli,
  description: ClusterDescription,
  { fileSystem }: FileSystemPlan,
  after: Cib,
): Promise<number> {
  const daemons = daemonsOf(fileSystem);
  const configured = makeCib(withSection(after.root, makeElement("status")));
  const tolerance = clusterOption(after, "pause-tolerance") ?? "0";
  const generated = parseCib(generateCib(description, tolerance));
  const longest =
    (await longestFailover(cli, configured, daemons)) ??
    (generated.ok ? await longestFailover(cli, generated.value.cib, daemons) : null);
  if (longest === null) throw refusal(["no server could fail over with this description"]);
  return longest.maxMs;
}

function fileDifferences(
  { fileSystem, layout, shared, existing, failoverMs }: PreparedFileSystem,
  cib: Cib,
): readonly string[] {
  const { name, confPath } = fileSystem;
  if (existing === null) return [`${confPath}: shared, for the NEW file system ${name}`];
  const isRaised = layout.added.length > 0 && withLastingRetries(existing, failoverMs) !== existing;
  return [
    ...(shared === null ? [`${confPath}: shared as this node has it`] : []),
    ...(isRaised ? [`${confPath}: ClientRetryLimit is raised to outlast a failover`] : []),
    ...layout.added.map((alias) => `${confPath}: ${alias} is added as a data server`),
    ...heldServers(cib, daemonsOf(fileSystem)).map((id) => `${id}: held by an unfinished run`),
  ];
}

function outageRisks(cli: Cli, { fileSystem, joining }: FileSystemPlan, cib: Cib): string[] {
  if (joining.length === 0) return [];
  if (activityOf(cli, cib, daemonsOf(fileSystem)).active.length === 0) return [];
  return [`all servers of ${fileSystem.name} stop and start again. UNMOUNT ALL ITS CLIENTS FIRST`];
}

/** The cluster would refuse a new layout only when all servers have stopped. */
async function sharingObstacles(cli: Cli, found: readonly FoundFileSystem[]): Promise<string[]> {
  if (found.every(({ shared, layout }) => shared !== null && layout.added.length === 0)) return [];
  const { conditions } = await (await cli.client()).status();
  const weakKey = conditions.find(({ kind }) => kind === "weak-key");
  return weakKey === undefined ? [] : [`the configuration cannot be shared. ${weakKey.text}`];
}

/** Somebody may run such a server by hand, which the cluster would not even see. */
function stopObstacles(cli: Cli, { fileSystem, joining }: FileSystemPlan, cib: Cib): string[] {
  if (joining.length === 0) return [];
  const daemons = daemonsOf(fileSystem);
  return factsOf(cli, cib)
    .state()
    .resources.filter(({ configId, managed }) => !managed && daemons.includes(configId))
    .map(({ configId }) => `${configId} must stop, but is unmanaged or in maintenance`);
}

/** `--force` turns the errors into warnings. */
interface Findings {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

function joined(all: readonly Findings[]): Findings {
  return {
    errors: all.flatMap(({ errors }) => errors),
    warnings: all.flatMap(({ warnings }) => warnings),
  };
}

/** Runs the checks of `quorate pvfs2 check` on the result. */
async function checkConf(
  cli: Cli,
  { fileSystem, layout, existing, failoverMs }: PreparedFileSystem,
  { after, isNode }: { readonly after: Cib; readonly isNode: boolean },
): Promise<Findings> {
  const text =
    existing === null
      ? generateConf(fileSystem, layout, failoverMs)
      : extendedConf(existing, { fileSystem, layout, failoverMs });
  const config = readPvfs2Config([{ name: fileSystem.confPath, text }]);
  const { findings } = checkPvfs2(config, {
    cib: after,
    users: daemonsOf(fileSystem),
    budget: { resource: fileSystem.name, maxMs: failoverMs },
    ...(isNode && {
      addressesOf: await resolveServerNames(cli.environment, config),
      programs: await readServerPrograms(after, cli.environment),
    }),
  });
  const linesOf = (wanted: string): readonly string[] =>
    findings.filter(({ severity }) => severity === wanted).map(findingLine);
  return { errors: linesOf("error"), warnings: linesOf("warning") };
}

/** A node that does not get the new layout can run no server. */
async function checkCopies(cli: Cli, one: PreparedFileSystem): Promise<Findings> {
  const { confPath } = one.fileSystem;
  if (one.shared === null)
    return { errors: one.existing === null ? [] : await layoutFaults(cli, confPath), warnings: [] };
  const faults = await copyFaults(cli, confPath);
  return one.joining.length > 0
    ? { errors: faults, warnings: [] }
    : { errors: [], warnings: faults };
}

/** This node's file is about to replace the others, and may be the wrong one. */
async function layoutFaults(cli: Cli, path: string): Promise<readonly string[]> {
  const { warnings } = await (await cli.client()).readiness();
  return warnings.filter((warning) => isLayoutWarning(warning, path));
}

/** Finds mistyped devices, and the label of a disk that is not formatted yet. */
async function checkDisks(
  cli: Cli,
  { fileSystem, established }: FileSystemPlan,
): Promise<Findings> {
  const daemons = daemonsOf(fileSystem);
  const devices = fileSystem.servers
    .flatMap((server, at) => (established.includes(daemons[at]!) ? [] : disksOf(server)))
    .map(({ device }) => device)
    .filter((device) => /^(?:\/dev\/|\w+=)/.test(device));
  const reports = devices.length === 0 ? [] : await (await cli.client()).findDevices(devices);
  const answers = reports.filter(({ missing }) => missing !== null);
  return joined(
    devices.map((device) => {
      const lacking = answers.flatMap(({ node, missing }) =>
        missing!.includes(device) ? node : [],
      );
      if (lacking.length === 0) return joined([]);
      if (lacking.length < answers.length)
        return { errors: [], warnings: [`${device} does not exist on ${someOf(lacking)}`] };
      const error = `no node has ${device}. Correct the name, or attach and format the disk`;
      return { errors: [error], warnings: [] };
    }),
  );
}
