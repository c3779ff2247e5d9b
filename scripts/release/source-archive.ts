/** Packs the source of a release. Unlike `git archive`, it includes what `--allow-dirty` admits. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { output } from "../package/build-tools.ts";
import { PROJECT_DIR, sourceEpoch, write } from "../package/package-tree.ts";

/** Returns the path of the archive, in the directory `work`. */
export function packSource({ version, work }: Record<"version" | "work", string>): string {
  const query = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const files = output("git", query, { cwd: PROJECT_DIR })
    .split("\0")
    .filter((file) => file !== "" && existsSync(join(PROJECT_DIR, file)));
  const list = join(work, "source-files");
  write(list, files.toSorted().join("\0"));
  const archive = join(work, `quorate-${version}.tar.gz`);
  output("tar", [
    "--create",
    "--gzip",
    `--file=${archive}`,
    `--directory=${PROJECT_DIR}`,
    // The flag S leaves the targets of symbolic links alone
    `--transform=s,^,quorate-${version}/,S`,
    `--mtime=@${sourceEpoch()}`,
    "--owner=root:0",
    "--group=root:0",
    "--mode=u+w,go=rX",
    "--no-recursion",
    "--null",
    `--files-from=${list}`,
  ]);
  return archive;
}
