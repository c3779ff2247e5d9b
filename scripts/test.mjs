// `npm test`, `npm run test:system` and `npm run release-check`. Installs the dependencies, then
// hands over to a script in scripts/test on the project's own Node. Runs on any Node >= 18.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { environment, installDependencies, nodeBinary, projectDir } from "./setup.mjs";

installDependencies();
const isRelease = process.argv[2] === "--release";
const script = join(projectDir, "scripts", "test", isRelease ? "release-main.mjs" : "main.mjs");
const args = [script, ...process.argv.slice(isRelease ? 3 : 2)];
const child = spawn(nodeBinary, args, { cwd: projectDir, env: environment(), stdio: "inherit" });
// An interrupted run still removes its clusters and prints its table
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code) => process.exit(code ?? 1));
