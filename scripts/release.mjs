// `npm run release`. Installs the dependencies, then hands over to scripts/release/main.ts on the
// project's own Node. Plain JavaScript for any Node >= 18.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { environment, installDependencies, nodeBinary, projectDir } from "./setup.mjs";

installDependencies();
const args = [join(projectDir, "scripts/release/main.ts"), ...process.argv.slice(2)];
// npm has changed to the project's root, but the arguments are relative to the user's directory
const cwd = process.env.INIT_CWD;
const child = spawn(nodeBinary, args, { cwd, env: environment(), stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code) => process.exit(code ?? 1));
