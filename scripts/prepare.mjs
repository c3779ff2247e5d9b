// npm's `prepare` script. Before packing (`npm pack`, or an installation from a git URL) it builds
// dist/. npm also runs it after `npm ci` and `npm install` in a checkout, where it only links the
// project's own Node. Plain JavaScript for any Node >= 18.
import { join } from "node:path";
import { installDependencies, linkNode, nodeBinary, projectDir, run } from "./setup.mjs";

const {
  npm_command: command = "",
  npm_config_global: global,
  npm_config_local_prefix: prefix,
} = process.env;
const packs =
  command === "pack" || command === "publish" || global === "true" || prefix !== projectDir;
if (packs) {
  installDependencies();
  run("buf", ["generate"], { quiet: true });
  run(nodeBinary, [join(projectDir, "scripts/package/build.mjs")], { quiet: true });
} else {
  linkNode();
}
