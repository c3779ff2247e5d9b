// `npm run demo`: installs and builds, then runs the demo (integration-tests/src/demo/start.ts).
import { spawn } from "node:child_process";
import { join } from "node:path";
import { build, installDependencies, nodeBinary, projectDir } from "./setup.mjs";

installDependencies();
build();

const program = [
  nodeBinary,
  "--conditions=@quorate/source",
  join(projectDir, "integration-tests/src/demo/start.ts"),
];
const demo = spawn(program[0], [...program.slice(1), ...process.argv.slice(2)], {
  cwd: projectDir,
  stdio: "inherit",
});
// Forward signals, so that the demo cleans up even if only this process is signalled. Ctrl-C in a
// terminal then reaches the demo twice, which is harmless. This process exits with the demo's exit
// code.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.on(signal, () => demo.kill(signal));
}
demo.on("exit", (code, signal) => process.exit(signal === null ? (code ?? 1) : 1));
