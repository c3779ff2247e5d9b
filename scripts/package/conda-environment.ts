/** Installs build tools from conda-forge into the cache. */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cachePath, output, requireTools } from "./build-tools.ts";

/** Returns the environment's directory, and installs the packages on first use. */
export function condaEnvironment(name: string, packages: readonly string[]): string {
  const prefix = cachePath(name, packages);
  // A conda environment contains its own path, so it cannot be built elsewhere and renamed
  const complete = join(prefix, "complete");
  if (!existsSync(complete)) {
    requireTools(["micromamba"]);
    process.stderr.write(`Installing ${prefix} ...\n`);
    rmSync(prefix, { recursive: true, force: true });
    const channel = ["--override-channels", "--channel", "conda-forge"];
    output("micromamba", ["create", "--yes", "--prefix", prefix, ...channel, ...packages]);
    writeFileSync(complete, "");
  }
  return prefix;
}
