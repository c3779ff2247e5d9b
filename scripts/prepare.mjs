// npm runs this before it packs the project: for `npm pack`, and when the package is installed from
// a git URL. Then dist/ is made, which the package consists of. npm also runs it at the end of `npm
// ci` and `npm install` in a checkout, which needs no dist/, only its own Node.
// Plain JavaScript for any Node >= 18.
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
