/**
 * Disks for machines under systemd, made before the tests' private network exists, as packages are
 * downloaded for them. What is made once is kept.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { DEBIAN_12, selectedDebian } from "../../../peers/debian-release.ts";
import { installation } from "../../testbed/installation.ts";
import { unshareArgs } from "../../testbed/private-namespaces.ts";
import { withoutNpm } from "./image-shell.ts";
import { LAYER } from "./overlay.ts";

/** Names the folder of the images for the tests. */
const IMAGES = "QUORATE_MACHINE_IMAGES";
const PROGRAM = join(import.meta.dirname, "make-images.ts");
const DEBIAN = join(import.meta.dirname, "debian-images.ts");
const SERVERS = join(import.meta.dirname, "server-packages.ts");
const FAKETIME = join(import.meta.dirname, "faketime.ts");
const LINTIAN = join(import.meta.dirname, "lintian.ts");

/** All machines read them, none writes to them. What no test of this run needs is not made. */
export interface Images {
  /** Folder with the files of a Debian under systemd, on which nothing was installed. */
  readonly bare: string;
  /** The same with the Debian packages that a cluster needs. */
  readonly debian: string;
  /** Folder with a layer for `debian`: databases and file servers. */
  readonly servers: string;
  /** Folder with a layer for `bare`: lintian. */
  readonly lintian: string;
  /** Folder with a layer for `bare`: libfaketime. */
  readonly faketime: string;
  /** Archive of what the installation of the npm package changed in `debian`. */
  readonly installed: string;
  /** The Debian package. */
  readonly debianPackage: string;
}

/** Another recipe makes other images. */
function imagesFor(tarball: string, debianPackage: string): Images {
  const cacheDir = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate");
  const release = selectedDebian();
  const prefix = release === DEBIAN_12 ? "debian" : `debian-${release.suite}`;
  const recipe = hashOf(DEBIAN);
  const version = tarball === "" ? "" : hashOf(PROGRAM, DEBIAN, tarball);
  return {
    bare: join(cacheDir, `${prefix}-systemd-${recipe}`),
    debian: join(cacheDir, `${prefix}-cluster-${recipe}`),
    servers: join(cacheDir, `${prefix}-servers-${hashOf(DEBIAN, SERVERS)}`),
    lintian: join(cacheDir, `${prefix}-lintian-${hashOf(DEBIAN, LINTIAN)}`),
    faketime: join(cacheDir, `${prefix}-faketime-${hashOf(DEBIAN, FAKETIME)}`),
    installed: join(installation.cacheDir, "machines", release.suite, `${version}.tar`),
    debianPackage,
  };
}

function hashOf(...files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) hash.update(readFileSync(file));
  return hash.digest("hex").slice(0, 12);
}

/** What `makeImages` has made for this run; null without it. */
export function images(): Images | null {
  const text = process.env[IMAGES];
  return text === undefined ? null : (JSON.parse(text) as Images);
}

/** A Debian with databases and file servers, for an overlay: the upper layer first. */
export function serverLayers({ servers, debian }: Images): readonly string[] {
  return [join(servers, LAYER), debian];
}

export interface ImageOptions {
  /** Work folder, which does not exist yet. */
  readonly dir: string;
  /** Whether tests run on machines with the npm package. */
  readonly withNpmPackage: boolean;
  /** Whether tests of servers run, too. */
  readonly withServers: boolean;
  /** Whether the Debian package is tested. */
  readonly withDebianPackage: boolean;
  /** Whether tests change the wall clock of a machine. */
  readonly withFaketime: boolean;
}

/** Needs root and a network. Processes that are started later find the images. */
export function makeImages(options: ImageOptions): void {
  const { dir, withNpmPackage, withServers, withDebianPackage, withFaketime } = options;
  mkdirSync(dir);
  const tarball = withNpmPackage ? packProject(dir) : "";
  const made = imagesFor(tarball, withDebianPackage ? makeDebianPackage(dir) : "");
  const recipe = {
    tarball,
    images: made,
    withServers,
    withLintian: withDebianPackage,
    withFaketime,
  };
  const node = [process.execPath, "--conditions=@quorate/source", PROGRAM, JSON.stringify(recipe)];
  const { status } = spawnSync("unshare", [...unshareArgs(), ...node], { stdio: "inherit" });
  if (status !== 0) throw new Error("the disks of the machines cannot be made");
  // Another run in this checkout may replace the kept one
  const installed = join(dir, "installed.tar");
  if (withNpmPackage) copyFileSync(made.installed, installed);
  process.env[IMAGES] = JSON.stringify({ ...made, installed });
}

/** What users get. */
function packProject(dir: string): string {
  const pack = ["pack", "--silent", "--pack-destination", dir];
  const env = withoutNpm(process.env);
  const packed = spawnSync("npm", pack, { cwd: installation.root, encoding: "utf8", env });
  if (packed.status !== 0) throw new Error(`npm pack:\n${packed.stdout}${packed.stderr}`);
  return join(dir, packed.stdout.trim().split("\n").at(-1) ?? "");
}

/** As `npm run package` does. */
function makeDebianPackage(dir: string): string {
  const script = join(installation.root, "scripts", "package.mjs");
  const env = withoutNpm(process.env);
  const options = { cwd: installation.root, encoding: "utf8", env } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, "--to", dir], options);
  if (status !== 0) throw new Error(`npm run package:\n${stdout}${stderr}`);
  return stdout.trim().split("\n").at(-1) ?? "";
}
