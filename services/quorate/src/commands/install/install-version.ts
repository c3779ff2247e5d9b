/**
 * Installs the Quorate version that is running this command, and makes that version current. Each
 * version has its own directory, and the symlink `/usr/lib/quorate` is switched atomically. As a
 * result, agents are never missing, and running processes keep the files that they started with.
 */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { checkVersion } from "./check-version.ts";
import { copyDurably, digestOf, sync } from "./file-tree.ts";
import { installCompletions } from "./install-completions.ts";
import { type InstalledUnits, installUnits } from "./install-units.ts";
import { removeOldCache, removeOldVersions } from "./old-versions.ts";
import type { InstallPaths } from "./install-paths.ts";
import { inspectPath, replaceDirectory, switchLink } from "./replace-symlink-atomically.ts";

/**
 * The path of the current version, as written in the systemd units and in quorate.yaml. The
 * `--root` option does not apply to this path.
 */
const CURRENT = "/usr/lib/quorate";
const GENERATOR = "deploy/crm-tools/quorate-orderings";
const NEEDRESTART = "deploy/host/needrestart.conf";
const DIGEST_LENGTH = 8;
/** Matches the targets of symlinks created by npm or by this command. */
const OUR_LINK = /(?:^|\/)quorate(?:-versions\/[^/]+)?\/(?:bin|dist\/man)\//;
/**
 * Matches the target of a symlink that is named after a Pacemaker tool and points to `quorate`. See
 * deploy/crm-tools/install.sh.
 */
const OUR_TOOL = /(?:^|\/)quorate(?:-versions\/[^/]+)?\/bin\/quorate$/;

export interface Installed {
  /** The name of the version's directory. */
  readonly version: string;
  /**
   * The previous version's directory. Null if no version was installed before, or if the same
   * version was reinstalled.
   */
  readonly before: string | null;
  readonly units: InstalledUnits;
  readonly removed: readonly string[];
  /**
   * The paths at which a command, manual page or completion script could not be installed, because
   * a file that Quorate did not install is already there.
   */
  readonly foreignFiles: readonly string[];
}

export interface InstallOptions {
  readonly paths: InstallPaths;
  readonly printProgress: (text: string) => void;
}

/**
 * Installs the version in `source` and makes it current. `source` is the npm package's directory,
 * including its dependencies.
 */
export async function installVersion(source: string, options: InstallOptions): Promise<Installed> {
  const { paths, printProgress } = options;
  const { version } = JSON.parse(readFileSync(join(source, "package.json"), "utf8")) as {
    version: string;
  };
  const isComplete = ["dist/quorate.js", "node_modules/lmdb"].every((path) =>
    existsSync(join(source, path)),
  );
  if (!isComplete) {
    throw new CommandFailure(
      EXIT.usage,
      `${source} is not the npm package with its dependencies. Build it with "npm pack", ` +
        `and unpack it with "npm install -g --prefix ${paths.versions}/new FILE"`,
    );
  }
  const digest = digestOf(source);
  const name = `${version}-${digest.slice(0, DIGEST_LENGTH)}`;
  const directory = join(paths.versions, name);
  if (!existsSync(directory)) {
    printProgress(`Copying version ${name}`);
    copyVersion(source, directory, digest);
  } else if (digestOf(directory) !== digest) {
    throw new CommandFailure(
      EXIT.badData,
      `${directory} was modified after installation. Remove it, and install again`,
    );
  }
  printProgress("Checking that its services can run");
  await checkVersion(directory);
  return useVersion(directory, options);
}

/** Rolls back to the previous version. The current version becomes the new rollback target. */
export async function installPrevious(options: InstallOptions): Promise<Installed> {
  const { previous } = options.paths;
  if (!existsSync(previous)) {
    throw new CommandFailure(
      EXIT.notFound,
      `there is no version to go back to: ${previous} does not exist`,
    );
  }
  return useVersion(realpathSync(previous), options);
}

function copyVersion(source: string, directory: string, digest: string): void {
  const fresh = `${directory}.new`;
  mkdirSync(dirname(directory), { recursive: true });
  rmSync(fresh, { recursive: true, force: true });
  copyDurably(source, fresh);
  if (digestOf(fresh) !== digest) {
    throw new CommandFailure(EXIT.cannotCreate, `${fresh} differs from ${source}: try again`);
  }
  renameSync(fresh, directory);
  sync(dirname(directory));
}

async function useVersion(
  directory: string,
  { paths, printProgress }: InstallOptions,
): Promise<Installed> {
  const present = existsSync(paths.current) ? realpathSync(paths.current) : null;
  const isSame = present === realpathSync(directory);
  let before = isSame ? null : present;
  printProgress(`Switching ${paths.current} to it`);
  if (inspectPath(paths.current).kind === "other") {
    before = join(paths.versions, `replaced-${process.pid}`);
    await replaceDirectory(paths.current, linkTo(directory, paths.current), before);
  } else {
    switchLink(paths.current, linkTo(directory, paths.current));
  }
  if (before !== null) switchLink(paths.previous, linkTo(before, paths.previous));
  if (inspectPath(paths.agents).kind === "absent")
    switchLink(paths.agents, `${CURRENT}/deploy/ocf`);
  const shipped = isSame ? directory : before;
  const units = await installUnits(directory, { units: paths.units, before: shipped });
  switchLink(paths.generator, `${CURRENT}/${GENERATOR}`);
  if (existsSync(dirname(paths.needrestart)) && existsSync(join(directory, NEEDRESTART))) {
    copyFileSync(join(directory, NEEDRESTART), paths.needrestart);
  }
  const foreignFiles = [...linkCommands(directory, paths), ...(await installCompletions(paths))];
  const kept = new Set(
    [paths.current, paths.previous]
      .filter((link) => existsSync(link))
      .map((link) => realpathSync(link)),
  );
  const removed = removeOldVersions(paths.versions, kept);
  removeOldCache(paths.cache, kept);
  return { version: basename(directory), before, units, removed, foreignFiles };
}

/** Returns a relative link target, which also works under `--root`. */
function linkTo(directory: string, link: string): string {
  return relative(dirname(link), directory);
}

/**
 * Symlinks the commands and manual pages system-wide. Returns the paths that are occupied by files
 * that Quorate did not install.
 */
function linkCommands(directory: string, { commands, tools, manuals }: InstallPaths): string[] {
  const toolNames = [commands, ...tools].flatMap((binDirectory) =>
    listOf(binDirectory).flatMap((name) => {
      const present = inspectPath(join(binDirectory, name));
      const isOurs = present.kind === "link" && OUR_TOOL.test(present.target);
      return isOurs ? [{ link: join(binDirectory, name), target: `${CURRENT}/bin/quorate` }] : [];
    }),
  );
  const pages = listOf(join(directory, "dist/man")).map((page) => ({
    link: join(manuals, `man${page.split(".").at(-1)}`, page),
    target: `${CURRENT}/dist/man/${page}`,
  }));
  const programs = ["quorate", "quorate-node"].map((name) => ({
    link: join(commands, name),
    target: `${CURRENT}/bin/${name}`,
  }));
  return [...toolNames, ...programs, ...pages].flatMap(({ link, target }) => {
    const present = inspectPath(link);
    const isForeign =
      present.kind === "other" || (present.kind === "link" && !OUR_LINK.test(present.target));
    if (!isForeign) switchLink(link, target);
    return isForeign ? [link] : [];
  });
}

function listOf(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}
