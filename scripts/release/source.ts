/** Identifies the checkout that is released, and checks that it may be released. */
import { spawnSync } from "node:child_process";
import { BuildError, output } from "../package/build-tools.ts";
import { toDebianVersion } from "../package/debian-version.ts";
import { readPackage } from "../package/dependencies.ts";
import { PROJECT_DIR } from "../package/package-tree.ts";

const QUERY = { cwd: PROJECT_DIR, stdio: "ignore", timeout: 5 * 60_000 } as const;
const SHOWN_CHANGES_MAX = 10;

export interface Source {
  readonly version: string;
  /** Ends in "-dirty" if the checkout had uncommitted changes. */
  readonly commit: string;
}

/** `dir` is the release folder, which does not count as a change if it is inside the checkout. */
export function readSource(dir: string, allowsDirty: boolean): Source {
  const git = (...args: readonly string[]): string => output("git", args, { cwd: PROJECT_DIR });
  const paths = dir.startsWith(`${PROJECT_DIR}/`) ? [`:(exclude,literal)${dir}`] : [];
  const changes = git("status", "--porcelain", "--untracked-files=all", "--", ".", ...paths);
  if (changes !== "" && !allowsDirty) {
    const title = "The checkout has uncommitted changes. Commit them, or pass --allow-dirty:";
    const lines = changes.split("\n", SHOWN_CHANGES_MAX).map((line) => line.trim());
    throw new BuildError([title, ...lines].join("\n  "));
  }
  const commit = `${git("rev-parse", "HEAD")}${changes === "" ? "" : "-dirty"}`;
  return { version: readPackage(PROJECT_DIR).version, commit };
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
