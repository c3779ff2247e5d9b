/** Debian's checks of a package, on a Debian of their own. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { Images } from "./images.ts";
import { LAYER, makeLayer } from "./layer.ts";

const LIMIT_MS = 5 * 60_000;

/** Makes a folder with a layer for `bare`. */
export function installLintian(bare: string, place: string): void {
  makeLayer(
    bare,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install lintian
apt-get clean`,
  );
}

/** Errors and warnings, each in a line. `dir`: work folder of the machines. */
export function lintian(file: string, { bare, lintian: made }: Images, dir: string): string {
  const root = join(dir, "lintian");
  mkdirSync(root);
  const layers = `lowerdir=${join(made, LAYER)}:${bare}`;
  execFileSync("mount", ["-t", "overlay", "-o", layers, "overlay", root]);
  try {
    for (const name of ["dev", "proc"]) {
      execFileSync("mount", ["--rbind", `/${name}`, join(root, name)]);
    }
    execFileSync("mount", ["-t", "tmpfs", "tmpfs", join(root, "tmp")]);
    copyFileSync(file, join(root, "tmp", basename(file)));
    const check = ["lintian", "--allow-root", "--tag-display-limit", "0", `/tmp/${basename(file)}`];
    const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", HOME: "/root", LANG: "C.UTF-8" };
    const options = { env, encoding: "utf8", timeout: LIMIT_MS } as const;
    const { status, stdout, stderr } = spawnSync("chroot", [root, ...check], options);
    return status === 0 ? `${stdout}${stderr}` : `${stdout}${stderr}lintian: exit code ${status}`;
  } finally {
    execFileSync("umount", ["--recursive", "--lazy", root]);
  }
}
