/** Builds the images of machines with this checkout's package, or with that of a commit. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { usage } from "../../../scripts/parse-dev-script-options.ts";
import { images, makeImages, packProject } from "../systemd/machines/images.ts";
import { LAYER } from "../systemd/machines/overlay.ts";
import { say } from "./output.ts";

/** Returns the distinct commits that the options `--against` name. */
export function commitsOf(names: readonly string[] = []): readonly string[] {
  return [...new Set(names.map(commitOf))];
}

export function hasFile(commit: string, path: string): boolean {
  const words = ["cat-file", "-e", `${commit}:${path}`];
  return spawnSync("git", words, { cwd: installation.root }).status === 0;
}

/** Resolves a revision to its short hash, so that a branch that has moved gets a fresh build. */
function commitOf(name: string): string {
  const words = ["rev-parse", "--verify", "--short=8", "--end-of-options", `${name}^{commit}`];
  const { status, stdout } = spawnSync("git", words, { cwd: installation.root, encoding: "utf8" });
  if (status === 0) return stdout.trim();
  return usage(`--against: this clone has no commit "${name}"; try git fetch --unshallow`);
}

/** The returned function gives the environment for a commit, or else for the checkout. */
export function installPackages(
  runDir: string,
  commits: readonly string[],
): (commit?: string) => NodeJS.ProcessEnv {
  process.env["QUORATE_TEST_DEBIAN"] ||= "13"; // which has Pacemaker 3
  say("building and installing the package");
  const all = new Map([...commits, null].map((one) => [one, installPackage(runDir, one)]));
  return (commit) => all.get(commit ?? null)!;
}

/** Lists the software in the image that the machines booted. Returns "" if there were none. */
export function installedVersions(): string {
  const made = images();
  if (made === null) return "";
  const debian = readFileSync(join(made.debian, "etc/debian_version"), "utf8").trim();
  const database = `--admindir=${join(made.pacemaker, LAYER, "var/lib/dpkg")}`;
  const names = ["pacemaker", "corosync", "pcs", "resource-agents"];
  const listed = execFileSync("dpkg-query", [database, "--show", ...names], { encoding: "utf8" });
  return `Debian ${debian}\n${listed.trim().replaceAll("\t", " ")}`;
}

/** Returns the environment in which machines have that package installed. */
function installPackage(runDir: string, commit: string | null): NodeJS.ProcessEnv {
  makeImages({
    dir: join(runDir, `images-${commit ?? "checkout"}`),
    withNpmPackage: true,
    ...(commit === null
      ? {}
      : { tarball: packageOf(commit, runDir), installCache: cacheOf(commit) }),
    withPacemaker: true,
    withAnsible: false,
    withServers: false,
    withDebianPackage: false,
    withFaketime: false,
  });
  return { ...process.env };
}

/** Returns the path of the commit's npm package. The first call builds it, and needs the registry. */
export function packageOf(commit: string, runDir: string): string {
  const cached = cacheOf(commit);
  if (!existsSync(cached)) {
    const [source, unfinished] = [join(runDir, commit), `${cached}.new`];
    rmSync(unfinished, { recursive: true, force: true });
    for (const dir of [source, unfinished]) mkdirSync(dir, { recursive: true });
    execFileSync("git", ["archive", "-o", `${source}.tar`, commit], { cwd: installation.root });
    execFileSync("tar", ["--extract", "--file", `${source}.tar`, "--directory", source]);
    packProject(unfinished, source);
    renameSync(unfinished, cached);
  }
  return join(cached, readdirSync(cached).find((name) => name.endsWith(".tgz")) ?? "");
}

export function cacheOf(commit: string): string {
  return join(installation.cacheDir, "packages", commit);
}
