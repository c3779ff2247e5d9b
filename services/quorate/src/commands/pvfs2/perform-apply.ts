/**
 * The steps of `quorate pvfs2 apply`. Each leaves a state from which a new run continues, and in
 * which no server can start with another layout than the others.
 */
import { formatVersion } from "@quorate/cib";
import { type Cli, CommandFailure, failedResources, fetchCib, writeWarnings } from "@quorate/cli";
import { someOf } from "@quorate/operations";
import {
  type FileSystemDescription,
  clusterParts,
  daemonsOf,
  extendedConf,
  generateConf,
  heldServers,
  holdIntents,
  readPvfs2Config,
  releaseIntents,
} from "@quorate/pvfs2";
import { factsOf } from "../../targets/local-host.ts";
import { performRoutine } from "../../targets/perform-intents.ts";
import { performOrExplain } from "../configuration/change-cib.ts";
import { twoNodeWarnings } from "../configuration/two-node-warnings.ts";
import { type Wait, awaitStarts, awaitStops } from "./await-servers.ts";
import type { PreparedFileSystem } from "./check-apply.ts";
import type { PrepareOptions, PreparedSite } from "./prepare-apply.ts";
import { type SharedConf, readSharedConf, shareConf, shareLocalConf } from "./shared-conf.ts";

export async function performApply(
  cli: Cli,
  site: PreparedSite,
  { name, force, ...wait }: PrepareOptions & Wait,
): Promise<void> {
  const client = await cli.client();
  // The files come first, because a new server starts as soon as it is defined
  const confs: SharedConf[] = [];
  for (const one of site.fileSystems) confs.push(await shareWithoutNewServers(cli, one));
  if (site.intents.length > 0) {
    const change = { name, intents: site.intents, dryRun: false, typed: { force } };
    const { version, enablesTwoNode } = await performOrExplain(cli, { client, file: null }, change);
    if (version !== null) {
      cli.note({ cib: formatVersion(version) });
      cli.print(`CIB version is now ${formatVersion(version)}`);
    }
    if (enablesTwoNode) writeWarnings(cli, await twoNodeWarnings(client));
  }
  for (const [at, one] of site.fileSystems.entries()) {
    try {
      await startServers(cli, one, confs[at]!, wait);
    } catch (error) {
      await warnOfHeldServers(cli, site, name);
      throw error;
    }
  }
}

async function shareWithoutNewServers(cli: Cli, one: PreparedFileSystem): Promise<SharedConf> {
  const { fileSystem, layout, failoverMs } = one;
  const path = fileSystem.confPath;
  if (one.existing === null)
    return shareConf(cli, { path, text: generateConf(fileSystem, layout, failoverMs) }, null);
  return one.shared ?? shareLocalConf(cli, path);
}

async function startServers(
  cli: Cli,
  one: PreparedFileSystem,
  conf: SharedConf,
  wait: Wait,
): Promise<void> {
  const { fileSystem, established, joining } = one;
  const daemons = daemonsOf(fileSystem);
  const fresh = daemons.filter((id) => !established.includes(id));
  await clearFailures(cli, fresh);
  if (joining.length > 0) await changeLayout(cli, one, conf, wait);
  const started = [...fresh, ...(await release(cli, fileSystem))];
  const cib = await fetchCib(await cli.client(), { latest: true });
  const { resources } = factsOf(cli, cib).state();
  const disabled = resources.flatMap(({ configId, disabled: isOff }) => (isOff ? configId : []));
  const enabled = daemons.filter((id) => started.includes(id) && !disabled.includes(id));
  const left = daemons.filter((id) => disabled.includes(id));
  if (left.length > 0) cli.printLine(`Left disabled, as set in the cluster: ${left.join(", ")}`);
  if (enabled.length > 0) await awaitStarts(cli, enabled, wait);
}

async function changeLayout(
  cli: Cli,
  one: PreparedFileSystem,
  conf: SharedConf,
  wait: Wait,
): Promise<void> {
  const { fileSystem, layout, joining } = one;
  try {
    // An unformatted disk or a wrong address must fail before the outage
    const members = await needsOf(cli, joining);
    await awaitStarts(
      cli,
      members.flatMap(({ before }) => before),
      wait,
    );
    cli.printLine(`Stopping all servers of ${fileSystem.name}`);
    const cib = await fetchCib(await cli.client(), { latest: true });
    await performRoutine(cli, holdIntents(cib, fileSystem));
    await awaitStops(cli, daemonsOf(fileSystem), wait);
    const text = extendedConf(conf.text, one);
    await shareConf(cli, { path: fileSystem.confPath, text }, conf);
  } catch (error) {
    // After any other error the file may still be committed, so the servers must stay stopped
    if (error instanceof CommandFailure && layout.added.length > 0) await release(cli, fileSystem);
    throw error;
  }
}

/** Lets the servers of the shared configuration start. Returns those that were held. */
async function release(cli: Cli, fileSystem: FileSystemDescription): Promise<readonly string[]> {
  const cib = await fetchCib(await cli.client(), { latest: true });
  const held = heldServers(cib, daemonsOf(fileSystem));
  if (held.length === 0) return [];
  const { text = "" } = (await readSharedConf(cli, fileSystem.confPath)) ?? {};
  const { servers } = readPvfs2Config([{ name: fileSystem.confPath, text }]);
  const intents = releaseIntents(cib, fileSystem, servers.length);
  if (intents.length > 0) await performRoutine(cli, intents);
  return held;
}

/** A server that has never run gets another try, since its disk may have been formatted since. */
async function clearFailures(cli: Cli, daemons: readonly string[]): Promise<void> {
  if (daemons.length === 0) return;
  const client = await cli.client();
  const failed = await failedResources(client, null);
  for (const { before, daemon } of await needsOf(cli, daemons)) {
    for (const resource of [...before, daemon].filter((id) => failed.includes(id)))
      await client.cleanup({ resource, by: cli.environment.user });
  }
}

/** Returns the addresses and disks that start before each daemon. */
async function needsOf(
  cli: Cli,
  daemons: readonly string[],
): Promise<readonly { readonly daemon: string; readonly before: readonly string[] }[]> {
  const cib = await fetchCib(await cli.client(), { latest: true });
  const { addresses, mounts, daemons: all, startsBefore } = clusterParts(cib);
  return all
    .filter(({ id }) => daemons.includes(id))
    .map((daemon) => ({
      daemon: daemon.id,
      before: [...addresses, ...mounts].flatMap((one) => (startsBefore(one, daemon) ? one.id : [])),
    }));
}

async function warnOfHeldServers(cli: Cli, site: PreparedSite, name: string): Promise<void> {
  const daemons = site.fileSystems.flatMap(({ fileSystem }) => daemonsOf(fileSystem));
  const again = `To finish, run \`quorate pvfs2 apply ${name}\` again, on any node`;
  const cib = await fetchCib(await cli.client(), { latest: true }).catch(() => null);
  if (cib === null) return writeWarnings(cli, [`servers may still be disabled. ${again}`]);
  const held = heldServers(cib, daemons);
  if (held.length > 0)
    writeWarnings(cli, [`still disabled: ${someOf(held)}. The disks may be mounted. ${again}`]);
}
