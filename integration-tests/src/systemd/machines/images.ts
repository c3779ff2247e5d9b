/**
 * Builds and caches the disk images for systemd machines. Building needs downloads, so the images
 * are built before the tests enter their private network.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "@quorate/fixtures/build-once";
import { DEBIAN_12, selectedDebian } from "@quorate/fixtures/debian-release";
import { debianCache } from "@quorate/fixtures/minimal-debian";
import { installation } from "@quorate/fixtures/installation";
import { unshareArgs } from "../../testbed/private-namespaces.ts";
import { withoutNpm } from "./image-shell.ts";
import { LAYER } from "./overlay.ts";

/** The environment variable that passes the image paths to the tests. */
const IMAGES = "QUORATE_MACHINE_IMAGES";
/** The version of the RPM that simulates a later release. */
export const NEWER_RPM = "99.0.0";
const LOCK_TIMEOUT_S = 1_800;
const PROGRAM = join(import.meta.dirname, "make-images.ts");
const ANSIBLE = join(import.meta.dirname, "ansible-images.ts");
const DEBIAN = join(import.meta.dirname, "debian-images.ts");
const SERVERS = join(import.meta.dirname, "server-packages.ts");
const PACEMAKER = join(import.meta.dirname, "pacemaker-packages.ts");
const STORAGE = join(import.meta.dirname, "storage-packages.ts");
const ENGINES = join(import.meta.dirname, "engine-packages.ts");
const HYPERVISOR = join(import.meta.dirname, "hypervisor-packages.ts");
const FAKETIME = join(import.meta.dirname, "faketime.ts");
const RPM_TOOLS = join(import.meta.dirname, "rpm-tools.ts");
const LINTIAN = join(import.meta.dirname, "lintian.ts");

/** The paths of the read-only images. Only the images that this run needs are built. */
export interface Images {
  /** The root directory of a fresh Debian with systemd. */
  readonly bare: string;
  /** Two layers on top of the image `bare`: Ansible, and an SSH server. */
  readonly ansible: string;
  /** Like the image `bare`, plus the Debian packages that a cluster needs. */
  readonly debian: string;
  /** A layer on top of the image `debian`, with databases and file servers. */
  readonly servers: string;
  /** A layer on top of the image `debian`, with Pacemaker, pcs, Redis and SSH. */
  readonly pacemaker: string;
  /** A layer on top of the image `debian`, with zfs-fuse, powerman and the fence agents. */
  readonly storage: string;
  /** A layer on top of the image `debian`, with Docker, Podman and PostgreSQL. */
  readonly engines: string;
  /** A layer on top of the image `debian`, with libvirt, QEMU and SSH. */
  readonly hypervisor: string;
  /** A layer on top of the image `bare`, with lintian. */
  readonly lintian: string;
  /** A layer on top of the image `bare`, with rpm, dnf, zypper and firewalld. */
  readonly rpmTools: string;
  /** A layer on top of the image `bare`, with libfaketime. */
  readonly faketime: string;
  /**
   * An archive of the files that installing the npm package adds to or changes in the image
   * `debian`.
   */
  readonly installed: string;
  /** The path of our Debian package. */
  readonly debianPackage: string;
  /** The paths of our RPM, and of the same files as the version `NEWER_RPM`. */
  readonly rpms: readonly string[];
}

/**
 * Returns the image paths. Each name contains a hash of the source files that build the image, so
 * editing such a file forces a rebuild.
 */
function imagesFor(
  tarball: string,
  debianPackage: string,
  rpms: readonly string[],
  installCache: string = join(installation.cacheDir, "machines"),
): Images {
  const cacheDir = debianCache();
  const release = selectedDebian();
  const prefix = release === DEBIAN_12 ? "debian" : `debian-${release.suite}`;
  const recipe = hashOf(DEBIAN);
  const version = tarball === "" ? "" : hashOf(PROGRAM, DEBIAN, tarball);
  return {
    bare: join(cacheDir, `${prefix}-systemd-${recipe}`),
    ansible: join(cacheDir, `${prefix}-ansible-${hashOf(DEBIAN, ANSIBLE)}`),
    debian: join(cacheDir, `${prefix}-cluster-${recipe}`),
    servers: join(cacheDir, `${prefix}-servers-${hashOf(DEBIAN, SERVERS)}`),
    pacemaker: join(cacheDir, `${prefix}-pacemaker-${hashOf(DEBIAN, PACEMAKER)}`),
    storage: join(cacheDir, `${prefix}-storage-${hashOf(DEBIAN, STORAGE)}`),
    engines: join(cacheDir, `${prefix}-engines-${hashOf(DEBIAN, ENGINES)}`),
    hypervisor: join(cacheDir, `${prefix}-hypervisor-${hashOf(DEBIAN, HYPERVISOR)}`),
    lintian: join(cacheDir, `${prefix}-lintian-${hashOf(DEBIAN, LINTIAN)}`),
    rpmTools: join(cacheDir, `${prefix}-rpm-${hashOf(DEBIAN, RPM_TOOLS)}`),
    faketime: join(cacheDir, `${prefix}-faketime-${hashOf(DEBIAN, FAKETIME)}`),
    installed: join(installCache, release.suite, `${version}.tar`),
    debianPackage,
    rpms,
  };
}

