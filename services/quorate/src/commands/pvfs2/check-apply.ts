/** Finds the reasons why `quorate pvfs2 apply` must not make a change. Changes nothing. */
import type { Cib } from "@quorate/cib";
import type { Cli } from "@quorate/cli";
import { fenceableNodes, sharedOutletsOf } from "@quorate/fencing-gateway";
import { isLayoutWarning } from "@quorate/health";
import { someOf } from "@quorate/operations";
import {
  type FileSystemPlan,
  checkPvfs2,
  daemonsOf,
  disksOf,
  extendedConf,
  findingLine,
  generateConf,
  isSharedDiskFault,
  readPvfs2Config,
} from "@quorate/pvfs2";
import { factsOf } from "../../targets/local-host.ts";
import { resolveServerNames } from "./server-names.ts";
import { readServerPrograms } from "./server-programs.ts";
import { type SharedConf, copyFaults } from "./shared-conf.ts";

export interface PreparedFileSystem extends FileSystemPlan {
  readonly shared: SharedConf | null;
  /** The shared configuration, or else this node's. Null for a new file system. */
  readonly existing: string | null;
  /** The time that the clients' retries must outlast. */
  readonly failoverMs: number;
}

interface Change {
  readonly before: Cib;
  readonly after: Cib;
  /** False if the command runs on a machine outside the cluster. */
  readonly isNode: boolean;
  readonly force: boolean;
}

export async function checkApply(
  cli: Cli,
  fileSystems: readonly PreparedFileSystem[],
  change: Change,
): Promise<{ readonly obstacles: readonly string[]; readonly warnings: readonly string[] }> {
  const findings = [checkOutlets(change)];
  for (const one of fileSystems) {
    findings.push(
      await checkConf(cli, one, change),
      await checkCopies(cli, one),
      await checkDisks(cli, one),
    );
  }
  const { errors, warnings } = joined(findings);
  // The guard at the start does not protect the disk of a server that is disabled for fsck
  const isForced = (error: string): boolean => change.force && !isSharedDiskFault(error);
  return {
    obstacles: [
      ...fencingObstacles(change),
      ...(await sharingObstacles(cli, fileSystems)),
      ...fileSystems.flatMap((one) => stopObstacles(cli, one, change.before)),
      ...errors.filter((error) => !isForced(error)),
    ],
    warnings: [...warnings, ...errors.filter(isForced)],
  };
}

function fencingObstacles({ before, after }: Change): readonly string[] {
  const fenceable = fenceableNodes(after.root);
  return fenceableNodes(before.root)
    .filter((node) => !fenceable.includes(node))
    .map((node) => `${node} could no longer be fenced. Add it to the description`);
}

/** The cluster would refuse a new layout only when all servers have stopped. */
async function sharingObstacles(cli: Cli, all: readonly PreparedFileSystem[]): Promise<string[]> {
  if (all.every(({ shared, layout }) => shared !== null && layout.added.length === 0)) return [];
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

/** Finds a copied address of a BMC, and outlets that contradict those of a remaining device. */
function checkOutlets({ before, after }: Change): Findings {
  const faultsOf = ({ root }: Cib): readonly string[] =>
    sharedOutletsOf(root).map(({ cause, remedy }) => `${cause}. ${remedy}`);
  const known = faultsOf(before);
  return { errors: faultsOf(after).filter((fault) => !known.includes(fault)), warnings: [] };
}

/** Runs the checks of `quorate pvfs2 check` on the result. */
async function checkConf(
  cli: Cli,
  { fileSystem, layout, existing, failoverMs }: PreparedFileSystem,
  { after, isNode }: Change,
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
