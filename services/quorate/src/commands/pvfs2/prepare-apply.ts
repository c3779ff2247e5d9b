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
import { type Intent, someOf } from "@quorate/operations";
import {
  type ClusterDescription,
  type FileSystemPlan,
  STORAGE_DOCUMENT,
  type SitePlan,
  daemonsOf,
  generateCib,
  heldServers,
  isUnknownServerFault,
  nodesOf,
  planFileSystem,
  planSite,
  storageRecords,
  withLastingRetries,
} from "@quorate/pvfs2";
import { effectLines } from "../../output/render-effect.ts";
import { planIntents } from "../../targets/local-host.ts";
import { performOrExplain } from "../configuration/change-cib.ts";
import { longestFailover } from "../failover-time/longest-failover.ts";
import { type PreparedFileSystem, checkApply } from "./check-apply.ts";
import { readExisting } from "./existing-file-system.ts";
import { readSharedConf } from "./shared-conf.ts";

export interface PrepareOptions {
  /** The name of the description, for messages. */
  readonly name: string;
  readonly force: boolean;
  readonly isNew: boolean;
}

type FoundFileSystem = Omit<PreparedFileSystem, "failoverMs">;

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
  const fileSystems: PreparedFileSystem[] = [];
  for (const one of found)
    fileSystems.push({ ...one, failoverMs: await failoverMsOf(cli, description, one, after) });
  const { force } = options;
  const checked = await checkApply(cli, fileSystems, { before: cib, after, isNode, force });

  const interrupted = (effect?.actions ?? []).filter(
    ({ task, resource }) => task !== "Start" && !isOfDevice(description, resource),
  );
  const preview = {
    differences: [...summary, ...fileSystems.flatMap((one) => fileDifferences(one, cib))],
    actions: effect === null ? [] : [...effectLines(effect, cli.environment.wallMs())],
    kept,
    warnings: [
      ...issues.map(({ message }) => message).filter((text) => !isUnknownServerFault(text)),
      ...(effect?.warnings ?? []),
      ...checked.warnings,
    ],
    risks: [
      ...risks,
      ...interrupted.map(({ resource }) => `${resource} is interrupted`),
      ...fileSystems.flatMap((one) => outageRisks(cli, one, cib)),
    ],
    obstacles: checked.obstacles,
  };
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