export function hashOf(...files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) hash.update(readFileSync(file));
  return hash.digest("hex").slice(0, 12);
}

/** Returns the images of this run, or null if `makeImages` was not called. */
export function images(): Images | null {
  const text = process.env[IMAGES];
  return text === undefined ? null : (JSON.parse(text) as Images);
}

/** Returns the overlay layers of a Debian with databases and file servers, topmost first. */
export function serverLayers({ servers, debian }: Images): readonly string[] {
  return [join(servers, LAYER), debian];
}

export interface ImageOptions {
  /** A working directory, which must not exist yet. */
  readonly dir: string;
  /** Whether the Ansible role is tested. */
  readonly withAnsible: boolean;
  /** True if some test needs machines with the npm package installed. */
  readonly withNpmPackage: boolean;
  /** The npm package to install. Default: that of this checkout. */
  readonly tarball?: string;
  /** A directory of its own for that installation, where later builds do not displace it. */
  readonly installCache?: string;
  /** Whether tests need databases and file servers. */
  readonly withServers: boolean;
  /** Whether tests need the real Pacemaker. */
  readonly withPacemaker: boolean;
  /** Whether tests need ZFS and powerman. Default: false. */
  readonly withStorage?: boolean;
  /** Whether tests need Docker and Podman. Default: false. */
  readonly withEngines?: boolean;
  /** Whether tests need libvirt and QEMU. Default: false. */
  readonly withHypervisor?: boolean;
  /** Whether the Debian package is tested. */
  readonly withDebianPackage: boolean;
  /** Whether the RPM is tested. Default: false. */
  readonly withRpm?: boolean;
  /** Whether tests change the wall clock of a machine. */
  readonly withFaketime: boolean;
}

/** Builds the images and exports their paths to child processes. Needs root and a network. */
export function makeImages(options: ImageOptions): void {
  const { dir, withNpmPackage, withServers, withDebianPackage, withFaketime } = options;
  mkdirSync(dir);
  const tarball = withNpmPackage
    ? (options.tarball ?? buildOnce("npm pack", dir, packProject))
    : "";
  const versions = options.withRpm === true ? [[], ["--version", NEWER_RPM]] : [];
  const rpms = versions.map((version) => makePackage(dir, "--rpm", ...version));
  const made = imagesFor(
    tarball,
    withDebianPackage ? makePackage(dir) : "",
    rpms,
    options.installCache,
  );
  const recipe = {
    tarball,
    withAnsible: options.withAnsible,
    images: made,
    withServers,
    withPacemaker: options.withPacemaker,
    withStorage: options.withStorage ?? false,
    withEngines: options.withEngines ?? false,
    withHypervisor: options.withHypervisor ?? false,
    withLintian: withDebianPackage,
    withFaketime,
  };
  runImageBuilder(PROGRAM, recipe, "images.lock");
  // Copy the archive, because another run in this checkout may replace the cached archive
  const installed = join(dir, "installed.tar");
  if (withNpmPackage) copyFileSync(made.installed, installed);
  process.env[IMAGES] = JSON.stringify({ ...made, installed });
}

/**
 * Runs `program` in private namespaces, with `recipe` as its argument. All checkouts share the
 * cached images, so the lock admits one run at a time.
 */
export function runImageBuilder(program: string, recipe: object, lockName: string): void {
  const node = [process.execPath, "--conditions=@quorate/source", program, JSON.stringify(recipe)];
  mkdirSync(debianCache(), { recursive: true });
  const lock = ["--timeout", String(LOCK_TIMEOUT_S), join(debianCache(), lockName)];
  const args = [...lock, "unshare", ...unshareArgs(), ...node];
  const { status } = spawnSync("flock", args, { stdio: ["inherit", process.stderr, "inherit"] });
  if (status !== 0) throw new Error("cannot build the disk images for the test machines");
}

/** Runs `npm pack` in `root`, and returns the path of the tarball in `dir`. */
export function packProject(dir: string, root: string = installation.root): string {
  const pack = ["pack", "--silent", "--pack-destination", dir];
  const env = withoutNpm(process.env);
  const packed = spawnSync("npm", pack, { cwd: root, encoding: "utf8", env });
  if (packed.status !== 0) throw new Error(`npm pack:\n${packed.stdout}${packed.stderr}`);
  return join(dir, packed.stdout.trim().split("\n").at(-1) ?? "");
}

/** Builds a package as `npm run package` does, and returns its path. */
export function makePackage(dir: string, ...args: readonly string[]): string {
  return buildOnce(`package ${args.join(" ")}`, dir, (target) => buildPackage(target, args));
}

function buildPackage(dir: string, args: readonly string[]): string {
  const script = join(installation.root, "scripts", "package.mjs");
  const env = withoutNpm(process.env);
  const options = { cwd: installation.root, encoding: "utf8", env } as const;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [script, "--to", dir, ...args],
    options,
  );
  if (status !== 0) throw new Error(`npm run package:\n${stdout}${stderr}`);
  return stdout.trim().split("\n").at(-1) ?? "";
}
