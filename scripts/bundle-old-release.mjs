// `node scripts/bundle-old-release.mjs COMMIT`: bundles the executables of COMMIT with that
// commit's own test tooling, unless a bundle is cached, and prints the directory of the
// executables. Used by `npm run bench:failover -- --against`.
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { makeOldRelease } from "./old-release.mjs";
import { environment, run } from "./setup.mjs";

const dir = makeOldRelease(process.argv[2]);
const testbed = join(dir, "integration-tests", "src", "testbed", "installation.ts");
const { bundlePrograms, installation } = await import(pathToFileURL(testbed).href);
const stamp = join(dir, ".bundled");
if (!existsSync(stamp)) {
  const own = environment();
  const env = { ...own, PATH: `${join(dir, "node_modules", ".bin")}:${own.PATH}` };
  // Build the client library first, because the bundle includes its type declarations
  run("tsc", ["--build", join("libs", "client")], { cwd: dir, env, quiet: true });
  bundlePrograms();
  writeFileSync(stamp, "");
}
process.stdout.write(`${dirname(installation.program("node"))}\n`);
