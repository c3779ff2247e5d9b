// `npm run bench -- NAME`, `npm run compare -- NAME` and `npm run docs [-- NAME]`. Further
// arguments go to the tool. Plain JavaScript for any Node >= 18.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { build, environment, fail, installDependencies, nodeBinary, projectDir } from "./setup.mjs";
import { TOOLS } from "./tool-table.mjs";

const USAGE_EXIT_CODE = 64;

const [group, name, ...args] = process.argv.slice(2);
const tools = TOOLS[group];
if (Object.hasOwn(tools, name)) {
  runTools([tools[name]]);
} else if (name === undefined && group === "docs") {
  runTools(Object.values(tools));
} else if ([undefined, "list", "--help", "-h"].includes(name)) {
  process.stdout.write(help());
} else {
  process.stderr.write(`${group}: unknown name "${name}"\n\n${help()}`);
  process.exitCode = USAGE_EXIT_CODE;
}

function help() {
  const rows = Object.entries(tools).map(([key, { summary }]) => `  ${key.padEnd(16)}${summary}\n`);
  return `Usage: npm run ${group} -- NAME [OPTION...]\n\n${rows.join("")}`;
}

/** @param {import("./tool-table.mjs").Tool[]} selected */
function runTools(selected) {
  const isNewClone = !existsSync(nodeBinary);
  if (isNewClone) installDependencies();
  if (isNewClone || selected.some(({ needsBuild }) => needsBuild)) build();
  for (const { command, env } of selected) {
    const [program, ...words] = [...command, ...args];
    const options = { cwd: projectDir, env: { ...environment(), ...env }, stdio: "inherit" };
    const { status, error } = spawnSync(program, words, options);
    if (error) fail(`${program} cannot be run: ${error.message}`);
    if (status !== 0) process.exit(status ?? 1);
  }
}
