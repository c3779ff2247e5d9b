/**
 * Installs the version that this command belongs to and makes it current. Each version has its own
 * directory, and the symlink `/usr/lib/quorate` is switched atomically. So agents are never
 * missing, and running processes keep the files they started with.
 */
import {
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
import type { Places } from "./places.ts";
import { lookAt, replaceFolder, switchLink } from "./switch-link.ts";

/** The path that the units and the configuration use. It is not prefixed with `--root`. */
const CURRENT = "/usr/lib/quorate";
const DIGEST_LENGTH = 8;
/** Matches the targets of symlinks created by npm or by this command. */
const OUR_LINK = /(?:^|\/)quorate(?:-versions\/[^/]+)?\/(?:bin|dist\/man)\//;
/** Matches Pacemaker tool symlinks that point to `quorate`: see deploy/crm-tools/install.sh. */
const OUR_TOOL = /(?:^|\/)quorate(?:-versions\/[^/]+)?\/bin\/quorate$/;

export interface Installed {
  /** The name of the version's directory. */
  readonly version: string;
  /** The previous version's directory, or null if there was none or the version is unchanged. */
  readonly before: string | null;
  readonly units: InstalledUnits;
  readonly removed: readonly string[];
  /** Foreign files that occupy the path of a command, manual page or completion script. */
  readonly inTheWay: readonly string[];
}

export interface InstallOptions {
  readonly places: Places;
  /** Prints a progress message. */
  readonly say: (text: string) => void;
}

/** `source` is the npm package's directory, including its dependencies. */
export async function installVersion(source: string, options: InstallOptions): Promise<Installed> {
  const { places, say } = options;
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
        `and unpack it with "npm install -g --prefix ${places.versions}/new FILE"`,
    );
  }
  const digest = digestOf(source);
  const name = `${version}-${digest.slice(0, DIGEST_LENGTH)}`;
  const folder = join(places.versions, name);
  if (!existsSync(folder)) {
    say(`Copying version ${name}`);
    copyVersion(source, folder, digest);
  } else if (digestOf(folder) !== digest) {
    throw new CommandFailure(
      EXIT.badData,
      `${folder} was modified after installation. Remove it, and install again`,
    );
  }
  say("Checking that its services can run");
  await checkVersion(folder);
  return useVersion(folder, options);
}

/** Rolls back to the previous version. The current version becomes the new rollback target. */
export async function installPrevious(options: InstallOptions): Promise<Installed> {
  const { previous } = options.places;
  if (!existsSync(previous)) {
    throw new CommandFailure(
      EXIT.notFound,
      `there is no version to go back to: ${previous} does not exist`,
    );
  }
  return useVersion(realpathSync(previous), options);
}

function copyVersion(source: string, folder: string, digest: string): void {
  const fresh = `${folder}.new`;
  mkdirSync(dirname(folder), { recursive: true });
  rmSync(fresh, { recursive: true, force: true });
  copyDurably(source, fresh);
  if (digestOf(fresh) !== digest) {
    throw new CommandFailure(EXIT.cannotCreate, `${fresh} differs from ${source}: try again`);
  }
  renameSync(fresh, folder);
  sync(dirname(folder));
}

async function useVersion(folder: string, { places, say }: InstallOptions): Promise<Installed> {
  const present = existsSync(places.current) ? realpathSync(places.current) : null;
  const isSame = present === realpathSync(folder);
  let before = isSame ? null : present;
  say(`Switching ${places.current} to it`);
  if (lookAt(places.current).kind === "other") {
    before = join(places.versions, `replaced-${process.pid}`);
    await replaceFolder(places.current, linkTo(folder, places.current), before);
  } else {
    switchLink(places.current, linkTo(folder, places.current));
  }
  if (before !== null) switchLink(places.previous, linkTo(before, places.previous));
  if (lookAt(places.agents).kind === "absent") switchLink(places.agents, `${CURRENT}/deploy/ocf`);
  const shipped = isSame ? folder : before;
  const units = await installUnits(folder, { units: places.units, before: shipped });
  const inTheWay = [...linkCommands(folder, places), ...(await installCompletions(places))];
  const kept = new Set(
    [places.current, places.previous]
      .filter((link) => existsSync(link))
      .map((link) => realpathSync(link)),
  );
  const removed = removeOldVersions(places.versions, kept);
  removeOldCache(places.cache, kept);
  return { version: basename(folder), before, units, removed, inTheWay };
}

/** Returns a relative link target, which also works under `--root`. */
function linkTo(folder: string, link: string): string {
  return relative(dirname(link), folder);
}

/** Symlinks the commands and manual pages system-wide. Returns the paths taken by foreign files. */
function linkCommands(folder: string, { commands, tools, manuals }: Places): string[] {
  const toolNames = [commands, ...tools].flatMap((place) =>
    listOf(place).flatMap((name) => {
      const present = lookAt(join(place, name));
      const isOurs = present.kind === "link" && OUR_TOOL.test(present.target);
      return isOurs ? [{ link: join(place, name), target: `${CURRENT}/bin/quorate` }] : [];
    }),
  );
  const pages = listOf(join(folder, "dist/man")).map((page) => ({
    link: join(manuals, `man${page.split(".").at(-1)}`, page),
    target: `${CURRENT}/dist/man/${page}`,
  }));
  const programs = ["quorate", "quorate-node"].map((name) => ({
    link: join(commands, name),
    target: `${CURRENT}/bin/${name}`,
  }));
  return [...toolNames, ...programs, ...pages].flatMap(({ link, target }) => {
    const present = lookAt(link);
    const isForeign =
      present.kind === "other" || (present.kind === "link" && !OUR_LINK.test(present.target));
    if (!isForeign) switchLink(link, target);
    return isForeign ? [link] : [];
  });
}

function listOf(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}
