// npm's `prepare` script. Before packing (`npm pack`, or an installation from a git URL), the
// script builds dist/. After `npm ci` or `npm install` in a checkout, the script only links the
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
