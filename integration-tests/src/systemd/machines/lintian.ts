/** Debian's checks of a package, on a Debian of their own. */
import { spawnSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Images } from "./images.ts";
import { makeLayer } from "./layer.ts";
import { LAYER, mountReadOnlyRoot, unmountRoot } from "./overlay.ts";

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
  mountReadOnlyRoot([join(made, LAYER), bare], root);
  try {
    copyFileSync(file, join(root, "tmp", basename(file)));
    const check = ["lintian", "--allow-root", "--tag-display-limit", "0", `/tmp/${basename(file)}`];
    const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", HOME: "/root", LANG: "C.UTF-8" };
    const options = { env, encoding: "utf8", timeout: LIMIT_MS } as const;
    const { status, stdout, stderr } = spawnSync("chroot", [root, ...check], options);
    return status === 0 ? `${stdout}${stderr}` : `${stdout}${stderr}lintian: exit code ${status}`;
  } finally {
    unmountRoot(root);
  }
}
