/** Identifies the checkout that is released, and checks that it may be released. */
import { spawnSync } from "node:child_process";
import { readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { BuildError, output } from "../package/build-tools.ts";
import { toDebianVersion } from "../package/debian-version.ts";
import { readPackage } from "../package/dependencies.ts";
import { PROJECT_DIR, digest } from "../package/package-tree.ts";

const QUERY = { cwd: PROJECT_DIR, stdio: "ignore", timeout: 5 * 60_000 } as const;
const SHOWN_CHANGES_MAX = 10;

export interface Source {
  readonly version: string;
  /** If the checkout had uncommitted changes, their hash and "-dirty" follow the commit's. */
  readonly commit: string;
}

export function readSource(allowsDirty: boolean): Source {
  const { version, files = [] } = readPackage(PROJECT_DIR);
  const listed = (...args: readonly string[]): string[] =>
    git(...args)
      .split("\0")
      .filter((file) => file !== "");
  const untracked = new Set([
    ...listed("ls-files", "-z", "--others", "--exclude-standard"),
    // npm packs these even if git ignores them
    ...listed("ls-files", "-z", "--others", "--", ...files.filter((path) => path !== "dist")),
  ]);
  const changed = [...listed("diff", "-z", "--name-only", "HEAD"), ...untracked];
  const head = git("rev-parse", "HEAD");
  if (changed.length === 0) return { version, commit: head };
  if (!allowsDirty) {
    const title = "These changes are not committed. Commit or remove them, or pass --allow-dirty:";
    throw new BuildError([title, ...changed.slice(0, SHOWN_CHANGES_MAX)].join("\n  "));
  }
  const contents = changed.map((file) => {
    const path = join(PROJECT_DIR, file);
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    return [file, isFile ? digest("sha256", readFileSync(path)) : null];
  });
  const hash = digest("sha256", JSON.stringify(contents));
  return { version, commit: `${head}-${hash.slice(0, 8)}-dirty` };
}

/** The build deletes some directories of the checkout, and packs others. */
export function requireOutsideCheckout(dir: string): void {
  const real = output("realpath", ["--canonicalize-missing", dir]);
  if (!`${real}/`.startsWith(`${realpathSync(PROJECT_DIR)}/`)) return;
  throw new BuildError(
    `${dir} is inside the checkout, where the build could delete or pack it.\n` +
      "Choose a directory outside the checkout.",
  );
}

export function hasPassedReleaseCheck(): boolean {
  return spawnSync("npm", ["run", "release-check", "--", "--status"], QUERY).status === 0;
}

/** @throws BuildError unless `source` is the folder's latest release, or a newer version. */
export function requireSuccessor({ source, latest }: Record<"source" | "latest", Source>): void {
  if (source.version === latest.version && source.commit === latest.commit) return;
  const comparison = [toDebianVersion(source.version), "gt", toDebianVersion(latest.version)];
  if (spawnSync("dpkg", ["--compare-versions", ...comparison], QUERY).status === 0) return;
  throw new BuildError(
    `The folder already has version ${latest.version}, from commit ${latest.commit}.\n` +
      `This checkout's ${source.version} is not newer, and a published package never changes.\n` +
      "Raise the version in package.json, or choose another folder.",
  );
}

function git(...args: readonly string[]): string {
  return output("git", args, { cwd: PROJECT_DIR });
}
