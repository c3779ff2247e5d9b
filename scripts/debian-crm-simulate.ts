/** Provides the `crm_simulate` of Debian 13 on any Debian release, without root. */
import { existsSync, globSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";

export const PACEMAKER_SUITE = "trixie";
export const PACEMAKER_PACKAGE = "pacemaker-cli-utils";
const HOME = join(import.meta.dirname, "../.cache/debian", `${PACEMAKER_PACKAGE}-13`);
const STARTER = "run/crm_simulate";

/**
 * Unpacks the program into `.cache/` unless it is there, and makes this process find it first.
 * Rejects with apt's reason if the package is unavailable.
 */
export async function provideCrmSimulate(): Promise<void> {
  const starter = join(HOME, STARTER);
  if (!existsSync(starter)) {
    const options = { suite: PACEMAKER_SUITE, withDependencies: true, prepare: writeStarter };
    await unpackDebianPackage(PACEMAKER_PACKAGE, HOME, options);
  }
  process.env["PATH"] = `${dirname(starter)}${delimiter}${process.env["PATH"] ?? ""}`;
  delete process.env["QUORATE_PACEMAKER_SHELL"];
}

/** Writes a script that runs the program with Debian 13's own loader and libraries. */
async function writeStarter(root: string): Promise<void> {
  const [loader] = globSync("usr/lib/*/ld-linux*", { cwd: root });
  if (loader === undefined) throw new Error("Debian's packages contain no dynamic loader");
  // The libraries of cluster-glue are not in the multiarch directory.
  const libraries = `$home/${dirname(loader)}:$home/usr/lib`;
  const script = `#!/bin/sh
home=\${0%/${STARTER}}
export PCMK_schema_directory="$home/usr/share/pacemaker"
exec "$home/${loader}" --library-path "${libraries}" "$home/usr/sbin/crm_simulate" "$@"
`;
  await mkdir(dirname(join(root, STARTER)), { recursive: true });
  await writeFile(join(root, STARTER), script, { mode: 0o755 });
}
