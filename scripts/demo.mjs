// `npm run demo`: set-up, then the five-node demo (integration-tests/src/demo/start.ts).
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
// The demo cleans up and ends, and its code is ours. Ctrl-C in a terminal reaches it twice, which
// it bears; a signal to this process alone would not reach it otherwise.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.on(signal, () => demo.kill(signal));
}
demo.on("exit", (code, signal) => process.exit(signal === null ? (code ?? 1) : 1));
