/** Gives the Debian package another version, to simulate a later release. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

/** Repacks the package `file` below `dir`, and returns the path of the new package. */
export function repackAs(file: string, version: string, dir: string): string {
  const root = join(dir, "release");
  const folder = join(dir, "newer");
  const old = versionOf(file);
  mkdirSync(folder);
  execFileSync("dpkg-deb", ["--raw-extract", file, root]);
  for (const [path, from, to] of [
    ["DEBIAN/control", `Version: ${old}`, `Version: ${version}`],
    ["DEBIAN/postinst", `$versions/${old}-`, `$versions/${version}-`],
    ["usr/lib/quorate-package/package.json", `"version": "${old}"`, `"version": "${version}"`],
  ] as const) {
    const text = readFileSync(join(root, path), "utf8");
    if (!text.includes(from)) throw new Error(`${path} of the package does not contain ${from}`);
    writeFileSync(
      join(root, path),
      text.replace(from, () => to),
    );
  }
  const made = join(folder, basename(file).replace(old, version));
  execFileSync("dpkg-deb", ["--root-owner-group", "-Zgzip", "-z1", "--build", root, made]);
  return made;
}

export function versionOf(file: string): string {
  return basename(file).split("_")[1] ?? "";
}
